import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { KINDS } from "../../../../api/kinds/registry.js";
import { type Cluster, startCluster, WaitError } from "../../../../cluster/index.js";
import { createWaitCheck } from "../../../../cluster/waiting/conditions.js";
import type { WaitVerdict } from "../../../../diagnosis/context.js";
import { freshCluster } from "../../../support/fresh-cluster.js";

const POD = { containers: [{ name: "web", image: "nginx:1.27" }] };
const workload = (name: string, spec: object = {}) => ({
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: POD },
    ...spec,
  },
});
const apps = (resource: string) => ({ group: "apps", version: "v1", resource });
const PODS = { group: "", version: "v1", resource: "pods" };

describe("cluster.wait", () => {
  let cluster: Cluster;
  beforeEach(async () => {
    cluster = await freshCluster({ dnsPort: false, nodes: 1 });
  });
  afterEach(() => cluster.stop());
  const createDatabase = () =>
    cluster.client.resource(apps("statefulsets")).create("default", workload("db", { replicas: 3, serviceName: "db" }));

  it("resolves to a copy of the object once it is ready, even if it is created later", async () => {
    const waiting = cluster.wait("sts/db", "ready");
    await createDatabase();
    const db = await waiting;
    expect(db).toMatchObject({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" } });
    expect(db.status?.readyReplicas).toBe(3);
    db.metadata.labels = { mine: "yes" };
    expect((await cluster.get("sts/db")).metadata.labels).toBeUndefined();
  });
  it("accepts a predicate and rethrows its errors", async () => {
    await cluster.client.resource(apps("deployments")).create("default", workload("web"));
    const web = await cluster.wait("Deployment/web", ({ status }) => status?.availableReplicas === 1);
    expect(web.status?.readyReplicas).toBe(1);
    await expect(
      cluster.wait("deployment/web", () => {
        throw new Error("mine");
      }),
    ).rejects.toThrow("mine");
  });
  it("accepts an async predicate", async () => {
    await cluster.client.resource(apps("deployments")).create("default", workload("web"));
    const running = async () => (await cluster.list("pods", { fields: "status.phase=Running" })).length > 0;
    expect((await cluster.wait("deployment/web", running)).metadata.name).toBe("web");
    await expect(cluster.wait("deployment/web", async () => false, { timeoutMs: 20 })).rejects.toThrow(
      "did not satisfy the predicate within 0.02 s",
    );
    await expect(cluster.wait("deployment/web", () => Promise.reject(new Error("mine")))).rejects.toThrow("mine");
  });
  it("treats a missing or replaced object as deleted", async () => {
    await createDatabase();
    await cluster.wait("pod/db-0", "ready");
    const gone = cluster.wait("pod/db-0", "deleted");
    await cluster.client.resource(PODS).delete("default", "db-0");
    expect(await gone).toBeUndefined();
    await cluster.wait("pod/never-was", "deleted");
  });
  it("explains what blocks the object when it times out", async () => {
    const spec = { containers: [{ name: "web", image: "nginx:1.27", resources: { requests: { cpu: "4000" } } }] };
    await cluster.client.resource(PODS).create("default", { metadata: { name: "big" }, spec });
    await cluster.settle();
    const error = await cluster.wait("pod/big", "ready", { timeoutMs: 1 }).catch((e: unknown) => e);
    expect(error).toBeInstanceOf(WaitError);
    expect((error as Error).message).toMatch(
      /^pod\/big in namespace default is not ready after 0\.001 s: .+\nbig fits no node: request cpu=4000/,
    );
  });
  it("includes the log tail of a crashing container in the error", async () => {
    const container = {
      name: "main",
      image: "busybox:1.36",
      command: ["sh", "-c", "echo starting; echo 'no config' >&2; exit 2"],
    };
    await cluster.apply({
      ...workload("crashing", {
        template: { metadata: { labels: { app: "crashing" } }, spec: { containers: [container] } },
      }),
      apiVersion: "apps/v1",
      kind: "Deployment",
    });
    await cluster.wait("deploy/crashing", ({ status }) => status?.unavailableReplicas === 1);
    await cluster.settle();
    const message = await cluster
      .wait("deploy/crashing", "ready", { timeoutMs: 1 })
      .catch((error: Error) => error.message);
    expect(message).toMatch(/CrashLoopBackOff[\s\S]*\n {2}\| starting\n {2}\| no config\nto raise the timeout/);
  });
  it("suggests other namespaces and names for a missing object", async () => {
    await createDatabase();
    await expect(cluster.wait("sts/db", "ready", { namespace: "kube-system", timeoutMs: 1 })).rejects.toThrow(
      "There is one in namespace default",
    );
    await expect(cluster.wait("sts/bd", "ready", { timeoutMs: 1 })).rejects.toThrow(
      "there is no such object. Found: db",
    );
  });
  it("fails immediately when waiting for a failed Job to complete", async () => {
    const template = {
      spec: {
        restartPolicy: "Never",
        containers: [{ name: "c", image: "busybox:1.36", command: ["sh", "-c", "exit 3"] }],
      },
    };
    await cluster.client
      .resource({ group: "batch", version: "v1", resource: "jobs" })
      .create("default", { metadata: { name: "load" }, spec: { backoffLimit: 0, template } });
    await expect(cluster.wait("job/load", "complete")).rejects.toThrow(
      /^job\/load in namespace default is not complete and will not be: it failed \(BackoffLimitExceeded\)/,
    );
    await cluster.wait("job/load", "failed");
  });
  it("says that a Job which was expected to fail has completed", async () => {
    const containers = [{ name: "main", image: "busybox", command: ["true"] }];
    const spec = { template: { spec: { restartPolicy: "Never", containers } } };
    await cluster.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "migrate" }, spec });
    await cluster.wait("job/migrate", "complete", { timeoutMs: 20_000 });
    await expect(cluster.wait("job/migrate", "failed", { timeoutMs: 10 })).rejects.toThrow(
      /is not failed after .*: it has completed successfully/,
    );
  });
  it("fails immediately with a hint if a StatefulSet's claims have no StorageClass", async () => {
    const claim = {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    };
    const web = workload("volumes");
    const bare = await startCluster({ dnsPort: false, nodes: 1, environment: "eks" });
    try {
      await bare.apply({
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        ...web,
        spec: { ...web.spec, serviceName: "volumes", volumeClaimTemplates: [claim] },
      });
      await expect(bare.wait("sts/volumes", "ready")).rejects.toThrow(
        /^statefulset\/volumes in namespace default is not ready and will not be: claim data-volumes-0 specifies no StorageClass, .* startCluster\(\{ environment: "kind" \}\)\. .*storageClassName: gp2\n/,
      );
      // The beta annotation names a class too, which may yet be created.
      const annotations = { "volume.beta.kubernetes.io/storage-class": "later" };
      await bare.apply({
        ...claim,
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "old", annotations },
      });
      await bare.settle();
      await expect(bare.wait("pvc/old", "ready", { timeoutMs: 1 })).rejects.toThrow(
        /^(?!.*specifies no).*"later" not found/s,
      );
    } finally {
      await bare.stop();
    }
  });
  it("suggests corrections for a misspelt condition, kind or option", async () => {
    await expect(cluster.wait("sts/db", "raedy" as "ready")).rejects.toThrow(
      'Use ready, available, created, deleted, condition=TYPE, or a predicate function. Did you mean "ready"?',
    );
    await expect(cluster.wait("statefulst/db", "ready")).rejects.toThrow(
      'doesn\'t have a resource type "statefulst". Did you mean "statefulset"?',
    );
    await expect(cluster.wait("sts/db", "ready", { timeout: 5 } as object)).rejects.toThrow(
      'wait has no option "timeout". It has namespace, timeoutMs, labels, count.',
    );
  });
});

describe("cluster.wait with a manual clock", () => {
  it("advances the clock as needed, but not to a distant schedule", async () => {
    const cluster = await startCluster({ dnsPort: false, nodes: 1, clock: "manual", pace: "real" });
    try {
      await cluster.client.resource(apps("deployments")).create("default", workload("web"));
      const before = cluster.clock.now();
      await cluster.wait("deployment/web", "ready");
      expect(cluster.clock.now() - before).toBeGreaterThan(100);
      expect(cluster.clock.now() - before).toBeLessThan(120_000);
      const template = {
        spec: { restartPolicy: "Never", containers: [{ name: "c", image: "busybox:1.36", command: ["true"] }] },
      };
      await cluster.apply({
        apiVersion: "batch/v1",
        kind: "CronJob",
        metadata: { name: "tick" },
        spec: { schedule: "*/20 * * * *", jobTemplate: { spec: { template } } },
      });
      expect(
        (await cluster.wait("cj/tick", ({ status }) => status?.lastSuccessfulTime !== undefined)).metadata.name,
      ).toBe("tick");
      await cluster.apply({
        apiVersion: "batch/v1",
        kind: "CronJob",
        metadata: { name: "yearly" },
        spec: { schedule: "0 0 1 6 *", jobTemplate: { spec: { template } } },
      });
      const summer = cluster.wait("cj/yearly", ({ status }) => status?.lastScheduleTime !== undefined, {
        timeoutMs: 200,
      });
      await expect(summer).rejects.toThrow(
        /next job in .*\n {2}time is paused in this cluster: await cluster\.time\.advance\(\d+_000\)\n/s,
      );
    } finally {
      await cluster.stop();
    }
  });
});

describe("wait conditions", () => {
  const judge = (kind: string, word: string, object: object): WaitVerdict =>
    createWaitCheck(
      KINDS.find((candidate) => candidate.kind === kind)!,
      word,
    )({ metadata: { generation: 2 }, ...object });
  const rolled = {
    observedGeneration: 2,
    replicas: 2,
    updatedReplicas: 2,
    readyReplicas: 2,
    availableReplicas: 2,
    updateRevision: "b",
    currentRevision: "b",
  };
  const spec = { replicas: 2 };
  it.each<[string, string, string, object, true | string]>([
    ["accepts a rolled-out Deployment", "Deployment", "ready", { spec, status: rolled }, true],
    [
      "waits for a Deployment's observedGeneration",
      "Deployment",
      "ready",
      { spec, status: { ...rolled, observedGeneration: 1 } },
      "its controller has not seen the latest change yet",
    ],
    [
      "waits for a Deployment's updated replicas",
      "Deployment",
      "ready",
      { spec, status: { ...rolled, updatedReplicas: 1 } },
      "1 of 2 pods are updated",
    ],
    [
      "waits for a Deployment's old pods to terminate",
      "Deployment",
      "ready",
      { spec, status: { ...rolled, replicas: 3 } },
      "1 old pods are pending termination",
    ],
    [
      "waits for a Deployment's available replicas",
      "Deployment",
      "ready",
      { spec, status: { ...rolled, availableReplicas: 0 } },
      "0 of 2 pods are available",
    ],
    ["accepts a rolled-out StatefulSet", "StatefulSet", "ready", { spec, status: rolled }, true],
    [
      "waits for a StatefulSet's updated replicas",
      "StatefulSet",
      "ready",
      { spec, status: { ...rolled, currentRevision: "a", updatedReplicas: 1 } },
      "1 of 2 pods are updated",
    ],
    [
      "accepts an old revision with OnDelete",
      "StatefulSet",
      "ready",
      { spec: { ...spec, updateStrategy: { type: "OnDelete" } }, status: { ...rolled, currentRevision: "a" } },
      true,
    ],
    [
      "accepts a finished partitioned rollout",
      "StatefulSet",
      "ready",
      {
        spec: { ...spec, updateStrategy: { rollingUpdate: { partition: 1 } } },
        status: { ...rolled, updatedReplicas: 1, currentRevision: "a" },
      },
      true,
    ],
    [
      "waits for a DaemonSet's available pods",
      "DaemonSet",
      "ready",
      {
        spec: {},
        status: { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberAvailable: 2 },
      },
      "2 of 3 pods are available",
    ],
    [
      "reports why a pod is not Ready",
      "Pod",
      "Ready",
      { status: { conditions: [{ type: "Ready", status: "False", reason: "ContainersNotReady" }] } },
      "Ready is False (ContainersNotReady)",
    ],
    ["treats a Succeeded pod as complete", "Pod", "complete", { status: { phase: "Succeeded" } }, true],
    [
      "matches condition types case-insensitively",
      "Pod",
      "condition=podscheduled",
      { status: { conditions: [{ type: "PodScheduled", status: "True" }] } },
      true,
    ],
    [
      "matches an explicit condition status",
      "Pod",
      "condition=Ready=false",
      { status: { conditions: [{ type: "Ready", status: "False" }] } },
      true,
    ],
    ["waits for a Pending PVC", "PersistentVolumeClaim", "bound", { status: { phase: "Pending" } }, "it is Pending"],
    [
      "waits for a LoadBalancer's address",
      "Service",
      "ready",
      { spec: { type: "LoadBalancer", clusterIP: "10.96.0.9" }, status: { loadBalancer: {} } },
      "its load balancer has no address",
    ],
    ["treats a ConfigMap as ready", "ConfigMap", "ready", {}, true],
    [
      "ignores a condition of an old generation",
      "Node",
      "condition=Ready",
      { status: { observedGeneration: 1, conditions: [{ type: "Ready", status: "True" }] } },
      "Ready has not been updated since the object changed",
    ],
  ])("%s", (_name, kind, word, object, wanted) => {
    const verdict = judge(kind, word, object);
    expect(verdict === true ? true : verdict.because).toBe(wanted);
  });
});
