/** The rules for each kind, besides the table of references. `why` applies them to one object, and `check` to all. */

import {
  CONFIG_MAPS,
  INGRESSES,
  NETWORK_POLICIES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  POD_DISRUPTION_BUDGETS,
  RESOURCE_QUOTAS,
  SECRETS,
  SERVICES,
} from "../../client/api.js";
import type { Informers, ResourceRef } from "../../client/index.js";
import { AUTOSCALERS } from "../../controllers/horizontalpodautoscaler/reconcile.js";
import { WEBHOOK_CONFIGURATIONS } from "../causes/webhooks.js";
import type { CheckContext, CheckRule } from "../context.js";
import type { RawFinding } from "../findings/finding.js";
import { ignoredCodesOf, isIgnored } from "../findings/ignored.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import { checkWrittenEndpoints } from "../network/written-endpoints.js";
import { type CheckSubject, listTopObjects, ownerOf, subjectOf, WORKLOADS } from "../objects/workloads.js";
import { CUSTOM_GROUPS, findCustomResource, listCustom } from "../references/custom-kinds.js";
import { rbac } from "../refusals/api.js";
import { checkProxyRefusals } from "../refusals/proxies.js";
import { checkRefusals } from "../refusals/running.js";
import { checkBoundClaim, checkFormerVolume } from "../storage/bound.js";
import { checkAnnotations } from "./annotations.js";
import { checkAssumptions } from "./assumptions.js";
import { checkAutoscaler } from "./autoscalers.js";
import { checkCorefile } from "./corefile.js";
import { checkDataDirectories } from "./data-directories.js";
import { checkDisruptionBudget } from "./disruption-budgets.js";
import { checkHelmRelease } from "./helm-releases.js";
import { checkIngressNginx } from "./ingress-nginx.js";
import { checkLiveness } from "./liveness.js";
import { checkNetworkAddons } from "./network-addons.js";
import { checkPlaceholder, checkUsedPlaceholders } from "./placeholders.js";
import { checkProbePorts, checkServedPorts, checkTargetPorts } from "./ports.js";
import { checkQuota } from "./quotas.js";
import { checkClaim, checkReadiness, checkStuckRuns } from "./readiness.js";
import { checkRealPrograms } from "./real-programs.js";
import { withReferences } from "./references/index.js";
import { checkRestarts } from "./restarts.js";
import { checkRewriteTarget } from "./rewrites.js";
import { checkServiceNames } from "./service-names.js";
import { checkAlias, checkGoverningService } from "./services.js";
import { checkReleasesOfClaim, checkSharedClaims } from "./shared-claims.js";
import { checkSharedDumps } from "./shared-dumps.js";
import { checkSimulatedNeighbours } from "./simulated-images.js";
import { checkSkipped } from "./skipped.js";
import { checkStalePasswords, checkStaleSecrets } from "./stale-secrets.js";
import { checkStatefulSetDrift } from "./statefulset-drift.js";
import { checkUnfinishedScripts } from "./unfinished-scripts.js";
import { checkUnlinkedReplicas } from "./unlinked-replicas.js";
import { checkUnmountedVolumes } from "./unmounted-volumes.js";
import { checkUnusedClaims } from "./unused-claims.js";
import { checkUnusedTemplate } from "./unused-templates.js";

const WORKLOAD_RULES: readonly CheckRule[] = [
  checkReadiness,
  checkStuckRuns,
  checkUnusedTemplate,
  checkRestarts,
  checkLiveness,
  checkRefusals,
  checkProbePorts,
  checkGoverningService,
  checkDataDirectories,
  checkUnmountedVolumes,
  checkUnusedClaims,
  checkSharedClaims,
  checkSharedDumps,
  checkStatefulSetDrift,
  checkServiceNames,
  checkNetworkAddons,
  checkStaleSecrets,
  checkStalePasswords,
  checkUsedPlaceholders,
  checkSkipped,
  checkUnfinishedScripts,
  checkUnlinkedReplicas,
  checkRealPrograms,
  checkSimulatedNeighbours,
  checkAssumptions,
];

const CUSTOM_RULES: readonly CheckRule[] = [checkProxyRefusals];

const KINDS = new Map<string, { readonly resource: ResourceRef; readonly rules: readonly CheckRule[] }>([
  ...[...WORKLOADS].map(([kind, resource]) => [kind, { resource, rules: WORKLOAD_RULES }] as const),
  [
    "PersistentVolumeClaim",
    {
      resource: PERSISTENT_VOLUME_CLAIMS,
      rules: [checkClaim, checkBoundClaim, checkFormerVolume, checkReleasesOfClaim],
    },
  ],
  ["Service", { resource: SERVICES, rules: [checkAlias, checkWrittenEndpoints, checkTargetPorts, checkServedPorts] }],
  ["Ingress", { resource: INGRESSES, rules: [checkIngressNginx, checkRewriteTarget, checkProxyRefusals] }],
  ["PodDisruptionBudget", { resource: POD_DISRUPTION_BUDGETS, rules: [checkDisruptionBudget] }],
  ["NetworkPolicy", { resource: NETWORK_POLICIES, rules: [] }],
  ["HorizontalPodAutoscaler", { resource: AUTOSCALERS, rules: [checkAutoscaler] }],
  ["ResourceQuota", { resource: RESOURCE_QUOTAS, rules: [checkQuota] }],
  ["ConfigMap", { resource: CONFIG_MAPS, rules: [checkCorefile, checkHelmRelease] }],
  ["Secret", { resource: SECRETS, rules: [checkPlaceholder, checkHelmRelease] }],
  ["Node", { resource: NODES, rules: [] }],
  ["RoleBinding", { resource: rbac("rolebindings"), rules: [] }],
  ["ClusterRoleBinding", { resource: rbac("clusterrolebindings"), rules: [] }],
  ...WEBHOOK_CONFIGURATIONS.map(([kind, resource]) => [kind, { resource, rules: [] }] as const),
]);

/**
 * Whether there are rules for a kind. The group must match too, because a custom kind, such as Knative's Service, can
 * share a built-in kind's name.
 */
export const hasRules = ({ group, kind }: { readonly group: string; readonly kind: string }): boolean =>
  // A Certificate is only looked up, as the creator of a Secret.
  kind !== "Certificate" && (KINDS.get(kind)?.resource.group ?? CUSTOM_GROUPS.get(kind)) === group;

/** Whether an annotation on the finding's object, or on a workload that manages that object, silences it. */
export function isSilenced(context: CheckContext, finding: Pick<RawFinding, "severity" | "code" | "object">): boolean {
  const { informers } = context;
  const { kind, namespace = "", name } = finding.object;
  const resource = KINDS.get(kind)?.resource ?? findCustomResource(context, kind);
  const object = resource && informers.informer(resource).get(namespace, name);
  for (let subject = object && subjectOf(kind, object); subject; subject = ownerOf(informers, subject)) {
    if (isIgnored(finding, ignoredCodesOf(subject.object))) return true;
  }
  return false;
}

/** Runs the rules for the object's kind. An object that is being deleted is only checked for skipped commands. */
export function runCheckRules(context: CheckContext, subject: CheckSubject, translate: PhraseTranslator): RawFinding[] {
  const isDeleted = subject.object.metadata.deletionTimestamp;
  const rules = isDeleted
    ? [checkSkipped]
    : [...(KINDS.get(subject.ref.kind)?.rules ?? CUSTOM_RULES), checkAnnotations];
  const findings = rules
    .flatMap((rule) => rule(context, subject, translate))
    .map((each) => ({ object: subject.ref, ...each }));
  const all = isDeleted ? findings : withReferences(context, subject, findings);
  return all.filter((finding) => !isSilenced(context, finding));
}

/**
 * Lists the objects to check in one namespace, or in all. Objects managed by a workload are checked through that
 * workload.
 */
export const listSubjects = (informers: Informers, namespace?: string): CheckSubject[] =>
  [...KINDS]
    .flatMap(([kind, { resource }]) => listTopObjects(informers, kind, resource, namespace))
    .filter((subject) => !namespace || subject.ref.namespace === namespace);

/** Lists the custom objects to check. Nothing waits for them, because their controllers may be absent. */
export const listCustomSubjects = (context: CheckContext, namespace?: string): CheckSubject[] =>
  [...CUSTOM_GROUPS.keys()].flatMap((kind) =>
    listCustom(context, kind, namespace)
      .filter(({ metadata }) => !namespace || metadata.namespace === namespace)
      .map((object) => subjectOf(kind, object)),
  );
