/** How pods count against quotas. Source: pkg/quota/v1/evaluator/core/pods.go. */

import { secondsToMs } from "../../../../machinery/int64.js";
import { canonicalResourceList, quantityOf, type ResourceList } from "../../../resource-list.js";
import type { Pod } from "../../../schema/api/core.v1.js";
import { isTerminalPhase } from "../../pod/phase.js";
import { hasPodLevelResources, podRequirements } from "../../pod/requirements.js";
import { isExtendedResource, isHugePageName, isNativeResource, podQOS } from "../../pod/resources.js";
import { listPodAffinityTerms } from "../../pod/visit.js";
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
  if (isTerminalPhase(pod.status?.phase)) return false;
  const { deletionTimestamp, deletionGracePeriodSeconds: grace } = pod.metadata;
  if (!deletionTimestamp || grace === undefined || grace === null) return true;
  return now <= Date.parse(deletionTimestamp) + secondsToMs(grace);
}

/** Returns the names under which quotas count a request or limit. */
function quotaNamesOf(list: "requests" | "limits", resource: string): string[] {
  const prefixed = `${list}.${resource}`;
  const isCompute = COMPUTE_RESOURCES.includes(resource);
  if (list === "limits") return isCompute ? [prefixed] : [];
  if (isCompute || isHugePageName(resource)) return [resource, prefixed];
  return isExtendedResource(resource) || resource.startsWith(DEVICE_CLASS_PREFIX) ? [prefixed] : [];
}

/** Returns a pod's usage by quota name. `now` in milliseconds. */
export function podUsage(pod: Pod, now: number): ResourceList {
  if (!isCharged(pod, now)) return { [COUNT]: "1" };
  const usage: Record<string, string> = { [COUNT]: "1", pods: "1" };
  for (const list of ["requests", "limits"] as const) {
    for (const [resource, amount] of Object.entries(podRequirements(pod, list, true))) {
      for (const name of quotaNamesOf(list, resource)) usage[name] = amount;
    }
  }
  return canonicalResourceList(usage);
}

/** Names the containers that lack a request or limit that a quota makes mandatory. */
function describeMissing(required: readonly string[], pod: Pod): string | undefined {
  const { spec } = pod;
  if (!spec || hasPodLevelResources(spec)) return undefined;
  const containers = [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  const demanded = MANDATORY.filter((name) => required.includes(name)).sort();
  const gaps = demanded.flatMap((quotaName) => {
    const list = quotaName.startsWith("limits.") ? "limits" : "requests";
    const resource = quotaName.slice(quotaName.indexOf(".") + 1);
    const lacking = containers.filter(({ resources }) => quantityOf(resources?.[list], resource) === undefined);
    if (lacking.length === 0) return [];
    const names = new Set(lacking.map(({ name }) => name ?? ""));
    return `${quotaName} for: ${[...names].sort().join(",")}`;
  });
  return gaps.length > 0 ? `must specify ${gaps.join("; ")}` : undefined;
}

const isBestEffort = ({ spec, status }: Pod): boolean =>
  (status?.qosClass || podQOS(spec ?? { containers: [] })) === "BestEffort";

const looksAtOtherNamespaces = ({ spec }: Pod): boolean =>
  listPodAffinityTerms(spec?.affinity).some((term) => term.namespaces?.length || term.namespaceSelector);

const SCOPE_TESTS = new Map<string, (pod: Pod, scope: ScopeRequirement) => boolean>([
  ["BestEffort", isBestEffort],
  ["CrossNamespacePodAffinity", looksAtOtherNamespaces],
  ["NotBestEffort", (pod) => !isBestEffort(pod)],
  ["NotTerminating", (pod) => !hasActiveDeadline(pod)],
  ["PriorityClass", (pod, scope) => scopeSelects(scope, pod.spec?.priorityClassName || undefined)],
  ["Terminating", hasActiveDeadline],
]);

function matchesScope(scope: ScopeRequirement, pod: Pod): boolean {
  return SCOPE_TESTS.get(scope.scopeName)?.(pod, scope) ?? false;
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
