/**
 * Decides whether a sign has provably ended, and lists the findings that can explain it. The table does not have to be
 * complete, because a sign without an entry is still quoted.
 */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import { type ApiObject, CONTROLLER_REVISIONS, type Pod } from "../../client/api.js";
import { addControllerIndex, listControlledBy } from "../../controllers/runtime/adoption.js";
import { findChains } from "../causes/index.js";
import type { FindingCode } from "../codes.js";
import type { CheckContext } from "../context.js";
import { listOwnedCertificates } from "../references/creators.js";
import { referencesOf } from "../references/table.js";
import { readinessOf } from "../rules/readiness.js";
import { type CheckSubject, childrenOf, WORKLOADS } from "../workloads.js";
import { type Sign, timeOf } from "./sign.js";
import { conditionsOf } from "./statuses.js";

interface KnownSign {
  readonly kind: RegExp;
  readonly reason: RegExp;
  /** Set if the sign reports a step that is retried. The sign has ended only when this function returns true. */
  hasSucceeded?(context: CheckContext, subject: CheckSubject, sign: Sign): boolean;
  /** A finding with one of these codes states the cause, if it is about the object or its workload. */
  readonly explainedBy: readonly FindingCode[];
}

/**
 * Probes often fail while a container starts. It counts as flapping only after it has lost readiness this many times.
 */
const MIN_READINESS_LOSSES = 2;

const UNREADY: readonly FindingCode[] = [
  "NotReady",
  "Failed",
  "SecretNotCreated",
  "MissingScript",
  "Restarting",
  "UnboundClaim",
  "StuckRun",
];

/** Returns the time at which a condition of one of these types became true, or -Infinity if none is true. */
function trueSince(object: ConventionalObject, ...types: string[]): number {
  const condition = conditionsOf(object).find(({ type = "", status }) => types.includes(type) && status === "True");
  return condition ? timeOf(condition.lastTransitionTime) : -Infinity;
}

/**
 * Whether a pod has finished or is being deleted. That ends its earlier signs, and a failed pod gets a separate sign.
 */
const isOver = ({ metadata, status }: ConventionalObject): boolean =>
  Boolean(metadata.deletionTimestamp) || status?.phase === "Succeeded" || status?.phase === "Failed";

const hasStarted = (_context: CheckContext, { object }: CheckSubject, { lastAt }: Sign): boolean =>
  isOver(object) || trueSince(object, "Ready") >= lastAt;

function staysReady(context: CheckContext, subject: CheckSubject, sign: Sign): boolean {
  const { metadata, spec } = subject.object as Pod;
  const isFlapping = [...(spec.initContainers ?? []), ...spec.containers].some(
    ({ name }) => (context.evidence(metadata.uid ?? "", name)?.readinessLosses ?? 0) >= MIN_READINESS_LOSSES,
  );
  return isOver(subject.object) || (!isFlapping && hasStarted(context, subject, sign));
}

const isReady = (context: CheckContext, subject: CheckSubject): boolean =>
  Boolean(subject.object.metadata.deletionTimestamp) || readinessOf(context, subject) === true;

/**
 * Whether nothing blocks a claim or volume. That proves success, because their controllers record every reason to wait.
 */
const waitsForNothing = (context: CheckContext, { ref }: CheckSubject): boolean =>
  findChains(context, ref).length === 0;

/**
 * Whether an autoscaler can scale its target. Its condition can be 15 seconds old, so a missing target is left to the
 * check of references, which sees the current state.
 */
function canScale(_context: CheckContext, subject: CheckSubject): boolean {
  const unable = conditionsOf(subject.object).find(({ type, status }) => type === "AbleToScale" && status === "False");
  return !unable || (unable.reason === "FailedGetScale" && referencesOf(subject).length > 0);
}

const KNOWN_SIGNS: readonly KnownSign[] = [
  {
    kind: /^Pod$/,
    reason: /^(FailedScheduling|FailedBinding|FailedResourceClaimCreation)$/,
    hasSucceeded: (_context, { object }) => isOver(object) || Boolean((object as Pod).spec.nodeName),
    explainedBy: UNREADY,
  },
  {
    kind: /^Pod$/,
    reason:
      /^(BackOff|InspectFailed|ErrImageNeverPull|Failed(Mount|MapVolume|AttachVolume|CreatePodSandBox|PrepareDynamicResources|PostStartHook|Resume)?)$/,
    hasSucceeded: hasStarted,
    explainedBy: UNREADY,
  },
  { kind: /^Pod$/, reason: /^Unhealthy$/, hasSucceeded: staysReady, explainedBy: [...UNREADY, "LivenessProbeFails"] },
  { kind: /^Pod$/, reason: /^NodeNotReady$/, hasSucceeded: hasStarted, explainedBy: [...UNREADY, "InjectedFault"] },
  {
    kind: /^Pod$/,
    reason: /^Resize(Deferred|Infeasible|Error)$/,
    hasSucceeded: (_context, { object }) => !conditionsOf(object).some(({ type }) => type?.startsWith("PodResize")),
    explainedBy: [],
  },
  { kind: /^(Pod|Job)$/, reason: /^(phase|Failed|.*Exceeded|PodFailurePolicy|FailedIndexes)$/, explainedBy: UNREADY },
  { kind: /^Pod$/, reason: /^(Evicted|OutOf.+|NodeAffinity|NodePorts|SysctlForbidden)$/, explainedBy: ["Failed"] },
  {
    kind: /^(Deployment|ReplicaSet|ReplicationController|StatefulSet|DaemonSet|Job)$/,
    reason: /^(Available|ReplicaFailure|ReplicaSetCreateError|Failed(Create|Update|Delete))$/,
    hasSucceeded: isReady,
    explainedBy: UNREADY,
  },
  {
    kind: /^CronJob$/,
    reason: /^(FailedCreate|MissSchedule|TooManyMissedTimes)$/,
    hasSucceeded: (_context, { object }, { lastAt }) => timeOf(Object(object.status).lastScheduleTime) >= lastAt,
    explainedBy: [],
  },
  {
    kind: /^PersistentVolumeClaim$/,
    reason: /^(ProvisioningFailed|FailedBinding|VolumeMismatch)$/,
    hasSucceeded: (_context, { object }) => object.status?.phase === "Bound",
    explainedBy: UNREADY,
  },
  { kind: /^PersistentVolumeClaim$/, reason: /^(phase|ClaimLost)$/, explainedBy: ["UnboundClaim"] },
  {
    kind: /^PersistentVolume(Claim)?$/,
    reason: /^(VolumeResizeFailed|VolumeFailedDelete|VolumeMismatch)$/,
    hasSucceeded: waitsForNothing,
    explainedBy: ["UnboundClaim"],
  },
  {
    kind: /^VolumeSnapshot(Content)?$/,
    reason: /Snapshot(?!Delete)|^ErrorPVCFinalizer$/,
    hasSucceeded: (_context, { object }) => Object(object.status).readyToUse === true,
    explainedBy: [],
  },
  { kind: /^VolumeAttachment$/, reason: /^attachError$/, explainedBy: UNREADY },
  {
    kind: /^Service$/,
    reason: /^(SyncLoadBalancerFailed|UnAvailableLoadBalancer)$/,
    hasSucceeded: (_context, { object }) => Object(object.status).loadBalancer?.ingress?.length > 0,
    explainedBy: [],
  },
  {
    kind: /^Ingress$/,
    reason: /^BadConfig$/,
    hasSucceeded: (context, subject) => listOwnedCertificates(context, subject).length > 0,
    explainedBy: [],
  },
  {
    kind: /^HorizontalPodAutoscaler$/,
    reason: /^(AbleToScale|FailedGetScale|FailedRescale)$/,
    hasSucceeded: canScale,
    explainedBy: ["BrokenAutoscaler"],
  },
  {
    kind: /^HorizontalPodAutoscaler$/,
    reason: /^(ScalingActive|SelectorRequired|InvalidSelector|AmbiguousSelector|InvalidMetricSourceType)$/,
    hasSucceeded: (_context, { object }, sign) =>
      sign.source === "event" && !conditionsOf(object).some(({ reason }) => reason === sign.reason),
    explainedBy: ["BrokenAutoscaler"],
  },
  {
    kind: /^PodDisruptionBudget$/,
    reason: /^CalculateExpectedPodCountFailed$/,
    hasSucceeded: (_context, { object }) => !conditionsOf(object).some(({ reason }) => reason === "SyncFailed"),
    explainedBy: ["BudgetBlocksDrain"],
  },
  { kind: /^PodDisruptionBudget$/, reason: /^UnmanagedPods$/, explainedBy: ["BudgetBlocksDrain"] },
  { kind: /^Node$/, reason: /^Ready$/, explainedBy: ["InjectedFault"] },
  { kind: /^ConfigMap$/, reason: /^InvalidCorefile$/, explainedBy: ["InvalidCorefile"] },
  {
    kind: /^Gateway$/,
    reason: /^(Accepted|Programmed)$/,
    explainedBy: ["MisconfiguredGateway", "UnsupportedByGateway", "DanglingReference"],
  },
];

export const findKnownSign = ({ about, reason }: Sign): KnownSign | undefined =>
  KNOWN_SIGNS.find((known) => known.kind.test(about.kind) && known.reason.test(reason));

/** Returns the time at which the workload got its newest template. Older pods say nothing about that template. */
function templateChangedAt({ informers }: CheckContext, workload: CheckSubject): number {
  const revisions = informers.informer(CONTROLLER_REVISIONS);
  addControllerIndex(revisions);
  const templates: readonly ApiObject[] =
    workload.ref.kind === "Deployment"
      ? childrenOf(informers, workload).map(({ object }) => object)
      : listControlledBy(revisions, workload.object.metadata.uid ?? "");
  const own = workload.ref.kind === "Pod" ? [] : [workload.object];
  return Math.max(0, ...[...own, ...templates].map(({ metadata }) => timeOf(metadata.creationTimestamp)));
}

/** Whether the trouble that a sign shows is provably over. `path` leads from the sign's object to its workload. */
export function hasEnded(context: CheckContext, sign: Sign, path: readonly CheckSubject[]): boolean {
  const { about, object, source, lastAt } = sign;
  if (source === "deletion") return false;
  const workload = path.at(-1);
  if (!workload) return true;
  // A Job retries its pods, so only its own result counts.
  const job = about.kind === "Pod" ? path.find(({ ref }) => ref.kind === "Job") : undefined;
  if (job && trueSince(job.object, "Complete") > -Infinity) return true;
  if (job && sign.reason === "phase") return true;

  const known = findKnownSign(sign);
  if (known?.hasSucceeded) return !object || known.hasSucceeded(context, { ref: about, object }, sign);
  if (source === "status") return false;
  if (!object) return WORKLOADS.has(workload.ref.kind) && templateChangedAt(context, workload) > lastAt;
  return trueSince(object, "Ready", "Available", "Complete") > lastAt;
}
