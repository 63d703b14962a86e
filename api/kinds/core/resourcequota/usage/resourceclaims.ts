/**
 * Source: pkg/quota/v1/evaluator/core/resource_claims.go; the mapping of names is from
 * dynamic-resource-allocation/deviceclass/extendedresourcecache.
 */

import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  signQuantity,
  subQuantity,
} from "../../../../machinery/quantity.js";
import type { ResourceList } from "../../../resource-list.js";
import type {
  DeviceRequest,
  DeviceSubRequest,
  ExactDeviceRequest,
  ResourceClaim,
} from "../../../schema/api/resource.v1.js";
import { objectCountName, type QuotaEvaluationContext, type QuotaEvaluator } from "./evaluator.js";
import { isExtendedQuotaName, podUsage } from "./pods.js";

const GROUP = "resource.k8s.io";
const COUNT = objectCountName(GROUP, "resourceclaims");
/** The suffix of per-class quota names, as in `gpu.deviceclass.resource.k8s.io/devices`. */
const DEVICES_SUFFIX = ".deviceclass.resource.k8s.io/devices";
/** The prefix of the quota name for a device class requested as an extended resource. */
const IMPLICIT_PREFIX = "requests.deviceclass.resource.kubernetes.io/";
const EXTENDED_CLAIM = "resource.kubernetes.io/extended-resource-claim";
/**
 * The maximum number of devices in a claim (AllocationResultsMaxSize). A request with allocation mode "All" is charged
 * this many.
 */
const MAX_DEVICES = 32;

const creationTime = (claim: ResourceClaim): number => Date.parse(claim.metadata.creationTimestamp ?? "") || 0;

/** Returns the extended resource of a device class, or "" for none. */
const extendedResourceOf = (context: QuotaEvaluationContext, className: string): string =>
  context.deviceClasses().find((deviceClass) => deviceClass.metadata.name === className)?.spec?.extendedResourceName ??
  "";

/** Whether any device class provides a resource, through its extendedResourceName or its implicit resource name. */
const isDeviceResource = (context: QuotaEvaluationContext, resource: string): boolean =>
  context
    .deviceClasses()
    .some(
      (deviceClass) =>
        deviceClass.spec?.extendedResourceName === resource ||
        `requests.${resource}` === IMPLICIT_PREFIX + deviceClass.metadata.name,
    );

const countDevices = ({ allocationMode, count }: Partial<ExactDeviceRequest & DeviceSubRequest>): number => {
  if (allocationMode === "ExactCount") return count ?? 0;
  return allocationMode === "All" ? MAX_DEVICES : 0;
};

/**
 * Counts the requested devices per class. For `firstAvailable`, it takes each class's maximum across the alternatives.
 */
function devicesByClass({ exactly, firstAvailable }: DeviceRequest): Map<string, number> {
  const result = new Map<string, number>();
  if (firstAvailable?.length) {
    for (const alternative of firstAvailable) {
      const className = alternative.deviceClassName ?? "";
      const count = countDevices(alternative);
      if (count > (result.get(className) ?? 0)) result.set(className, count);
    }
  } else if (exactly) result.set(exactly.deviceClassName ?? "", countDevices(exactly));
  return result;
}

/**
 * If the claim was created for a pod's extended resources, returns the usage already charged to that pod. Returns an
 * empty list for any other claim.
 */
function chargedToPod(claim: ResourceClaim, context: QuotaEvaluationContext): ResourceList {
  const { annotations, ownerReferences, namespace = "", name } = claim.metadata;
  const owner = ownerReferences?.find((ref) => ref.controller);
  if (annotations?.[EXTENDED_CLAIM] !== "true" || owner?.kind !== "Pod" || owner.apiVersion !== "v1") return {};
  const pod = context.pod(namespace, owner.name);
  if (pod?.metadata.uid !== owner.uid) return {};
  const claimName: string | undefined = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  if (claimName !== undefined) return claimName === name ? podUsage(pod, context.now) : {};

  // The pod's status does not name its claim yet. Until it does, treat the oldest of its extended resource claims as
  // that claim.
  const podClaims = context
    .resourceClaims(namespace)
    .filter(
      (claim) =>
        claim.metadata.annotations?.[EXTENDED_CLAIM] === "true" &&
        claim.metadata.ownerReferences?.some((ref) => ref.controller && ref.uid === owner.uid),
    );
  const isOlder = (c: ResourceClaim): boolean =>
    creationTime(c) < creationTime(claim) ||
    (creationTime(c) === creationTime(claim) && (c.metadata.name ?? "") < (name ?? ""));
  return podClaims.some(isOlder) ? {} : podUsage(pod, context.now);
}

/** Sums the devices of all of a claim's requests. Returns a quantity for each device class. */
function totalDevicesByClass(claim: ResourceClaim): Map<string, string> {
  const totals = new Map<string, string>();
  for (const request of claim.spec?.devices?.requests ?? []) {
    for (const [className, count] of devicesByClass(request))
      totals.set(className, formatQuantity(addQuantity(totals.get(className) ?? "0", count)));
  }
  return totals;
}

/** Returns the quota names under which a device class counts as an extended resource. */
function extendedQuotaNames(context: QuotaEvaluationContext, className: string): string[] {
  if (!className) return [];
  const extended = extendedResourceOf(context, className);
  return [IMPLICIT_PREFIX + className, ...(extended ? [`requests.${extended}`] : [])];
}

function usage(claim: ResourceClaim, context: QuotaEvaluationContext): ResourceList {
  const result: Record<string, string> = { [COUNT]: "1" };
  const totals = totalDevicesByClass(claim);
  for (const [className, amount] of totals) result[className + DEVICES_SUFFIX] = amount;

  // Also charge the devices under their class's extended resource names, minus the amount already charged to the pod.
  // If several classes share a name, the largest amount counts.
  const charged = chargedToPod(claim, context);
  for (const [className, amount] of totals) {
    for (const alias of extendedQuotaNames(context, className)) {
      const uncharged = charged[alias] === undefined ? amount : formatQuantity(subQuantity(amount, charged[alias]));
      if (signQuantity(uncharged) <= 0) continue;
      if (result[alias] === undefined || compareQuantity(uncharged, result[alias]) >= 0) result[alias] = uncharged;
    }
  }
  return result;
}

export const resourceClaimEvaluator: QuotaEvaluator<ResourceClaim> = {
  group: GROUP,
  resource: "resourceclaims",
  handles: ({ subresource }) => subresource === "",
  matchingResources: (names, context) =>
    names.filter(
      (name) =>
        name === COUNT ||
        name.endsWith(DEVICES_SUFFIX) ||
        (name.startsWith(IMPLICIT_PREFIX) && extendedResourceOf(context, name.slice(IMPLICIT_PREFIX.length)) !== "") ||
        (isExtendedQuotaName(name) && isDeviceResource(context, name.slice("requests.".length))),
    ),
  usage,
};
