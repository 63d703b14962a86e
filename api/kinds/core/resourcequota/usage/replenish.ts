/** Detects object changes that require recomputing quota usage. Source: pkg/quota/v1/install/update_filter.go. */

import type { KindHook } from "../../../kind.js";
import type { ApiObject } from "../../../object.js";
import type { PersistentVolumeClaim, Pod, Service } from "../../../schema/api/core.v1.js";
import { semanticEqual } from "../../../validation/equality.js";
import { hasActiveDeadline, isCharged } from "./pods.js";
import { chargedType } from "./services.js";

function wasResized(pod: Pod, old: Pod): boolean {
  return (["containerStatuses", "initContainerStatuses"] as const).some((list) =>
    (old.status?.[list] ?? []).some((oldStatus) => {
      const newStatus = (pod.status?.[list] ?? []).find((status) => status.name === oldStatus.name);
      return newStatus !== undefined && !semanticEqual(oldStatus.resources, newStatus.resources);
    }),
  );
}

/** Returns the fields of a claim that affect its quota charge, other than the storage request. */
const chargedFieldsOf = ({ spec, status }: PersistentVolumeClaim): unknown[] => [
  status?.allocatedResources?.storage,
  spec?.volumeAttributesClassName,
  status?.currentVolumeAttributesClassName,
  status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
];

const CHANGES_CHARGE: Readonly<Record<string, KindHook<[object: ApiObject, old: ApiObject, now: number], boolean>>> = {
  "/pods": (pod: Pod, old: Pod, now) =>
    wasResized(pod, old) ||
    hasActiveDeadline(pod) !== hasActiveDeadline(old) ||
    (isCharged(old, now) && !isCharged(pod, now)),
  "/services": (service: Service, old: Service) => chargedType(service) !== chargedType(old),
  "/persistentvolumeclaims": (claim: PersistentVolumeClaim, old: PersistentVolumeClaim) =>
    !semanticEqual(chargedFieldsOf(claim), chargedFieldsOf(old)),
};

/**
 * Whether a change may lower the object's quota usage, or move that usage to another quota. `now` is in milliseconds
 * since the epoch.
 */
export function shouldReplenishQuota(
  group: string,
  resource: string,
  object: ApiObject,
  old: ApiObject,
  now: number,
): boolean {
  return CHANGES_CHARGE[`${group}/${resource}`]?.(object, old, now) ?? false;
}
