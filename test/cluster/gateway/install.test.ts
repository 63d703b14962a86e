import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { gateway, manifest, route } from "../../controllers/gateway/objects.js";
import type { Fixture } from "../../support/fixture.js";
import { toManifest } from "../../support/manifests.js";
import { freePort } from "../../support/ports.js";

const GROUP = "gateway.networking.k8s.io";

async function start(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, environment: "none", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** A user's CRD of an older version, without a schema. */
const ownDefinition = (kind: string, plural: string, scope: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${plural}.${GROUP}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
  spec: {
    group: GROUP,
    scope,
    names: { kind, plural },
    versions: [
      {
        name: "v1beta1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
});

describe("gatewayApi", () => {
  it("stores the CRDs as the API server would, and is off by default", async () => {
    const [plain, seeded] = [await start({}), await start({ gatewayApi: true })];
    expect(await plain.list("crds")).toEqual([]);
    await expect(plain.apply(gateway("front"))).rejects.toThrow("gatewayApi: true");
    const file = new URL("../../../cluster/gateway/generated/gateway-api.json", import.meta.url);
    await plain.apply(JSON.parse(readFileSync(file, "utf8")).definitions);
    const contentOf = async (cluster: Cluster) =>
      (await cluster.list("crds")).map(({ spec, status }: Fixture) =>
        JSON.stringify([spec, status]).replace(/"lastTransitionTime":"[^"]*"/g, ""),
      );
    expect(await contentOf(seeded)).toEqual(await contentOf(plain));

    await plain.apply(gateway("front", undefined, { gatewayClassName: "other" }));
    expect((await plain.check()).findings).toEqual([]);
    await expect(plain.portForward("gateway/front", 80)).rejects.toThrow("does not serve the Gateway API");
  });

  it("keeps and serves the user's CRDs, also after a restart", async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "gateway-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [from, state] = [path.join(folder, "crds.yaml"), path.join(folder, "state")];
    writeFileSync(
      from,
      toManifest(
        ownDefinition("GatewayClass", "gatewayclasses", "Cluster"),
        ownDefinition("HTTPRoute", "httproutes", "Namespaced"),
      ),
    );
    const first = await start({ gatewayApi: true, state, from });
    await first.wait("gatewayclass/mockube", "ready");
    await first.stop();

    const cluster = await start({ gatewayApi: true, state });
    const apiVersion = `${GROUP}/v1beta1`;
    const malformed = manifest("HTTPRoute", "odd", { parentRefs: [{ name: "front" }], rules: "none" }, apiVersion);
    await cluster.apply([malformed, gateway("front"), { ...route("shop", [{}]), apiVersion }]);
    await cluster.wait("httproute/shop", "ready");
    await cluster.wait("gateway/front", "ready");
    expect((await cluster.get("httproute/shop")).apiVersion).toBe(apiVersion);
    await cluster.stop();

    const plain = await start({ state });
    expect((await plain.why("httproute/shop")).text).toContain("gatewayApi: true");
    await expect(plain.wait("httproute/shop", "ready", { timeoutMs: 1 })).rejects.toThrow("its status is outdated");
  });

  it("releases its published ports after a failed start", async () => {
    const port = await freePort();
    await expect(start({ gatewayApi: true, publishGateway: { "a:80": port, "b:80": port } })).rejects.toThrow(
      "EADDRINUSE",
    );
    await start({ gatewayApi: true, publishGateway: { "a:80": port } });
    await expect(fetch(`http://127.0.0.1:${port}`)).rejects.toMatchObject({ cause: { code: "ECONNRESET" } });
  });

  it.each([{ gatewayClasses: ["a"] }, { publishGateway: { "a:80": 1 } }])("is required by %j", (options) =>
    expect(start(options)).rejects.toThrow("requires gatewayApi"),
  );
});
