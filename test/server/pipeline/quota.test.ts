import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

type List = Record<string, string>;

const pod = (requests: List = {}, spec: object = {}) => ({
  spec: { containers: [{ name: "c", image: "i", resources: { requests } }], ...spec },
});

/** A pipeline with a quota whose usage is known, as the controller leaves it. */
async function withQuota(
  hard: List,
  used: List = {},
  spec: object = {},
  pipeline?: TestPipeline,
  name = "q",
): Promise<TestPipeline> {
  const testPipeline = pipeline ?? (await createPipeline());
  const quota = await testPipeline.create(`resourcequotas/${name}`, { spec: { hard, ...spec } });
  const zero = Object.fromEntries(Object.keys(hard).map((key) => [key, "0"]));
  await testPipeline.put(`resourcequotas/${name}/status`, { ...quota, status: { hard, used: { ...zero, ...used } } });
  return testPipeline;
}
const used = (pipeline: TestPipeline, name = "q"): List => pipeline.get(`resourcequotas/${name}`).status.used;
const messageOf = async (promise: Promise<unknown>): Promise<string | undefined> =>
  (await rejectionStatus(promise)).message;

describe("ResourceQuota: charging", () => {
  it("charges the quota as kube-apiserver, one revision before the create", async () => {
    const pipeline = await withQuota({ pods: "2", "requests.cpu": "1" });
    const created = await pipeline.create("pods/a", pod({ cpu: "300m" }));
    const quota = pipeline.get("resourcequotas/q");
    expect(quota.status).toEqual({
      hard: { pods: "2", "requests.cpu": "1" },
      used: { pods: "1", "requests.cpu": "300m" },
    });
    expect(Number(quota.metadata.resourceVersion)).toBe(Number(created.metadata.resourceVersion) - 1);
    const manager = quota.metadata.managedFields?.find((m) => m.manager === "kube-apiserver");
    expect(manager).toMatchObject({
      operation: "Update",
      subresource: "status",
      fieldsV1: { "f:status": { "f:used": { "f:pods": {}, "f:requests.cpu": {} } } },
    });
  });

  it("rejects an object over quota and names only the exceeded resources", async () => {
    const pipeline = await withQuota(
      { pods: "2", "requests.cpu": "1", "limits.memory": "1Gi" },
      { "requests.cpu": "600m" },
    );
    const limited = {
      spec: {
        containers: [{ name: "c", image: "i", resources: { requests: { cpu: "0.6" }, limits: { memory: "2048Mi" } } }],
      },
    };
    expect(await rejectionStatus(pipeline.create("pods/a", limited))).toMatchObject({
      code: 403,
      reason: "Forbidden",
      details: { name: "a", kind: "pods" },
      message:
        'pods "a" is forbidden: exceeded quota: q, requested: limits.memory=2Gi,requests.cpu=600m, used: limits.memory=0,requests.cpu=600m, limited: limits.memory=1Gi,requests.cpu=1',
    });
    expect(used(pipeline)).toEqual({ pods: "0", "requests.cpu": "600m", "limits.memory": "0" });
  });

  it("requires pods to specify the resources that the quota limits", async () => {
    const pipeline = await withQuota({ "requests.cpu": "1" });
    expect(await messageOf(pipeline.create("pods/a", pod()))).toBe(
      'pods "a" is forbidden: failed quota: q: must specify requests.cpu for: c',
    );
  });

  it("refuses while the usage is not known", async () => {
    const pipeline = await withQuota({ pods: "1", secrets: "1" });
    const quota = pipeline.get("resourcequotas/q");
    await pipeline.put("resourcequotas/q/status", {
      ...quota,
      status: { hard: quota.status.hard, used: { secrets: "0" } },
    });
    expect(await messageOf(pipeline.create("pods/a", pod()))).toBe(
      'pods "a" is forbidden: status unknown for quota: q, resources: pods',
    );
    await pipeline.create("secrets/s", {});
  });

  it("charges all matching quotas atomically", async () => {
    const pipeline = await withQuota({ pods: "5" });
    await withQuota({ pods: "1" }, {}, { scopes: ["NotBestEffort"] }, pipeline, "s");
    await pipeline.create("pods/best-effort", pod());
    await pipeline.create("pods/b", pod({ cpu: "1" }));
    expect([used(pipeline), used(pipeline, "s")]).toEqual([{ pods: "2" }, { pods: "1" }]);
    expect(await messageOf(pipeline.create("pods/c", pod({ cpu: "1" })))).toContain(
      "exceeded quota: s, requested: pods=1, used: pods=1, limited: pods=1",
    );
    expect([used(pipeline), used(pipeline, "s")]).toEqual([{ pods: "2" }, { pods: "1" }]);
  });

  it("charges nothing on dry runs and for requests that fail", async () => {
    const pipeline = await withQuota({ pods: "1", configmaps: "1" });
    await pipeline.create("pods/a", pod(), { dryRun: true });
    await rejectionStatus(pipeline.create("pods/A_B", pod()));
    await rejectionStatus(pipeline.create("pods/a", { spec: { containers: [] } }));
    expect(used(pipeline)).toEqual({ pods: "0", configmaps: "0" });
    await pipeline.create("configmaps/c", {});
    expect((await rejectionStatus(pipeline.create("configmaps/d", {}, { dryRun: true }))).code).toBe(403);
    await pipeline.remove("configmaps/c");
    const known = used(pipeline);
    await pipeline.create("pods/a", pod());
    await rejectionStatus(pipeline.create("pods/a", pod()));
    expect(used(pipeline)).toEqual({ ...known, pods: "1" });
  });

  it("never exceeds the quota with concurrent creates", async () => {
    const pipeline = await withQuota({ pods: "3" });
    const results = await Promise.allSettled(Array.from({ length: 5 }, (_, i) => pipeline.create(`pods/p${i}`, pod())));
    expect(results.map((r) => r.status)).toEqual(["fulfilled", "fulfilled", "fulfilled", "rejected", "rejected"]);
    expect(used(pipeline)).toEqual({ pods: "3" });
  });

  it("enforces object count quotas, including on ResourceQuotas", async () => {
    const pipeline = await withQuota({ "count/deployments.apps": "0", resourcequotas: "1", "count/configmaps": "1" });
    const template = { metadata: { labels: { a: "b" } }, ...pod() };
    expect(
      await messageOf(pipeline.create("deployments/d", { spec: { selector: { matchLabels: { a: "b" } }, template } })),
    ).toBe(
      'deployments.apps "d" is forbidden: exceeded quota: q, requested: count/deployments.apps=1, used: count/deployments.apps=0, limited: count/deployments.apps=0',
    );
    await pipeline.create("resourcequotas/more", {});
    expect(await messageOf(pipeline.create("resourcequotas/most", {}))).toContain(
      "exceeded quota: q, requested: resourcequotas=1",
    );
    await pipeline.patch(
      "configmaps/c",
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" } },
      "application/apply-patch+yaml",
      { fieldManager: "me" },
    );
    expect(used(pipeline)).toEqual({ "count/deployments.apps": "0", resourcequotas: "1", "count/configmaps": "1" });
  });

  it("leaves other namespaces and cluster-scoped objects alone", async () => {
    const pipeline = await withQuota({ pods: "0", "count/namespaces": "0" });
    await pipeline.create("kube-system:pods/a", pod());
    await pipeline.create("namespaces/more", {});
    expect(used(pipeline)).toEqual({ pods: "0", "count/namespaces": "0" });
  });
});

describe("ResourceQuota: updates", () => {
  const service = (spec: object = {}) => ({ spec: { ports: [{ port: 80 }], ...spec } });
  const changed = (object: KubeObject, spec: object): KubeObject => ({ ...object, spec: { ...object.spec, ...spec } });

  it("charges increases but does not release decreases", async () => {
    const pipeline = await withQuota({ services: "1", "services.nodeports": "2" });
    const created = await pipeline.create("services/s", service());
    const two = await pipeline.put(
      "services/s",
      changed(created, {
        type: "NodePort",
        ports: [
          { name: "a", port: 80 },
          { name: "b", port: 81 },
        ],
      }),
    );
    expect(used(pipeline)).toEqual({ services: "1", "services.nodeports": "2" });
    expect(
      await messageOf(
        pipeline.put("services/s", changed(two, { ports: [...two.spec.ports, { name: "c", port: 82 }] })),
      ),
    ).toBe(
      'services "s" is forbidden: exceeded quota: q, requested: services.nodeports=1, used: services.nodeports=2, limited: services.nodeports=2',
    );
    await pipeline.put("services/s", changed(two, { type: "ClusterIP", ports: [{ port: 80 }] }));
    // only the controller releases usage
    expect(used(pipeline)).toEqual({ services: "1", "services.nodeports": "2" });
  });

  it("charges a quota in full that did not cover the object before", async () => {
    const pipeline = await withQuota({ pods: "1" }, {}, { scopes: ["Terminating"] });
    const created = await pipeline.create("pods/a", pod({ cpu: "1" }));
    expect(used(pipeline)).toEqual({ pods: "0" });
    await pipeline.put("pods/a", changed(created, { activeDeadlineSeconds: 5 }));
    expect(used(pipeline)).toEqual({ pods: "1" });
  });

  it("charges a PVC's allocatedResources from a status update, even over the limit", async () => {
    const pipeline = await withQuota({ "requests.storage": "3Gi" });
    const claim = { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } } } };
    const created = await pipeline.create("persistentvolumeclaims/c", claim);
    expect(used(pipeline)).toEqual({ "requests.storage": "2Gi" });
    await pipeline.put("persistentvolumeclaims/c/status", {
      ...created,
      status: { phase: "Bound", allocatedResources: { storage: "4Gi" } },
    });
    expect(used(pipeline)).toEqual({ "requests.storage": "4Gi" });
  });
});
