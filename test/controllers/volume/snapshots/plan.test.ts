import { describe, expect, it } from "vitest";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../../client/api.js";
import { findDriverModel } from "../../../../controllers/volume/driver/models.js";
import type {
  VolumeSnapshot,
  VolumeSnapshotClass,
  VolumeSnapshotContent,
} from "../../../../controllers/volume/snapshots/api.js";
import { planContentStep } from "../../../../controllers/volume/snapshots/content-plan.js";
import { planSnapshot, type SnapshotPlanInput } from "../../../../controllers/volume/snapshots/plan.js";

const DRIVER = "ebs.csi.aws.com";
const [AS_SOURCE, BOUND, CONTENT, BEING_DELETED] = [
  "volumesnapshot-as-source-protection",
  "volumesnapshot-bound-protection",
  "volumesnapshotcontent-bound-protection",
  "volumesnapshot-being-deleted",
].map((name) => `snapshot.storage.kubernetes.io/${name}`);
const CLAIM_PROTECTION = "snapshot.storage.kubernetes.io/pvc-as-source-protection";
const DEFAULT = { "snapshot.storage.kubernetes.io/is-default-class": "true" };
const DELETED = { deletionTimestamp: "2026-01-01T00:00:00Z" };

const snapshot = (spec: object = {}, metadata: object = {}, status?: object): VolumeSnapshot => ({
  metadata: { name: "s", namespace: "default", uid: "u", finalizers: [AS_SOURCE], ...metadata },
  spec: { source: { persistentVolumeClaimName: "c" }, volumeSnapshotClassName: "k", ...spec },
  ...(status && { status }),
});
const content = (spec: object = {}, metadata: object = {}, status?: object): VolumeSnapshotContent => ({
  metadata: { name: "snapcontent-u", finalizers: [CONTENT], ...metadata },
  spec: {
    volumeSnapshotRef: { name: "s", namespace: "default", uid: "u" },
    deletionPolicy: "Delete",
    driver: DRIVER,
    volumeSnapshotClassName: "k",
    source: { volumeHandle: "vol-1" },
    ...spec,
  },
  ...(status && { status }),
});
const volumeClass = (name: string, more: object = {}): VolumeSnapshotClass => ({
  metadata: { name },
  driver: DRIVER,
  deletionPolicy: "Delete",
  ...more,
});
const claim = (metadata: object = {}, phase = "Bound"): PersistentVolumeClaim => ({
  metadata: { name: "c", namespace: "default", uid: "cu", finalizers: [CLAIM_PROTECTION], ...metadata },
  spec: { volumeName: "v" },
  status: { phase },
});
const volume = (spec: object = { csi: { driver: DRIVER, volumeHandle: "vol-1" } }): PersistentVolume => ({
  metadata: { name: "v" },
  spec: { claimRef: { name: "c", namespace: "default", uid: "cu" }, ...spec },
});

interface ClusterState {
  readonly claim?: PersistentVolumeClaim;
  readonly volume?: PersistentVolume;
  readonly contents?: readonly VolumeSnapshotContent[];
  readonly classes?: readonly VolumeSnapshotClass[];
  readonly isBeingRestored?: boolean;
}
const factsOf = (state: ClusterState): SnapshotPlanInput => ({
  claim: () => ("claim" in state ? state.claim : claim()),
  volume: () => ("volume" in state ? state.volume : volume()),
  content: (name) => state.contents?.find(({ metadata }) => metadata.name === name),
  classes: () => state.classes ?? [volumeClass("k")],
  hasPendingSnapshot: () => true,
  isBeingRestored: () => state.isBeingRestored ?? false,
});

describe("VolumeSnapshot planning", () => {
  const classless = { volumeSnapshotClassName: undefined };
  const byHand = { ...classless, source: { volumeSnapshotContentName: "hand" } };
  const hand = (spec: object): VolumeSnapshotContent => content(spec, { name: "hand" });
  it.each<[string, VolumeSnapshot, ClusterState, string | undefined, string]>([
    [
      "two default classes",
      snapshot(classless),
      { classes: ["a", "b"].map((name) => volumeClass(name, { metadata: { name, annotations: DEFAULT } })) },
      "SetDefaultSnapshotClassFailed",
      "Failed to set default snapshot class with error 2 default snapshot classes were found",
    ],
    [
      "a non-CSI volume without a class",
      snapshot(classless),
      { volume: volume({}) },
      "SetDefaultSnapshotClassFailed",
      "Failed to set default snapshot class with error snapshotting non-CSI volumes is not supported, snapshot:default/s",
    ],
    [
      "a missing claim without a class",
      snapshot(classless),
      { claim: undefined },
      "SetDefaultSnapshotClassFailed",
      'Failed to set default snapshot class with error failed to retrieve PVC c from the lister: "persistentvolumeclaim \\"c\\" not found"',
    ],
    [
      "an unbound claim",
      snapshot(),
      { claim: claim({}, "Pending") },
      "SnapshotContentCreationFailed",
      'Failed to create snapshot content with error failed to get input parameters to create snapshot s: "the PVC c is not yet bound to a PV, will not attempt to take a snapshot"',
    ],
    [
      "a claim that is being deleted",
      snapshot(),
      { claim: claim({ ...DELETED, finalizers: [] }) },
      "SnapshotContentCreationFailed",
      "Failed to create snapshot content with error snapshot controller failed to update c on API server: cannot add finalizer on claim because it is being deleted",
    ],
    [
      "the content of another snapshot",
      snapshot(),
      { contents: [content({ volumeSnapshotRef: { name: "other", namespace: "default", uid: "o" } })] },
      "SnapshotContentMisbound",
      "VolumeSnapshotContent [snapcontent-u] is bound to a different snapshot",
    ],
    [
      "dynamic content used as pre-provisioned",
      snapshot(byHand),
      { contents: [hand({})] },
      "SnapshotContentMismatch",
      "VolumeSnapshotContent is dynamically provisioned while expecting a pre-provisioned one",
    ],
    [
      "pre-provisioned content of another snapshot",
      snapshot(byHand),
      { contents: [hand({ source: { snapshotHandle: "x" }, volumeSnapshotRef: { name: "s", namespace: "other" } })] },
      "SnapshotContentMisbound",
      "VolumeSnapshotContent [hand] is bound to a different snapshot",
    ],
    [
      "a ready snapshot whose content is deleted",
      snapshot({}, {}, { readyToUse: true, boundVolumeSnapshotContentName: "x" }),
      {},
      "SnapshotContentMissing",
      "VolumeSnapshotContent is missing",
    ],
  ])("fails for %s", (_, object, state, reason, message) => {
    expect(planSnapshot(object, factsOf(state))).toMatchObject({
      do: "fail",
      event: { type: "Warning", reason, message },
    });
  });

  it.each<[string, VolumeSnapshot, ClusterState, object]>([
    [
      "adds a finalizer to a new snapshot",
      snapshot({}, { finalizers: undefined }),
      {},
      { do: "set-finalizers", finalizers: [AS_SOURCE] },
    ],
    ["protects the source claim", snapshot(), { claim: claim({ finalizers: [] }) }, { do: "protect-claim" }],
    [
      "creates the content once the claim is protected",
      snapshot(),
      {},
      {
        do: "create-content",
        content: { metadata: { name: "snapcontent-u" }, spec: { source: { volumeHandle: "vol-1" } } },
      },
    ],
    [
      "copies the content's error into the status",
      snapshot(),
      { contents: [content({}, {}, { error: { message: "no" } })] },
      { do: "set-status", status: { readyToUse: false, error: { message: "no" } } },
    ],
    [
      "binds pre-provisioned content",
      snapshot(byHand),
      { contents: [hand({ source: { snapshotHandle: "x" }, volumeSnapshotRef: { name: "s", namespace: "default" } })] },
      { do: "bind-content" },
    ],
    [
      "delays deletion while a claim is being restored",
      snapshot({}, DELETED),
      { contents: [content()], isBeingRestored: true },
      { do: "wait", event: { reason: "SnapshotDeletePending" } },
    ],
    [
      "annotates the content of a terminating snapshot",
      snapshot({}, DELETED),
      { contents: [content()] },
      { do: "mark-content" },
    ],
    [
      "deletes the content once it is annotated",
      snapshot({}, DELETED),
      { contents: [content({}, { annotations: { [BEING_DELETED]: "yes" } })] },
      { do: "delete-content" },
    ],
    [
      "keeps the bound finalizer while the content is terminating",
      snapshot({}, { ...DELETED, finalizers: [AS_SOURCE, BOUND] }),
      { contents: [content({}, { ...DELETED, annotations: { [BEING_DELETED]: "yes" } })] },
      { do: "set-finalizers", finalizers: [BOUND] },
    ],
    [
      "removes the finalizers once the content is gone",
      snapshot({}, { ...DELETED, finalizers: [BOUND] }),
      {},
      { do: "set-finalizers", finalizers: [] },
    ],
    [
      "removes the finalizers without deleting retained content",
      snapshot({}, DELETED),
      { contents: [content({ deletionPolicy: "Retain" }, { annotations: { [BEING_DELETED]: "yes" } })] },
      { do: "set-finalizers", finalizers: [] },
    ],
  ])("%s", (_, object, state, expected) => expect(planSnapshot(object, factsOf(state))).toMatchObject(expected));
});

describe("VolumeSnapshotContent planning", () => {
  const going = { ...DELETED, annotations: { [BEING_DELETED]: "yes" } };
  const taken = { snapshotHandle: "snap-1", readyToUse: true };
  it.each<[string, VolumeSnapshotContent, object, object]>([
    ["adds a finalizer to new content", content({}, { finalizers: [] }), {}, { do: "protect" }],
    [
      "takes the snapshot without the Secret parameters",
      content(),
      {
        snapshotClass: volumeClass("k", { parameters: { a: "b", "csi.storage.k8s.io/snapshotter-secret-name": "x" } }),
      },
      { do: "take", volumeHandle: "vol-1", parameters: { a: "b" } },
    ],
    [
      "fails for an unknown reserved parameter",
      content(),
      { snapshotClass: volumeClass("k", { parameters: { "csi.storage.k8s.io/x": "y" } }) },
      {
        do: "fail",
        error:
          'failed to remove CSI Parameters of prefixed keys: found unknown parameter key "csi.storage.k8s.io/x" with reserved namespace csi.storage.k8s.io/',
      },
    ],
    [
      "fails for a missing class",
      content(),
      { snapshotClass: undefined },
      {
        do: "fail",
        error:
          'failed to get input parameters to create snapshot for content snapcontent-u: "volumesnapshotclass.snapshot.storage.k8s.io \\"k\\" not found"',
      },
    ],
    ["does nothing without a driver", content(), { hasDriver: false }, { do: "nothing" }],
    [
      "does nothing for another driver's class",
      content(),
      { snapshotClass: volumeClass("k", { driver: "other" }) },
      { do: "nothing" },
    ],
    [
      "keeps terminating content whose VolumeSnapshot is not being deleted",
      content({}, DELETED, taken),
      {},
      { do: "nothing" },
    ],
    [
      "deletes the stored snapshot with its VolumeSnapshot",
      content({}, going, taken),
      {},
      { do: "delete", snapshotHandle: "snap-1" },
    ],
    ["removes the finalizer after the driver's deletion", content({}, going, {}), {}, { do: "release" }],
    [
      "removes the finalizer without deleting with Retain",
      content({ deletionPolicy: "Retain" }, going, taken),
      {},
      { do: "release" },
    ],
  ])("%s", (_, object, facts, expected) =>
    expect(planContentStep(object, { hasDriver: true, snapshotClass: volumeClass("k"), ...facts })).toEqual(expected),
  );

  it.each([
    [
      DRIVER,
      { tagSpecification_1: "a=b", fastSnapshotRestoreAvailabilityZones: "a" },
      "InvalidArgument desc = Invalid parameter key x for CreateSnapshot",
    ],
    [
      "disk.csi.azure.com",
      { incremental: "true" },
      "Internal desc = AzureDisk - invalid option x in VolumeSnapshotClass",
    ],
    [
      "pd.csi.storage.gke.io",
      { "storage-locations": "eu" },
      'InvalidArgument desc = Invalid snapshot parameters: parameters contains invalid option "x"',
    ],
  ])("rejects unknown snapshot parameters on %s", (name, known, message) => {
    const model = findDriverModel(name);
    expect(model?.snapshotHandle?.("snapshot-u", known)).toMatch(/snap/);
    expect(() => model?.snapshotHandle?.("snapshot-u", { ...known, x: "y" })).toThrow(`rpc error: code = ${message}`);
  });
});
