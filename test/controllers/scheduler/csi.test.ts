import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { claim, FakeVolumeCluster, node, pod, storageClass, volume, withClaim } from "../volume/support.js";
import { boundClaim, type ClusterState, NO_VICTIMS, schedulingMessage, UNRESOLVABLE } from "./support.js";

const DRIVER = "hostpath.csi.k8s.io";
const waits = (extra: object = {}) =>
  storageClass("wait", DRIVER, { volumeBindingMode: "WaitForFirstConsumer", ...extra });
const asks = (storageCapacity = true) => ({ metadata: { name: DRIVER }, spec: { storageCapacity } });
const room = (name: string, extra: object) => ({ metadata: { name }, storageClassName: "wait", ...extra });
const on = (host: string) => ({ nodeTopology: { matchLabels: { "kubernetes.io/hostname": host } } });
const csiNode = (name: string, count: number | undefined, driver = DRIVER) => ({
  metadata: { name },
  spec: { drivers: [{ name: driver, nodeID: name, ...(count === undefined ? {} : { allocatable: { count } }) }] },
});
const csiVolume = (name: string, volumeHandle = name, driver = DRIVER) =>
  volume(name, "1Gi", { hostPath: undefined, csi: { driver, volumeHandle } });
const attached = (name: string, persistentVolumeName: string, nodeName: string) => ({
  metadata: { name },
  spec: { attacher: DRIVER, nodeName, source: { persistentVolumeName } },
});

describe("scheduler: CSIStorageCapacity", () => {
  const stateWith = (capacities: object[], extra: ClusterState = {}): ClusterState => ({
    claims: [claim("c", "5Gi", { storageClassName: "wait" })],
    classes: [waits()],
    drivers: [asks()],
    capacities,
    ...extra,
  });
  const FULL = `0/2 nodes are available: 2 node(s) did not have enough free storage. ${UNRESOLVABLE}`;
  it.each<[string, ClusterState, string]>([
    ["rejects nodes when no capacity is published", stateWith([]), FULL],
    ["rejects nodes with too little capacity", stateWith([room("a", { capacity: "4Gi", nodeTopology: {} })]), FULL],
    [
      "rejects a claim above maximumVolumeSize",
      stateWith([room("a", { capacity: "100Gi", maximumVolumeSize: "1Gi", nodeTopology: {} })]),
      FULL,
    ],
    ["ignores an object without a capacity", stateWith([room("a", { nodeTopology: {} })]), FULL],
    ["ignores an object without nodeTopology", stateWith([room("a", { capacity: "100Gi" })]), FULL],
    [
      "ignores the capacity of another StorageClass",
      stateWith([{ ...room("a", { capacity: "100Gi", nodeTopology: {} }), storageClassName: "other" }]),
      FULL,
    ],
    [
      "picks the node with enough capacity",
      stateWith([room("a", { capacity: "5Gi", ...on("node-1") }), room("b", { capacity: "1Gi", ...on("node-0") })]),
      "on node-1",
    ],
    ["skips the check if the driver disables storageCapacity", stateWith([], { drivers: [asks(false)] }), "on node-0"],
    ["skips the check without a CSIDriver", stateWith([], { drivers: [] }), "on node-0"],
    [
      "checks allowedTopologies before capacity",
      stateWith([], {
        classes: [waits({ allowedTopologies: [{ matchLabelExpressions: [{ key: "zone", values: ["z"] }] }] })],
      }),
      `0/2 nodes are available: 2 node(s) didn't find available persistent volumes to bind. ${UNRESOLVABLE}`,
    ],
    [
      "skips the check when an existing PV matches",
      stateWith([], {
        volumes: [{ ...volume("v", "9Gi", { storageClassName: "wait" }), status: { phase: "Available" } }],
      }),
      "on node-0",
    ],
  ])("%s", (_, facts, expected) => expect(schedulingMessage(pod("p", withClaim("c")), facts)).toBe(expected));
});

describe("scheduler: node volume limits", () => {
  const both = (count: number | undefined, driver?: string) => [
    csiNode("node-0", count, driver),
    csiNode("node-1", count, driver),
  ];
  const EXCEEDED = `0/2 nodes are available: 2 node(s) exceed max volume count. ${NO_VICTIMS}`;
  const stateWith = (extra: ClusterState): ClusterState => ({
    claims: [boundClaim("c", "v"), boundClaim("d", "w"), boundClaim("same", "v2")],
    volumes: [csiVolume("v"), csiVolume("w"), csiVolume("v2", "v")],
    ...extra,
  });
  const two = { volumes: ["c", "d"].map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })) };
  const everywhere = (claimName: string): ClusterState["placed"] => [
    [pod("a", withClaim(claimName)), "node-0"],
    [pod("b", withClaim(claimName)), "node-1"],
  ];
  it.each<[string, ReturnType<typeof pod>, ClusterState, string]>([
    ["accepts volumes up to the limit", pod("p", two), stateWith({ csiNodes: both(2) }), "on node-0"],
    ["rejects one volume above the limit", pod("p", two), stateWith({ csiNodes: both(1) }), EXCEEDED],
    ["rejects any volume with a limit of zero", pod("p", withClaim("c")), stateWith({ csiNodes: both(0) }), EXCEEDED],
    ["accepts volumes without a limit", pod("p", two), stateWith({ csiNodes: both(undefined) }), "on node-0"],
    ["applies no limit without a CSINode", pod("p", two), stateWith({ csiNodes: [csiNode("node-0", 1)] }), "on node-1"],
    [
      "ignores another driver's limit",
      pod("p", two),
      stateWith({ csiNodes: both(1, "other.example.com") }),
      "on node-0",
    ],
    [
      "counts the volumes of existing pods",
      pod("p", withClaim("c")),
      stateWith({ csiNodes: both(1), placed: everywhere("d") }),
      EXCEEDED,
    ],
    [
      "counts a shared volume once",
      pod("p", withClaim("c")),
      stateWith({ csiNodes: both(1), placed: everywhere("same") }),
      "on node-0",
    ],
    [
      "counts a VolumeAttachment without a pod",
      pod("p", withClaim("c")),
      stateWith({ csiNodes: both(1), attachments: [attached("x", "w", "node-0")] }),
      "on node-1",
    ],
    [
      "does not count a pod's attached volume twice",
      pod("p", withClaim("c")),
      stateWith({
        csiNodes: both(2),
        placed: everywhere("d"),
        attachments: [attached("x", "w", "node-0"), attached("y", "w", "node-1")],
      }),
      "on node-0",
    ],
    [
      "counts volumes not yet provisioned",
      pod("p", two),
      {
        claims: ["c", "d"].map((name) => claim(name, "1Gi", { storageClassName: "wait" })),
        classes: [waits()],
        csiNodes: both(1),
      },
      EXCEEDED,
    ],
    [
      "counts a migrated in-tree volume",
      pod("p", { volumes: [{ name: "e", awsElasticBlockStore: { volumeID: "aws://z/vol-1" } }] }),
      { csiNodes: both(0, "ebs.csi.aws.com") },
      EXCEEDED,
    ],
    [
      "does not count in-tree azureFile volumes",
      pod("p", { volumes: [{ name: "f", azureFile: { shareName: "s" } }] }),
      { csiNodes: both(0, "file.csi.azure.com") },
      "on node-0",
    ],
  ])("%s", (_, p, facts, expected) => expect(schedulingMessage(p, facts)).toBe(expected));
});

describe("scheduler: a pod that waits for storage", () => {
  let cluster: FakeVolumeCluster;
  beforeEach(async () => {
    cluster = new FakeVolumeCluster();
    cluster.start(createVolumeController({ volumesDir: await cluster.volumesDir() }), schedulerController);
    cluster.create("nodes", node("node-0"));
    cluster.create("storageclasses", waits());
    cluster.create("persistentvolumeclaims", claim("c", "5Gi", { storageClassName: "wait" }));
  });
  afterEach(() => cluster.close());
  const where = (name: string): string | undefined => cluster.find("pods", name)?.spec.nodeName;
  const why = (): string | undefined =>
    cluster.get("pods", "p").status.conditions?.find((c: { type: string }) => c.type === "PodScheduled")?.message;

  it("is retried when the CSIStorageCapacity grows", async () => {
    cluster.create("csidrivers", asks());
    cluster.create("csistoragecapacities", room("a", { capacity: "1Gi", nodeTopology: {} }), "kube-system");
    cluster.create("pods", pod("p", withClaim("c")));
    await cluster.settle();
    expect(why()).toMatch(/^0\/1 nodes are available: 1 node\(s\) did not have enough free storage\./);
    cluster.change("csistoragecapacities", "a", (c) => Object.assign(c, { capacity: "10Gi" }), "kube-system");
    await cluster.settle();
    expect(where("p")).toBe("node-0");
    expect(cluster.get("persistentvolumeclaims", "c").status.phase).toBe("Bound");
  });

  it("is retried when the volume limit rises or another pod is deleted", async () => {
    cluster.create("csinodes", csiNode("node-0", 0));
    cluster.create("persistentvolumeclaims", claim("d", "1Gi", { storageClassName: "wait" }));
    cluster.create("pods", pod("p", withClaim("c")));
    await cluster.settle();
    expect(why()).toMatch(/^0\/1 nodes are available: 1 node\(s\) exceed max volume count\./);
    cluster.change("csinodes", "node-0", (n) => {
      n.spec.drivers[0].allocatable.count = 1;
    });
    await cluster.settle();
    expect(where("p")).toBe("node-0");
    cluster.create("pods", pod("q", withClaim("d")));
    await cluster.settle();
    expect(where("q")).toBeUndefined();
    cluster.delete("pods", "p");
    await cluster.settle();
    expect(where("q")).toBe("node-0");
  });
});
