import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { resourceClaimController } from "../../../controllers/resourceclaim/index.js";
import { DELETE_PROTECTION_FINALIZER } from "../../../controllers/resourceclaim/plan.js";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";
import { cel, DRIVER, slice } from "./allocator/support.js";

let pipeline: ControllerHarness;
beforeEach(async () => {
  pipeline = await startControllers(resourceClaimController, schedulerController);
  for (const name of ["node-0", "node-1"]) {
    await pipeline.create("nodes", { metadata: { name } });
    await pipeline.patch(`nodes/${name}`, { spec: { taints: null } });
    await pipeline.put(`nodes/${name}/status`, {
      ...pipeline.get(`nodes/${name}`),
      status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } },
    } as KubeObject);
  }
  await pipeline.create("deviceclasses", {
    metadata: { name: "gpu" },
    spec: { selectors: [cel(`device.driver == "${DRIVER}"`)] },
  });
  await pipeline.create("resourceclaimtemplates", {
    metadata: { name: "one" },
    spec: { spec: { devices: { requests: [gpu] } } },
  });
});
afterEach(() => pipeline.stop());

const gpu = { name: "gpu", exactly: { deviceClassName: "gpu" } };
const makeSlice = (...devices: string[]) => pipeline.create("resourceslices", slice("pool", devices) as Fixture);
const makeClaim = (name: string, exactly: object = {}) =>
  pipeline.create("resourceclaims", {
    metadata: { name },
    spec: { devices: { requests: [{ ...gpu, exactly: { ...gpu.exactly, ...exactly } }] } },
  });
const makePod = (name: string, ...claims: object[]) =>
  pipeline.create("pods", {
    metadata: { name },
    spec: {
      containers: [{ name: "c", image: "i" }],
      resourceClaims: claims.map((claim, i) => ({ name: `gpu-${i}`, ...claim })),
    },
  });
const template = { resourceClaimTemplateName: "one" };
const nodeOf = (pod: string) => pipeline.get(`pods/${pod}`).spec.nodeName;
const condition = (pod: string) => pipeline.get(`pods/${pod}`).status.conditions?.[0];
const later = async () => {
  pipeline.clock.advance(15_000);
  await pipeline.settle();
};

describe("scheduler: dynamic resource allocation", () => {
  it("binds the pod to the node with the devices, and records the allocation", async () => {
    await makeSlice("a", "b");
    await makePod("p", template, template);
    await pipeline.settle();
    expect(nodeOf("p")).toBe("node-1");
    const claims = pipeline
      .get("pods/p")
      .status.resourceClaimStatuses.map((status: { resourceClaimName: string }) =>
        pipeline.get(`resourceclaims/${status.resourceClaimName}`),
      );
    expect(claims.map((claim: KubeObject) => claim.status.allocation.devices.results)).toEqual(
      ["a", "b"].map((device) => [{ request: "gpu", driver: DRIVER, pool: "pool", device }]),
    );
    expect(claims[0].metadata.finalizers).toEqual([DELETE_PROTECTION_FINALIZER]);
    expect(claims[0].status).toMatchObject({
      allocation: {
        allocationTimestamp: expect.any(String),
        nodeSelector: {
          nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["node-1"] }] }],
        },
      },
      reservedFor: [{ resource: "pods", name: "p", uid: pipeline.get("pods/p").metadata.uid }],
    });
  });

  it("retries a pod when the device's user is deleted", async () => {
    await makeSlice("a");
    await makePod("first", template);
    await pipeline.settle();
    await makePod("second", template);
    await pipeline.settle();
    expect(condition("second")).toMatchObject({
      reason: "Unschedulable",
      message: expect.stringContaining("0/2 nodes are available: 2 cannot allocate all"),
    });
    await pipeline.remove("pods/first", { gracePeriodSeconds: 0 });
    await pipeline.settle();
    await later();
    expect(nodeOf("second")).toBe("node-1");
  });

  it("retries a pod when a ResourceSlice is created", async () => {
    await makePod("p", template);
    await pipeline.settle();
    expect(nodeOf("p")).toBeUndefined();
    await makeSlice("a");
    await pipeline.settle();
    await later();
    expect(nodeOf("p")).toBe("node-1");
  });

  it("prefers the node that satisfies an earlier firstAvailable subrequest", async () => {
    const memory = (size: number) => ({ memory: { int: size } });
    await pipeline.create(
      "resourceslices",
      slice("small", [{ name: "a", attributes: memory(16) }], { nodeName: "node-0" }) as Fixture,
    );
    await pipeline.create("resourceslices", slice("large", [{ name: "a", attributes: memory(80) }]) as Fixture);
    const option = (name: string, least: number) => ({
      name,
      deviceClassName: "gpu",
      selectors: [cel(`device.attributes["${DRIVER}"].memory >= ${least}`)],
    });
    const requests = [{ name: "gpu", firstAvailable: [option("large", 40), option("small", 1)] }];
    for (const name of ["p", "q"]) {
      await pipeline.create("resourceclaims", { metadata: { name }, spec: { devices: { requests } } });
      await makePod(name, { resourceClaimName: name });
      await pipeline.settle();
    }
    expect([nodeOf("p"), nodeOf("q")]).toEqual(["node-1", "node-0"]);
    expect(pipeline.get("resourceclaims/q").status.allocation.devices.results[0].request).toBe("gpu/small");
  });

  it("reserves a shared claim for several pods", async () => {
    await makeSlice("a");
    await makeClaim("shared");
    for (const name of ["p", "q"]) await makePod(name, { resourceClaimName: "shared" });
    await pipeline.settle();
    await later();
    expect([nodeOf("p"), nodeOf("q")]).toEqual(["node-1", "node-1"]);
    expect(
      pipeline.get("resourceclaims/shared").status.reservedFor.map((consumer: { name: string }) => consumer.name),
    ).toEqual(["p", "q"]);
  });

  it("reports a failing CEL selector as SchedulerError, and retries", async () => {
    await makeSlice("a");
    await makeClaim("wrong", { selectors: [cel(`device.attributes["${DRIVER}"].memory > 1`)] });
    await makePod("p", { resourceClaimName: "wrong" });
    await pipeline.settle();
    expect(condition("p")).toMatchObject({
      reason: "SchedulerError",
      message:
        'running "DynamicResources" filter plugin: claim default/wrong: selector #0: CEL runtime error: no such key: memory',
    });
    const { spec } = pipeline.get("resourceslices/pool");
    await pipeline.patch("resourceslices/pool", {
      spec: { devices: [{ ...spec.devices[0], attributes: { memory: { int: 16 } } }] },
    });
    await pipeline.settle();
    await later();
    expect(nodeOf("p")).toBe("node-1");
  });

  describe("with binding conditions", () => {
    const report = async (type: string) => {
      const [name] = pipeline
        .get("pods/p")
        .status.resourceClaimStatuses.map((status: { resourceClaimName: string }) => status.resourceClaimName);
      const claim = pipeline.get(`resourceclaims/${name}`);
      const conditions = [
        { type, status: "True", reason: "Told", message: "by the driver", lastTransitionTime: "2026-01-01T00:00:00Z" },
      ];
      const devices = [
        { driver: DRIVER, pool: "pool", device: claim.status.allocation.devices.results[0].device, conditions },
      ];
      await pipeline.put(`resourceclaims/${name}/status`, {
        ...claim,
        status: { ...claim.status, devices },
      } as KubeObject);
      await pipeline.settle();
    };
    beforeEach(async () => {
      const device = { bindingConditions: ["attached"], bindingFailureConditions: ["lost"] };
      await pipeline.create("resourceslices", slice("pool", [{ name: "a", ...device }]) as Fixture);
      await makePod("p", template);
      await pipeline.settle();
    });
    it("binds the pod only after the condition is True", async () => {
      expect(nodeOf("p")).toBeUndefined();
      await report("attached");
      expect(nodeOf("p")).toBe("node-1");
    });
    it("allocates another device after a binding failure", async () => {
      await report("lost");
      expect(condition("p")).toMatchObject({
        reason: "SchedulerError",
        message: expect.stringMatching(
          /"DynamicResources": device binding failed: claim=p-gpu-0-\w+, reason=Told, message="by the driver"$/,
        ),
      });
      await pipeline.create("resourceslices", slice("another", ["b"]) as Fixture);
      await later();
      await later();
      expect(nodeOf("p")).toBe("node-1");
    });
    it("allocates another device after the binding timeout", async () => {
      pipeline.clock.advance(601_000);
      await pipeline.settle();
      expect(condition("p").message).toContain("device binding timeout");
      await pipeline.create("resourceslices", slice("another", ["b"]) as Fixture);
      await later();
      await later();
      expect(nodeOf("p")).toBe("node-1");
    });
  });

  it("creates a claim for an extended resource backed by a DeviceClass", async () => {
    await makeSlice("a", "b", "c");
    await pipeline.patch("deviceclasses/gpu", { spec: { extendedResourceName: "example.com/gpu" } });
    const container = (name: string, count: string) => ({
      name,
      image: "i",
      resources: { limits: { "example.com/gpu": count } },
    });
    const extended = (name: string) => ({
      metadata: { name },
      spec: { initContainers: [container("init", "1")], containers: [container("c", "2")] },
    });
    await pipeline.create("pods", extended("p"));
    await pipeline.settle();
    expect(nodeOf("p")).toBe("node-1");
    const { extendedResourceClaimStatus: reported } = pipeline.get("pods/p").status;
    expect(reported.requestMappings).toEqual(
      ["c", "init"].map((containerName) => ({
        containerName,
        resourceName: "example.com/gpu",
        requestName: "container-1-request-0",
      })),
    );
    expect(reported.resourceClaimName).toMatch(/^p-extended-resources-/);
    const path = `resourceclaims/${reported.resourceClaimName}`;
    expect(pipeline.get(path)).toMatchObject({
      metadata: {
        annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
        ownerReferences: [{ kind: "Pod", name: "p" }],
      },
      spec: {
        devices: { requests: [{ name: "container-1-request-0", exactly: { deviceClassName: "gpu", count: 2 } }] },
      },
      status: {
        allocation: { devices: { results: [{ device: "a" }, { device: "b" }] } },
        reservedFor: [{ name: "p" }],
      },
    });
    await pipeline.create("pods", extended("q"));
    await pipeline.settle();
    expect(condition("q").message).toContain("2 cannot allocate all claims");
    await pipeline.remove("pods/p", { gracePeriodSeconds: 0 });
    await pipeline.settle();
    await later();
    expect(nodeOf("q")).toBe("node-1");
  });

  it("rolls back reservations and generated claims when the binding is denied, and retries", async () => {
    await makeSlice("a", "b");
    await pipeline.patch("deviceclasses/gpu", { spec: { extendedResourceName: "example.com/gpu" } });
    const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods/binding"] };
    await pipeline.create("validatingadmissionpolicies", {
      metadata: { name: "no" },
      spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: "false", message: "not now" }] },
    });
    await pipeline.create("validatingadmissionpolicybindings", {
      metadata: { name: "no" },
      spec: { policyName: "no", validationActions: ["Deny"] },
    });
    await makeClaim("mine");
    await pipeline.create("pods", {
      metadata: { name: "p" },
      spec: {
        resourceClaims: [{ name: "gpu", resourceClaimName: "mine" }],
        containers: [{ name: "c", image: "i", resources: { limits: { "example.com/gpu": "1" } } }],
      },
    });
    await pipeline.settle();
    expect(condition("p")).toMatchObject({ reason: "SchedulerError", message: expect.stringContaining("not now") });
    expect(pipeline.get("resourceclaims/mine").status.reservedFor).toBeUndefined();
    const claims = () => pipeline.store.list("/registry/resourceclaims/default/").entries.length;
    expect(claims()).toBe(1);
    await pipeline.remove("validatingadmissionpolicybindings/no");
    await later();
    expect(nodeOf("p")).toBe("node-1");
    expect(claims()).toBe(2);
  });

  it("deletes an extended resource claim left by an earlier attempt", async () => {
    await makeSlice("a");
    await pipeline.patch("deviceclasses/gpu", { spec: { extendedResourceName: "example.com/gpu" } });
    const resources = { limits: { "example.com/gpu": "1" } };
    const spec = { schedulingGates: [{ name: "wait" }], containers: [{ name: "c", image: "i", resources }] };
    await pipeline.create("pods", { metadata: { name: "p" }, spec });
    const { uid } = pipeline.get("pods/p").metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "p", uid, controller: true }];
    const annotations = { "resource.kubernetes.io/extended-resource-claim": "true" };
    await pipeline.create("resourceclaims", {
      metadata: { name: "left", annotations, ownerReferences, finalizers: [DELETE_PROTECTION_FINALIZER] },
      spec: { devices: { requests: [gpu] } },
    });
    await pipeline.patch("pods/p", { spec: { schedulingGates: null } });
    await pipeline.settle();
    await later();
    expect(pipeline.has("resourceclaims/left")).toBe(false);
    expect(nodeOf("p")).toBe("node-1");
  });

  it("reallocates a claim whose devices are on no feasible node", async () => {
    await makeSlice("a");
    await makeClaim("mine");
    const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["gone"] }] }];
    const results = [{ request: "gpu", driver: DRIVER, pool: "old", device: "a" }];
    await pipeline.put("resourceclaims/mine/status", {
      ...pipeline.get("resourceclaims/mine"),
      status: { allocation: { devices: { results }, nodeSelector: { nodeSelectorTerms } } },
    } as KubeObject);
    await makePod("p", { resourceClaimName: "mine" });
    await pipeline.settle();
    await later();
    expect(nodeOf("p")).toBe("node-1");
    expect(pipeline.get("resourceclaims/mine").status.allocation.devices.results[0].pool).toBe("pool");
  });
});
