/**
 * A standalone provisioner for clusters whose other volume controllers run elsewhere. It serves only the nodes of this
 * process. Source: external-provisioner, `--node-deployment`.
 */

import {
  keyOf,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from "../../../client/api.js";
import type { Timer } from "../../../client/component/types.js";
import type { Controller } from "../../../client/controller/types.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import {
  ATTRIBUTES_CLASSES,
  type AttributesClass,
  annotation,
  CLASSES,
  SELECTED_NODE_ANNOTATION,
  type StorageClass,
} from "../api.js";
import type { VolumeDriverLookup } from "../driver/driver.js";
import { volumeFitsNode } from "../match.js";
import { driverForVolume, ExternalProvisioner } from "./reconcile.js";
import { CLAIMS_BY_SOURCE, sourceKeys } from "./source.js";

const WORKERS = 64;

/**
 * How long to wait after a node is added before resyncing all claims and volumes. Nodes that are added within this time
 * share one resync.
 */
const RESYNC_DELAY_MS = 1000;

/** Creates a provisioner for this process's nodes. The context's Node informer must contain only those nodes. */
export const createNodeProvisioner = (drivers: VolumeDriverLookup): Controller => ({
  name: "node-provisioner",
  start(ctx) {
    const claims = ctx.informers.informer(PERSISTENT_VOLUME_CLAIMS);
    const volumes = ctx.informers.informer(PERSISTENT_VOLUMES);
    const classes = ctx.informers.informer<StorageClass>(CLASSES);
    const attributesClasses = ctx.informers.informer<AttributesClass>(ATTRIBUTES_CLASSES);
    const nodes = ctx.informers.informer(NODES);
    claims.addIndex(CLAIMS_BY_SOURCE, sourceKeys);
    const provisioner = new ExternalProvisioner(ctx, { claims, volumes, classes, attributesClasses, nodes }, drivers);
    const provisionQueue = createWorkQueue(ctx, {
      name: "node-provisioner claims",
      workers: WORKERS,
      reconcile: (key) => provisioner.syncClaim(key),
    });
    const deletionQueue = createWorkQueue(ctx, {
      name: "node-provisioner volumes",
      workers: WORKERS,
      reconcile: (name) => provisioner.syncVolume(name),
    });

    const onClaim = (claim: PersistentVolumeClaim): void => {
      if (claim.spec.volumeName) return;
      const selectedNode = nodes.get("", annotation(claim, SELECTED_NODE_ANNOTATION) ?? "");
      if (selectedNode) provisionQueue.add(keyOf(claim));
    };
    const onVolume = (volume: PersistentVolume): void => {
      if (volume.status?.phase !== "Released" || !driverForVolume(drivers, volume)) return;
      if (nodes.list().some(({ metadata }) => volumeFitsNode(volume, metadata.labels ?? {})))
        deletionQueue.add(volume.metadata.name ?? "");
    };

    let resyncTimer: Timer;
    const resync = (): void => {
      resyncTimer = undefined;
      for (const claim of claims.list()) onClaim(claim);
      for (const volume of volumes.list()) onVolume(volume);
    };
    return toRunningController(
      claims.handle({
        canWait: true,
        add: onClaim,
        update: onClaim,
        delete(claim) {
          if (provisioner.forgetClaim(claim)) provisionQueue.add(keyOf(claim));
        },
      }),
      volumes.handle({ canWait: true, add: onVolume, update: onVolume }),
      nodes.handle({
        add() {
          resyncTimer ??= ctx.clock.setTimeout(resync, RESYNC_DELAY_MS);
        },
      }),
      () => ctx.clock.clearTimeout(resyncTimer),
      provisionQueue.stop,
      deletionQueue.stop,
    );
  },
});
