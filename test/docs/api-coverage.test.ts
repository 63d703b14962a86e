import { beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import { KINDS } from "../../api/kinds/registry.js";
import { upstreamResources } from "../../api/kinds/upstream.js";
import { type CoverageRow, regenerate, rowsOf } from "../../scripts/api-coverage/tables.js";
import { read } from "../repository/files.js";
import { CORE_DEFAULT, useTestServer } from "../server/http/support.js";

const DOCUMENT = "docs/differences.md";
const rows = rowsOf(KINDS);
// pod subresources need the kubelets
const server = useTestServer({ controllers: true, nodes: 0 });

describe("docs/differences.md", () => {
  it("matches the kind registry (npm run docs:api-coverage)", () => {
    expect(read(DOCUMENT)).toBe(regenerate(read(DOCUMENT), KINDS));
  });

  it("lists every kind with upstream's scope and verbs", () => {
    const upstream = new Map(upstreamResources().map((r) => [`${r.group}/${r.version}/${r.name}`, r]));
    for (const { group, version, resource, kind, namespaced, verbs } of KINDS) {
      const found = upstream.get(`${group}/${version}/${resource}`);
      expect({ resource, kind: found?.kind, namespaced: found?.namespaced }).toEqual({ resource, kind, namespaced });
      if (verbs)
        expect({ resource, extra: verbs.filter((v) => !found?.verbs.includes(v)) }).toEqual({ resource, extra: [] });
    }
    expect(rows.filter((r) => r.lacking.length).map((r) => r.id)).toEqual([]);
  });
});

describe("subresources and unknown resources", () => {
  /** One of each kind that has subresources. */
  const SAMPLES: Readonly<Record<string, { readonly path: string; readonly object: object }>> = {
    nodes: { path: "/api/v1/nodes", object: {} },
    pods: {
      path: `${CORE_DEFAULT}/pods`,
      object: { spec: { containers: [{ name: "c", image: "registry.local/c:1" }] } },
    },
    services: { path: `${CORE_DEFAULT}/services`, object: { spec: { ports: [{ port: 80 }] } } },
    serviceaccounts: { path: `${CORE_DEFAULT}/serviceaccounts`, object: {} },
  };
  beforeAll(async () => {
    await server
      .create(`${CORE_DEFAULT}/serviceaccounts`, { metadata: { name: "default" } } as KubeObject)
      .catch(() => undefined);
    for (const { path, object } of Object.values(SAMPLES))
      await server.create(path, { ...object, metadata: { name: "there" } });
  });

  const METHODS = {
    create: "post",
    get: "get",
    list: "get",
    update: "put",
    patch: "patch",
    delete: "delete",
    watch: "get",
    deletecollection: "delete",
  } as const;
  const pathOf = ({ group, version, name, namespaced }: CoverageRow, verb: string): string => {
    const [resource, sub] = name.split("/");
    const base = `${group ? `/apis/${group}` : "/api"}/${version}${namespaced ? "/namespaces/default" : ""}/${resource}`;
    if (sub) return `${base}/there/${sub}`;
    return ["create", "list", "watch", "deletecollection"].includes(verb) ? base : `${base}/there`;
  };

  it.each(rows.filter((r) => r.name.includes("/")))("serves $id", async (row) => {
    const { code } = await server.request(
      METHODS[row.verbs[0] as keyof typeof METHODS],
      pathOf(row, ""),
      row.verbs[0] === "create" ? { body: {} } : {},
    );
    expect([501, 405]).not.toContain(code);
  });

  it("returns upstream's 404s for an unknown group and resource", async () => {
    expect((await server.request("get", "/apis/shop.example.org/v1/carts")).text).toBe("404 page not found\n");
    expect((await server.request("get", "/apis/apps/v1/carts")).body.message).toBe(
      "the server could not find the requested resource",
    );
  });
});
