import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { NodePortPool, staticBand } from "../../../server/pipeline/resources/node-ports.js";
import { addressRanges, pickFreeAddress } from "../../../server/pipeline/resources/service-ips.js";
import type { Fixture } from "../../support/fixture.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

const service = (spec: Record<string, unknown> = {}): Record<string, unknown> => ({
  spec: { ports: [{ port: 80 }], ...spec },
});
const applied = (object: Record<string, unknown>): unknown => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "a" },
  ...object,
});
const cidr = (...cidrs: string[]): Record<string, unknown> => ({ spec: { cidrs } });
const setReady = (pipeline: TestPipeline, name: string, status: string): Promise<KubeObject> =>
  pipeline.patch(`servicecidrs/${name}/status`, {
    status: {
      conditions: [
        { type: "Ready", status, reason: "Because", message: "", lastTransitionTime: "2026-01-02T03:04:05Z" },
      ],
    },
  });
const NARROW = { clusterIPs: "10.0.0.0/30", nodePorts: [30000, 30003] } as const;
const MISMATCH = "the provided network does not match the current range";

describe("IPAddresses of Services", () => {
  it("are created and deleted in the same commit as the Service", async () => {
    const pipeline = await createPipeline();
    const { events, stop } = record(pipeline);
    await pipeline.create("services/a", service({ clusterIP: "10.96.0.7" }));
    expect(pipeline.get("ipaddresses/10.96.0.7")).toMatchObject({
      metadata: {
        labels: {
          "ipaddress.kubernetes.io/ip-family": "IPv4",
          "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
        },
      },
      spec: { parentRef: { resource: "services", namespace: "default", name: "a" } },
    });
    // as a client would have made it
    const { metadata, spec } = pipeline.get("ipaddresses/10.96.0.7");
    const byHand = await pipeline.create(
      "ipaddresses/10.96.0.8",
      { metadata: { labels: metadata.labels }, spec },
      { fieldManager: "kube-apiserver" },
    );
    const form = (o: KubeObject) =>
      JSON.stringify({ ...o, metadata: { ...o.metadata, name: "", uid: "", resourceVersion: "" } });
    expect(form(pipeline.get("ipaddresses/10.96.0.7"))).toBe(form(byHand));
    await pipeline.remove("services/a");
    stop();
    expect(events).toEqual([
      ["put /registry/ipaddresses/10.96.0.7", "put /registry/services/specs/default/a"],
      ["put /registry/ipaddresses/10.96.0.8"],
      ["delete /registry/ipaddresses/10.96.0.7", "delete /registry/services/specs/default/a"],
    ]);
  });

  it("exist only for Services with a cluster IP", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("services/headless", service({ clusterIP: "None" }));
    await pipeline.create("services/external", { spec: { type: "ExternalName", externalName: "a.b" } });
    expect(pipeline.store.count("/registry/ipaddresses/")).toBe(0);
    await pipeline.patch("services/external", {
      spec: { type: "ClusterIP", externalName: null, ports: [{ port: 80 }] },
    });
    expect(pipeline.store.count("/registry/ipaddresses/")).toBe(1);
    await pipeline.patch("services/external", { spec: { type: "ExternalName", externalName: "a.b" } });
    expect(pipeline.store.count("/registry/ipaddresses/")).toBe(0);
  });

  it("are not changed by rejected requests or dry runs", async () => {
    const pipeline = await createPipeline();
    await rejectionStatus(pipeline.create("services/a", service({ sessionAffinity: "Sometimes" })));
    await pipeline.create("services/a", service(), { dryRun: true });
    await pipeline.create("services/a", service());
    await rejectionStatus(pipeline.create("services/a", service()));
    expect(pipeline.store.count("/registry/ipaddresses/")).toBe(1);
    await pipeline.remove("services/a", {}, { dryRun: true });
    expect(pipeline.store.count("/registry/ipaddresses/")).toBe(1);
  });

  it("reserve their address even if a user created them", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("ipaddresses/10.96.0.9", {
      spec: { parentRef: { group: "example.com", resource: "things", name: "t" } },
    });
    expect(
      (await rejectionStatus(pipeline.create("services/a", service({ clusterIP: "10.96.0.9" })))).message,
    ).toContain("provided IP is already allocated");
    await pipeline.remove("ipaddresses/10.96.0.9");
    expect((await pipeline.create("services/a", service({ clusterIP: "10.96.0.9" }))).spec.clusterIP).toBe("10.96.0.9");
  });

  it("are marked for deletion with their Service if they have a finalizer", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("services/a", service({ clusterIP: "10.96.0.7" }));
    await pipeline.patch("ipaddresses/10.96.0.7", { metadata: { finalizers: ["example.com/x"] } });
    await pipeline.remove("services/a");
    expect(pipeline.get("ipaddresses/10.96.0.7").metadata.deletionTimestamp).toBeDefined();
  });

  it.each<[string, (pipeline: TestPipeline) => Promise<unknown>]>([
    [
      "PUT",
      (pipeline) => pipeline.put("services/a", { metadata: { name: "a" }, ...service({ clusterIP: "10.96.0.7" }) }),
    ],
    [
      "server-side apply",
      (pipeline) =>
        pipeline.patch("services/a", applied(service({ clusterIP: "10.96.0.7" })), "application/apply-patch+yaml", {
          fieldManager: "x",
        }),
    ],
  ])("are created by a %s and deleted with the Service's last finalizer", async (_, make) => {
    const pipeline = await createPipeline();
    await make(pipeline);
    expect(pipeline.get("ipaddresses/10.96.0.7").spec.parentRef.name).toBe("a");
    await pipeline.patch("services/a", { metadata: { finalizers: ["example.com/x"] } });
    await pipeline.remove("services/a");
    expect(pipeline.has("ipaddresses/10.96.0.7")).toBe(true);
    await pipeline.patch("services/a", { metadata: { finalizers: null } });
    expect([pipeline.has("services/a"), pipeline.has("ipaddresses/10.96.0.7")]).toEqual([false, false]);
  });

  it("are distinct for concurrently created Services", async () => {
    const pipeline = await createPipeline({ ranges: NARROW });
    const results = await Promise.allSettled(
      ["a", "b", "c"].map((name) => pipeline.create(`services/${name}`, service())),
    );
    expect(results.map((result) => result.status)).toEqual(["fulfilled", "fulfilled", "rejected"]);
    expect(
      new Set(results.slice(0, 2).map((result) => (result as PromiseFulfilledResult<KubeObject>).value.spec.clusterIP))
        .size,
    ).toBe(2);
  });
});

describe("cluster IP allocation", () => {
  it("uses only ServiceCIDRs that are ready and not terminating", async () => {
    const pipeline = await createPipeline({ ranges: NARROW });
    for (const name of ["a", "b"]) await pipeline.create(`services/${name}`, service());
    expect(await rejectionStatus(pipeline.create("services/c", service()))).toMatchObject({
      code: 500,
      message: 'Internal error occurred: failed to allocate a serviceIP for Service "c": range is full',
    });
    await pipeline.create("servicecidrs/more", { ...cidr("10.1.0.0/28"), metadata: { finalizers: ["example.com/x"] } });
    expect((await pipeline.create("services/c", service())).spec.clusterIP).toMatch(/^10\.1\.0\./);
    await setReady(pipeline, "more", "False");
    expect(
      (await rejectionStatus(pipeline.create("services/d", service({ clusterIP: "10.1.0.9" })))).message,
    ).toContain(MISMATCH);
    await setReady(pipeline, "more", "True");
    expect((await pipeline.create("services/d", service({ clusterIP: "10.1.0.9" }))).spec.clusterIP).toBe("10.1.0.9");
    await pipeline.remove("servicecidrs/more");
    expect((await rejectionStatus(pipeline.create("services/e", service()))).message).toContain("range is full");
  });

  it.each([
    ["rejects the network address", "10.96.0.0", MISMATCH],
    ["rejects the broadcast address", "10.96.255.255", MISMATCH],
    ["rejects an address outside the range", "11.0.0.1", MISMATCH],
    ["accepts the last usable address", "10.96.255.254", undefined],
  ])("%s", async (_name, clusterIP, why) => {
    const pipeline = await createPipeline();
    const asked = pipeline.create("services/a", service({ clusterIP }));
    if (why === undefined) expect((await asked).spec.clusterIP).toBe(clusterIP);
    else
      expect((await rejectionStatus(asked)).message).toBe(
        `Service "a" is invalid: spec.clusterIPs: Invalid value: ["${clusterIP}"]: failed to allocate IP ${clusterIP}: ${why}`,
      );
  });

  it("returns the network address and checks only the range in a dry run", async () => {
    const pipeline = await createPipeline();
    const dry = { dryRun: true };
    expect((await pipeline.create("services/a", service(), dry)).spec.clusterIP).toBe("10.96.0.0");
    await pipeline.create("services/b", service({ clusterIP: "10.96.0.7" }));
    expect((await pipeline.create("services/c", service({ clusterIP: "10.96.0.7" }), dry)).spec.clusterIP).toBe(
      "10.96.0.7",
    );
    expect(
      (await rejectionStatus(pipeline.create("services/c", service({ clusterIP: "11.0.0.1" }), dry))).message,
    ).toContain(
      "failed to allocate IP 11.0.0.1: the provided IP (11.0.0.1) is not in the valid range. The range of valid IPs is 10.96.0.0/16",
    );
    await setReady(pipeline, "kubernetes", "False");
    expect((await rejectionStatus(pipeline.create("services/c", service(), dry))).message).toContain(
      "failed to allocate IP: allocator not ready",
    );
  });

  it("uses the static band only when the dynamic band is full", () => {
    const at = (text: string) => addressRanges([{ metadata: {}, ...cidr(text) }] as Fixture)[0];
    const first = (text: string) =>
      pickFreeAddress(
        [at(text) as never],
        () => false,
        () => 0,
      );
    expect([first("10.0.0.0/16"), first("10.0.0.0/24"), first("10.0.0.0/28"), first("10.0.0.0/32")]).toEqual([
      "10.0.1.1",
      "10.0.0.17",
      "10.0.0.1",
      undefined,
    ]);
    const taken = (text: string): boolean => !["10.0.0.3"].includes(text);
    expect(pickFreeAddress([at("10.0.0.0/24") as never], taken, () => 0.99)).toBe("10.0.0.3");
  });

  it("uses only IPv4 ranges and deduplicates them", () => {
    const going = { metadata: { deletionTimestamp: "t" }, ...cidr("10.0.0.0/24") };
    expect(addressRanges([{ metadata: {}, ...cidr("10.0.0.0/24", "2001:db8::/64") }, going] as Fixture)).toMatchObject([
      { cidr: "10.0.0.0/24", ready: true },
    ]);
    expect(addressRanges([going] as Fixture)).toMatchObject([{ ready: false }]);
  });
});

describe("node ports", () => {
  const operation = (taken: number[] = [], dryRun = false, random = 0) =>
    new NodePortPool([30000, 32767], taken, () => random, dryRun);

  it("are positive in a dry run that has requested a negative one", () => {
    const pool = operation([], true);
    pool.claim(-1);
    expect(pool.claimAny()).toBe(1);
  });

  it("are allocated above the static band first", () => {
    expect([
      staticBand([30000, 32767]),
      staticBand([30000, 30015]),
      staticBand([30000, 30063]),
      staticBand([1, 65535]),
    ]).toEqual([86, 0, 16, 128]);
    expect(operation().claimAny()).toBe(30086);
    const upper = Array.from({ length: 32767 - 30086 + 1 }, (_, i) => 30086 + i);
    expect(operation(upper).claimAny()).toBe(30000);
    expect(operation([...upper, ...Array.from({ length: 86 }, (_, i) => 30000 + i)]).claimAny()).toBeUndefined();
  });

  it("are faked in a dry run, without a range check", () => {
    const dry = operation([30001], true);
    expect([dry.claimAny(), dry.claimAny(), dry.claim(80), dry.claim(80), dry.claim(30001)]).toEqual([
      32769,
      32770,
      undefined,
      "provided port is already allocated",
      "provided port is already allocated",
    ]);
  });

  it("can be shared by TCP and UDP of one port, but not by two ports", async () => {
    const pipeline = await createPipeline();
    const ports = (...list: object[]) => service({ type: "NodePort", ports: list });
    const twice = ports(
      { name: "t", port: 53, nodePort: 30053 },
      { name: "u", port: 53, protocol: "UDP", nodePort: 30053 },
    );
    expect(
      (await pipeline.create("services/dns", twice)).spec.ports.map((p: { nodePort: number }) => p.nodePort),
    ).toEqual([30053, 30053]);
    const both = ports(
      { name: "a", port: 1, nodePort: 30001 },
      { name: "b", port: 2, protocol: "UDP", nodePort: 30001 },
    );
    expect((await rejectionStatus(pipeline.create("services/b", both))).message).toBe(
      'Service "b" is invalid: spec.ports[1].nodePort: Invalid value: 30001: provided port is already allocated',
    );
  });

  it("are checked for conflicts and released on update", async () => {
    const pipeline = await createPipeline();
    const of = (...list: object[]) => ({ metadata: { name: "a" }, spec: { type: "NodePort", ports: list } });
    await pipeline.create("services/a", of({ name: "a", port: 1, nodePort: 30001 }));
    await pipeline.create("services/b", { spec: { type: "NodePort", ports: [{ port: 1, nodePort: 30002 }] } });
    expect(
      (await rejectionStatus(pipeline.put("services/a", of({ name: "a", port: 1, nodePort: 30002 })))).message,
    ).toContain("provided port is already allocated");
    expect(
      await rejectionStatus(
        pipeline.put(
          "services/a",
          of({ name: "a", port: 1, nodePort: 30001 }, { name: "b", port: 2, nodePort: 30001 }),
        ),
      ),
    ).toMatchObject({
      code: 500,
      message: "duplicate nodePort: {TCP 30001}",
    });
    expect((await pipeline.put("services/a", of({ name: "a", port: 1, nodePort: 30003 }))).spec.ports[0].nodePort).toBe(
      30003,
    );
    expect(
      (await pipeline.create("services/c", { spec: { type: "NodePort", ports: [{ port: 1, nodePort: 30001 }] } })).spec
        .ports[0].nodePort,
    ).toBe(30001);
  });

  it("are distinct for concurrently created Services", async () => {
    const pipeline = await createPipeline({ ranges: { clusterIPs: "10.96.0.0/24", nodePorts: [30000, 30001] } });
    const of = (name: string, nodePort?: number) =>
      pipeline.create(`services/${name}`, { spec: { type: "NodePort", ports: [{ port: 80, nodePort }] } });
    const results = await Promise.allSettled([of("a"), of("b"), of("c"), of("d", 30000)]);
    expect(results.map((result) => result.status)).toEqual(["fulfilled", "fulfilled", "rejected", "rejected"]);
    const [a, b] = results.map(
      (result) => (result as PromiseFulfilledResult<KubeObject>).value?.spec.ports[0].nodePort,
    );
    expect([a, b].sort()).toEqual([30000, 30001]);
  });

  it("are allocated and released for a LoadBalancer's healthCheckNodePort", async () => {
    const pipeline = await createPipeline();
    const local = (healthCheckNodePort?: number) =>
      service({ type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort });
    const { healthCheckNodePort } = (await pipeline.create("services/a", local())).spec;
    expect(healthCheckNodePort).toBeGreaterThan(30085);
    expect((await rejectionStatus(pipeline.create("services/b", local(healthCheckNodePort)))).message).toBe(
      `Internal error occurred: failed to allocate requested HealthCheck NodePort ${healthCheckNodePort}: provided port is already allocated`,
    );
    const cluster = await pipeline.patch("services/a", { spec: { externalTrafficPolicy: "Cluster" } });
    expect(cluster.spec.healthCheckNodePort).toBeUndefined();
    expect((await pipeline.create("services/b", local(healthCheckNodePort))).spec.healthCheckNodePort).toBe(
      healthCheckNodePort,
    );
  });
});

/** Commits from now on, each as the changes of one turn. */
function record(pipeline: TestPipeline): { events: string[][]; stop(): void } {
  const events: string[][] = [];
  const watcher = pipeline.store.watch({
    prefix: "/registry/",
    afterRevision: pipeline.store.revision,
    onEvents: (list) => events.push(list.map((event) => `${event.type} ${event.key}`)),
  });
  return { events, stop: () => watcher.stop() };
}
