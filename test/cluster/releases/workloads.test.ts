import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { statefulSet } from "./fixtures.js";

const bases: Record<string, Cluster> = {};
beforeAll(async () => {
  for (const kubernetesVersion of ["1.36", "1.37"])
    bases[kubernetesVersion] = await startCluster({
      kubernetesVersion,
      environment: "kind",
      clock: "manual",
      dnsPort: false,
    });
});
afterAll(() => Promise.all(Object.values(bases).map((cluster) => cluster.stop())));

async function forkWith(version: string, ...objects: object[]) {
  const cluster = await bases[version].fork();
  onTestFinished(() => cluster.stop());
  for (const object of objects) await cluster.apply(JSON.stringify(object));
  await cluster.settle();
  return cluster;
}
const inBoth = <T>(run: (version: string) => Promise<T>) => Promise.all(Object.keys(bases).map(run));

async function rollOut(cluster: Cluster, image: string) {
  await cluster.patch("statefulset/db", { spec: { template: { spec: { containers: [{ name: "a", image }] } } } });
  await cluster.settle();
  const pods = await cluster.list("pods");
  return pods.flatMap(({ metadata, spec }) => (spec.containers[0].image === image ? [metadata.name] : [])).join();
}

const pod = (spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "a", labels: { app: "a" } },
  spec: { containers: [{ name: "a", image: "nginx" }], ...spec },
});
const USES_CLAIM = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const claim = (storageClassName?: string) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});
const storageObject = (kind: string, name: string, fields: object) => ({
  apiVersion: "storage.k8s.io/v1",
  kind,
  metadata: { name },
  ...fields,
});
const SLOW_CLASS = storageObject("StorageClass", "slow", {
  provisioner: "disk.example.com",
  volumeBindingMode: "WaitForFirstConsumer",
});

describe("a StatefulSet in 1.37", () => {
  it("stops a bad rollout at maxUnavailable, explains why, and recovers with a corrected template", async () => {
    const updateStrategy = { rollingUpdate: { maxUnavailable: "50%" } };
    const cluster = await forkWith(
      "1.37",
      statefulSet({ replicas: 4, podManagementPolicy: "Parallel", updateStrategy }),
    );
    expect(await rollOut(cluster, "nginx:no-such-tag")).toBe("db-2,db-3");
    for (const target of ["statefulset/db", "pod/db-0"]) {
      const text = (await cluster.why(target)).text.replace(/\s+/g, " ");
      expect(text).toContain("the budget of 2 is used up with 2 of 4 pods unavailable: db-2 is not Ready");
      expect(text).toContain("maxUnavailable 50%");
    }
    expect(await rollOut(cluster, "nginx:1.26")).toBe("db-0,db-1,db-2,db-3");
  });

  it("completes an OnDelete update, unlike 1.36", async () => {
    const completed = await inBoth(async (version) => {
      const cluster = await forkWith(version, statefulSet({ updateStrategy: { type: "OnDelete" } }));
      expect(await rollOut(cluster, "nginx:1.26")).toBe("");
      await cluster.delete("pod/db-0");
      await cluster.settle();
      const { status } = await cluster.get("statefulset/db");
      return status?.currentRevision === status?.updateRevision;
    });
    expect(completed).toEqual([false, true]);
  });

  it("keeps conditions that others have written, unlike 1.36", async () => {
    const counts = await inBoth(async (version) => {
      const cluster = await forkWith(version, statefulSet());
      await cluster.patch(
        "statefulset/db",
        { status: { conditions: [{ type: "Saved", status: "True" }] } },
        { subresource: "status" },
      );
      await rollOut(cluster, "nginx:1.26");
      return (await cluster.get("statefulset/db")).status?.conditions?.length;
    });
    expect(counts).toEqual([undefined, 1]);
  });
});

describe("a claim in 1.37", () => {
  it("reports whether an unfinished pod refers to it, once it is bound", async () => {
    const histories = await inBoth(async (version) => {
      const cluster = await forkWith(version, claim());
      const finishing = { restartPolicy: "Never", containers: [{ name: "a", image: "busybox", command: ["true"] }] };
      const reasons: unknown[] = [];
      for (const step of [
        () => {},
        () => cluster.apply(pod(USES_CLAIM)),
        () => cluster.delete("pod/a"),
        () => cluster.apply(pod({ ...USES_CLAIM, nodeSelector: { no: "node" } })),
        () => cluster.delete("pod/a").then(() => cluster.apply(pod({ ...USES_CLAIM, ...finishing }))),
      ]) {
        await step();
        await cluster.settle();
        reasons.push((await cluster.get("pvc/data")).status?.conditions?.map(({ reason }) => reason));
      }
      return reasons.join();
    });
    expect(histories).toEqual([",,,,", ",PodUsingPVC,NoPodsUsingPVC,PodUsingPVC,NoPodsUsingPVC"]);
  });

  it("is provisioned on the node with the most free storage, unlike in 1.36", async () => {
    const driver = storageObject("CSIDriver", "disk.example.com", { spec: { storageCapacity: true } });
    const capacities = ["2Gi", "100Gi", "4Gi"].map((capacity, i) =>
      storageObject("CSIStorageCapacity", `pool-${i}`, {
        storageClassName: "slow",
        capacity,
        nodeTopology: { matchLabels: { "kubernetes.io/hostname": `node-${i}` } },
      }),
    );
    const nodes = await inBoth(async (version) => {
      const cluster = await forkWith(version, driver, SLOW_CLASS, ...capacities, claim("slow"), pod(USES_CLAIM));
      return (await cluster.get("pvc/data")).metadata.annotations?.["volume.kubernetes.io/selected-node"];
    });
    expect(nodes).toEqual(["node-0", "node-1"]);
  });

  it("keeps its pod off nodes without the driver if the driver requires that", async () => {
    const driver = storageObject("CSIDriver", "disk.example.com", { spec: { preventPodSchedulingIfMissing: true } });
    const cluster = await forkWith("1.37", driver, SLOW_CLASS, claim("slow"), pod(USES_CLAIM));
    expect((await cluster.get("pod/a")).status?.conditions?.[0].message).toContain(
      "3 disk.example.com CSI driver is not installed on the node",
    );
  });
});

it("omits ResourceClaims from the message of an unschedulable pod since 1.37", async () => {
  const messages = await inBoth(async (version) => {
    const cluster = await forkWith(version, pod({ nodeSelector: { no: "node" } }));
    return /selector\. (.*?):/.exec((await cluster.get("pod/a")).status?.conditions?.[0].message ?? "")?.[1];
  });
  expect(messages).toEqual(["no new claims to deallocate, preemption", "preemption"]);
});

describe("the kubelet of 1.37", () => {
  it("warns about a missing pull secret only if the pull fails, unlike 1.36", async () => {
    const warns = (image: string) =>
      inBoth(async (version) => {
        const cluster = await forkWith(
          version,
          pod({ imagePullSecrets: [{ name: "gone" }], containers: [{ name: "a", image }] }),
        );
        return (await cluster.events("pod/a")).some(({ reason }) => reason === "FailedToRetrieveImagePullSecret");
      });
    expect(await warns("nginx")).toEqual([true, false]);
    expect(await warns("nginx:no-such-tag")).toEqual([true, true]);
  });

  it("allows net.ipv4.tcp_notsent_lowat, unlike 1.36", async () => {
    const tuned = pod({ securityContext: { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "16384" }] } });
    const phases = await inBoth(async (version) => (await (await forkWith(version, tuned)).get("pod/a")).status?.phase);
    expect(phases).toEqual(["Failed", "Running"]);
  });
});
