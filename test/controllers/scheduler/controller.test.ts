import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { claim, FakeVolumeCluster, node, pod, storageClass, volume, withClaim } from "../volume/support.js";

let cluster: FakeVolumeCluster;
beforeEach(async () => {
  cluster = new FakeVolumeCluster();
  cluster.start(createVolumeController({ volumesDir: await cluster.volumesDir() }), schedulerController);
});
afterEach(() => cluster.close());
const add = async (resource: string, ...objects: Parameters<FakeVolumeCluster["create"]>[1][]): Promise<void> => {
  for (const object of objects) cluster.create(resource, object);
  await cluster.settle();
};
const where = (name: string): string | undefined => cluster.find("pods", name)?.spec.nodeName;
const scheduled = (name: string): KubeCondition | undefined =>
  cluster.get("pods", name).status.conditions?.find((c: KubeCondition) => c.type === "PodScheduled");
interface KubeCondition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  observedGeneration?: number;
}

describe("scheduler", () => {
  it("binds a pod and emits an events.k8s.io Scheduled Event", async () => {
    await add("nodes", node("node-0"));
    await add("pods", pod("p"));
    expect(where("p")).toBe("node-0");
    const [event] = cluster.list("events");
    expect(event).toMatchObject({
      reason: "Scheduled",
      message: "Successfully assigned default/p to node-0",
      type: "Normal",
      action: "Binding",
      reportingComponent: "default-scheduler",
      source: {},
    });
    expect(event).not.toHaveProperty("count");
  });

  it("leaves pods alone that name another scheduler, are gated, or have a node", async () => {
    await add("nodes", node("node-0"));
    await add(
      "pods",
      pod("other", { schedulerName: "mine" }),
      pod("gated", { schedulingGates: [{ name: "g" }] }),
      pod("fixed", { nodeName: "nowhere" }),
    );
    expect([where("other"), where("gated"), where("fixed")]).toEqual([undefined, undefined, "nowhere"]);
    expect(cluster.list("events")).toEqual([]);
    cluster.change("pods", "gated", (p) => {
      p.spec.schedulingGates = [];
    });
    await cluster.settle();
    expect(where("gated")).toBe("node-0");
  });

  it("spreads pods across nodes only while a Service selects them", async () => {
    await add("nodes", node("node-0"), node("node-1"));
    await add("services", { metadata: { name: "web" }, spec: { selector: { app: "web" } } });
    const web = { app: "web" };
    await add(
      "pods",
      pod("a", { nodeName: "node-0" }, web),
      pod("b", { nodeName: "node-1" }),
      pod("c", { nodeName: "node-1" }),
    );
    await add("pods", pod("apart", {}, web));
    expect(where("apart")).toBe("node-1");
    cluster.delete("services", "web");
    await cluster.settle();
    await add("pods", pod("free", {}, web));
    expect(where("free")).toBe("node-0");
  });

  it("marks a pod Unschedulable, and retries when a node is added", async () => {
    await add("pods", pod("p"));
    expect(scheduled("p")).toMatchObject({
      status: "False",
      reason: "Unschedulable",
      message: "no nodes available to schedule pods",
      observedGeneration: 1,
    });
    expect(cluster.events("p")).toEqual(["FailedScheduling: no nodes available to schedule pods"]);
    await add("nodes", node("node-0"));
    expect(where("p")).toBe("node-0");
  });

  it("retries in priority order when a pod is deleted or finishes", async () => {
    const half = { containers: [{ name: "c", resources: { requests: { cpu: "3" } } }] };
    await add("nodes", node("node-0"));
    await add("pods", pod("first", { ...half, priority: 2 }));
    await add("pods", pod("low", { ...half, priority: 1 }));
    await add("pods", pod("high", { ...half, priority: 2 }));
    expect(where("low")).toBeUndefined();
    cluster.delete("pods", "first");
    await cluster.settle();
    expect([where("low"), where("high")]).toEqual([undefined, "node-0"]);
    cluster.change("pods", "high", (p) => {
      p.status.phase = "Succeeded";
    });
    await cluster.settle();
    expect(where("low")).toBe("node-0");
  });

  it("retries when a taint is removed, but not on a node heartbeat", async () => {
    await add("nodes", node("node-0", { spec: { taints: [{ key: "k", effect: "NoSchedule" }] } }));
    await add("pods", pod("p"));
    const writes = cluster.writes.length;
    cluster.change("nodes", "node-0", (n) => {
      n.status.conditions = [{ type: "Ready", status: "True" }];
    });
    await cluster.settle();
    expect(cluster.writes.length).toBe(writes);
    cluster.change("nodes", "node-0", (n) => {
      n.spec.taints = [];
    });
    await cluster.settle();
    expect(where("p")).toBe("node-0");
  });

  it("schedules a pod once its missing PVC is created and bound", async () => {
    await add("nodes", node("node-0"));
    await add("storageclasses", storageClass("gp2"));
    await add("pods", pod("p", withClaim("c")));
    expect(scheduled("p")?.message).toBe('0/1 nodes are available: persistentvolumeclaim "c" not found. not found');
    await add("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "gp2" }));
    expect(where("p")).toBe("node-0");
  });

  it("schedules a waiting pod without backoff once its PVC is bound", async () => {
    await add("nodes", node("node-0", { labels: { "topology.kubernetes.io/zone": "z" } }));
    await add("storageclasses", storageClass("standard", "kubernetes.io/gce-pd"));
    cluster.create("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "standard" }));
    await add("pods", pod("p", withClaim("c")));
    expect(where("p")).toBe("node-0");
    expect(cluster.events("p").filter((e) => e.startsWith("FailedScheduling")).length).toBeLessThanOrEqual(1);
  });

  it("binds a WaitForFirstConsumer claim to a local PV, and picks that PV's node", async () => {
    await add("nodes", node("node-0"), node("node-1"));
    await add(
      "storageclasses",
      storageClass("wait", "kubernetes.io/no-provisioner", { volumeBindingMode: "WaitForFirstConsumer" }),
    );
    const nodeAffinity = {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["node-1"] }] },
        ],
      },
    };
    await add(
      "persistentvolumes",
      volume("w1", "2Gi", { storageClassName: "wait", hostPath: undefined, local: { path: "/mnt" }, nodeAffinity }),
    );
    await add(
      "persistentvolumeclaims",
      claim("c", "1Gi", { storageClassName: "wait" }),
      claim("d", "1Gi", { storageClassName: "wait" }),
    );
    expect(cluster.get("persistentvolumeclaims", "c").status.phase).toBe("Pending");
    await add("pods", pod("user", withClaim("c")), pod("none", withClaim("d")));
    expect(where("user")).toBe("node-1");
    expect(cluster.get("persistentvolumeclaims", "c").spec.volumeName).toBe("w1");
    expect(cluster.get("persistentvolumes", "w1").metadata.annotations).toEqual({
      "pv.kubernetes.io/bound-by-controller": "yes",
    });
    expect(cluster.events("d")).toEqual([
      "WaitForFirstConsumer: waiting for first consumer to be created before binding",
      "WaitForPodScheduled: waiting for pod none to be scheduled",
    ]);
  });

  it("only nominates a node until the external provisioner creates the volume", async () => {
    await add("nodes", node("node-0"), node("node-1"));
    await add("storageclasses", storageClass("csi", "csi.example.com", { volumeBindingMode: "WaitForFirstConsumer" }));
    await add("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "csi" }));
    await add("pods", pod("user", withClaim("c", { nodeSelector: { "kubernetes.io/hostname": "node-1" } })));
    expect(cluster.get("pods", "user").status).toEqual({ phase: "Pending", nominatedNodeName: "node-1" });
    expect(cluster.get("persistentvolumeclaims", "c").metadata.annotations).toHaveProperty(
      ["volume.kubernetes.io/selected-node"],
      "node-1",
    );
    expect(cluster.events("user")).toEqual([]);
    await add(
      "persistentvolumes",
      volume("made", "1Gi", {
        storageClassName: "csi",
        claimRef: { namespace: "default", name: "c" },
        hostPath: undefined,
        csi: { driver: "csi.example.com", volumeHandle: "h" },
      }),
    );
    expect(where("user")).toBe("node-1");
  });

  it("clears the nomination when the provisioner rejects the selected node", async () => {
    await add("nodes", node("node-0"));
    await add("storageclasses", storageClass("csi", "csi.example.com", { volumeBindingMode: "WaitForFirstConsumer" }));
    await add("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "csi" }));
    await add("pods", pod("user", withClaim("c")));
    cluster.change("persistentvolumeclaims", "c", (c) => {
      c.metadata.annotations = { ...c.metadata.annotations, "volume.kubernetes.io/selected-node": "" };
    });
    await cluster.settle();
    expect(scheduled("user")).toMatchObject({
      reason: "SchedulerError",
      message: 'running PreBind plugin "VolumeBinding": binding volumes: provisioning failed for PVC "c"',
    });
    expect(cluster.get("pods", "user").status.nominatedNodeName).toBeUndefined();
  });

  it("requeues instead of deleting a pod that is preempted while waiting for its volume", async () => {
    const full = (priority: number) => ({
      priority,
      containers: [{ name: "c", resources: { requests: { cpu: "4" } } }],
    });
    await add("nodes", node("node-0"));
    await add("storageclasses", storageClass("csi", "csi.example.com", { volumeBindingMode: "WaitForFirstConsumer" }));
    await add("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "csi" }));
    await add("pods", pod("low", withClaim("c", full(1))));
    await add("pods", pod("high", full(2)));
    expect([where("high"), where("low")]).toEqual(["node-0", undefined]);
    expect(scheduled("low")).toMatchObject({
      reason: "SchedulerError",
      message: 'running PreBind plugin "VolumeBinding": preempted by DefaultPreemption',
    });
    const { uid } = cluster.get("pods", "high").metadata;
    expect(cluster.events("low")).toContain(
      `Preempted: Preempted by pod ${uid} on node node-0 (in kube-scheduler memory).`,
    );
    cluster.delete("pods", "high");
    cluster.clock.advance(1_000);
    await cluster.settle();
    expect(cluster.get("pods", "low").status.nominatedNodeName).toBe("node-0");
  });

  it("frees the resources of a pod that is deleted while waiting for its volume", async () => {
    const full = { containers: [{ name: "c", resources: { requests: { cpu: "4" } } }] };
    await add("nodes", node("node-0"));
    await add("storageclasses", storageClass("csi", "csi.example.com", { volumeBindingMode: "WaitForFirstConsumer" }));
    await add("persistentvolumeclaims", claim("c", "1Gi", { storageClassName: "csi" }));
    await add("pods", pod("user", withClaim("c", full)));
    await add("pods", pod("next", full));
    expect(where("next")).toBeUndefined();
    cluster.delete("pods", "user");
    await cluster.settle();
    expect(where("next")).toBe("node-0");
  });

  it("spreads 1,000 pods evenly over ten nodes", async () => {
    await add(
      "nodes",
      ...Array.from({ length: 10 }, (_, i) => node(`node-${i}`, { cpu: "64", memory: "256Gi", pods: "110" })),
    );
    await add(
      "pods",
      ...Array.from({ length: 1000 }, (_, i) =>
        pod(`p-${i}`, { containers: [{ name: "c", resources: { requests: { cpu: "100m" } } }] }),
      ),
    );
    const per = new Map<string, number>();
    for (const p of cluster.list("pods")) per.set(p.spec.nodeName, (per.get(p.spec.nodeName) ?? 0) + 1);
    expect([...per.values()]).toEqual(Array(10).fill(100));
  });
});
