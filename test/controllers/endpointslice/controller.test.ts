import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { endpointsController } from "../../../controllers/endpoints/index.js";
import { endpointSliceController, endpointSliceMirroringController } from "../../../controllers/endpointslice/index.js";
import { createKubelet, defaultNodes } from "../../../kubelet/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";

const core = (resource: string) => ({ group: "", version: "v1", resource });
const [SERVICES, PODS, NODES, ENDPOINTS] = ["services", "pods", "nodes", "endpoints"].map(core);
const SLICES = { group: "discovery.k8s.io", version: "v1", resource: "endpointslices" };

async function createCluster(nodes = 1): Promise<FakeControlPlane> {
  const cluster = new FakeControlPlane();
  for (const c of [
    endpointSliceController,
    endpointSliceMirroringController,
    endpointsController,
    createKubelet({ pace: "instant" }),
  ])
    c.start(cluster.ctx);
  for (const node of defaultNodes(nodes)) await cluster.add(NODES, node);
  await cluster.settle();
  return cluster;
}
const service = (spec: object): KubeObject => ({
  kind: "Service",
  metadata: { name: "s", namespace: "d" },
  spec: { clusterIP: "None", ipFamilies: ["IPv4"], ports: [{ name: "web", port: 80, protocol: "TCP" }], ...spec },
});
const pod = (name: string): KubeObject => ({
  kind: "Pod",
  metadata: { name, namespace: "d", labels: { app: "x" } },
  spec: { nodeName: "node-0", hostname: name, subdomain: "s", containers: [{ name: "c", image: "i" }] },
});
const slices = (cluster: FakeControlPlane): readonly KubeObject[] => cluster.store(SLICES).list("d");
const addresses = (cluster: FakeControlPlane): number[] => [
  slices(cluster)[0]?.endpoints?.length ?? 0,
  cluster.store(ENDPOINTS).get("d", "s")?.subsets?.[0]?.addresses?.length ?? 0,
];

describe("Endpoints and EndpointSlice controllers", () => {
  it("tracks pods as they are created, relabelled and deleted", async () => {
    const cluster = await createCluster();
    await cluster.add(SERVICES, service({ selector: { app: "x" } }));
    await cluster.settle();
    expect(addresses(cluster)).toEqual([0, 0]);
    await cluster.add(PODS, pod("web-0"));
    await cluster.add(PODS, pod("web-1"));
    await cluster.settle();
    expect(addresses(cluster)).toEqual([2, 2]);
    expect(slices(cluster)[0].endpoints.map((e: { hostname: string; zone: string }) => [e.hostname, e.zone])).toEqual([
      ["web-0", "local-a"],
      ["web-1", "local-a"],
    ]);
    await cluster.ctx.client
      .resource(PODS)
      .modify("d", "web-1", (p) => ({ ...p, metadata: { ...p.metadata, labels: { app: "y" } } }));
    await cluster.settle();
    expect(addresses(cluster)).toEqual([1, 1]);
    await cluster.ctx.client.resource(PODS).delete("d", "web-0");
    await cluster.settle();
    expect(addresses(cluster)).toEqual([0, 0]);
    await cluster.ctx.client.resource(SERVICES).delete("d", "s");
    await cluster.settle();
    expect(cluster.store(ENDPOINTS).get("d", "s")).toBeUndefined();
  });

  it("restores a modified or deleted slice, and then stops writing", async () => {
    const cluster = await createCluster();
    await cluster.add(SERVICES, service({ selector: { app: "x" } }));
    await cluster.add(PODS, pod("web-0"));
    await cluster.settle();
    const name = slices(cluster)[0].metadata.name ?? "";
    await cluster.ctx.client.resource(SLICES).modify("d", name, (s) => ({ ...s, endpoints: [] }));
    await cluster.settle();
    expect(addresses(cluster)).toEqual([1, 1]);
    await cluster.ctx.client.resource(SLICES).delete("d", slices(cluster)[0].metadata.name ?? "");
    await cluster.ctx.client.resource(ENDPOINTS).delete("d", "s");
    await cluster.settle();
    expect(addresses(cluster)).toEqual([1, 1]);
    const writes = cluster.writes.length;
    await cluster.advance(5_000);
    expect(cluster.writes.length).toBe(writes);
  });

  it.each([
    ["with a selector", { selector: { app: "x" } }],
    ["with mirrored Endpoints", {}],
  ])("does not rewrite an orphaned slice of a Service %s", async (_, spec) => {
    const cluster = await createCluster();
    await cluster.add(SERVICES, service(spec));
    if ("selector" in spec) await cluster.add(PODS, pod("web-0"));
    else
      await cluster.add(ENDPOINTS, { metadata: service({}).metadata, subsets: [{ addresses: [{ ip: "10.0.0.1" }] }] });
    await cluster.settle();
    const orphan = await cluster.ctx.client
      .resource(SLICES)
      .modify("d", slices(cluster)[0].metadata.name ?? "", (s) => ({
        ...s,
        metadata: { ...s.metadata, ownerReferences: [] },
      }));
    await cluster.settle();
    expect(slices(cluster)).toEqual([orphan]);
  });

  it("repairs slices that are deleted while it writes others", async () => {
    const cluster = await createCluster();
    const named = { name: "web", port: 80, targetPort: "http", protocol: "TCP" };
    await cluster.add(SERVICES, service({ selector: { app: "x" }, ports: [named] }));
    for (const [name, containerPort] of [
      ["web-0", 3000],
      ["web-1", 3001],
    ] as const) {
      const newPod = pod(name);
      await cluster.add(PODS, {
        ...newPod,
        spec: {
          ...newPod.spec,
          containers: [{ name: "c", image: "i", ports: [{ name: "http", containerPort, protocol: "TCP" }] }],
        },
      });
    }
    await cluster.settle();
    const ports = () => slices(cluster).map((slice) => slice.ports[0].port);
    expect(ports().sort()).toEqual([3000, 3001]);
    const client = cluster.ctx.client.resource(SLICES);
    const [first, second] = slices(cluster).map(({ metadata }) => metadata.name ?? "");
    const left = [first, second];
    const next = () => Promise.all(left.splice(0, 1).map((name) => client.delete("d", name)));
    const known = new Set(left);
    cluster.ctx.informers
      .informer(SLICES)
      .handle({ add: ({ metadata }) => void (known.has(metadata.name ?? "") || next()) });
    await next();
    await cluster.settle();
    expect(ports().sort()).toEqual([3000, 3001]);
  });

  it("enables topology hints once each zone can have an endpoint, and emits Events", async () => {
    const cluster = await createCluster(3);
    const asked = service({ selector: { app: "x" } });
    const eventMessages = (): string[] =>
      cluster.events
        .splice(0)
        .flatMap(({ reason, message }) => (reason.startsWith("TopologyAware") ? [`${reason}: ${message}`] : []));
    const hints = (): unknown[] =>
      (slices(cluster)[0].endpoints ?? []).map(
        (e: { hints?: { forZones: { name: string }[] } }) => e.hints?.forZones[0]?.name,
      );
    const placed = (name: string, nodeName: string): KubeObject => ({
      ...pod(name),
      spec: { ...pod(name).spec, nodeName },
    });
    await cluster.add(SERVICES, {
      ...asked,
      metadata: { ...asked.metadata, annotations: { "service.kubernetes.io/topology-mode": "Auto" } },
    });
    await cluster.add(PODS, placed("web-0", "node-0"));
    await cluster.settle();
    expect([eventMessages().at(-1), hints()]).toEqual([
      "TopologyAwareHintsDisabled: Insufficient number of endpoints (1 endpoints, 3 zones), addressType: IPv4",
      [undefined],
    ]);
    await cluster.add(PODS, placed("web-1", "node-1"));
    await cluster.add(PODS, placed("web-2", "node-2"));
    await cluster.settle();
    expect([eventMessages().at(-1), hints().sort()]).toEqual([
      "TopologyAwareHintsEnabled: Topology Aware Hints has been enabled, addressType: IPv4",
      ["local-a", "local-b", "local-c"],
    ]);
    await cluster.ctx.client.resource(NODES).delete("", "node-2");
    await cluster.ctx.client.resource(PODS).delete("d", "web-2");
    await cluster.settle();
    expect([eventMessages(), hints().sort()]).toEqual([[], ["local-a", "local-b"]]);
    await cluster.ctx.client
      .resource(SERVICES)
      .modify("d", "s", (now) => ({ ...now, metadata: { ...now.metadata, annotations: {} } }));
    await cluster.settle();
    expect([eventMessages(), hints()]).toEqual([
      ["TopologyAwareHintsDisabled: Topology Aware Hints has been disabled, addressType: IPv4"],
      [undefined, undefined],
    ]);
  });

  it("mirrors the Endpoints of a Service without a selector", async () => {
    const cluster = await createCluster();
    await cluster.add(SERVICES, service({ selector: undefined }));
    await cluster.settle();
    expect(slices(cluster)).toEqual([]);
    await cluster.add(ENDPOINTS, {
      kind: "Endpoints",
      metadata: { name: "s", namespace: "d" },
      subsets: [{ addresses: [{ ip: "192.168.7.7" }], ports: [{ port: 1, protocol: "TCP" }] }],
    });
    await cluster.settle();
    expect(slices(cluster)).toHaveLength(1);
    await cluster.ctx.client.resource(ENDPOINTS).delete("d", "s");
    await cluster.settle();
    expect(slices(cluster)).toEqual([]);
  });
});
