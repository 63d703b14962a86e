import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { confirmTarget } from "../../../cli/commands/load/confirm.js";
import { formatSummary } from "../../../cli/commands/load/summary.js";
import { type ClusterApi, connect } from "../../../client/remote/cluster-api.js";
import { createTransport, type RestTransport } from "../../../client/remote/transport.js";
import { type AuditEvent, type Cluster, startCluster } from "../../../cluster/index.js";
import { parseLoadDescription } from "../../../testing/load/description.js";
import { removeOwned } from "../../../testing/load/owned.js";
import { play } from "../../../testing/load/player.js";
import { watchPods } from "../../../testing/load/pod-watch.js";
import { LoadReport, type LoadSummary } from "../../../testing/load/report.js";
import {
  type LoadSource,
  type LoadTarget,
  sourceFromAuditLog,
  sourceFromDescription,
} from "../../../testing/load/source.js";

const { signal } = new AbortController();
const pod = { containers: [{ name: "nginx", image: "nginx" }] };
const web = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: { selector: { matchLabels: { app: "web" } }, template: { metadata: { labels: { app: "web" } }, spec: pod } },
};
const DESCRIPTION = {
  name: "shop",
  namespaces: 2,
  rate: 500,
  objects: [
    { count: 4, scale: "100%", update: "50%", delete: "25%", template: web },
    {
      count: 2,
      template: {
        apiVersion: "rbac.authorization.k8s.io/v1",
        kind: "ClusterRole",
        metadata: { name: "reader" },
        rules: [],
      },
    },
  ],
};

describe("mockube load on a cluster", () => {
  let cluster: Cluster;
  let api: ClusterApi;
  let server: RestTransport;
  let target: LoadTarget;
  let folder = "";
  const events: AuditEvent[] = [];
  beforeAll(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), "load-"));
    const kubeconfig = path.join(folder, "kubeconfig");
    const policy = { omitStages: ["RequestReceived"], rules: [{ level: "RequestResponse" }] };
    cluster = await startCluster({
      kubeconfig,
      environment: "none",
      nodes: 1,
      dnsPort: false,
      pace: "instant",
      audit: { policy, onEvent: (event) => events.push(event) },
    });
    api = await connect(kubeconfig, true);
    server = createTransport(api.access);
    target = { api, shouldCleanUp: true, signal };
  });
  afterAll(async () => {
    server.close();
    await cluster.stop();
    await rm(folder, { recursive: true, force: true });
  });

  const run = async (source: LoadSource): Promise<LoadSummary> => {
    const report = new LoadReport();
    const pods = await watchPods(api, server, source.namespaces);
    await play(source.requests, { ...source, server, report, signal });
    await pods?.whenSettled(signal);
    pods?.close();
    return report.summary(1, pods?.times);
  };
  const countsOf = ({ requests }: LoadSummary): string[] =>
    requests.map(({ verb, resource, count, errors }) => `${count} ${verb} ${resource}, ${errors}`).sort();
  const namesOf = async (resource: string, namespace?: string): Promise<(string | undefined)[]> =>
    (await cluster.list(resource, { namespace })).map(({ metadata }) => metadata.name).sort();

  it("sends the described requests, and counts requests and pods", async () => {
    const source = await sourceFromDescription(await parseLoadDescription(DESCRIPTION, { folder, name: "" }), target);
    const summary = await run(source);
    expect(summary.errors).toEqual([]);
    expect(countsOf(summary)).toEqual([
      "1 delete deployments, 0",
      "2 create clusterroles, 0",
      "2 update deployments, 0",
      "4 create deployments, 0",
      "4 scale deployments, 0",
    ]);
    expect(summary.pods?.waiting).toBe(0);
    expect(summary.pods?.running.count).toBeGreaterThanOrEqual(3);
    expect([...(await namesOf("deployments", "shop-1")), ...(await namesOf("deployments", "shop-2"))]).toHaveLength(3);
  });

  it("refuses to start on the leftovers of an earlier run without --clean", async () => {
    const description = await parseLoadDescription(DESCRIPTION, { folder, name: "" });
    await expect(sourceFromDescription(description, { ...target, shouldCleanUp: false })).rejects.toThrow(
      /an earlier run of shop left namespaces\/shop-1 behind: --clean/,
    );
    const source = await sourceFromDescription(description, target);
    expect(await namesOf("deployments", "shop-1")).toEqual([]);
    expect(await removeOwned(api, await source.listOwned(), signal)).toBe(2);
  });

  it("refuses a namespace that it did not create, and rolls back its own", async () => {
    await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop-2" } });
    const description = await parseLoadDescription(DESCRIPTION, { folder, name: "" });
    await expect(sourceFromDescription(description, target)).rejects.toThrow(
      "namespace shop-2 exists and was not created by mockube load",
    );
    const names = await namesOf("namespaces");
    expect(names).toContain("shop-2");
    expect(names).not.toContain("shop-1");
    expect(await namesOf("clusterroles")).not.toContain("reader-1");
  });

  it("neither updates nor deletes an existing object with a conflicting name", async () => {
    const role = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "writer-1" },
      rules: [],
    };
    const { metadata } = (await cluster.apply(role))[0];
    const template = { ...role, metadata: { name: "writer" } };
    const objects = [{ count: 2, update: "100%", delete: "100%", template }];
    const source = await sourceFromDescription(
      await parseLoadDescription({ rate: 500, objects }, { folder, name: "roles" }),
      target,
    );
    const summary = await run(source);
    expect(countsOf(summary)).toEqual([
      "1 delete clusterroles, 0",
      "1 update clusterroles, 0",
      "2 create clusterroles, 1",
    ]);
    expect(await removeOwned(api, await source.listOwned(), signal)).toBe(0);
    expect((await cluster.get("clusterrole/writer-1")).metadata.resourceVersion).toBe(metadata.resourceVersion);
  });

  it("replays an audit log, recreates its missing namespace, and deletes only what it created", async () => {
    events.length = 0;
    const config = { apiVersion: "v1", kind: "ConfigMap", data: { a: "b" } };
    const agent = { "content-type": "application/json" };
    const request = async (
      method: string,
      route: string,
      body?: object,
      type = agent["content-type"],
    ): Promise<void> => {
      const answer = await server.request(method, route, {
        headers: { "content-type": type },
        body: JSON.stringify(body),
      });
      for await (const _ of answer);
      expect(answer.statusCode).toBeLessThan(300);
    };
    await request("POST", "/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", metadata: { name: "blog" } });
    events.length = 0;
    const maps = "/api/v1/namespaces/blog/configmaps";
    await request("POST", maps, { ...config, metadata: { generateName: "made-" } });
    await request("POST", maps, { ...config, metadata: { name: "gone" } });
    await request(
      "PATCH",
      `${maps}/applied?fieldManager=me`,
      { ...config, metadata: { name: "applied" } },
      "application/apply-patch+yaml",
    );
    await request("PATCH", `${maps}/applied`, { data: { a: "c" } }, "application/merge-patch+json");
    await request("DELETE", `${maps}/gone`, { apiVersion: "v1", kind: "DeleteOptions" });
    const before = await namesOf("configmaps", "blog");
    const log = path.join(folder, "audit.log");
    await writeFile(log, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    await removeOwned(
      api,
      [{ path: "/api/v1/namespaces/blog", uid: (await cluster.get("namespace/blog")).metadata.uid ?? "" }],
      signal,
    );

    const source = sourceFromAuditLog(log, 10, target);
    const summary = await run(source);
    expect([summary.errors, source.notes()]).toEqual([[], []]);
    expect(countsOf(summary)).toEqual(["1 delete configmaps, 0", "2 create configmaps, 0", "2 patch configmaps, 0"]);
    expect(await namesOf("configmaps", "blog")).toEqual(before);
    await removeOwned(api, await source.listOwned(), signal);
    const left = await namesOf("namespaces");
    expect(left).toContain("shop-2");
    expect(left).not.toContain("blog");
  });

  it("passes on the server's warning about a misspelt field, once", async () => {
    const template = { apiVersion: "v1", kind: "ConfigMap", date: { a: "b" } };
    const source = await sourceFromDescription(
      await parseLoadDescription({ name: "typo", rate: 500, objects: [{ count: 3, template }] }, { folder, name: "" }),
      target,
    );
    const warnings: string[] = [];
    await play(source.requests, { server, signal, report: new LoadReport((warning) => warnings.push(warning)) });
    expect(warnings).toEqual(['create configmaps: unknown field "date"']);
  });

  it("shows its result as tables", async () => {
    const report = new LoadReport();
    report.recordResponse({ verb: "create", resource: "pods" }, 2);
    report.recordResponse({ verb: "create", resource: "pods" }, 1200, ["403 Forbidden", "no more pods"]);
    report.recordResponse({ verb: "create", resource: "pods" }, 3, ["403 Forbidden", "none at all"]);
    expect(formatSummary(report.summary(2)).slice(3)).toEqual([
      "create   pods       3       3.0 ms   1.2 s   2",
      "",
      "2 × 403 Forbidden: no more pods",
    ]);
  });
});

describe("mockube load on a foreign cluster", () => {
  const answering = (code: number) =>
    ({ access: { url: "https://prod:6443" }, request: async () => ({ code, body: {} }) }) as unknown as ClusterApi;
  it("requires --yes without a TTY", async () => {
    await expect(confirmTarget(answering(404), false, false)).rejects.toThrow(
      "https://prod:6443 is not a mockube cluster: add --yes to write to it",
    );
    await expect(
      Promise.all([confirmTarget(answering(404), true, false), confirmTarget(answering(200), false, false)]),
    ).resolves.toHaveLength(2);
  });
});
