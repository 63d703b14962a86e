import { describe, expect, it } from "vitest";
import { NODES, type Node, type Pod } from "../../../client/api.js";
import {
  DEVICE_CLASSES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  type ResourceClaim,
} from "../../../client/helpers/resource-claims.js";
import { containerGPUs, withClaimedDevices } from "../../../kubelet/devices/claimed.js";
import { runGPUDriver } from "../../../kubelet/devices/driver.js";
import { gpuSlice, nodeGPUs } from "../../../kubelet/devices/gpus.js";
import type { Fixture } from "../../support/fixture.js";
import { FakeControlPlane } from "../fake-control-plane.js";
import { onePod, statusOf } from "../one-pod.js";

const nodeWith = (gpus: string): Node => ({
  metadata: { name: "n", uid: "u", annotations: { "simulate.mockube.dev/gpus": gpus } },
  spec: {},
});

describe("simulated GPUs", () => {
  it.each([
    ["2", ["NVIDIA A100-SXM4-80GB", "NVIDIA A100-SXM4-80GB"], 81920],
    ["1 Tesla T4 16GB", ["Tesla T4 16GB"], 16384],
    ["0", [], undefined],
    ["many", [], undefined],
    ["129", [], undefined],
    ["-1", [], undefined],
  ])("derives the node's GPUs from the annotation value '%s'", (text, models, memory) => {
    const gpus = nodeGPUs(nodeWith(text));
    expect(gpus.map(({ model }) => model)).toEqual(models);
    expect(gpus[0]?.memoryMiB).toBe(memory);
    expect(new Set(gpus.map(({ uuid }) => uuid)).size).toBe(models.length);
  });

  it("publishes a ResourceSlice that follows the annotation, and recreates it when deleted", async () => {
    const cluster = new FakeControlPlane();
    const driver = runGPUDriver(cluster.ctx);
    await cluster.add(NODES, nodeWith("2"));
    await cluster.settle();
    const slice = () => cluster.store(RESOURCE_SLICES).get("", "n-gpu.mockube.dev");
    expect(slice()?.spec).toMatchObject({
      driver: "gpu.mockube.dev",
      nodeName: "n",
      devices: [{ name: "gpu-0" }, { name: "gpu-1" }],
    });
    expect(cluster.store(DEVICE_CLASSES).get("", "gpu.mockube.dev")).toBeDefined();
    const nodes = cluster.ctx.client.resource<Node>(NODES);
    const annotate = async (gpus: string) => {
      await nodes.modify("", "n", (now) => ({
        ...now,
        metadata: { ...now.metadata, ...nodeWith(gpus).metadata, uid: now.metadata.uid },
      }));
      await cluster.settle();
    };
    const taints = [{ key: "broken", effect: "NoExecute" }];
    const slices = cluster.ctx.client.resource<Fixture>(RESOURCE_SLICES);
    await slices.modify("", "n-gpu.mockube.dev", (now) => ({
      ...now,
      spec: { ...now.spec, devices: [{ ...now.spec.devices[0], taints }] },
    }));
    await annotate("1");
    expect(slice()?.spec.devices).toMatchObject([{ name: "gpu-0", taints }]);
    await cluster.ctx.client.resource<Fixture>(RESOURCE_SLICES).delete("", "n-gpu.mockube.dev");
    await cluster.settle();
    expect(slice()?.spec.devices).toHaveLength(1);
    await annotate("0");
    expect(slice()).toBeUndefined();
    driver.stop();
  });
});

describe("a pod whose claim is not reserved for it", () => {
  it("stays Pending with an Event until the claim is reserved", async () => {
    const cluster = await onePod(
      "instant",
      { resourceClaims: [{ name: "gpu", resourceClaimName: "c" }] },
      { uid: "u" },
    );
    const claims = cluster.ctx.client.resource<ResourceClaim>(RESOURCE_CLAIMS);
    expect(statusOf(cluster).phase).toBe("Pending");
    expect(
      cluster.events.filter(({ reason }) => reason === "FailedPrepareDynamicResources").map(({ message }) => message),
    ).toEqual([
      'Failed to prepare dynamic resources: prepare dynamic resources: fetch ResourceClaim c: resourceclaims.resource.k8s.io "c" not found',
    ]);
    await claims.create("default", { metadata: { name: "c", namespace: "default" }, spec: {} });
    await claims.modify(
      "default",
      "c",
      (now) => ({ ...now, status: { reservedFor: [{ resource: "pods", name: "p", uid: "u" }] } }),
      { subresource: "status" },
    );
    await cluster.settle();
    expect(statusOf(cluster).phase).toBe("Running");
  });
});

describe("a container with GPUs", () => {
  const node = nodeWith("4");
  const result = (request: string, device: string) => ({ request, driver: "gpu.mockube.dev", pool: "n", device });
  const claim = {
    status: { allocation: { devices: { results: [result("a/large", "gpu-3"), result("b", "gpu-1")] } } },
  } as ResourceClaim;
  const podWith = (resources: object): Pod => ({
    metadata: { name: "p", uid: "p" },
    spec: {
      nodeName: "n",
      resourceClaims: [{ name: "gpus", resourceClaimName: "c" }],
      containers: [{ name: "main", image: "i", resources }],
    },
  });
  const uuids = nodeGPUs(node).map(({ uuid }) => uuid);
  it.each([
    [
      "gets all devices of its claim",
      { claims: [{ name: "gpus" }] },
      [1, 3],
      { name: "claim:gpus", ids: ["gpu-3", "gpu-1"] },
    ],
    [
      "gets only the devices of the request it names",
      { claims: [{ name: "gpus", request: "a" }] },
      [3],
      { name: "claim:gpus/a", ids: ["gpu-3"] },
    ],
    ["gets no devices without a claim", {}, [], undefined],
  ])("%s", (_, resources, indexes, expected) => {
    const pod = podWith(resources);
    const claimOf = (name: string) => (name === "c" ? claim : undefined);
    expect(containerGPUs(pod, pod.spec.containers[0], node, claimOf).map(({ uuid }) => uuid)).toEqual(
      indexes.map((i) => uuids[i]),
    );
    const containerStatuses = [{ name: "main", image: "i", imageID: "", ready: true, restartCount: 0 }];
    const allocated = withClaimedDevices({ containerStatuses }, pod, claimOf).containerStatuses?.[0]
      .allocatedResourcesStatus;
    expect(allocated).toEqual(
      expected && [
        {
          name: expected.name,
          resources: expected.ids.map((id) => ({ resourceID: `gpu.mockube.dev/n/${id}`, health: "Unknown" })),
        },
      ],
    );
  });

  it("gets as many as its nvidia.com/gpu limit", () => {
    const pod = podWith({ limits: { "nvidia.com/gpu": "2" } });
    expect(containerGPUs(pod, pod.spec.containers[0], gpuSlice(node) && node, () => undefined)).toHaveLength(2);
  });

  it("gets at most 128, whatever its limit", () => {
    const pod = podWith({ limits: { "nvidia.com/gpu": "2G" } });
    expect(containerGPUs(pod, pod.spec.containers[0], node, () => undefined)).toHaveLength(128);
  });
});
