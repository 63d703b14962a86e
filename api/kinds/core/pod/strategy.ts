/**
 * How the server prepares a pod before it is stored. Source: pkg/registry/core/pod strategy.go.
 */

import type { GracefulDeletion, PrepareContext } from "../../kind.js";
import type { Features } from "../../releases/types.js";
import type { Pod, PodStatus } from "../../schema/api/core.v1.js";
import type { LabelSelectorRequirement } from "../../schema/api/meta.v1.js";
import { formatTime } from "../../time.js";
import { APPARMOR_PREFIX, appArmorFromAnnotation } from "./annotations.js";
import { defaultPodLevelResources } from "./defaults.js";
import { internalEqual } from "./internal.js";
import { isTerminalPhase } from "./phase.js";
import { podQOS } from "./resources.js";
import type { LabelKeyedTerm } from "./scheduling.js";
import { isValidAppArmorProfile } from "./security.js";
import { listAllContainers, listPodAffinityTerms } from "./visit.js";

function initialStatus({ spec, status }: Pod, now: number, features: Features): PodStatus {
  const requestedClass = features.PerContainerQOS ? undefined : status?.qosClass;
  const pending = { phase: "Pending", qosClass: requestedClass || podQOS(spec, features) };
  if (!spec.schedulingGates?.length) return pending;
  const gated = {
    type: "PodScheduled",
    status: "False",
    // Go writes an unset time as null, which the generated type does not allow.
    lastProbeTime: null as unknown as undefined,
    lastTransitionTime: formatTime(now),
    reason: "SchedulingGated",
    message: "Scheduling is blocked due to non-empty scheduling gates",
  };
  return { ...pending, conditions: [gated] };
}

/** Adds a requirement to a term's selector for each of its label keys that the pod has. */
function resolveLabelKeys(term: LabelKeyedTerm, labels: Readonly<Record<string, string>> | undefined): void {
  const selector = term.labelSelector;
  if (!selector || !labels) return;
  const requirements = (operator: string, keys: readonly string[] = []): LabelSelectorRequirement[] =>
    keys.filter((key) => Object.hasOwn(labels, key)).map((key) => ({ key, operator, values: [labels[key]] }));
  const added = [...requirements("In", term.matchLabelKeys), ...requirements("NotIn", term.mismatchLabelKeys)];
  if (added.length > 0) selector.matchExpressions = [...(selector.matchExpressions ?? []), ...added];
}

/** Copies deprecated AppArmor annotations to the containers' fields, unless the pod's profile already says the same. */
function adoptAppArmorAnnotations({ metadata: { annotations }, spec }: Pod, ctx: Pick<PrepareContext, "warn">): void {
  if (!annotations || spec.os?.name === "windows") return;
  for (const container of listAllContainers(spec)) {
    const key = APPARMOR_PREFIX + (container.name ?? "");
    if (annotations[key] === undefined || container.securityContext?.appArmorProfile) continue;
    const profile = appArmorFromAnnotation(annotations[key]);
    if (profile && isValidAppArmorProfile(profile)) {
      if (internalEqual("*AppArmorProfile", profile, spec.securityContext?.appArmorProfile)) continue;
      container.securityContext = { ...container.securityContext, appArmorProfile: profile };
    }
    ctx.warn?.(`metadata.annotations[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`);
  }
}

/** Sets the parts of a new pod that the server derives from the rest, in place. */
export function preparePodForCreate(pod: Pod, ctx: Pick<PrepareContext, "now" | "warn" | "release">): void {
  const { features } = ctx.release;
  const { metadata, spec } = pod;
  metadata.generation = 1;
  // The QoS class in the status depends on these defaults.
  if (features.PodLevelResourcesFixDefaulting) defaultPodLevelResources(spec, features);
  pod.status = initialStatus(pod, ctx.now, features);

  for (const term of listPodAffinityTerms(spec.affinity)) resolveLabelKeys(term, metadata.labels);
  if (features.MatchLabelKeysInPodTopologySpreadSelectorMerge) {
    for (const constraint of spec.topologySpreadConstraints ?? []) resolveLabelKeys(constraint, metadata.labels);
  }
  adoptAppArmorAnnotations(pod, ctx);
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
    if (isTerminalPhase(object.status?.phase)) return 0;
    const period = requested ?? object.spec.terminationGracePeriodSeconds ?? 0;
    return period < 0 ? 1 : period;
  },
};
