/**
 * Attaches volumes of CSI drivers to the nodes of the pods that use them, and detaches them afterwards. Indexes find
 * the pods of a claim and the attachments of a node, so pods without claims cause no work.
 */

import {
  CSI_DRIVERS,
  type CSIDriver,
  keyOf,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  splitKey,
  VOLUME_ATTACHMENTS,
  type VolumeAttachment,
} from "../../../client/api.js";
import { CHANGES_ONLY } from "../../../client/client.js";
import type { Controller, ControllerContext, WorkQueue } from "../../../client/controller/types.js";
import { isControllerAttached, translateToCsi } from "../../../client/helpers/attachable-volumes.js";
import { isNodeReady } from "../../../client/helpers/nodes.js";
import { indexByNode } from "../../../client/helpers/pod-util.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import { claimKeysOf, PODS_BY_CLAIM } from "../api.js";
import type { VolumeDriverLookup } from "../driver/driver.js";
import { explainAttachFailure } from "../explanations.js";
import { BY_NODE, BY_UNIQUE_NAME, BY_VOLUME, nodeKeys, uniqueNameKeys, volumeKeys } from "./api.js";
import { ExternalAttacher } from "./attacher.js";
import { needsVolumes } from "./plan.js";
import { AttachDetach, type AttachInformers } from "./reconcile.js";

const WORKERS = 64;

interface AttachDetachQueues {
  /** PersistentVolumes for the controller, which decides where each must be attached. */
  readonly volumeQueue: WorkQueue;
  /** Nodes for the controller, which lists the attached volumes in their status. */
  readonly nodeQueue: WorkQueue;
  /** VolumeAttachments for the external attacher. */
  readonly attachQueue: WorkQueue;
  /** PersistentVolumes from which the external attacher may have to remove its finalizer. */
  readonly volumeFinalizerQueue: WorkQueue;
}

function createIndexedInformers(ctx: ControllerContext): AttachInformers {
  const pods = ctx.informers.informer<Pod>(PODS);
  const nodes = ctx.informers.informer<Node>(NODES);
  const claims = ctx.informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
  const volumes = ctx.informers.informer<PersistentVolume>(PERSISTENT_VOLUMES);
  const drivers = ctx.informers.informer<CSIDriver>(CSI_DRIVERS);
  const attachments = ctx.informers.informer<VolumeAttachment>(VOLUME_ATTACHMENTS);
  pods.addIndex(PODS_BY_CLAIM, claimKeysOf);
  volumes.addIndex(BY_UNIQUE_NAME, uniqueNameKeys);
  attachments.addIndex(BY_VOLUME, volumeKeys);
  attachments.addIndex(BY_NODE, nodeKeys);
  return { pods, nodes, claims, volumes, drivers, attachments };
}

function createQueues(
  ctx: ControllerContext,
  controller: AttachDetach,
  attacher: ExternalAttacher,
): AttachDetachQueues {
  const createQueue = (name: string, reconcile: (key: string) => ReturnType<AttachDetach["syncVolume"]>): WorkQueue =>
    createWorkQueue(ctx, { name, workers: WORKERS, reconcile });
  const volumeQueue = createQueue("attachdetach volumes", (key) => controller.syncVolume(key));
  const nodeQueue = createQueue("attachdetach nodes", async (key) => void (await controller.syncNode(key)));
  const attachQueue = createQueue(
    "external-attacher attachments",
    async (key) => void (await attacher.syncAttachment(key)),
  );
  const volumeFinalizerQueue = createQueue(
    "external-attacher volumes",
    async (key) => void (await attacher.syncVolume(key)),
  );
  return { volumeQueue, nodeQueue, attachQueue, volumeFinalizerQueue };
}

const joinedTaintKeys = (node: Node): string => (node.spec.taints ?? []).map((taint) => taint.key).join();
const joinedVolumesInUse = (node: Node): string => (node.status?.volumesInUse ?? []).join();

/** Whether a node's update can change when its volumes may be detached. */
const affectsDetaching = (node: Node, old: Node): boolean =>
  joinedVolumesInUse(node) !== joinedVolumesInUse(old) ||
  isNodeReady(node) !== isNodeReady(old) ||
  joinedTaintKeys(node) !== joinedTaintKeys(old);

/** Queues the volumes that a change to a pod, node or claim affects. Returns the functions that stop watching. */
function watchVolumeUsers(
  { pods, nodes, claims, attachments }: AttachInformers,
  { volumeQueue, nodeQueue }: AttachDetachQueues,
  controller: AttachDetach,
): (() => void)[] {
  const podsOn = indexByNode(pods);
  const enqueueForPod = (pod: Pod): void => {
    if (!pod.spec.nodeName) return;
    for (const key of claimKeysOf(pod)) {
      const { namespace, name } = splitKey(key);
      const volume = claims.get(namespace, name)?.spec.volumeName;
      if (volume) volumeQueue.add(volume);
    }
  };
  const enqueueForPodsOn = (node: Node): void => {
    for (const pod of podsOn(node.metadata.name ?? "")) enqueueForPod(pod);
  };
  const enqueueAttachedTo = (node: Node): void => {
    for (const attachment of attachments.byIndex(BY_NODE, node.metadata.name ?? "")) {
      for (const volume of volumeKeys(attachment)) volumeQueue.add(volume);
    }
  };
  const enqueueForClaim = (claim: PersistentVolumeClaim): void => {
    if (!claim.spec.volumeName || claim.status?.phase !== "Bound") return;
    const isUsedByPod = pods.byIndex(PODS_BY_CLAIM, keyOf(claim)).length > 0;
    if (isUsedByPod) volumeQueue.add(claim.spec.volumeName);
  };

  return [
    pods.handle({
      canWait: true,
      add: enqueueForPod,
      update(pod, old) {
        if (pod.metadata.uid !== old.metadata.uid || needsVolumes(pod) !== needsVolumes(old)) enqueueForPod(pod);
      },
      delete: enqueueForPod,
    }),
    nodes.handle(
      {
        add(node) {
          // A node that registers again has lost its `volumesAttached`. Source: nodeAdd.
          const name = node.metadata.name ?? "";
          if (attachments.byIndex(BY_NODE, name).length > 0) nodeQueue.add(name);
          enqueueAttachedTo(node);
          if (isControllerAttached(node)) enqueueForPodsOn(node);
        },
        update(node, old) {
          if (isControllerAttached(node) !== isControllerAttached(old)) enqueueForPodsOn(node);
          if (affectsDetaching(node, old)) enqueueAttachedTo(node);
        },
        delete(node) {
          controller.onNodeDeleted(node);
          enqueueAttachedTo(node);
        },
      },
      CHANGES_ONLY,
    ),
    claims.handle({ canWait: true, add: enqueueForClaim, update: enqueueForClaim }),
  ];
}

/** Queues the work for a change to a volume, driver or attachment. Returns the functions that stop watching. */
function watchStorageObjects(
  { volumes, drivers, attachments }: AttachInformers,
  { volumeQueue, nodeQueue, attachQueue, volumeFinalizerQueue }: AttachDetachQueues,
  controller: AttachDetach,
): (() => void)[] {
  const enqueueVolume = (volume: PersistentVolume): void => {
    if (!translateToCsi(volume)) return;
    volumeQueue.add(volume.metadata.name ?? "");
    if (volume.metadata.deletionTimestamp) volumeFinalizerQueue.add(volume.metadata.name ?? "");
  };
  const enqueueAttachment = (attachment: VolumeAttachment): void => {
    for (const volume of volumeKeys(attachment)) volumeQueue.add(volume);
    nodeQueue.add(attachment.spec.nodeName);
    attachQueue.add(attachment.metadata.name ?? "");
  };
  const enqueueForDriver = (driver: CSIDriver): void => {
    for (const volume of volumes.list()) {
      if (translateToCsi(volume)?.driver === driver.metadata.name) enqueueVolume(volume);
    }
  };

  return [
    volumes.handle({
      canWait: true,
      add: enqueueVolume,
      update: enqueueVolume,
      delete(volume) {
        // Another volume with the same handle may be waiting for this one to be detached.
        const [other] = uniqueNameKeys(volume).flatMap((key) => volumes.byIndex(BY_UNIQUE_NAME, key));
        if (other) enqueueVolume(other);
      },
    }),
    drivers.handle({
      canWait: true,
      add: enqueueForDriver,
      update(driver, old) {
        if (driver.spec.attachRequired !== old.spec.attachRequired) enqueueForDriver(driver);
      },
      delete: enqueueForDriver,
    }),
    attachments.handle({
      canWait: true,
      add: enqueueAttachment,
      update: enqueueAttachment,
      delete(attachment) {
        controller.forget(attachment);
        enqueueAttachment(attachment);
        for (const volume of volumeKeys(attachment)) volumeFinalizerQueue.add(volume);
      },
    }),
  ];
}

/**
 * The attach/detach controller of kube-controller-manager, and the drivers' external attachers. Volumes stay attached
 * to a node for at most `deletedNodeLimitMs` after its deletion.
 */
export const createAttachDetachController = (
  installedDrivers: VolumeDriverLookup,
  deletedNodeLimitMs: number,
): Controller => ({
  name: "attachdetach",
  start(ctx) {
    const informers = createIndexedInformers(ctx);
    const controller = new AttachDetach(ctx, informers, deletedNodeLimitMs);
    const attacher = new ExternalAttacher(ctx, informers, installedDrivers);
    const queues = createQueues(ctx, controller, attacher);
    const { volumeQueue, nodeQueue, attachQueue, volumeFinalizerQueue } = queues;

    const stopExplaining = ctx.journal.registerSource("external-attacher", ({ kind, name }) => {
      if (kind !== "PersistentVolume") return [];
      return informers.attachments
        .byIndex(BY_VOLUME, name)
        .flatMap(({ spec, status }) =>
          status?.attachError ? [explainAttachFailure(name, spec.nodeName, status.attachError.message ?? "")] : [],
        );
    });
    const cleanups = [
      stopExplaining,
      ctx.journal.registerSource("attachdetach-controller", ({ kind, name }) =>
        kind === "PersistentVolume" ? controller.explainDeletedNodes(name) : [],
      ),
      ...watchVolumeUsers(informers, queues, controller),
      ...watchStorageObjects(informers, queues, controller),
    ];
    return toRunningController(
      ...cleanups,
      volumeQueue.stop,
      nodeQueue.stop,
      attachQueue.stop,
      volumeFinalizerQueue.stop,
    );
  },
});
