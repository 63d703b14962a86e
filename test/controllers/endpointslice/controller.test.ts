import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { endpointsController } from "../../../controllers/endpoints/index.js";
import { endpointSliceController, endpointSliceMirroringController } from "../../../controllers/endpointslice/index.js";
import { createKubelet, defaultNodes } from "../../../kubelet/index.js";
import { World } from "../../kubelet/world.js";

const core = (resource: string) => ({ group: "", version: "v1", resource });
const [SERVICES, PODS, NODES, ENDPOINTS] = ["services", "pods", "nodes", "endpoints"].map(core);
const SLICES = { group: "discovery.k8s.io", version: "v1", resource: "endpointslices" };

async function world(nodes = 1): Promise<World> {
  const w = new World();
  for (const c of [
    endpointSliceController,
    endpointSliceMirroringController,
    endpointsController,
    createKubelet({ pace: "instant" }),
  ])
    c.start(w.ctx);
  for (const node of defaultNodes(nodes)) await w.add(NODES, node);
  await w.settle();
  return w;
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
const slices = (w: World): readonly KubeObject[] => w.store(SLICES).list("d");
const addresses = (w: World): number[] => [
  slices(w)[0]?.endpoints?.length ?? 0,
  w.store(ENDPOINTS).get("d", "s")?.subsets?.[0]?.addresses?.length ?? 0,
];

describe("Endpoints and EndpointSlice controllers", () => {
  it("tracks pods as they are created, relabelled and deleted", async () => {
    const w = await world();
    await w.add(SERVICES, service({ selector: { app: "x" } }));
    await w.settle();
    expect(addresses(w)).toEqual([0, 0]);
    await w.add(PODS, pod("web-0"));
    await w.add(PODS, pod("web-1"));
    await w.settle();
    expect(addresses(w)).toEqual([2, 2]);
    expect(slices(w)[0].endpoints.map((e: { hostname: string; zone: string }) => [e.hostname, e.zone])).toEqual([
      ["web-0", "local-a"],
      ["web-1", "local-a"],
    ]);
    await w.ctx.client
      .resource(PODS)
      .modify("d", "web-1", (p) => ({ ...p, metadata: { ...p.metadata, labels: { app: "y" } } }));
    await w.settle();
    expect(addresses(w)).toEqual([1, 1]);
    await w.ctx.client.resource(PODS).delete("d", "web-0");
    await w.settle();
    expect(addresses(w)).toEqual([0, 0]);
    await w.ctx.client.resource(SERVICES).delete("d", "s");
    await w.settle();
    expect(w.store(ENDPOINTS).get("d", "s")).toBeUndefined();
  });

  it("restores a modified or deleted slice, and then stops writing", async () => {
    const w = await world();
    await w.add(SERVICES, service({ selector: { app: "x" } }));
    await w.add(PODS, pod("web-0"));
    await w.settle();
    const name = slices(w)[0].metadata.name ?? "";
    await w.ctx.client.resource(SLICES).modify("d", name, (s) => ({ ...s, endpoints: [] }));
    await w.settle();
    expect(addresses(w)).toEqual([1, 1]);
    await w.ctx.client.resource(SLICES).delete("d", slices(w)[0].metadata.name ?? "");
    await w.ctx.client.resource(ENDPOINTS).delete("d", "s");
    await w.settle();
    expect(addresses(w)).toEqual([1, 1]);
    const writes = w.writes.length;
    await w.pass(5_000);
    expect(w.writes.length).toBe(writes);
  });

  it.each([
    ["with a selector", { selector: { app: "x" } }],
    ["with mirrored Endpoints", {}],
  ])("does not rewrite an orphaned slice of a Service %s", async (_, spec) => {
    const w = await world();
    await w.add(SERVICES, service(spec));
    if ("selector" in spec) await w.add(PODS, pod("web-0"));
    else await w.add(ENDPOINTS, { metadata: service({}).metadata, subsets: [{ addresses: [{ ip: "10.0.0.1" }] }] });
    await w.settle();
    const orphan = await w.ctx.client.resource(SLICES).modify("d", slices(w)[0].metadata.name ?? "", (s) => ({
      ...s,
      metadata: { ...s.metadata, ownerReferences: [] },
    }));
    await w.settle();
    expect(slices(w)).toEqual([orphan]);
  });

  it("repairs slices that are deleted while it writes others", async () => {
    const w = await world();
    const named = { name: "web", port: 80, targetPort: "http", protocol: "TCP" };
    await w.add(SERVICES, service({ selector: { app: "x" }, ports: [named] }));
    for (const [name, containerPort] of [
      ["web-0", 3000],
      ["web-1", 3001],
    ] as const) {
      const made = pod(name);
      await w.add(PODS, {
        ...made,
        spec: {
          ...made.spec,
          containers: [{ name: "c", image: "i", ports: [{ name: "http", containerPort, protocol: "TCP" }] }],
        },
      });
    }
    await w.settle();
    const ports = () => slices(w).map((slice) => slice.ports[0].port);
    expect(ports().sort()).toEqual([3000, 3001]);
    const client = w.ctx.client.resource(SLICES);
    const [first, second] = slices(w).map(({ metadata }) => metadata.name ?? "");
    const left = [first, second];
    const next = () => Promise.all(left.splice(0, 1).map((name) => client.delete("d", name)));
    const known = new Set(left);
    w.ctx.informers.informer(SLICES).handle({ add: ({ metadata }) => void (known.has(metadata.name ?? "") || next()) });
    await next();
    await w.settle();
    expect(ports().sort()).toEqual([3000, 3001]);
  });

  it("enables topology hints once each zone can have an endpoint, and emits Events", async () => {
    const w = await world(3);
    const asked = service({ selector: { app: "x" } });
    const told = (): string[] =>
      w.events
        .splice(0)
        .flatMap(({ reason, message }) => (reason.startsWith("TopologyAware") ? [`${reason}: ${message}`] : []));
    const hints = (): unknown[] =>
      (slices(w)[0].endpoints ?? []).map(
        (e: { hints?: { forZones: { name: string }[] } }) => e.hints?.forZones[0]?.name,
      );
    const placed = (name: string, nodeName: string): KubeObject => ({
      ...pod(name),
      spec: { ...pod(name).spec, nodeName },
    });
    await w.add(SERVICES, {
      ...asked,
      metadata: { ...asked.metadata, annotations: { "service.kubernetes.io/topology-mode": "Auto" } },
    });
    await w.add(PODS, placed("web-0", "node-0"));
    await w.settle();
    expect([told().at(-1), hints()]).toEqual([
      "TopologyAwareHintsDisabled: Insufficient number of endpoints (1 endpoints, 3 zones), addressType: IPv4",
      [undefined],
    ]);
    await w.add(PODS, placed("web-1", "node-1"));
    await w.add(PODS, placed("web-2", "node-2"));
    await w.settle();
    expect([told().at(-1), hints().sort()]).toEqual([
      "TopologyAwareHintsEnabled: Topology Aware Hints has been enabled, addressType: IPv4",
      ["local-a", "local-b", "local-c"],
    ]);
    await w.ctx.client.resource(NODES).delete("", "node-2");
    await w.ctx.client.resource(PODS).delete("d", "web-2");
    await w.settle();
    expect([told(), hints().sort()]).toEqual([[], ["local-a", "local-b"]]);
    await w.ctx.client
      .resource(SERVICES)
      .modify("d", "s", (now) => ({ ...now, metadata: { ...now.metadata, annotations: {} } }));
    await w.settle();
    expect([told(), hints()]).toEqual([
      ["TopologyAwareHintsDisabled: Topology Aware Hints has been disabled, addressType: IPv4"],
      [undefined, undefined],
    ]);
  });

  it("mirrors the Endpoints of a Service without a selector", async () => {
    const w = await world();
    await w.add(SERVICES, service({ selector: undefined }));
    await w.settle();
    expect(slices(w)).toEqual([]);
    await w.add(ENDPOINTS, {
      kind: "Endpoints",
      metadata: { name: "s", namespace: "d" },
      subsets: [{ addresses: [{ ip: "192.168.7.7" }], ports: [{ port: 1, protocol: "TCP" }] }],
    });
    await w.settle();
    expect(slices(w)).toHaveLength(1);
    await w.ctx.client.resource(ENDPOINTS).delete("d", "s");
    await w.settle();
    expect(slices(w)).toEqual([]);
  });
});
