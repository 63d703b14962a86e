import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { resourceClaimController } from "../../../controllers/resourceclaim/index.js";
import { DELETE_PROTECTION_FINALIZER } from "../../../controllers/resourceclaim/plan.js";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

let pipeline: ControllerHarness;
beforeEach(async () => {
  pipeline = await startControllers(resourceClaimController);
});
afterEach(() => pipeline.stop());

const devices = { requests: [{ name: "r", exactly: { deviceClassName: "gpu" } }] };
const makeTemplate = () =>
  pipeline.create("resourceclaimtemplates", {
    metadata: { name: "t" },
    spec: { metadata: { labels: { a: "b" } }, spec: { devices } },
  });
const makePod = (spec: object = {}, entries: object[] = [{ name: "gpu", resourceClaimTemplateName: "t" }]) =>
  pipeline.create("pods", {
    metadata: { name: "p" },
    spec: { containers: [{ name: "c", image: "i" }], resourceClaims: entries, ...spec },
  });
const setStatus = (path: string, status: object) =>
  pipeline.put(`${path}/status`, { ...pipeline.get(path), status } as KubeObject);
const claimName = (): string => pipeline.get("pods/p").status.resourceClaimStatuses[0].resourceClaimName;
const allocation = { devices: { results: [{ request: "r", driver: "d.example.com", pool: "p", device: "d1" }] } };

describe("ResourceClaim controller", () => {
  it("generates a claim from a template, records it in the pod's status, and recreates it when deleted", async () => {
    await makeTemplate();
    await makePod();
    await pipeline.settle();
    const name = claimName();
    expect(name).toMatch(/^p-gpu-[a-z0-9]{5}$/);
    expect(pipeline.get(`resourceclaims/${name}`)).toMatchObject({
      metadata: {
        generateName: "p-gpu-",
        labels: { a: "b" },
        annotations: { "resource.kubernetes.io/pod-claim-name": "gpu" },
        ownerReferences: [{ kind: "Pod", name: "p" }],
      },
      spec: {
        devices: { requests: [{ exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 } }] },
      },
    });
    expect(pipeline.get("pods/p").metadata.managedFields).toContainEqual(
      expect.objectContaining({ manager: "ResourceClaimController", operation: "Apply", subresource: "status" }),
    );
    await pipeline.remove(`resourceclaims/${name}`);
    await pipeline.settle();
    expect(claimName()).not.toBe(name);
    expect(pipeline.has(`resourceclaims/${claimName()}`)).toBe(true);
  });

  it("emits an Event and retries while the template is missing", async () => {
    await makePod();
    await pipeline.settle();
    const events = pipeline.store.list("/registry/events/default/").entries.map((e) => JSON.parse(e.bytes.toString()));
    expect(events.map((e) => [e.reason, e.message, e.source.component])).toEqual([
      [
        "FailedResourceClaimCreation",
        'PodResourceClaim gpu: resource claim template "t": resourceclaimtemplate.resource.k8s.io "t" not found',
        "resource_claim",
      ],
    ]);
    await makeTemplate();
    pipeline.clock.advance(1000);
    await pipeline.settle();
    expect(pipeline.has(`resourceclaims/${claimName()}`)).toBe(true);
  });

  it("reserves a generated claim for a scheduled pod, and deletes it when the pod finishes", async () => {
    await makeTemplate();
    await makePod({ nodeName: "node-0" });
    await pipeline.settle();
    const path = `resourceclaims/${claimName()}`;
    await pipeline.patch(path, { metadata: { finalizers: [DELETE_PROTECTION_FINALIZER] } });
    await setStatus(path, { allocation });
    await pipeline.settle();
    expect(pipeline.get(path).status.reservedFor).toEqual([
      { resource: "pods", name: "p", uid: pipeline.get("pods/p").metadata.uid },
    ]);
    await setStatus("pods/p", { ...pipeline.get("pods/p").status, phase: "Succeeded" });
    await pipeline.settle();
    expect(pipeline.has(path)).toBe(false);
  });

  it("deallocates but keeps a user's claim when its pod is deleted", async () => {
    await pipeline.create("resourceclaims", {
      metadata: { name: "shared", finalizers: [DELETE_PROTECTION_FINALIZER] },
      spec: { devices },
    });
    await makePod({ nodeName: "node-0" }, [{ name: "gpu", resourceClaimName: "shared" }]);
    await setStatus("resourceclaims/shared", { allocation });
    await pipeline.settle();
    expect(pipeline.get("resourceclaims/shared").status.reservedFor).toHaveLength(1);
    await pipeline.remove("pods/p", { gracePeriodSeconds: 0 });
    await pipeline.settle();
    expect(pipeline.get("resourceclaims/shared").status).toEqual({});
    expect(pipeline.get("resourceclaims/shared").metadata.finalizers).toBeUndefined();
  });
});

describe("a pod with a ResourceClaim", () => {
  it("waits for the claim and its allocation, and is then scheduled to the allocated node", async () => {
    pipeline.stop();
    pipeline = await startControllers(resourceClaimController, schedulerController);
    for (const name of ["node-0", "node-1"]) {
      await pipeline.create("nodes", { metadata: { name } });
      await pipeline.patch(`nodes/${name}`, { spec: { taints: null } });
      await setStatus(`nodes/${name}`, { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } });
    }
    await pipeline.create("deviceclasses", { metadata: { name: "gpu" }, spec: {} });
    await makePod({}, [{ name: "gpu", resourceClaimName: "mine" }]);
    await pipeline.settle();
    expect(pipeline.get("pods/p").status.conditions).toBeUndefined();
    await pipeline.create("resourceclaims", { metadata: { name: "mine" }, spec: { devices } });
    await pipeline.settle();
    expect(pipeline.get("pods/p").status.conditions).toMatchObject([
      { type: "PodScheduled", status: "False", message: expect.stringContaining("2 cannot allocate all claims") },
    ]);
    const matchFields = [{ key: "metadata.name", operator: "In", values: ["node-1"] }];
    await setStatus("resourceclaims/mine", {
      allocation: { ...allocation, nodeSelector: { nodeSelectorTerms: [{ matchFields }] } },
    });
    await pipeline.settle();
    pipeline.clock.advance(15_000);
    await pipeline.settle();
    expect(pipeline.get("pods/p").spec.nodeName).toBe("node-1");
    expect(pipeline.get("resourceclaims/mine").status.reservedFor).toMatchObject([{ resource: "pods", name: "p" }]);
  });
});
