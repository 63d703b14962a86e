/**
 * How ResourceClaims and their devices count against quotas.
 * Source: pkg/quota/v1/evaluator/core/resource_claims.go; the mapping of names is from
 * dynamic-resource-allocation/deviceclass/extendedresourcecache.
 */

import { compareValues } from "../../../../machinery/compare.js";
import { compareQuantity, formatQuantity, subQuantity } from "../../../../machinery/quantity.js";
import type { ResourceList } from "../../../resource-list.js";
import type { Pod } from "../../../schema/api/core.v1.js";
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

/** Returns the quota names under which a device class counts as an extended resource. */
function extendedQuotaNames(context: QuotaEvaluationContext, className: string): string[] {
  if (!className) return [];
  const extended = extendedResourceOf(context, className);
  return [IMPLICIT_PREFIX + className, ...(extended ? [`requests.${extended}`] : [])];
}

function deviceCount({ allocationMode, count }: ExactDeviceRequest | DeviceSubRequest): bigint {
  if (allocationMode === "All") return BigInt(MAX_DEVICES);
  return allocationMode === "ExactCount" ? BigInt(count ?? 0) : 0n;
}

/** Returns the most devices of each class that a request can be given. */
function worstCase({ exactly, firstAvailable }: DeviceRequest): Iterable<readonly [className: string, count: bigint]> {
  const demandOf = (choice: ExactDeviceRequest | DeviceSubRequest): [string, bigint] => [
    choice.deviceClassName ?? "",
    deviceCount(choice),
  ];
  if (!firstAvailable?.length) return exactly ? [demandOf(exactly)] : [];
  const alternatives = firstAvailable.map(demandOf).filter(([, count]) => count > 0n);
  // The map keeps the last, and therefore largest, count of each class.
  return new Map(alternatives.sort(([, a], [, b]) => compareValues(a, b)));
}

const isExtendedClaim = ({ metadata }: ResourceClaim): boolean => metadata.annotations?.[EXTENDED_CLAIM] === "true";

function isOlder({ metadata: a }: ResourceClaim, { metadata: b }: ResourceClaim): boolean {
  const [timeA, timeB] = [a, b].map(({ creationTimestamp }) => (creationTimestamp ? Date.parse(creationTimestamp) : 0));
  return timeA === timeB ? (a.name ?? "") < (b.name ?? "") : timeA < timeB;
}

/** Returns the pod whose extended resources a claim provides. Until the pod names its claim, the oldest one counts. */
function findServedPod(claim: ResourceClaim, context: QuotaEvaluationContext): Pod | undefined {
  const { name, namespace = "", ownerReferences } = claim.metadata;
  const owner = ownerReferences?.find(({ controller }) => controller);
  if (!isExtendedClaim(claim) || owner?.apiVersion !== "v1" || owner.kind !== "Pod") return undefined;
  const pod = context.pod(namespace, owner.name);
  if (!pod || pod.metadata.uid !== owner.uid) return undefined;

  const isRival = (other: ResourceClaim): boolean =>
    isExtendedClaim(other) &&
    (other.metadata.ownerReferences ?? []).some(({ controller, uid }) => controller && uid === owner.uid);
  const chosen = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  if (chosen !== undefined) return chosen === name ? pod : undefined;
  return context.resourceClaims(namespace).some((other) => isRival(other) && isOlder(other, claim)) ? undefined : pod;
}

function usage(claim: ResourceClaim, context: QuotaEvaluationContext): ResourceList {
  const totals = new Map<string, bigint>();
  for (const request of claim.spec?.devices?.requests ?? []) {
    for (const [className, count] of worstCase(request)) totals.set(className, (totals.get(className) ?? 0n) + count);
  }
  // Extended resources that the pod is charged for must not count twice.
  const pod = findServedPod(claim, context);
  const credit = pod && podUsage(pod, context.now);

  const result: Record<string, string> = { [COUNT]: "1" };
  for (const [className, count] of totals) {
    const total = formatQuantity({ unscaled: count, scale: 0, format: "DecimalSI" });
    result[className + DEVICES_SUFFIX] = total;
    for (const name of extendedQuotaNames(context, className)) {
      const due = subQuantity(total, credit?.[name] ?? "0");
      if (compareQuantity(due, result[name] ?? "0") > 0) result[name] = formatQuantity(due);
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
