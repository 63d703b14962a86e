/** Source: pkg/quota/v1/evaluator/core/pods.go. */

import { byEntryKey } from "../../../../machinery/compare.js";
import { secondsToMs } from "../../../../machinery/int64.js";
import {
  addResourceLists,
  type ResourceList,
  type ResourceListLike,
  sortedQuantities,
} from "../../../resource-list.js";
import type { Container, Pod, PodAffinityTerm, PodSpec, WeightedPodAffinityTerm } from "../../../schema/api/core.v1.js";
import { hasPodLevelResources, podRequirements } from "../../pod/requirements.js";
import { isExtendedResource, isHugePageName, isNativeResource, podQOS } from "../../pod/resources.js";
import { objectCountName, type QuotaEvaluator, type ScopeRequirement, scopeSelects } from "./evaluator.js";

const COUNT = objectCountName("", "pods");
const COMPUTE_RESOURCES = ["cpu", "memory", "ephemeral-storage"];
const RESOURCES = [
  COUNT,
  ...COMPUTE_RESOURCES,
  ...COMPUTE_RESOURCES.map((name) => `requests.${name}`),
  ...COMPUTE_RESOURCES.map((name) => `limits.${name}`),
  "pods",
];
/**
 * Resources that every container must specify if a quota limits them. Upstream considers this a mistake, and does not
 * extend it to other resources.
 */
const MANDATORY = ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
const DEVICE_CLASS_PREFIX = "deviceclass.resource.kubernetes.io/";

/** Whether a quota name is `requests.` followed by the name of an extended resource or a device class. */
export const isExtendedQuotaName = (name: string): boolean =>
  name.startsWith("requests.") && (!isNativeResource(name) || name.startsWith(`requests.${DEVICE_CLASS_PREFIX}`));

/**
 * Whether a pod is in the quota scope Terminating, which means that it has an active deadline. This is unrelated to
 * deletion.
 */
export const hasActiveDeadline = (pod: Pod): boolean => (pod.spec?.activeDeadlineSeconds ?? -1) >= 0;

/**
 * Whether a pod is charged for its resources: it has not ended, and its deletion is not overdue. `now` in milliseconds.
 * Source: QuotaV1Pod.
 */
export function isCharged(pod: Pod, now: number): boolean {
  if (pod.status?.phase === "Failed" || pod.status?.phase === "Succeeded") return false;
  const { deletionTimestamp, deletionGracePeriodSeconds: grace } = pod.metadata;
  if (!deletionTimestamp || grace === undefined || grace === null) return true;
  return now <= Date.parse(deletionTimestamp) + secondsToMs(grace);
}

/** Converts requests and limits to quota usage, with names such as `requests.cpu`. */
function computeUsage(requests: ResourceListLike, limits: ResourceListLike): ResourceList {
  const result: Record<string, string> = { pods: "1" };
  for (const [name, amount] of sortedQuantities(requests)) {
    if (COMPUTE_RESOURCES.includes(name) || isHugePageName(name)) {
      result[name] = amount;
      result[`requests.${name}`] = amount;
    } else if (isExtendedResource(name) || name.startsWith(DEVICE_CLASS_PREFIX)) {
      result[`requests.${name}`] = amount;
    }
  }
  for (const [name, amount] of sortedQuantities(limits))
    if (COMPUTE_RESOURCES.includes(name)) result[`limits.${name}`] = amount;
  return result;
}

export function podUsage(pod: Pod, now: number): ResourceList {
  if (!isCharged(pod, now)) return { [COUNT]: "1" };
  const useStatus = true;
  const requests = podRequirements(pod, "requests", useStatus);
  const limits = podRequirements(pod, "limits", useStatus);
  return addResourceLists({ [COUNT]: "1" }, computeUsage(requests, limits));
}

/**
 * Returns an error message if a container omits a mandatory resource. `required` lists the resources that a quota
 * limits.
 */
function describeMissing(required: readonly string[], pod: Pod): string | undefined {
  const spec: PodSpec = pod.spec ?? { containers: [] };
  if (hasPodLevelResources(spec)) return undefined;
  const mandatory = required.filter((name) => MANDATORY.includes(name));
  const containersByMissingResource = new Map<string, Set<string>>();
  for (const container of [...(spec.containers ?? []), ...(spec.initContainers ?? [])] as Container[]) {
    const specified = computeUsage(container.resources?.requests, container.resources?.limits);
    for (const name of mandatory) {
      if (specified[name] !== undefined) continue;
      const containerNames = containersByMissingResource.get(name) ?? new Set();
      containerNames.add(container.name ?? "");
      containersByMissingResource.set(name, containerNames);
    }
  }
  if (containersByMissingResource.size === 0) return undefined;

  const texts = [...containersByMissingResource]
    .sort(byEntryKey)
    .map(([name, containers]) => `${name} for: ${[...containers].sort().join(",")}`);
  return `must specify ${texts.join("; ")}`;
}

const namesOtherNamespaces = (term: PodAffinityTerm | undefined): boolean =>
  (term?.namespaces?.length ?? 0) > 0 || term?.namespaceSelector !== undefined;

function usesOtherNamespaces({ affinity }: PodSpec): boolean {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].some(
    (affinity) =>
      (affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).some(namesOtherNamespaces) ||
      (affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).some((term: WeightedPodAffinityTerm) =>
        namesOtherNamespaces(term.podAffinityTerm),
      ),
  );
}

function matchesScope(scope: ScopeRequirement, pod: Pod): boolean {
  const spec: PodSpec = pod.spec ?? { containers: [] };
  const isBestEffort = (): boolean => (pod.status?.qosClass || podQOS(spec)) === "BestEffort";
  switch (scope.scopeName) {
    case "Terminating":
      return hasActiveDeadline(pod);
    case "NotTerminating":
      return !hasActiveDeadline(pod);
    case "BestEffort":
      return isBestEffort();
    case "NotBestEffort":
      return !isBestEffort();
    case "PriorityClass":
      return scopeSelects(scope, spec.priorityClassName || undefined);
    case "CrossNamespacePodAffinity":
      return usesOtherNamespaces(spec);
    default:
      return false;
  }
}

export const podEvaluator: QuotaEvaluator<Pod> = {
  group: "",
  resource: "pods",
  handles({ operation, subresource, object, old }) {
    if (operation === "CREATE") return subresource === "";
    if (subresource === "resize") return true;
    // Any other update matters only if it moves the pod between the scopes Terminating and NotTerminating.
    return subresource === "" && old !== undefined && hasActiveDeadline(old) !== hasActiveDeadline(object);
  },
  matchingResources: (names) =>
    names.filter(
      (name) =>
        RESOURCES.includes(name) ||
        isHugePageName(name) ||
        name.startsWith("requests.hugepages-") ||
        isExtendedQuotaName(name),
    ),
  checkConstraints: describeMissing,
  matchesScope,
  usage: (pod, { now }) => podUsage(pod, now),
};
