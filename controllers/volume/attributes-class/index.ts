/**
 * Prevents the deletion of a VolumeAttributesClass while a claim or volume refers to it. Source:
 * pkg/controller/volume/vacprotection.
 */

import { attributesClasses } from "../../../api/kinds/core/resourcequota/usage/claims.js";
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from "../../../client/api.js";
import type { Controller } from "../../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import { ATTRIBUTES_CLASSES, type AttributesClass } from "../api.js";

const FINALIZER = "kubernetes.io/vac-protection";
const INDEX = "volume.attributesclass";

/** Returns the names of a claim's requested, current and target VolumeAttributesClasses. */
export function claimClasses(claim: Pick<PersistentVolumeClaim, "spec" | "status">): string[] {
  return [...new Set(attributesClasses(claim))];
}

const volumeClasses = ({ spec }: PersistentVolume): string[] =>
  spec?.volumeAttributesClassName ? [spec.volumeAttributesClassName] : [];

/** Computes a class's finalizers, or returns undefined if they need no change. */
export function planFinalizers(attributesClass: AttributesClass, isInUse: boolean): string[] | undefined {
  const { finalizers = [], deletionTimestamp } = attributesClass.metadata;
  const hasFinalizer = finalizers.includes(FINALIZER);
  if (deletionTimestamp) return hasFinalizer && !isInUse ? finalizers.filter((name) => name !== FINALIZER) : undefined;
  return hasFinalizer ? undefined : [...finalizers, FINALIZER];
}

export const attributesClassProtectionController: Controller = {
  name: "volumeattributesclass-protection-controller",
  start(ctx) {
    const client = ctx.client.as(
      "system:serviceaccount:kube-system:volumeattributesclass-protection-controller",
      "kube-controller-manager",
    );
    const classes = ctx.informers.informer<AttributesClass>(ATTRIBUTES_CLASSES);
    const claims = ctx.informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
    const volumes = ctx.informers.informer<PersistentVolume>(PERSISTENT_VOLUMES);
    claims.addIndex(INDEX, claimClasses);
    volumes.addIndex(INDEX, volumeClasses);
    const inUse = (name: string): boolean =>
      claims.byIndex(INDEX, name).length > 0 || volumes.byIndex(INDEX, name).length > 0;

    const queue = createWorkQueue(ctx, {
      name: "vacprotection",
      reconcile: async (name) => {
        const attributesClass = classes.get("", name);
        if (!attributesClass || !planFinalizers(attributesClass, inUse(name))) return;
        // Removing the last finalizer deletes the object.
        await client
          .resource<AttributesClass>(ATTRIBUTES_CLASSES)
          .modify("", name, (current) => {
            const finalizers = planFinalizers(current, inUse(name));
            return finalizers && { ...current, metadata: { ...current.metadata, finalizers } };
          })
          .catch(ignoreErrors(isNotFound));
      },
    });

    const enqueue = (attributesClass: AttributesClass): void => {
      // Assume here that the class is unused. The reconcile checks whether it really is.
      if (planFinalizers(attributesClass, false)) queue.add(attributesClass.metadata.name ?? "");
    };
    /** Enqueues the classes that a claim or volume has stopped using. */
    const enqueueReleased = (usedBefore: readonly string[], usedNow: readonly string[] = []): void => {
      for (const name of usedBefore) {
        if (!usedNow.includes(name)) queue.add(name);
      }
    };

    const cleanups = [
      classes.handle({ add: enqueue, update: enqueue }),
      claims.handle({
        update: (current, old) => enqueueReleased(claimClasses(old), claimClasses(current)),
        delete: (old) => enqueueReleased(claimClasses(old)),
      }),
      volumes.handle({
        update: (current, old) => enqueueReleased(volumeClasses(old), volumeClasses(current)),
        delete: (old) => enqueueReleased(volumeClasses(old)),
      }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};
