import { describe, expect, it } from "vitest";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

type List = Record<string, string>;
const container = (name: string, resources: object = {}) => ({ name, image: "i", resources });
const pod = (...containers: object[]) => ({ spec: { containers } });
const claim = (storage: string) => ({ spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } } });

async function limited(...limits: object[]): Promise<TestPipeline> {
  const pipeline = await createPipeline();
  await pipeline.create("limitranges/lr", { spec: { limits } });
  return pipeline;
}

describe("LimitRanger: defaults", () => {
  const limits = {
    type: "Container",
    default: { cpu: "500m", memory: "1Gi" },
    defaultRequest: { cpu: "200m", memory: "64Mi" },
  };

  it("defaults missing requests and limits, and annotates the pod", async () => {
    const pipeline = await limited(limits);
    const made1 = await pipeline.create("pods/a", {
      spec: {
        containers: [container("c"), container("d", { limits: { cpu: "400m" } })],
        initContainers: [container("i", { requests: { memory: "1Mi" } })],
      },
    });
    const resources = [...made1.spec.containers, ...made1.spec.initContainers].map(
      (c: { resources: object }) => c.resources,
    );
    expect(resources).toEqual([
      { limits: { cpu: "500m", memory: "1Gi" }, requests: { cpu: "200m", memory: "64Mi" } },
      // API defaulting copies the limit to the request before admission runs
      { limits: { cpu: "400m", memory: "1Gi" }, requests: { cpu: "400m", memory: "64Mi" } },
      { limits: { cpu: "500m", memory: "1Gi" }, requests: { cpu: "200m", memory: "1Mi" } },
    ]);
    expect(made1.metadata.annotations?.["kubernetes.io/limit-ranger"]).toBe(
      "LimitRanger plugin set: cpu, memory request for container c; cpu, memory limit for container c; memory request for container d; memory limit for container d; cpu request for init container i; cpu, memory limit for init container i",
    );
  });

  it("does not change fully specified or existing pods", async () => {
    const pipeline = await createPipeline();
    const old = await pipeline.create("pods/old", pod(container("c")));
    await pipeline.create("limitranges/lr", {
      spec: { limits: [limits, { type: "Container", min: { cpu: "1" } }].slice(0, 1) },
    });
    const full = { limits: { cpu: "1", memory: "1Gi" }, requests: { cpu: "1", memory: "1Gi" } };
    expect((await pipeline.create("pods/full", pod(container("c", full)))).metadata.annotations).toBeUndefined();
    const updated = await pipeline.put("pods/old", { ...old, metadata: { ...old.metadata, labels: { a: "b" } } });
    expect([updated.metadata.annotations, updated.spec.containers[0].resources]).toEqual([undefined, {}]);
  });
});

describe("LimitRanger: bounds", () => {
  const of = (requests?: List, limits?: List) =>
    container("c", { ...(requests ? { requests } : {}), ...(limits ? { limits } : {}) });
  it.each<[string, object, object, string]>([
    [
      "a request defaulted from a limit below the minimum",
      { type: "Container", min: { "ephemeral-storage": "1Gi" } },
      of({ cpu: "1" }, { "ephemeral-storage": "1" }),
      "minimum ephemeral-storage usage per Container is 1Gi, but request is 1",
    ],
    [
      "a request below the minimum",
      { type: "Container", min: { cpu: "100m" } },
      of({ cpu: "50m" }),
      "minimum cpu usage per Container is 100m, but request is 50m",
    ],
    [
      "a limit above the maximum",
      { type: "Container", max: { memory: "1Gi" } },
      of(undefined, { memory: "2048Mi" }),
      "maximum memory usage per Container is 1Gi, but limit is 2Gi",
    ],
    [
      "an excessive limit to request ratio",
      { type: "Container", maxLimitRequestRatio: { cpu: "4" } },
      of({ cpu: "100m" }, { cpu: "1" }),
      "cpu max limit to request ratio per Container is 4, but provided ratio is 10.000000",
    ],
    [
      "a missing limit when a ratio is set",
      { type: "Container", maxLimitRequestRatio: { cpu: "4" } },
      of({ cpu: "1" }),
      "cpu max limit to request ratio per Container is 4, but no limit is specified or limit is 0",
    ],
    [
      "a missing request when a ratio is set",
      { type: "Pod", maxLimitRequestRatio: { cpu: "4" } },
      of(),
      "cpu max limit to request ratio per Pod is 4, but no request is specified or request is 0",
    ],
    [
      "a pod without a limit when a maximum is set",
      { type: "Pod", max: { cpu: "1" } },
      of({ cpu: "1" }),
      "maximum cpu usage per Pod is 1.  No limit is specified",
    ],
    [
      "a pod without a request when a minimum is set",
      { type: "Pod", min: { cpu: "1" } },
      of({ memory: "1" }),
      "minimum cpu usage per Pod is 1.  No request is specified",
    ],
    [
      "several violations in one message",
      { type: "Pod", max: { cpu: "1", memory: "1" }, min: { cpu: "1" } },
      of({ cpu: "1m" }, { cpu: "2", memory: "2" }),
      "[minimum cpu usage per Pod is 1, but request is 1m, maximum cpu usage per Pod is 1, but limit is 2, maximum memory usage per Pod is 1, but limit is 2]",
    ],
  ])("rejects %s", async (_, limits, object, message) => {
    const pipeline = await limited(limits);
    const status = await rejectionStatus(pipeline.create("pods/x", pod(object)));
    expect(status).toMatchObject({
      code: 403,
      reason: "Forbidden",
      details: { name: "x", kind: "pods" },
      message: `pods "x" is forbidden: ${message}`,
    });
  });

  it("reports an identical violation of two containers once", async () => {
    const pipeline = await limited({ type: "Container", max: { cpu: "1" } });
    const two = { limits: { cpu: "2" } };
    expect(
      (await rejectionStatus(pipeline.create("pods/x", pod(container("c", two), container("d", two))))).message,
    ).toBe('pods "x" is forbidden: maximum cpu usage per Container is 1, but limit is 2');
  });

  it("checks pod-level resources instead of the containers' sum", async () => {
    const pipeline = await limited({ type: "Pod", max: { cpu: "1500m" } });
    const half = container("c", { limits: { cpu: "500m" }, requests: { cpu: "100m" } });
    await pipeline.create("pods/fits", {
      spec: { containers: [half], resources: { limits: { cpu: "1" }, requests: { cpu: "1" } } },
    });
    expect(
      (
        await rejectionStatus(
          pipeline.create("pods/x", {
            spec: { containers: [half], resources: { limits: { cpu: "2" }, requests: { cpu: "1" } } },
          }),
        )
      ).message,
    ).toBe('pods "x" is forbidden: maximum cpu usage per Pod is 1500m, but limit is 2');
  });

  it("checks PVC storage requests on create and update", async () => {
    const pipeline = await limited({ type: "PersistentVolumeClaim", max: { storage: "5Gi" }, min: { storage: "1Gi" } });
    const refused = async (storage: string) =>
      (await rejectionStatus(pipeline.create("persistentvolumeclaims/c", claim(storage)))).message;
    expect(await refused("9Gi")).toBe(
      'persistentvolumeclaims "c" is forbidden: maximum storage usage per PersistentVolumeClaim is 5Gi, but request is 9Gi',
    );
    expect(await refused("1Mi")).toBe(
      'persistentvolumeclaims "c" is forbidden: minimum storage usage per PersistentVolumeClaim is 1Gi, but request is 1Mi',
    );
    const fits = await pipeline.create("persistentvolumeclaims/c", claim("2Gi"));
    await pipeline.create("limitranges/more", {
      spec: { limits: [{ type: "PersistentVolumeClaim", min: { storage: "3Gi" } }] },
    });
    expect(
      (
        await rejectionStatus(
          pipeline.put("persistentvolumeclaims/c", { ...fits, metadata: { ...fits.metadata, labels: { a: "b" } } }),
        )
      ).message,
    ).toContain("minimum storage");
  });
});

describe("LimitRange", () => {
  it("gets a UUID as its name if it has none, unlike other kinds", async () => {
    const pipeline = await createPipeline();
    expect((await pipeline.create("limitranges", { spec: { limits: [] } })).metadata.name).toMatch(
      /^[0-9a-f]{8}-[0-9a-f-]{27}$/,
    );
    expect((await rejectionStatus(pipeline.create("configmaps", {}))).message).toContain(
      "name or generateName is required",
    );
  });
});
