import { beforeAll, describe, expect, it } from "vitest";
import { createInformers } from "../../client/in-process/informers.js";
import { ServiceProxy } from "../../kubelet/kube-proxy/index.js";
import { createAddressIndex } from "../../kubelet/network/address-owners.js";
import { createPipeline } from "../server/pipeline/test-pipeline.js";

const WEB = "10.96.0.9";
const LOCAL = "10.96.0.12";
/** A pod on each node, and somebody outside. */
const [ONE, TWO, OUTSIDE] = ["10.244.1.9", "10.244.2.9", "172.18.0.1"];
const [NODE_1, NODE_2] = ["172.18.0.2", "172.18.0.3"];
const READY = { ready: true };
const STOPPING = { ready: false, serving: true, terminating: true };

let proxy: ServiceProxy;
let now = 0;

beforeAll(async () => {
  const pipeline = await createPipeline();
  const service = (name: string, spec: object, more: object = {}) =>
    pipeline.create(`services/${name}`, { spec, ...more });
  const slice = (
    name: string,
    service: string,
    ports: readonly object[],
    endpoints: readonly object[],
    more: object = {},
  ) =>
    pipeline.create(`endpointslices/${name}`, {
      metadata: { labels: { "kubernetes.io/service-name": service } },
      addressType: "IPv4",
      ports,
      endpoints,
      ...more,
    });
  const at = (address: string, conditions?: object, nodeName?: string, more: object = {}) => ({
    addresses: [address],
    conditions,
    nodeName,
    ...more,
  });
  for (const [name, address, zone] of [
    ["node-1", NODE_1, "a"],
    ["node-2", NODE_2, "b"],
  ])
    await pipeline.create(`nodes/${name}`, {
      metadata: { labels: { "topology.kubernetes.io/zone": zone } },
      status: { addresses: [{ type: "InternalIP", address }] },
    });
  for (const [name, nodeName, podIP] of [
    ["one", "node-1", ONE],
    ["two", "node-2", TWO],
  ]) {
    const pod = await pipeline.create(`pods/${name}`, { spec: { nodeName, containers: [{ name: "c", image: "i" }] } });
    await pipeline.put(`pods/${name}/status`, { ...pod, status: { phase: "Running", podIP, podIPs: [{ ip: podIP }] } });
  }
  const ports = [
    { containerPort: 8080, hostPort: 5000, hostIP: "127.0.0.1" },
    { containerPort: 8081, hostPort: 5000, hostIP: NODE_1 },
    { containerPort: 8082, hostPort: 5000, hostIP: NODE_1, protocol: "UDP" },
    { containerPort: 8083, hostPort: 5001 },
  ];
  const open = await pipeline.create("pods/open", {
    spec: { nodeName: "node-1", containers: [{ name: "c", image: "i", ports }] },
  });
  await pipeline.put("pods/open/status", {
    ...open,
    status: { phase: "Running", podIP: "10.244.1.30", podIPs: [{ ip: "10.244.1.30" }] },
  });
  await service("web", {
    clusterIP: WEB,
    ports: [
      { name: "http", port: 80 },
      { name: "admin", port: 81, targetPort: 9000 },
      { name: "dns", port: 53, protocol: "UDP" },
    ],
  });
  const [http, admin] = [
    { name: "http", port: 8080 },
    { name: "admin", port: 9000 },
  ];
  await slice(
    "web-1",
    "web",
    [http, admin, { name: "dns", port: 5353, protocol: "UDP" }],
    [at("10.0.0.1", READY), at("10.0.0.2"), at("10.0.0.3", { ready: false, serving: false }), at("10.0.0.4", STOPPING)],
  );
  await slice("web-2", "web", [{ name: "http", port: 8081 }], [at("10.0.0.5", READY)]);
  await slice("web-6", "web", [http], [at("fd00::1")], { addressType: "IPv6" });
  await service("leaving", { clusterIP: "10.96.0.10", ports: [{ port: 80 }] });
  await slice(
    "leaving-1",
    "leaving",
    [{ port: 80 }],
    [at("10.0.1.1", STOPPING), at("10.0.1.2", { ready: false, serving: false, terminating: true })],
  );
  await service("empty", { clusterIP: "10.96.0.11", ports: [{ port: 80 }] });

  await service("local", {
    clusterIP: LOCAL,
    type: "LoadBalancer",
    internalTrafficPolicy: "Local",
    externalTrafficPolicy: "Local",
    externalIPs: ["192.0.2.5"],
    ports: [{ port: 80, nodePort: 30080 }],
  });
  await slice("local-1", "local", [{ port: 8080 }], [at("10.244.1.20", READY, "node-1")]);
  await service("open", {
    clusterIP: "10.96.0.13",
    type: "LoadBalancer",
    loadBalancerSourceRanges: ["10.244.1.0/24"],
    ports: [{ port: 80, nodePort: 30081 }],
  });
  await slice(
    "open-1",
    "open",
    [{ port: 8080 }],
    [at("10.244.1.21", READY, "node-1"), at("10.244.2.21", READY, "node-2")],
  );
  await service(
    "left",
    { clusterIP: "10.96.0.16", ports: [{ port: 80 }] },
    { metadata: { labels: { "service.kubernetes.io/service-proxy-name": "mine" } } },
  );
  await slice("left-1", "left", [{ port: 80 }], [at("10.0.3.1", READY)]);
  const headless = {
    metadata: { labels: { "kubernetes.io/service-name": "empty", "service.kubernetes.io/headless": "" } },
  };
  await slice("empty-1", "empty", [{ port: 80 }], [at("10.0.3.2", READY)], headless);
  await service("near", { clusterIP: "10.96.0.14", ports: [{ port: 80 }] });
  const forZone = (zone: string) => ({ zone, hints: { forZones: [{ name: zone }] } });
  await slice(
    "near-1",
    "near",
    [{ port: 80 }],
    [at("10.244.1.22", READY, "node-1", forZone("a")), at("10.244.2.22", READY, "node-2", forZone("b"))],
  );
  await service("sticky", { clusterIP: "10.96.0.15", sessionAffinity: "ClientIP", ports: [{ port: 80 }] });
  await slice(
    "sticky-1",
    "sticky",
    [{ port: 80 }],
    Array.from({ length: 50 }, (_, i) => at(`10.0.2.${i + 1}`, READY)),
  );
  const informers = createInformers(pipeline.services);
  proxy = new ServiceProxy({
    informers,
    addresses: createAddressIndex(informers, () => undefined),
    random: Math.random,
    now: () => now,
  });
});

type Row = readonly [
  what: string,
  address: string,
  port: number,
  expected: readonly string[] | "lost" | undefined,
  from?: string,
  as?: string,
];
const rows = (...all: readonly Row[]) => all.map((row) => ({ what: row[0], row }));
const led = (address: string, port: number, from = ONE, protocol: "TCP" | "UDP" = "TCP") => {
  const plan = proxy.plan({ address, port }, from, protocol);
  const found = typeof plan === "object" ? proxy.choose(plan, from) : plan;
  return typeof found === "object"
    ? { as: found.as, places: found.endpoints.map((place) => `${place.address}:${place.port}`) }
    : found;
};

describe("Service routing", () => {
  it.each(
    rows(
      ["routes to all ready endpoints", WEB, 80, ["10.0.0.1:8080", "10.0.0.2:8080", "10.0.0.5:8081"]],
      ["matches endpoint ports by name", WEB, 81, ["10.0.0.1:9000", "10.0.0.2:9000"]],
      ["falls back to serving, terminating endpoints", "10.96.0.10", 80, ["10.0.1.1:80"]],
      ["has no destination without endpoints", "10.96.0.11", 80, []],
      ["drops traffic to an undeclared port", WEB, 8080, "lost"],
      ["drops TCP traffic to a UDP port", WEB, 53, "lost"],
      ["ignores an IP without a Service", "10.96.0.99", 80, undefined],
    ),
  )("$what", ({ row: [, address, port, expected] }) => {
    const found = led(address, port);
    expect(typeof found === "object" ? found.places.sort() : found).toEqual(expected);
  });
});

const HERE = ["10.244.1.20:8080"];
const ALL = ["10.244.1.21:8080", "10.244.2.21:8080"];

describe("Service routing by source", () => {
  it.each(
    rows(
      ["uses a local endpoint with internalTrafficPolicy Local", LOCAL, 80, HERE, ONE],
      ["drops internal Local traffic without a local endpoint", LOCAL, 80, "lost", TWO],
      ["routes pods to an external IP's endpoints", "192.0.2.5", 80, HERE, TWO],
      ["drops an external IP's undeclared port", "192.0.2.5", 81, "lost", ONE],
      ["masquerades NodePort traffic from a pod", NODE_1, 30081, ALL, TWO, NODE_1],
      ["masquerades external NodePort traffic", NODE_2, 30081, ALL, OUTSIDE, NODE_2],
      ["preserves the source IP with externalTrafficPolicy Local", NODE_1, 30080, HERE, OUTSIDE],
      ["drops external Local traffic without a local endpoint", NODE_2, 30080, "lost", OUTSIDE],
      ["exempts the node's own pods from externalTrafficPolicy", NODE_2, 30080, HERE, TWO],
      ["ignores an unallocated node port", NODE_1, 30082, undefined, ONE],
      ["drops traffic to a Service with service-proxy-name", "10.96.0.16", 80, "lost"],
      ["ignores a Service port on a node IP", NODE_1, 80, undefined, ONE],
      ["routes a hostPort on its hostIP", NODE_1, 5000, ["10.244.1.30:8081"], TWO],
      ["routes a hostPort on the node's loopback", "127.0.0.1", 5000, ["10.244.1.30:8080"], NODE_1],
      ["ignores a hostPort on another node's loopback", "127.0.0.1", 5000, undefined, NODE_2],
      ["ignores a hostPort on a pod's loopback", "127.0.0.1", 5000, undefined, ONE],
      ["routes a hostPort without a hostIP", NODE_1, 5001, ["10.244.1.30:8083"], OUTSIDE],
      ["ignores a hostPort on another node", NODE_2, 5001, undefined, ONE],
      ["routes a NodePort on a node's loopback", "127.0.0.1", 30081, ALL, NODE_2, NODE_2],
      ["follows zone hints for a client in zone a", "10.96.0.14", 80, ["10.244.1.22:80"], ONE],
      ["follows zone hints for a client in zone b", "10.96.0.14", 80, ["10.244.2.22:80"], TWO],
      ["ignores zone hints for an external client", "10.96.0.14", 80, ["10.244.1.22:80", "10.244.2.22:80"], OUTSIDE],
    ),
  )("$what", ({ row: [, address, port, expected, from, as] }) => {
    const found = led(address, port, from);
    expect(typeof found === "object" ? { as: found.as, places: found.places.sort() } : found).toEqual(
      Array.isArray(expected) ? { as, places: expected } : expected,
    );
  });

  it("routes UDP host ports separately from TCP", () => {
    expect(led(NODE_1, 5000, TWO, "UDP")).toEqual({ places: ["10.244.1.30:8082"] });
  });

  it("routes UDP Service ports separately from TCP", () => {
    expect(led(WEB, 53, ONE, "UDP")).toMatchObject({ places: expect.arrayContaining(["10.0.0.1:5353"]) });
    expect(led(WEB, 80, ONE, "UDP")).toBe("lost");
  });

  it("keeps ClientIP session affinity until the client is idle for three hours", () => {
    const first = (from: string): string => (led("10.96.0.15", 80, from) as { places: string[] }).places[0] as string;
    const mine = first(ONE);
    expect(Array.from({ length: 20 }, () => first(ONE))).toEqual(Array(20).fill(mine));
    expect(new Set(Array.from({ length: 20 }, (_, i) => first(`10.244.3.${i}`))).size).toBeGreaterThan(1);
    for (const _ of [1, 2, 3]) {
      now += 10_799_000;
      expect(first(ONE)).toBe(mine);
    }
    const later = new Set<string>();
    for (let i = 0; i < 20; i++) {
      now += 10_800_000;
      later.add(first(ONE));
    }
    expect(later.size).toBeGreaterThan(1);
  });
});
