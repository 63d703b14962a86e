import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { canonicalImage } from "../../../api/machinery/image-reference.js";
import type { Node, Pod } from "../../../client/api.js";
import { ClusterInfo } from "../../../controllers/scheduler/cluster-info.js";
import { scoreImages } from "../../../controllers/scheduler/image-score.js";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import { imageID } from "../../../kubelet/pod/identity.js";
import { claim, FakeVolumeCluster, node, pod, storageClass, volume, withClaim } from "../volume/support.js";
import { boundClaim, pinnedToHost } from "./support.js";

let cluster: FakeVolumeCluster;
beforeEach(() => {
  cluster = new FakeVolumeCluster();
  cluster.start(schedulerController);
});
afterEach(() => cluster.close());

const add = async (resource: string, ...objects: Parameters<FakeVolumeCluster["create"]>[1][]): Promise<void> => {
  for (const object of objects) cluster.create(resource, object);
  await cluster.settle();
};
const remove = (resource: string, name: string): Promise<void> => {
  cluster.delete(resource, name);
  return cluster.settle();
};
const where = (name: string): string | undefined => cluster.get("pods", name).spec.nodeName;
const message = (name: string): string => cluster.get("pods", name).status.conditions[0].message;
const ZONE = "topology.kubernetes.io/zone";

describe("default spreading", () => {
  const web = { app: "web" };
  const ownedBy = (apiVersion: string, kind: string, name = "new", spec = {}) => {
    const base = pod(name, spec, { ...web, id: name });
    const ownerReferences = [{ apiVersion, kind, name: "web", uid: "web", controller: true }];
    return { ...base, metadata: { ...base.metadata, ownerReferences } };
  };
  // A pod that is not spread goes to node-0, which has fewer pods. The pod there has the labels, but no owner.
  beforeEach(async () => {
    await add("nodes", node("node-0"), node("node-1"));
    await add(
      "pods",
      pod("a", { nodeName: "node-0" }, web),
      ...["b", "c"].map((name) => pod(name, { nodeName: "node-1" })),
    );
  });

  it.each([
    ["v1", "ReplicationController", web, "node-1"],
    ["apps/v1", "ReplicaSet", { matchLabels: web }, "node-1"],
    ["apps/v1", "StatefulSet", { matchExpressions: [{ key: "app", operator: "Exists" }] }, "node-1"],
    ["apps/v1", "DaemonSet", { matchLabels: web }, "node-0"],
  ])("places a pod of a %s %s with the selector %j on %s", async (apiVersion, kind, selector, expected) => {
    await add(`${kind.toLowerCase()}s`, { metadata: { name: "web" }, spec: { selector } });
    await add("pods", ownedBy(apiVersion, kind));
    expect(where("new")).toBe(expected);
  });

  it("counts only the owner's pods that the pod's Services select too", async () => {
    await add("statefulsets", { metadata: { name: "web" }, spec: { selector: { matchLabels: web } } });
    await add("services", { metadata: { name: "new" }, spec: { selector: { id: "new" } } });
    await add(
      "pods",
      ownedBy("apps/v1", "StatefulSet", "old", { nodeName: "node-0" }),
      ownedBy("apps/v1", "StatefulSet"),
    );
    expect(where("new")).toBe("node-0");
  });

  it("spreads by Service if the owner does not exist", async () => {
    await add("services", { metadata: { name: "web" }, spec: { selector: web } });
    await add("pods", ownedBy("apps/v1", "ReplicaSet"));
    expect(where("new")).toBe("node-1");
  });
});

describe("ImageLocality", () => {
  const withImage = (name: string, names: string[], mebibytes = 2000) => {
    const base = node(name);
    return { ...base, status: { ...base.status, images: [{ names, sizeBytes: mebibytes * 1024 * 1024 }] } };
  };
  const running = (name: string, image: string) => pod(name, { containers: [{ name: "c", image }] });

  it("prefers a node while it lists the image", async () => {
    await add("nodes", node("node-0"), withImage("node-1", ["example.com:5000/db:latest"]));
    await add("pods", running("first", "example.com:5000/db"));
    cluster.change("nodes", "node-1", (changed) => {
      changed.status.images = [];
    });
    await add("pods", running("second", "example.com:5000/db"));
    expect([where("first"), where("second")]).toEqual(["node-1", "node-0"]);
  });

  it.each(["example.com/db:1", `example.com/db@sha256:${"0".repeat(64)}`])(
    "ignores %s if `mockube image load` has listed it",
    async (image) => {
      await add("nodes", node("node-0"), withImage("node-1", [imageID(image), canonicalImage(image)]));
      await add("pods", running("p", image));
      expect(where("p")).toBe("node-0");
    },
  );

  it("weighs an image by its size, the share of nodes that have it, and the pod's number of images", () => {
    const info = new ClusterInfo();
    const nodes = [
      withImage("a", ["db:1"], 1000),
      withImage("b", ["db:1"], 1000),
      withImage("c", ["tiny:1"], 20),
      node("d"),
    ];
    for (const each of nodes) info.setNode(each as unknown as Node);
    const scores = (image: string, spec: object = {}) =>
      scoreImages(pod("p", { containers: [{ image }], ...spec }) as unknown as Pod, info.nodes, info);
    expect(scores("db:1")).toEqual([48, 48, 0, 0]);
    expect(scores("tiny:1")).toEqual([0, 0, 0, 0]);
    expect(scores("other", { initContainers: [{ image: "db:1" }] })).toEqual([24, 24, 0, 0]);
    expect(scores("other", { volumes: [{ image: { reference: "db:1" } }] })).toEqual([24, 24, 0, 0]);
    info.removeNode("b");
    expect(scores("db:1")).toEqual([31, 0, 0]);
  });
});

describe("changes that help a Pending pod", () => {
  it("schedules a pod when the pod that matches one of its anti-affinity terms is deleted", async () => {
    const terms = ["db", "backup"].map((app) => ({
      topologyKey: "kubernetes.io/hostname",
      labelSelector: { matchLabels: { app } },
    }));
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    await add("nodes", node("node-0"));
    await add("pods", pod("backup", { nodeName: "node-0" }, { app: "backup" }), pod("db", { affinity }));
    expect(where("db")).toBeUndefined();
    await remove("pods", "backup");
    expect(where("db")).toBe("node-0");
  });

  it("schedules a pod when a node declares the feature that it needs", async () => {
    await add("nodes", node("node-0"));
    await add(
      "pods",
      pod("p", { containers: [{ name: "c", restartPolicyRules: [{ action: "RestartAllContainers" }] }] }),
    );
    expect(where("p")).toBeUndefined();
    cluster.change("nodes", "node-0", (changed) => {
      changed.status.declaredFeatures = ["RestartAllContainersOnContainerExits"];
    });
    await cluster.settle();
    expect(where("p")).toBe("node-0");
  });

  it("counts a ReadWriteOncePod claim as in use only while the node of its pod exists", async () => {
    await add("nodes", node("node-0"), node("node-1"));
    await add("persistentvolumes", volume("v"));
    await add("persistentvolumeclaims", boundClaim("c", "v", { accessModes: ["ReadWriteOncePod"] }));
    await add("pods", pod("old", withClaim("c", { nodeName: "node-0" })), pod("new", withClaim("c")));
    expect(where("new")).toBeUndefined();
    await remove("nodes", "node-0");
    expect(where("new")).toBe("node-1");

    await remove("pods", "new");
    await add("nodes", node("node-0"));
    await add("pods", pod("third", withClaim("c")));
    expect(message("third")).toContain("ReadWriteOncePod access mode already in-use");
  });
});

describe("volumes", () => {
  const addEphemeralPod = async (): Promise<void> => {
    await add("pods", pod("p", { volumes: [{ name: "v", ephemeral: {} }] }));
    const bound = boundClaim("p-v", "v");
    const ownerReferences = [
      { apiVersion: "v1", kind: "Pod", name: "p", uid: cluster.get("pods", "p").metadata.uid ?? "", controller: true },
    ];
    await add("persistentvolumeclaims", { ...bound, metadata: { ...bound.metadata, ownerReferences } });
  };
  beforeEach(() => add("nodes", node("node-0", { labels: { [ZONE]: "a" } })));

  it("ignores the zone label of an ephemeral claim's volume", async () => {
    await add("persistentvolumes", volume("v", "1Gi", {}, { [ZONE]: "b" }));
    await addEphemeralPod();
    expect(where("p")).toBe("node-0");
  });

  it("ignores a zone label that lists an empty zone", async () => {
    await add("persistentvolumes", volume("v", "1Gi", {}, { [ZONE]: "" }));
    await add("persistentvolumeclaims", boundClaim("c", "v"));
    await add("pods", pod("p", withClaim("c")));
    expect(where("p")).toBe("node-0");
  });

  it("rejects each node if the volume of an ephemeral claim is missing", async () => {
    await addEphemeralPod();
    expect(message("p")).toContain("1 node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s).");
    await add("persistentvolumes", volume("v"));
    expect(where("p")).toBe("node-0");
  });

  const addWaitingPod = async (): Promise<void> => {
    await add(
      "storageclasses",
      storageClass("manual", "csi.example.com", { volumeBindingMode: "WaitForFirstConsumer" }),
    );
    await add("persistentvolumeclaims", claim("c"));
    await add("pods", pod("p", withClaim("c")));
    expect(cluster.get("pods", "p").status.nominatedNodeName).toBe("node-0");
  };

  it("fails a binding when its node is deleted", async () => {
    await addWaitingPod();
    await remove("nodes", "node-0");
    expect(cluster.get("pods", "p").status.nominatedNodeName).toBeUndefined();
    expect(message("p")).toBe(
      'running PreBind plugin "VolumeBinding": binding volumes: failed to get node "node-0": node "node-0" not found',
    );
  });

  it("fails a binding when its node no longer matches the chosen volume", async () => {
    await add("persistentvolumes", volume("v", "1Gi", pinnedToHost("node-0")));
    cluster.change("persistentvolumes", "v", (changed) => {
      changed.status.phase = "Available";
    });
    await addWaitingPod();
    cluster.change("nodes", "node-0", (changed) => {
      changed.metadata.labels = {};
    });
    await cluster.settle();
    expect(message("p")).toContain(`pv "v" node affinity doesn't match node "node-0"`);
  });
});
