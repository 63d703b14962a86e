import { describe, expect, it } from "vitest";
import type { PersistentVolumeClaim } from "../../../../client/api.js";
import type { StorageClass } from "../../../../controllers/volume/api.js";
import { requireSnapshotSource } from "../../../../controllers/volume/provisioner/source.js";
import type { VolumeSnapshot, VolumeSnapshotContent } from "../../../../controllers/volume/snapshots/api.js";

const ALLOW = "snapshot.storage.kubernetes.io/allow-volume-mode-change";
const DISK = { metadata: { name: "disk" }, provisioner: "disk.example.com" } as StorageClass;

/** Restores a ready snapshot of a Filesystem volume, after `change` has edited the objects. */
function restore(change: (objects: ReturnType<typeof ready>) => unknown) {
  const objects = ready();
  change(objects);
  const { claim, snapshot, content } = objects;
  return requireSnapshotSource(
    claim as PersistentVolumeClaim,
    DISK,
    snapshot as VolumeSnapshot,
    content as VolumeSnapshotContent,
  );
}

function ready() {
  const metadata = { namespace: "default", name: "snap", uid: "1" };
  return {
    claim: {
      metadata: { namespace: "default", name: "c" },
      spec: { volumeMode: "Filesystem", resources: { requests: { storage: "1Ki" } } },
    },
    snapshot: {
      metadata: { ...metadata },
      spec: { source: {} },
      status: { boundVolumeSnapshotContentName: "content", readyToUse: true, restoreSize: "1Ki" },
    },
    content: {
      metadata: { name: "content", annotations: {} as Record<string, string> },
      spec: { driver: DISK.provisioner, volumeSnapshotRef: { ...metadata }, sourceVolumeMode: "Filesystem" },
      status: { snapshotHandle: "handle" },
    },
  };
}

describe("restoring a snapshot into a claim", () => {
  it("uses the handle of its content", () => {
    expect(restore(() => {})).toEqual({ snapshot: "handle" });
  });

  it.each<[string, Parameters<typeof restore>[0]]>([
    [
      "snapshot snap is being deleted",
      ({ snapshot }) => Object.assign(snapshot.metadata, { deletionTimestamp: "2026-01-01T00:00:00Z" }),
    ],
    ["snapshot snap not bound", ({ snapshot }) => Object.assign(snapshot, { status: undefined })],
    ["error getting snapshotcontent content", (objects) => Object.assign(objects, { content: undefined })],
    ["is bound to a different snapshot", ({ snapshot }) => Object.assign(snapshot.metadata, { uid: "2" })],
    [
      "is not handled by CSI driver of StorageClass disk",
      ({ content }) => Object.assign(content.spec, { driver: "other" }),
    ],
    ["snapshot snap is not Ready", ({ snapshot }) => Object.assign(snapshot.status, { readyToUse: false })],
    ["snapshot handle snap is not available", ({ content }) => Object.assign(content, { status: {} })],
    ["size 1024 is less than the size 2048", ({ snapshot }) => Object.assign(snapshot.status, { restoreSize: "2Ki" })],
  ])("fails with: %s", (message, change) => {
    expect(() => restore(change)).toThrow(message);
  });

  it("changes the volume mode only if the content allows it", () => {
    const asBlock = (annotations: Record<string, string>) => () =>
      restore(({ claim, content }) => {
        claim.spec.volumeMode = "Block";
        content.metadata.annotations = annotations;
      });
    expect(asBlock({ [ALLOW]: "true" })()).toEqual({ snapshot: "handle" });
    expect(asBlock({})).toThrow("annotation is not present on snapshotcontent content");
    expect(asBlock({ [ALLOW]: "false" })).toThrow("is set to false");
    expect(asBlock({ [ALLOW]: "yes" })).toThrow('strconv.ParseBool: parsing "yes": invalid syntax');
  });
});
