import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findServiceCIDRsOf, overlappingCIDRNames } from "../../../api/kinds/networking/servicecidr/networks.js";
import { createClient } from "../../../client/index.js";
import {
  createDefaultServiceCIDRController,
  ensureDefaultServiceCIDR,
  serviceCIDRController,
} from "../../../controllers/servicecidr/index.js";
import { planServiceCIDR, SERVICE_CIDR_FINALIZER } from "../../../controllers/servicecidr/plan.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const RANGE = "10.96.0.0/16";
const cidr = (name: string, cidrs: string[], going = false): Fixture => ({
  metadata: { name, finalizers: [SERVICE_CIDR_FINALIZER], ...(going ? { deletionTimestamp: "t" } : {}) },
  spec: { cidrs },
});
const address = (name: string, managedBy = "ipallocator.k8s.io", family = "IPv4"): Fixture => ({
  metadata: {
    name,
    labels: { "ipaddress.kubernetes.io/managed-by": managedBy, "ipaddress.kubernetes.io/ip-family": family },
  },
});

describe("ServiceCIDR lookup", () => {
  const all = [
    cidr("big", ["10.0.0.0/8"]),
    cidr("small", ["10.1.0.0/24", "2001:db8::/64"]),
    cidr("far", ["192.168.0.0/24"]),
  ];
  it.each([
    ["10.1.0.7", ["big", "small"]],
    ["10.1.0.0", ["big"]],
    ["10.1.0.255", ["big"]],
    ["10.255.255.255", []],
    ["2001:db8::", []],
    ["2001:db8::1", ["small"]],
    ["2001:db8::ffff:ffff:ffff:ffff", ["small"]],
    ["::a01:7", []],
  ])("finds the ServiceCIDRs that can allocate %s", (ip, expected) => {
    expect(findServiceCIDRsOf(ip, all)).toEqual(expected);
  });

  it("finds overlaps with both larger and smaller ranges", () => {
    expect(overlappingCIDRNames(cidr("x", ["10.1.0.0/16"]), all)).toEqual(["big", "small"]);
    expect(overlappingCIDRNames(cidr("x", ["2001:db8::/32"]), all)).toEqual(["small"]);
  });
});

describe("ServiceCIDR planning", () => {
  const plan = (object: Fixture, others: Fixture[] = [], addresses: Fixture[] = []) =>
    planServiceCIDR(object, [object, ...others], () => addresses);
  const blocked = { ready: expect.objectContaining({ status: "False", reason: "Terminating" }) };

  it("adds the finalizer and the Ready condition to a new ServiceCIDR", () => {
    expect(plan({ metadata: { name: "a" }, spec: { cidrs: [RANGE] } })).toEqual({
      finalizer: "add",
      ready: { status: "True", reason: "", message: "Kubernetes Service CIDR is ready" },
    });
  });

  it.each([
    ["finalizes a range without IPAddresses", [], [], { finalizer: "remove" }],
    ["blocks deletion while an IPAddress depends on the range", [], [address("10.96.0.1")], blocked],
    ["ignores an IPAddress not managed by the allocator", [], [address("10.96.0.1", "me")], { finalizer: "remove" }],
    ["ignores an IPAddress outside the range", [], [address("10.97.0.1")], { finalizer: "remove" }],
    [
      "finalizes a range contained in another",
      [cidr("b", ["10.0.0.0/8"])],
      [address("10.96.0.1")],
      { finalizer: "remove" },
    ],
    ["finalizes a range equal to another", [cidr("b", [RANGE])], [address("10.96.0.1")], { finalizer: "remove" }],
    [
      "finalizes a range whose IPAddresses a smaller one covers",
      [cidr("b", ["10.96.0.0/24"])],
      [address("10.96.0.1")],
      { finalizer: "remove" },
    ],
    [
      "blocks deletion if a smaller range covers only some IPAddresses",
      [cidr("b", ["10.96.0.0/24"])],
      [address("10.96.0.1"), address("10.96.9.1")],
      blocked,
    ],
  ])("%s", (_, others, addresses, expected) => {
    expect(plan(cidr("a", [RANGE], true), others, addresses)).toEqual(expected);
  });
});

describe("ServiceCIDR controller", () => {
  let cluster: ControllerHarness;
  beforeEach(async () => {
    cluster = await startControllers(serviceCIDRController, createDefaultServiceCIDRController({ cidrs: [RANGE] }));
    await cluster.settle();
  });
  afterEach(() => cluster.stop());
  const ready = (name: string) => cluster.get(`servicecidrs/${name}`).status?.conditions?.[0];

  it("uses the same field managers as upstream", async () => {
    const { metadata, status } = cluster.get("servicecidrs/kubernetes");
    expect(metadata.finalizers).toEqual([SERVICE_CIDR_FINALIZER]);
    expect(status.conditions).toMatchObject([
      { type: "Ready", status: "True", reason: "", message: "Kubernetes Service CIDR is ready" },
    ]);
    expect(metadata.managedFields?.map((m) => [m.manager, m.operation, m.subresource])).toEqual([
      ["service-cidr-controller", "Apply", "status"],
      ["kube-controller-manager", "Update", undefined],
      ["test", "Update", undefined],
    ]);
  });

  it("keeps a terminating ServiceCIDR until the Service that uses it is deleted", async () => {
    await cluster.create("servicecidrs/more", { spec: { cidrs: ["10.1.0.0/28"] } });
    await cluster.settle();
    await cluster.create("services/a", { spec: { clusterIP: "10.1.0.3", ports: [{ port: 80 }] } });
    await cluster.remove("servicecidrs/more");
    await cluster.settle();
    expect(ready("more")).toMatchObject({ status: "False", reason: "Terminating" });
    await cluster.remove("services/a");
    await cluster.settle();
    expect(cluster.has("servicecidrs/more")).toBe(false);
  });

  it("finalizes the default ServiceCIDR once another covers it, and then recreates it", async () => {
    await cluster.create("services/a", { spec: { clusterIP: "10.96.0.3", ports: [{ port: 80 }] } });
    await cluster.remove("servicecidrs/kubernetes");
    await cluster.settle();
    expect(ready("kubernetes")).toMatchObject({ reason: "Terminating" });
    await cluster.create("servicecidrs/wider", { spec: { cidrs: ["10.0.0.0/8"] } });
    await cluster.settle();
    expect(cluster.has("servicecidrs/kubernetes")).toBe(false);
    // the API server recreates the default ServiceCIDR
    cluster.clock.advance(10_000);
    await cluster.settle();
    expect(ready("kubernetes")).toMatchObject({ status: "True" });
  });

  it("creates the default ServiceCIDR as Ready, idempotently", async () => {
    cluster.stop();
    await cluster.patch("servicecidrs/kubernetes", { metadata: { finalizers: null } });
    await cluster.remove("servicecidrs/kubernetes");
    const client = createClient(cluster.services, "system:apiserver", "kube-apiserver");
    await ensureDefaultServiceCIDR(client, [RANGE], cluster.clock.now());
    const serviceCidr = cluster.get("servicecidrs/kubernetes");
    expect(serviceCidr.status.conditions).toMatchObject([
      { status: "True", message: "Kubernetes default Service CIDR is ready" },
    ]);
    await ensureDefaultServiceCIDR(client, [RANGE], cluster.clock.now());
    expect(cluster.get("servicecidrs/kubernetes")).toEqual(serviceCidr);
  });
});
