import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { claim, FakeVolumeCluster, node, pod, storageClass, volume, withClaim } from "./support.js";

const SELECTED_NODE = "volume.kubernetes.io/selected-node";
const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

let cluster: FakeVolumeCluster;
let dir: string;
beforeEach(async () => {
  cluster = new FakeVolumeCluster();
  dir = await cluster.volumesDir();
  cluster.start(createVolumeController({ volumesDir: dir }));
});
afterEach(() => cluster.close());

async function add(resource: string, object: Parameters<FakeVolumeCluster["create"]>[1]): Promise<void> {
  cluster.create(resource, object);
  await cluster.settle();
}
async function deleteClaim(name: string): Promise<void> {
  cluster.delete("persistentvolumeclaims", name);
  await cluster.settle();
}
const getVolume = (name: string) => cluster.get("persistentvolumes", name);
const getClaim = (name: string) => cluster.get("persistentvolumeclaims", name);
const annotated = <T extends { metadata: object }>(object: T, annotations: Record<string, string>): T => ({
  ...object,
  metadata: { ...object.metadata, annotations },
});

describe("the Recycle policy", () => {
  const recyclable = (spec: object = {}) => volume("v", "1Gi", { persistentVolumeReclaimPolicy: "Recycle", ...spec });

  it("empties a provisioned volume, and binds it to the next claim", async () => {
    await add("storageclasses", storageClass("manual"));
    await add("persistentvolumeclaims", claim("first"));
    const name = getClaim("first").spec.volumeName;
    await writeFile(join(dir, name, "secret"), "of the first claim");
    cluster.change("persistentvolumes", name, ({ spec }) =>
      Object.assign(spec, { persistentVolumeReclaimPolicy: "Recycle", volumeMode: "Filesystem" }),
    );
    await deleteClaim("first");
    expect(await readdir(join(dir, name))).toEqual([]);
    expect(cluster.events(name)).toEqual(["VolumeRecycled: Volume recycled"]);
    expect(getVolume(name).status.phase).toBe("Available");
    expect(getVolume(name).metadata.annotations).not.toHaveProperty([BOUND_BY_CONTROLLER]);
    await add("persistentvolumeclaims", claim("second"));
    expect(getClaim("second").spec.volumeName).toBe(name);
  });

  it("keeps a volume reserved for the claim name that the user wrote into it", async () => {
    await add("persistentvolumes", recyclable({ claimRef: { namespace: "default", name: "c" } }));
    await add("persistentvolumeclaims", claim("c"));
    await deleteClaim("c");
    expect(getVolume("v").status.phase).toBe("Available");
    expect(getVolume("v").spec.claimRef).toMatchObject({ name: "c" });
    expect(getVolume("v").spec.claimRef.uid).toBeUndefined();
  });

  it("waits until no pod uses the deleted claim", async () => {
    await add("pods", pod("user", withClaim("gone", { nodeName: "n" })));
    await add("persistentvolumes", recyclable({ claimRef: { namespace: "default", name: "gone", uid: "old" } }));
    expect(getVolume("v").status.phase).toBe("Released");
    expect(cluster.events("v")).toEqual(["VolumeFailedRecycle: Volume is used by pods: default/user"]);
    cluster.delete("pods", "user");
    await cluster.clock.advance(15_000);
    await cluster.settle();
    expect(getVolume("v").status.phase).toBe("Available");
  });

  it("fails for a volume type without a recycler", async () => {
    await add("persistentvolumes", recyclable({ hostPath: undefined, local: { path: "/disk" } }));
    await add("persistentvolumeclaims", claim("c"));
    await deleteClaim("c");
    expect(getVolume("v").status).toMatchObject({
      phase: "Failed",
      message: "No recycler plugin found for the volume!",
    });
  });
});

describe("the Delete policy", () => {
  it.each([
    ["fails for a PV of an unknown in-tree provisioner", "kubernetes.io/typo", "Failed"],
    ["leaves a PV to its external provisioner", "example.com/external", "Released"],
  ])("%s", async (_, provisioner, phase) => {
    const spec = {
      persistentVolumeReclaimPolicy: "Delete",
      claimRef: { namespace: "default", name: "deleted", uid: "old" },
    };
    await add(
      "persistentvolumes",
      annotated(volume("v", "1Gi", spec), { "pv.kubernetes.io/provisioned-by": provisioner }),
    );
    expect(getVolume("v").status.phase).toBe(phase);
  });
});

describe("a claim that cannot be provisioned in-tree", () => {
  const onNode = (name: string, spec: object = {}) => annotated(claim("c", "1Gi", spec), { [SELECTED_NODE]: name });
  it.each([
    [
      "an unknown in-tree plugin",
      { provisioner: "kubernetes.io/typo" },
      claim("c"),
      "no volume plugin matched name: kubernetes.io/typo",
    ],
    [
      "a data source",
      {},
      claim("c", "1Gi", { dataSource: { kind: "PersistentVolumeClaim", name: "other" } }),
      'plugin "kubernetes.io/host-path" is not a CSI plugin. Only CSI plugin can provision a claim with a datasource',
    ],
    [
      "mount options",
      { mountOptions: ["ro", "soft"] },
      claim("c"),
      'Mount options are not supported by the provisioner but StorageClass "manual" has mount options [ro soft]',
    ],
    ["a selected node that does not exist", {}, onNode("gone"), 'Failed to get target node: node "gone" not found'],
    [
      "block mode",
      {},
      claim("c", "1Gi", { volumeMode: "Block" }),
      'Failed to provision volume with StorageClass "manual": kubernetes.io/host-path does not support block volume provisioning',
    ],
  ])("stays Pending with a ProvisioningFailed Event for %s", async (_, classFields, object, message) => {
    await add("storageclasses", { ...storageClass("manual"), ...classFields });
    await add("persistentvolumeclaims", object);
    expect(cluster.events("c")).toEqual([`ProvisioningFailed: ${message}`]);
    expect(getClaim("c").status.phase).toBe("Pending");
    expect(await readdir(dir)).toEqual([]);
  });

  it("loses its selected-node annotation, so that the pod is rescheduled", async () => {
    await add("nodes", node("n"));
    await add("storageclasses", storageClass("manual", undefined, { volumeBindingMode: "WaitForFirstConsumer" }));
    await add("persistentvolumeclaims", onNode("n", { volumeMode: "Block" }));
    expect(getClaim("c").metadata.annotations).not.toHaveProperty([SELECTED_NODE]);
  });
});

describe("inconsistent bindings", () => {
  it("frees a volume whose claim is bound to another one", async () => {
    await add("persistentvolumes", volume("winner"));
    await add("persistentvolumeclaims", claim("c"));
    const claimRef = getVolume("winner").spec.claimRef;
    await add("persistentvolumes", annotated(volume("loser", "1Gi", { claimRef }), { [BOUND_BY_CONTROLLER]: "yes" }));
    expect(getVolume("loser").status.phase).toBe("Available");
    expect(getVolume("loser").spec.claimRef).toBeUndefined();
    expect(getClaim("c").spec.volumeName).toBe("winner");
  });

  it("reports on both objects that a reserved volume has another volume mode", async () => {
    const { uid } = cluster.create("persistentvolumeclaims", claim("c")).metadata;
    await add(
      "persistentvolumes",
      volume("v", "1Gi", { volumeMode: "Block", claimRef: { namespace: "default", name: "c", uid } }),
    );
    expect(getClaim("c").status.phase).toBe("Pending");
    for (const name of ["v", "c"])
      expect(cluster.events(name)).toContainEqual(expect.stringMatching(/^VolumeMismatch: .* incompatible volumeMode/));
  });

  it("does not take a volume from its claim for a copy of that claim", async () => {
    await add("persistentvolumes", volume("v"));
    await add("persistentvolumeclaims", claim("owner"));
    await add(
      "persistentvolumeclaims",
      annotated(claim("copy", "1Gi", { volumeName: "v" }), { [BOUND_BY_CONTROLLER]: "yes" }),
    );
    expect(cluster.events("copy")).toEqual(['FailedBinding: volume "v" already bound to a different claim.']);
    expect(getVolume("v").spec.claimRef.name).toBe("owner");
  });
});

it("an ephemeral volume does not adopt an existing claim of its name", async () => {
  await add("persistentvolumeclaims", claim("p-scratch"));
  await add(
    "pods",
    pod("p", { volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claim("").spec } } }] }),
  );
  expect(cluster.events("p")).toEqual([
    "FailedBinding: ephemeral volume scratch: PVC default/p-scratch was not created for pod default/p (pod is not owner)",
  ]);
  expect(getClaim("p-scratch").metadata.ownerReferences).toBeUndefined();
});

describe("a change of a bound volume, without waiting for a resync", () => {
  async function edit(change: (spec: KubeObject["spec"]) => void): Promise<void> {
    cluster.change("persistentvolumes", "v", ({ spec }) => change(spec));
    await cluster.settle();
  }
  const phases = () => [getVolume("v"), getClaim("first"), getClaim("second")].map(({ status }) => status.phase);
  beforeEach(async () => {
    await add("persistentvolumes", volume("v"));
    await add("persistentvolumeclaims", claim("first"));
    await add("persistentvolumeclaims", claim("second"));
  });

  it.each<[string, (spec: KubeObject["spec"]) => void]>([
    ["is removed", (spec) => delete spec.claimRef],
    ["keeps the claim's uid, but not its name", (spec) => Object.assign(spec.claimRef, { name: "typo" })],
  ])("binds the volume to its claim again, and not to a waiting one, if claimRef %s", async (_, change) => {
    await edit(change);
    expect(getVolume("v").spec.claimRef).toMatchObject({ name: "first", uid: getClaim("first").metadata.uid });
    expect(phases()).toEqual(["Bound", "Bound", "Pending"]);
  });

  it("marks the claim as Lost if claimRef names another one, and as Bound when it is changed back", async () => {
    const { claimRef } = getVolume("v").spec;
    await edit((spec) => Object.assign(spec, { claimRef: { namespace: "default", name: "second" } }));
    expect(phases()).toEqual(["Bound", "Lost", "Bound"]);
    expect(cluster.events("first")).toEqual([
      "ClaimMisbound: Two claims are bound to the same volume, this one is bound incorrectly",
    ]);
    await edit((spec) => Object.assign(spec, { claimRef }));
    expect(phases()).toEqual(["Bound", "Bound", "Lost"]);
  });

  it("copies new access modes into the claim's status", async () => {
    await edit((spec) => spec.accessModes.push("ReadOnlyMany"));
    expect(getClaim("first").status.accessModes).toEqual(["ReadWriteOnce", "ReadOnlyMany"]);
  });
});

describe("syncing a claim", () => {
  it("adds the migrated-to annotation to a claim of a migrated in-tree provisioner", async () => {
    const annotations = { "volume.kubernetes.io/storage-provisioner": "kubernetes.io/aws-ebs" };
    await add("persistentvolumeclaims", annotated(claim("c", "1Gi", { volumeName: "later" }), annotations));
    expect(getClaim("c").metadata.annotations).toEqual({
      ...annotations,
      "pv.kubernetes.io/migrated-to": "ebs.csi.aws.com",
    });
  });

  it("creates no host-path directory if a PV with the claim's generated name exists", async () => {
    await add("persistentvolumeclaims", claim("c"));
    await add("persistentvolumes", volume(`pvc-${getClaim("c").metadata.uid}`, "1Mi"));
    await add("storageclasses", storageClass("manual"));
    expect(getClaim("c").metadata.annotations).toHaveProperty(["volume.kubernetes.io/storage-provisioner"]);
    expect(await readdir(dir)).toEqual([]);
  });

  it("records a provisioning error for `mockube why`", async () => {
    await add("storageclasses", storageClass("manual"));
    await add("persistentvolumeclaims", claim("c", "1Gi", { volumeMode: "Block" }));
    const statements = cluster.context.journal.decisionsAbout({
      kind: "PersistentVolumeClaim",
      namespace: "default",
      name: "c",
    });
    expect(JSON.stringify(statements)).toContain("does not support block volume provisioning");
  });

  it("emits no ClaimLost Event if the claim became Lost after it was cached", async () => {
    const orphan = annotated(claim("c", "1Gi", { volumeName: "deleted" }), {
      "pv.kubernetes.io/bind-completed": "yes",
    });
    const cached = cluster.create("persistentvolumeclaims", orphan);
    cluster.change("persistentvolumeclaims", "c", (latest) => Object.assign(latest, { status: { phase: "Lost" } }));
    const claims = cluster.context.informers.informer({ group: "", version: "v1", resource: "persistentvolumeclaims" });
    vi.spyOn(claims, "get").mockReturnValueOnce(cached);
    await cluster.settle();
    expect(cluster.events("c")).toEqual([]);
  });
});
