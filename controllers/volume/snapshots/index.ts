/** Volume snapshots are custom resources, so their controllers run only while the CRDs exist. */

import { keyOf, type PersistentVolumeClaim } from "../../../client/api.js";
import type { ResourceRef } from "../../../client/client.js";
import type { ControllerContext, RunningController } from "../../../client/controller/types.js";
import type { DecisionNotes } from "../../../client/explanations/journal.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import type { ServedResources } from "../../runtime/served-resources.js";
import type { VolumeDriverLookup } from "../driver/driver.js";
import { CLAIMS_BY_SOURCE, dataSourceOf, sourceKey } from "../provisioner/source.js";
import {
  SNAPSHOT_CLASSES,
  SNAPSHOT_CONTENTS,
  SNAPSHOT_GROUP,
  SNAPSHOTS,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
} from "./api.js";
import { SNAPSHOTS_BY_CLAIM, SnapshotBinder, type SnapshotInformers } from "./reconcile.js";
import { Snapshotter } from "./snapshotter.js";

interface SnapshotOptions extends Pick<SnapshotInformers, "claims" | "volumes"> {
  readonly drivers: VolumeDriverLookup;
  /** Enqueues a claim for the provisioner. */
  readonly enqueueProvision: (claimKey: string) => void;
}

/** Runs the snapshot controller while its kinds are served. */
export function runSnapshotsWhileServed(
  ctx: ControllerContext,
  served: ServedResources,
  options: SnapshotOptions,
): RunningController {
  let running: RunningController | undefined;
  const notes = ctx.journal.createNotes("snapshot-controller", "VolumeSnapshot");
  const startOrStop = (): void => {
    const versions = new Set(
      served.list().flatMap((entry) => (entry.group === SNAPSHOT_GROUP ? [`${entry.resource}/${entry.version}`] : [])),
    );
    const isServed = ({ resource, version }: ResourceRef): boolean => versions.has(`${resource}/${version}`);
    if (!isServed(SNAPSHOTS) || !isServed(SNAPSHOT_CONTENTS)) {
      running?.stop();
      running = undefined;
      return;
    }
    // The class CRD is only needed to start. If it is removed later, the controllers keep running, so that snapshots
    // can still be deleted.
    if (isServed(SNAPSHOT_CLASSES)) running ??= startSnapshotControllers(ctx, options, notes);
  };
  const unsubscribe = served.onChange?.(startOrStop);
  startOrStop();
  return toRunningController(
    () => unsubscribe?.(),
    () => running?.stop(),
  );
}

function startSnapshotControllers(
  ctx: ControllerContext,
  { claims, volumes, drivers, enqueueProvision: enqueueForProvisioning }: SnapshotOptions,
  notes: DecisionNotes,
): RunningController {
  const informers: SnapshotInformers = {
    claims,
    volumes,
    snapshots: ctx.informers.informer(SNAPSHOTS),
    contents: ctx.informers.informer(SNAPSHOT_CONTENTS),
    classes: ctx.informers.informer(SNAPSHOT_CLASSES),
  };
  const binder = new SnapshotBinder(ctx, informers, notes);
  const snapshotter = new Snapshotter(ctx, informers, drivers);
  const snapshotQueue = createWorkQueue(ctx, {
    name: "snapshot-controller",
    workers: 8,
    reconcile: (key) => binder.sync(key),
  });
  const contentQueue = createWorkQueue(ctx, {
    name: "csi-snapshotter",
    workers: 8,
    reconcile: (key) => snapshotter.sync(key),
  });

  // `spec` may be missing if the user's CRD does not require it, and an index function must not throw.
  informers.snapshots.addIndex(SNAPSHOTS_BY_CLAIM, ({ metadata, spec }) => {
    const claim = spec?.source?.persistentVolumeClaimName;
    return claim === undefined ? [] : [`${metadata.namespace}/${claim}`];
  });

  const onContent = ({ metadata, spec }: VolumeSnapshotContent): void => {
    contentQueue.add(metadata.name ?? "");
    const ref = spec?.volumeSnapshotRef;
    if (ref) snapshotQueue.add(`${ref.namespace}/${ref.name}`);
  };
  const onSnapshot = (snapshot: VolumeSnapshot, old?: VolumeSnapshot): void => {
    snapshotQueue.add(keyOf(snapshot));
    // When a snapshot becomes ready, provision the claims that are waiting to be restored from it.
    const becameReady = snapshot.status?.readyToUse && !old?.status?.readyToUse;
    if (!becameReady) return;
    for (const claim of claims.byIndex(CLAIMS_BY_SOURCE, sourceKey("VolumeSnapshot", keyOf(snapshot))))
      enqueueForProvisioning(keyOf(claim));
  };
  /**
   * Queues the snapshots that may be waiting for this claim to be bound or deleted: those taken of it, and the one that
   * it is restored from.
   */
  const onClaim = (claim: PersistentVolumeClaim): void => {
    for (const snapshot of informers.snapshots.byIndex(SNAPSHOTS_BY_CLAIM, keyOf(claim)))
      if (!snapshot.status?.readyToUse) snapshotQueue.add(keyOf(snapshot));
    const source = dataSourceOf(claim);
    if (source?.kind === "VolumeSnapshot") snapshotQueue.add(`${claim.metadata.namespace}/${source.name}`);
  };
  /** Retries unready snapshots and contents, because they may have been waiting for the new class. */
  const onClassAdded = (): void => {
    for (const snapshot of informers.snapshots.list()) {
      if (!snapshot.status?.readyToUse) snapshotQueue.add(keyOf(snapshot));
    }
    for (const { metadata, status } of informers.contents.list()) {
      if (!status?.readyToUse) contentQueue.add(metadata.name ?? "");
    }
  };

  return toRunningController(
    claims.handle({
      update(claim, old) {
        if (claim.status?.phase !== old.status?.phase) onClaim(claim);
      },
      delete: onClaim,
    }),
    informers.snapshots.handle({
      add: (snapshot) => onSnapshot(snapshot),
      update: onSnapshot,
      delete: (snapshot) => snapshotQueue.add(keyOf(snapshot)),
    }),
    informers.contents.handle({ add: onContent, update: onContent, delete: onContent }),
    informers.classes.handle({ add: onClassAdded }),
    snapshotQueue.stop,
    contentQueue.stop,
  );
}
