import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildIPAddress } from "../../../api/kinds/networking/ipaddress/allocation.js";
import { ipAddressRepairController } from "../../../controllers/ipaddress/index.js";
import { type AddressListers, planAddress, planService } from "../../../controllers/ipaddress/plan.js";
import { START } from "../../server/pipeline/test-pipeline.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const service = (name: string, clusterIP: string, type = "ClusterIP"): Fixture => ({
  metadata: { name, namespace: "n" },
  spec: { type, clusterIP, clusterIPs: [clusterIP] },
});
const A = service("a", "10.0.0.1");
const good = buildIPAddress("10.0.0.1", A);
const facts = (addresses: Fixture[], services: Fixture[] = [A], inRange = true): AddressListers => ({
  address: (name) => addresses.find((o) => o.metadata.name === name),
  service: (namespace, name) => services.find((o) => o.metadata.namespace === namespace && o.metadata.name === name),
  inRange: () => inRange,
});
const refer = (parentRef: object): Fixture => ({ ...good, spec: { parentRef } });

describe("IPAddress repair planning", () => {
  it.each([
    ["changes nothing for a correctly allocated cluster IP", A, facts([good]), []],
    ["ignores a headless Service", service("h", "None"), facts([]), []],
    ["creates a missing IPAddress", A, facts([]), [["create", "ClusterIPNotAllocated"]]],
    ["reports a cluster IP outside all ServiceCIDRs", A, facts([], [A], false), [[undefined, "ClusterIPOutOfRange"]]],
    [
      "recreates an IPAddress whose parent is not a Service",
      A,
      facts([refer({ group: "x.y", resource: "things", name: "t" })]),
      [["recreate", "ClusterIPNotAllocated"]],
    ],
    [
      "recreates an IPAddress whose parent was deleted",
      A,
      facts([refer({ resource: "services", namespace: "n", name: "gone" })]),
      [["recreate", "ClusterIPNotAllocated"]],
    ],
    [
      "reports a cluster IP shared by two Services",
      A,
      facts([refer({ resource: "services", namespace: "n", name: "b" })], [A, service("b", "10.0.0.1")]),
      [[undefined, "ClusterIPAlreadyAllocated"]],
    ],
    [
      "recreates an IPAddress without labels",
      A,
      facts([{ ...good, metadata: { name: "10.0.0.1" } }]),
      [["recreate", undefined]],
    ],
  ])("%s", (_, subject, known, expected) => {
    expect(planService(subject, known).map((fix) => [fix.repair, fix.problem?.reason])).toEqual(expected);
  });

  const at = (object: Fixture, age: number): Fixture => ({
    ...object,
    metadata: { ...object.metadata, creationTimestamp: new Date(START - age).toISOString() },
  });
  it.each([
    ["keeps an IPAddress that its Service uses", at(good, 0), [A], undefined],
    [
      "ignores an IPAddress not managed by the allocator",
      at({ ...good, metadata: { name: "10.0.0.1" } }, 99_000),
      [],
      undefined,
    ],
    [
      "deletes an IPAddress whose parent is not a Service",
      at(refer({ resource: "things", name: "t" }), 0),
      [A],
      { removalReason: expect.objectContaining({ reason: "IPAddressNotAllocated" }) },
    ],
    ["waits a minute for a missing Service", at(good, 59_000), [], { againMs: 1001 }],
    [
      "deletes a leaked IPAddress after a minute",
      at(good, 61_000),
      [],
      { removalReason: expect.objectContaining({ reason: "IPAddressNotAllocated" }) },
    ],
    [
      "deletes an IPAddress whose Service has another IP",
      at(good, 0),
      [service("a", "10.0.0.2")],
      { removalReason: expect.objectContaining({ reason: "IPAddressWrongReference" }) },
    ],
    [
      "rechecks an IPAddress of an ExternalName Service later",
      at(good, 0),
      [service("a", "", "ExternalName")],
      { againMs: 60_000 },
    ],
  ])("%s", (_, object, services, expected) => {
    expect(planAddress(object, facts([], services), START)).toEqual(expected);
  });
});

describe("IPAddress repair controller", () => {
  let cluster: ControllerHarness;
  beforeEach(async () => {
    cluster = await startControllers(ipAddressRepairController);
  });
  afterEach(() => cluster.stop());
  const events = (): string[] =>
    cluster.store
      .list("/registry/events/")
      .entries.map((entry) => JSON.parse(entry.bytes.toString()))
      .map((e) => `${e.reason}: ${e.message}`);

  it("recreates a deleted IPAddress at the next repair interval, with an Event", async () => {
    await cluster.create("services/a", { spec: { clusterIP: "10.96.0.7", ports: [{ port: 80 }] } });
    await cluster.settle();
    expect(events()).toEqual([]);
    await cluster.remove("ipaddresses/10.96.0.7");
    await cluster.settle();
    expect(cluster.has("ipaddresses/10.96.0.7")).toBe(false);
    cluster.clock.advance(180_000);
    await cluster.settle();
    expect(cluster.get("ipaddresses/10.96.0.7").spec.parentRef.name).toBe("a");
    expect(events()).toEqual(["ClusterIPNotAllocated: Cluster IP [IPv4]: 10.96.0.7 is not allocated; repairing"]);
  });

  it("sets no timer for a Service that comes and goes", async () => {
    await cluster.create("services/a", { spec: { clusterIP: "10.96.0.7", ports: [{ port: 80 }] } });
    await cluster.remove("services/a");
    await cluster.settle();
    expect(cluster.clock.next()).toBeUndefined();
  });

  it("reports a cluster IP whose range is gone, and again at the next repair interval", async () => {
    await cluster.create("servicecidrs/extra", { spec: { cidrs: ["10.200.0.0/24"] } });
    await cluster.create("services/a", { spec: { clusterIP: "10.200.0.7", ports: [{ port: 80 }] } });
    await cluster.remove("servicecidrs/extra");
    for (const _ of [1, 2]) {
      cluster.clock.advance(180_000);
      await cluster.settle();
    }
    const [event] = cluster.store.list("/registry/events/").entries.map(({ bytes }) => JSON.parse(bytes.toString()));
    expect(event).toMatchObject({ reason: "ClusterIPOutOfRange", series: { count: 2 } });
  });

  it("deletes a leaked IPAddress after a minute", async () => {
    await cluster.create(
      "ipaddresses/10.96.0.9",
      buildIPAddress("10.96.0.9", { metadata: { name: "nobody", namespace: "default" } }) as never,
    );
    await cluster.settle();
    expect(cluster.has("ipaddresses/10.96.0.9")).toBe(true);
    cluster.clock.advance(60_001);
    await cluster.settle();
    expect(cluster.has("ipaddresses/10.96.0.9")).toBe(false);
  });
});
