/**
 * All volume controllers: binding, provisioning (in-tree and simulated external drivers), protection, expansion,
 * modification, and claims of ephemeral volumes. This file only connects informers, queues and reconcilers.
 */

import {
  keyOf,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  PODS,
  VOLUME_ATTACHMENTS,
} from "../../client/api.js";
import type { Timer } from "../../client/component/types.js";
import type {
  Controller,
  ControllerContext,
  Reconcile,
  RunningController,
  WorkQueue,
} from "../../client/controller/types.js";
import { errorMessage } from "../../client/errors.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import type { ServedResources } from "../runtime/served-resources.js";
import {
  ATTRIBUTES_CLASSES,
  type AttributesClass,
  CLASSES,
  claimKeysOf,
  PODS_BY_CLAIM,
  type StorageClass,
} from "./api.js";
import { BY_VOLUME, volumeKeys } from "./attachdetach/api.js";
import { waitingKeys } from "./binder/plan.js";
import { Binder, VOLUMES_BY_CLAIM } from "./binder/reconcile.js";
import type { ClusterEnvironment } from "./classes.js";
import type { VolumeDriverLookup } from "./driver/driver.js";
import { createSimulatedDrivers } from "./driver/simulated.js";
import { EphemeralVolumes } from "./ephemeral/reconcile.js";
import { createVolumeEvents, type VolumeQueues, WAITING_CLAIMS_INDEX } from "./events.js";
import { wantsExpansion } from "./expansion/plan.js";
import { ExpandController, expansionMessage } from "./expansion/reconcile.js";
import { Resizer } from "./expansion/resizer.js";
import { explainResizerWait } from "./explanations.js";
import { needsModification, requestedAttributesClass } from "./modify/plan.js";
import { VolumeModifier } from "./modify/reconcile.js";
import { Protection } from "./protection/reconcile.js";
import { createDirectories, type VolumeDirectories, type VolumeScrubber } from "./provisioner/directory.js";
import { ExternalProvisioner } from "./provisioner/reconcile.js";
import type { VolumeCopier } from "./provisioner/snapshot-folders.js";
import { CLAIMS_BY_SOURCE, sourceKeys } from "./provisioner/source.js";
import { findNearVolumes } from "./refusals.js";
import { runSnapshotsWhileServed } from "./snapshots/index.js";

export { type ClusterEnvironment as Environment, storageClassesFor } from "./classes.js";
export { csiDriversFor } from "./csidrivers.js";
export { snapshotDefinitionsFor } from "./snapshots/definitions.js";

interface VolumeOptions {
  /** The directory for provisioned volumes of all drivers: `<volumesDir>/<name of the PV>`. Created on first use. */
  readonly volumesDir: string;
  /** Dates the directories of new volumes, and waits for the removal of old directories. */
  readonly cluster?: Pick<ControllerContext, "clock" | "activity">;
  /** Copies snapshots and clones. The default suits simulated programs, and flushes nothing. */
  readonly copier?: VolumeCopier;
  /** Erases a volume that is recycled. The default knows only the folders in `volumesDir`, and not the nodes' disks. */
  readonly scrubVolume?: VolumeScrubber;
  /** The platform to imitate, for driver details that differ between platforms. */
  readonly environment?: ClusterEnvironment;
  /** The drivers that make, attach and expand volumes; by default the simulated ones. */
  readonly drivers?: VolumeDriverLookup;
  /** Reports when the snapshot CRDs are served. Without it, snapshots are disabled. */
  readonly served?: ServedResources;
}

/** The node directory in which the local-path provisioner creates volumes, by environment. */
const LOCAL_PATH_ROOT: Readonly<Partial<Record<ClusterEnvironment, string>>> = {
  kind: "/var/local-path-provisioner",
  k3s: "/var/lib/rancher/k3s/storage",
};

export const driversOf = ({
  drivers,
  volumesDir,
  copier,
  cluster,
  environment = "none",
}: VolumeOptions): VolumeDriverLookup =>
  drivers ?? createSimulatedDrivers(createDirectories(volumesDir, copier, cluster), LOCAL_PATH_ROOT[environment]);

/** The interval at which claims and volumes that are not Bound are reconciled again. */
const RESYNC_MS = 15_000;
/**
 * The number of workers per queue. With many workers, the store can commit their writes in batches. If two workers make
 * conflicting bindings, the commit detects it.
 */
const WORKERS = 64;
/** The index of claims that need modification, by their requested VolumeAttributesClass. */
const CLAIMS_TO_MODIFY = "volume.modify";

/** The volume controllers of one cluster. */
export const createVolumeController = (options: VolumeOptions): Controller => ({
  name: "persistentvolume",
  start: (ctx) => start(ctx, options),
});

/** Returns the informers that the volume controllers share, with their indexes added. */
function createIndexedInformers(ctx: ControllerContext) {
  const claims = ctx.informers.informer(PERSISTENT_VOLUME_CLAIMS);
  const volumes = ctx.informers.informer(PERSISTENT_VOLUMES);
  const classes = ctx.informers.informer<StorageClass>(CLASSES);
  const pods = ctx.informers.informer(PODS);
  const nodes = ctx.informers.informer(NODES);
  const attributesClasses = ctx.informers.informer<AttributesClass>(ATTRIBUTES_CLASSES);
  const attachments = ctx.informers.informer(VOLUME_ATTACHMENTS);

  pods.addIndex(PODS_BY_CLAIM, claimKeysOf);
  attachments.addIndex(BY_VOLUME, volumeKeys);
  claims.addIndex(WAITING_CLAIMS_INDEX, waitingKeys);
  claims.addIndex(CLAIMS_BY_SOURCE, sourceKeys);
  claims.addIndex(CLAIMS_TO_MODIFY, (claim) => (needsModification(claim) ? [requestedAttributesClass(claim)] : []));
  volumes.addIndex(VOLUMES_BY_CLAIM, (volume) => {
    const ref = volume.spec.claimRef;
    return [ref ? `${ref.namespace}/${ref.name}` : ""];
  });
  return { claims, volumes, classes, pods, nodes, attributesClasses, attachments };
}

type IndexedVolumeInformers = ReturnType<typeof createIndexedInformers>;

interface VolumeReconcilers {
  readonly binder: Binder;
  readonly provisioner: ExternalProvisioner;
  readonly protection: Protection;
  readonly expansion: ExpandController;
  readonly resizer: Resizer;
  readonly modifier: VolumeModifier;
  readonly ephemeral: EphemeralVolumes;
}

function createQueues(
  ctx: ControllerContext,
  { binder, provisioner, protection, expansion, resizer, modifier, ephemeral }: VolumeReconcilers,
): VolumeQueues {
  const createQueue = (name: string, reconcile: Reconcile): WorkQueue =>
    createWorkQueue(ctx, { name, workers: WORKERS, reconcile });
  return {
    claims: createQueue("persistentvolume claims", (key) => binder.syncClaim(key)),
    volumes: createQueue("persistentvolume volumes", (key) => binder.syncVolume(key)),
    provision: createQueue("external-provisioner claims", (key) => provisioner.syncClaim(key)),
    remove: createQueue("external-provisioner volumes", (key) => provisioner.syncVolume(key)),
    claimProtection: createQueue("pvc-protection", (key) => protection.syncClaim(key)),
    volumeProtection: createQueue("pv-protection", (key) => protection.syncVolume(key)),
    expand: createQueue("expand", (key) => expansion.syncClaim(key)),
    resize: createQueue("external-resizer", (key) => resizer.syncClaim(key)),
    modify: createQueue("external-resizer modify", (key) => modifier.syncClaim(key)),
    ephemeral: createQueue("ephemeral", (key) => ephemeral.syncPod(key)),
  };
}

/** Explains why a claim has not been expanded yet. Returns nothing for other objects. */
function explainExpansion(
  { claims, volumes }: IndexedVolumeInformers,
  { kind, namespace = "", name }: NamedObject,
): DecisionStatement[] {
  const claim = kind === "PersistentVolumeClaim" ? claims.get(namespace, name) : undefined;
  const volume = claim?.spec.volumeName ? volumes.get("", claim.spec.volumeName) : undefined;
  if (!claim || !volume || !wantsExpansion(claim, volume)) return [];
  return [explainResizerWait(claim, expansionMessage(volume))];
}

/** Queues work whenever an object changes. Returns the functions that remove the handlers. */
function addQueueHandlers(
  { claims, volumes, classes, pods, attributesClasses, attachments }: IndexedVolumeInformers,
  { binder, provisioner, resizer, modifier }: VolumeReconcilers,
  queues: VolumeQueues,
  { onClaim, onCloneFinished, onVolume, onDiskFreed, onClass, onPod }: ReturnType<typeof createVolumeEvents>,
  adoptDisk: (volume: PersistentVolume) => void,
): (() => void)[] {
  return [
    claims.handle({
      canWait: true,
      add: (claim) => onClaim(claim),
      update: onClaim,
      delete(claim) {
        binder.forgetClaim(keyOf(claim));
        if (provisioner.forgetClaim(claim)) queues.provision.add(keyOf(claim));
        resizer.forget(keyOf(claim));
        modifier.forget(keyOf(claim));
        // A claim whose finalizer was removed by hand is no longer protected.
        queues.claimProtection.add(keyOf(claim));
        onCloneFinished(claim);
        if (claim.spec.volumeName) queues.volumes.add(claim.spec.volumeName);
        for (const volume of volumes.byIndex(VOLUMES_BY_CLAIM, keyOf(claim)))
          queues.volumes.add(volume.metadata.name ?? "");
        // If the claim belonged to a pod's ephemeral volume, requeue the pod, so that the claim is recreated.
        for (const pod of pods.byIndex(PODS_BY_CLAIM, keyOf(claim))) onPod(pod);
      },
    }),
    volumes.handle({
      canWait: true,
      add: (volume) => onVolume(volume),
      update: onVolume,
      delete(volume) {
        onDiskFreed(volume);
        binder.forgetVolume(volume.metadata.name ?? "");
        queues.volumeProtection.add(volume.metadata.name ?? "");
        const ref = volume.spec.claimRef;
        if (ref?.namespace && ref.name) queues.claims.add(`${ref.namespace}/${ref.name}`);
      },
    }),
    volumes.handle({ canWait: true, add: adoptDisk, update: adoptDisk, delete: adoptDisk }),
    attachments.handle({
      delete(attachment) {
        const volume = volumes.get("", attachment.spec.source.persistentVolumeName ?? "");
        if (volume) onDiskFreed(volume);
      },
    }),
    classes.handle({ canWait: true, add: onClass, update: onClass }),
    attributesClasses.handle({
      // Requeue claims that referenced the class before it existed. Upstream does so only when it restarts.
      add: (attributesClass) => {
        for (const claim of claims.byIndex(CLAIMS_TO_MODIFY, attributesClass.metadata.name ?? "")) {
          queues.provision.add(keyOf(claim));
          queues.modify.add(keyOf(claim));
        }
      },
    }),
    pods.handle({
      canWait: true,
      add: (pod) => onPod(pod),
      update: onPod,
      delete(pod) {
        for (const key of claimKeysOf(pod)) queues.claimProtection.add(key);
      },
    }),
  ];
}

/** Creates a handler that records an existing folder as the disk of its volume. A failure is only logged. */
function createDiskAdopter(ctx: ControllerContext, directories: VolumeDirectories): (volume: PersistentVolume) => void {
  return (volume) => {
    try {
      directories.disks.adopt(volume);
    } catch (error) {
      ctx.log.warn({ volume: volume.metadata.name, error: errorMessage(error) }, "the volume's disk was not recorded");
    }
  };
}

/** Periodically queues the claims and volumes that are not Bound. Returns a function that stops the timer. */
function startResync(
  ctx: ControllerContext,
  { claims, volumes }: IndexedVolumeInformers,
  queues: VolumeQueues,
): () => void {
  let timer: Timer;
  const resync = (): void => {
    for (const claim of claims.list()) {
      if (claim.status?.phase !== "Bound") queues.claims.add(keyOf(claim));
    }
    for (const volume of volumes.list()) {
      if (volume.status?.phase !== "Bound") queues.volumes.add(volume.metadata.name ?? "");
    }
    timer = ctx.clock.setTimeout(resync, RESYNC_MS, "periodic");
  };
  timer = ctx.clock.setTimeout(resync, RESYNC_MS, "periodic");
  return () => ctx.clock.clearTimeout(timer);
}

function start(ctx: ControllerContext, options: VolumeOptions): RunningController {
  const informers = createIndexedInformers(ctx);
  const { claims, volumes, pods } = informers;
  const directories = createDirectories(options.volumesDir, undefined, ctx);
  const drivers = driversOf(options);
  const reconcilers: VolumeReconcilers = {
    binder: new Binder(ctx, informers, directories, options.scrubVolume ?? directories.scrub, (key) =>
      queues.claims.add(key),
    ),
    provisioner: new ExternalProvisioner(ctx, informers, drivers),
    protection: new Protection(ctx, claims, volumes, pods),
    expansion: new ExpandController(ctx, claims, volumes),
    resizer: new Resizer(ctx, informers, drivers),
    modifier: new VolumeModifier(ctx, informers, drivers),
    ephemeral: new EphemeralVolumes(ctx, pods, claims),
  };
  const queues = createQueues(ctx, reconcilers);

  const events = createVolumeEvents(informers, queues, drivers, ctx.release.features);
  const stopExplaining = ctx.journal.registerSource("volume_expand", (object) => explainExpansion(informers, object));
  ctx.journal.refusals.volumes = (claim) => findNearVolumes(claim, ctx.informers);
  const handlerCleanups = addQueueHandlers(informers, reconcilers, queues, events, createDiskAdopter(ctx, directories));
  const snapshots =
    options.served &&
    runSnapshotsWhileServed(ctx, options.served, {
      claims,
      volumes,
      drivers,
      enqueueProvision: (key) => queues.provision.add(key),
    });
  const stopResync = startResync(ctx, informers, queues);

  const stopSnapshots = (): void => snapshots?.stop();
  return toRunningController(
    stopResync,
    stopSnapshots,
    stopExplaining,
    ...handlerCleanups,
    ...Object.values(queues).map((workQueue) => workQueue.stop),
  );
}
