/**
 * How the server prepares a pod before it is stored. Source: pkg/registry/core/pod strategy.go.
 */
import type { GracefulDeletion, PrepareContext } from "../../kind.js";
import type { Pod, PodAffinityTerm, TopologySpreadConstraint } from "../../schema/api/core.v1.js";
import { formatTime } from "../../time.js";
import { APPARMOR_PREFIX, appArmorFromAnnotation } from "./annotations.js";
import { defaultPodLevelResources } from "./defaults.js";
import { internalEqual } from "./internal.js";
import { podQOS } from "./resources.js";
import { validateAppArmorProfile } from "./security.js";
import { listContainersWithPaths } from "./visit.js";

type TermWithLabelKeys =
  | Pick<PodAffinityTerm, "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys">
  | Pick<TopologySpreadConstraint, "labelSelector" | "matchLabelKeys">;

/**
 * Adds an expression to the term's selector for each key in matchLabelKeys and mismatchLabelKeys, using the value of
 * the pod's label. The selector is not updated if the labels change later.
 */
function mergeLabelKeys(term: TermWithLabelKeys, labels: Readonly<Record<string, string>> | undefined): void {
  const selector = term.labelSelector;
  if (!selector) return;
  const add = (keys: readonly string[] | undefined, operator: "In" | "NotIn"): void => {
    for (const key of keys ?? []) {
      const value = labels && Object.hasOwn(labels, key) ? labels[key] : undefined;
      if (value === undefined) continue;
      selector.matchExpressions ??= [];
      selector.matchExpressions.push({ key, operator, values: [value] });
    }
  };
  add(term.matchLabelKeys, "In");
  if ("mismatchLabelKeys" in term) add(term.mismatchLabelKeys, "NotIn");
}

function mergeAffinityLabelKeys({ metadata: { labels }, spec }: Pod): void {
  for (const affinity of [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity]) {
    for (const term of affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
      mergeLabelKeys(term.podAffinityTerm ?? {}, labels);
    for (const term of affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []) mergeLabelKeys(term, labels);
  }
}

/** Converts AppArmor annotations to fields, unless the fields are set. Source: applyAppArmorVersionSkew. */
function applyAppArmorAnnotations(
  pod: Pod,
  annotations: Readonly<Record<string, string>> | undefined,
  warn?: PrepareContext["warn"],
): void {
  if (!annotations || pod.spec.os?.name === "windows") return;
  for (const [container] of listContainersWithPaths(pod.spec, "")) {
    const key = APPARMOR_PREFIX + container.name;
    const annotation = annotations[key];
    if (annotation === undefined || container.securityContext?.appArmorProfile) continue;
    const profile = appArmorFromAnnotation(annotation);
    const isUsable = profile !== undefined && validateAppArmorProfile(profile, "").length === 0;
    // The container needs no field of its own if it already inherits the same profile from the pod.
    if (isUsable && internalEqual("*AppArmorProfile", profile, pod.spec.securityContext?.appArmorProfile)) continue;
    if (isUsable) container.securityContext = { ...container.securityContext, appArmorProfile: profile };
    warn?.(`metadata.annotations[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`);
  }
}

export function preparePodForCreate(pod: Pod, ctx: Pick<PrepareContext, "now" | "warn" | "release">): void {
  const { spec } = pod;
  pod.metadata.generation = 1;
  const { features } = ctx.release;
  if (features.PodLevelResourcesFixDefaulting) defaultPodLevelResources(spec, features);

  // Older Kubernetes versions keep a QoS class that the client has set. Source: qos.GetPodQOS.
  const requestedClass = features.PerContainerQOS ? undefined : pod.status?.qosClass;
  pod.status = { phase: "Pending", qosClass: requestedClass || podQOS(spec, features) };
  if (spec.schedulingGates?.length)
    pod.status.conditions = [
      {
        type: "PodScheduled",
        status: "False",
        lastProbeTime: null,
        lastTransitionTime: formatTime(ctx.now),
        reason: "SchedulingGated",
        message: "Scheduling is blocked due to non-empty scheduling gates",
      },
    ] as unknown as NonNullable<typeof pod.status.conditions>;

  mergeAffinityLabelKeys(pod);
  if (features.MatchLabelKeysInPodTopologySpreadSelectorMerge) {
    for (const constraint of spec.topologySpreadConstraints ?? []) mergeLabelKeys(constraint, pod.metadata.labels);
  }
  applyAppArmorAnnotations(pod, pod.metadata.annotations, ctx.warn);
}

export function preparePodForUpdate(object: Pod, old: Pod, { release }: PrepareContext): void {
  if (release.features.PodLevelResourcesFixDefaulting && old.spec.resources)
    object.spec.resources ??= old.spec.resources;
  object.status = old.status;
}

/**
 * Whether an update changes the pod's spec. Any such update increments the generation, whichever subresource it uses.
 */
export const podSpecChanged = (object: Pod, old: Pod): boolean => !internalEqual("PodSpec", object.spec, old.spec);

/**
 * Computes a pod's grace period. Unscheduled and finished pods are deleted immediately, because no kubelet has to stop
 * them. A negative period becomes one second.
 */
export const podDeletion: GracefulDeletion<Pod> = {
  gracePeriod(object, requested) {
    if (!object.spec?.nodeName) return 0;
    if (object.status?.phase === "Failed" || object.status?.phase === "Succeeded") return 0;
    const period = requested ?? object.spec.terminationGracePeriodSeconds ?? 0;
    return period < 0 ? 1 : period;
  },
};
