/**
 * Decides which generated pods an export must record. Usually the controllers of a new cluster create equal pods. But
 * policies judge a pod only when it is created, so a cluster can have pods that they would now refuse or change.
 */
import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import { isTerminalPhase } from "../../../api/kinds/core/pod/phase.js";
import {
  chargeQuotas,
  evaluatorOf,
  type QuotaEvaluationContext,
} from "../../../api/kinds/core/resourcequota/usage/index.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { evaluatePodSecurity } from "../../../api/kinds/podsecurity/evaluate.js";
import { ALL_PRIVILEGED, parsePolicy } from "../../../api/kinds/podsecurity/standards.js";
import type { Release } from "../../../api/kinds/releases/index.js";
import { canonicalResourceList, findExceededResources } from "../../../api/kinds/resource-list.js";
import type { MatchResources } from "../../../api/kinds/schema/api/admissionregistration.v1.js";
import type { LimitRange, Pod, ResourceQuota } from "../../../api/kinds/schema/api/core.v1.js";
import { admitsUnchanged } from "../../../server/pipeline/admission/limitranger.js";
import { isAdmissionPolicy } from "../../manifests/dependencies.js";
import { isBuiltInKind } from "../../manifests/order.js";
import type { ClusterLookup } from "./lookup.js";
import { findGenerator, isActiveWorkload } from "./workloads.js";

/** Returns the pods to record for each workload, with the ReplicaSets or ControllerRevisions that they belong to. */
export function selectRecordedPods(
  objects: readonly ConventionalObject[],
  lookup: ClusterLookup,
  release: Release,
): Map<ApiObject, ApiObject[]> {
  const live = objects.filter(({ metadata, status }) => !metadata.deletionTimestamp && !isTerminalPhase(status?.phase));
  const hasPodPolicy = live.some(mayJudgeGeneratedObjects);
  const namespaced = live.filter(({ metadata }) => metadata.namespace);
  const generated = [...Map.groupBy(namespaced, ({ metadata }) => metadata.namespace ?? "")]
    .filter(
      ([name, members]) => hasPodPolicy || mayGetOtherPods(lookup.find("v1", "Namespace", name), members, release),
    )
    .flatMap(([, members]) => members)
    .filter(({ kind, spec }) => kind !== "ReplicaSet" || spec?.replicas !== 0);
  const byWorkload = Map.groupBy(generated, (object) => {
    const owner = findGenerator(object, lookup);
    return owner && (findGenerator(owner, lookup) ?? owner);
  });
  return new Map([...byWorkload].flatMap(([workload, members]) => (workload ? [[workload, members]] : [])));
}

/** Only an API server can evaluate an admission policy, and an export sends it nothing but reads. */
export function mayJudgeGeneratedObjects(object: ApiObject): boolean {
  return matchedResources(object).some((name) => /^(\*|pods|replicasets|controllerrevisions)(\/\*)?$/.test(name));
}

/** Lists the resources in the rules of an admission policy. */
export function matchedResources(object: ApiObject): string[] {
  if (!isAdmissionPolicy(object)) return [];
  const { spec } = object as { spec?: { matchConstraints?: MatchResources } };
  return (spec?.matchConstraints?.resourceRules ?? []).flatMap((rule) => rule.resources ?? []);
}

/** Whether the quotas, LimitRanges or Pod Security labels of a namespace might give its workloads other pods. */
function mayGetOtherPods(namespace: ApiObject | undefined, members: readonly ApiObject[], release: Release): boolean {
  const ofKind = <T extends ApiObject>(kind: RegExp): T[] => members.filter((item) => isBuiltInKind(item, kind)) as T[];
  const quotas = ofKind<ResourceQuota>(/^ResourceQuota$/);
  const ranges = ofKind<LimitRange>(/^LimitRange$/);
  const { enforce } = parsePolicy(namespace?.metadata.labels, ALL_PRIVILEGED).policy;
  if (quotas.length === 0 && ranges.length === 0 && enforce.level === "privileged") return false;

  const isAdmittedAgain = (pod: Pod): boolean =>
    fitsUnusedQuotas(pod, quotas) &&
    ranges.every((range) => admitsUnchanged(range, pod, release.features)) &&
    (enforce.level === "privileged" || evaluatePodSecurity(enforce, pod.metadata, pod.spec, release).length === 0);
  // A workload that lacks pods may take the quota of others, or have a new template that is refused.
  return quotas.some(isExceeded) || members.some(lacksCurrentPods) || !ofKind<Pod>(/^Pod$/).every(isAdmittedAgain);
}

const isExceeded = ({ spec, status }: ResourceQuota): boolean =>
  !status?.used ||
  findExceededResources(canonicalResourceList(status.used), canonicalResourceList(spec?.hard)).length > 0;

export const NO_DEVICES: QuotaEvaluationContext = {
  now: 0,
  deviceClasses: () => [],
  pod: () => undefined,
  resourceClaims: () => [],
};

/** A quota with room still refuses a pod that does not state the resources that it limits. */
function fitsUnusedQuotas(pod: Pod, quotas: readonly ResourceQuota[]): boolean {
  const unused = quotas.map((quota) => {
    const hard = quota.spec?.hard ?? {};
    return { ...quota, status: { hard, used: Object.fromEntries(Object.keys(hard).map((name) => [name, "0"])) } };
  });
  const evaluator = evaluatorOf("", "pods");
  const request = { operation: "CREATE", subresource: "", object: pod, old: undefined } as const;
  return !evaluator || !("refused" in chargeQuotas(evaluator, unused, request, NO_DEVICES));
}

function lacksCurrentPods(object: ApiObject): boolean {
  if (!isActiveWorkload(object)) return false;
  const { spec = {}, status = {} } = object as Partial<Record<"spec" | "status", Partial<Record<string, number>>>>;
  const wanted = spec.replicas ?? spec.parallelism ?? status.desiredNumberScheduled ?? 0;
  const current = object.kind?.startsWith("Replica")
    ? status.replicas
    : (status.updatedReplicas ?? status.updatedNumberScheduled ?? status.active);
  return (current ?? 0) < wanted;
}
