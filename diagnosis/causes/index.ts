/**
 * Finds the root causes in chains of reasons, and any fixes. A component states a fix itself if it knows enough.
 * The other files in this folder find those that depend on several objects, such as a pod, its volume and a node.
 */

import { JOBS, PODS, type Pod, SERVICES } from "../../client/api.js";
import { type ControllerDecision, MAX_STATEMENTS } from "../../client/explanations/journal.js";
import { inEnglish, type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { NAME_TAKEN } from "../../controllers/statefulset/explanations.js";
import { containersOf, currentRunOf } from "../containers/inspected.js";
import { maskSecretsInDecision } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { findLimitRangeDefaults } from "../evidence/injected.js";
import type { Advice } from "../findings/advice.js";
import { causeIdOf } from "../findings/cause-id.js";
import { type DecisionChain, formatReason, type PhraseTranslator } from "../findings/sentence.js";
import { withRollback } from "../fixes/spec-change.js";
import { explainService } from "../network/endpoints.js";
import { explainBlockedConnections, explainDroppedConnections } from "../network/policies.js";
import { latestBy } from "../objects/fields.js";
import { findWorkload, podsOf, subjectOf, topOf, WORKLOADS } from "../objects/workloads.js";
import { adviseOnStorage, explainBoundClaim, precedesDeeperCauses, STORAGE } from "../storage/index.js";
import { adviseOnAdmission } from "./admission.js";
import { adviseOnMount, adviseOnMultiAttach } from "./attachments.js";
import { selectAwaited } from "./awaited.js";
import { buildDecisionChains } from "./chains.js";
import { withClaimChange } from "./claim-changes.js";
import { isRetrying } from "./containers.js";
import { describeStrandedPods } from "./lost-nodes.js";
import { adviseOnFailedPod, adviseOnPod, adviseOnRetry } from "./pods.js";
import { adviseBeforeStart } from "./references.js";
import { withRefusals } from "./refusals.js";
import { adviseOnScheduling } from "./scheduling.js";
import { adviseOnTakenClaimName, adviseOnTakenName } from "./taken-names.js";
import { describeHooksAfter } from "./waiting-hooks.js";
import { adviseOnWebhook } from "./webhooks.js";

export interface RootCause extends Advice {
  /** Equal for replicas and claims that fail in the same way. */
  readonly id: string;
  /** The reason that the cause belongs to. */
  readonly reason: DecisionChain;
  /** The reasons that lead from the explained object to `reason`, which is the last of them. */
  readonly path: readonly DecisionChain[];
}

/** Adds the reasons of the network and of bound claims, which the diagnosis words itself, to those in the journal. */
function decisionsAbout(context: CheckContext, object: NamedObject): ControllerDecision[] {
  const { kind, namespace = "", name } = object;
  const pod = kind === "Pod" && context.informers.informer(PODS).get(namespace, name);
  const service = kind === "Service" && context.informers.informer(SERVICES).get(namespace, name);
  const statements =
    (pod && explainBlockedConnections(context, pod)) ||
    (service && explainService(context, service)) ||
    (kind === "NetworkPolicy" ? explainDroppedConnections(context, object) : []);
  const source = { by: service ? "endpoint-slice-controller" : "network", reconciledObject: object };
  const own = statements.slice(0, MAX_STATEMENTS).map((statement) => ({ ...statement, ...source }));
  const decisions = [...context.journal.decisionsAbout(object), ...own, ...explainBoundClaim(context, object)];
  return pod ? decisions.map((decision) => maskSecretsInDecision(context.informers, pod, decision)) : decisions;
}

export const findChains = (context: CheckContext, object: NamedObject): DecisionChain[] =>
  buildDecisionChains(
    object,
    (other) => decisionsAbout(context, other),
    (decision) => selectAwaited(context.informers, decision),
  );

/** A Job's pod is Ready while its program waits for a connection, so the kubelet gives no reason. */
const adviseOnRunningJobPod = (context: CheckContext, pod: Pod): Advice[] =>
  containersOf(pod)
    .filter(({ status, field }) => status.state?.running && field.startsWith("containers"))
    .map((target) => withRefusals<Advice>(context, target, { run: currentRunOf(target) }));

/** A Job does not wait for its failed pods, so its chain ends before them. */
function adviseOnJob(context: CheckContext, { about, rule, isFailure }: DecisionChain): Advice | undefined {
  const job = context.informers.informer(JOBS).get(about.namespace ?? "", about.name);
  if (!job) return undefined;
  const pods = podsOf(context.informers, subjectOf("Job", job));
  const running = pods.flatMap((pod) => adviseOnRunningJobPod(context, pod));
  const waiting = running.find(({ isFailure }) => isFailure);
  if (waiting) return waiting;
  const retrying = pods
    .filter(isPodActive)
    .flatMap(containersOf)
    .find((target) => isRetrying(context, target));
  if (retrying && !isFailure) return adviseOnRetry(context, retrying);
  if (typeof rule !== "string" || rule === "spec.suspend") return undefined;
  const remembered = context.deletedPods.get(job.metadata.uid ?? "");
  if (rule === "DeadlineExceeded") return remembered?.isOvertaken && remembered;
  const failed = pods.filter(({ metadata, status }) => status?.phase === "Failed" && !metadata.deletionTimestamp);
  const latest = latestBy(failed.toReversed(), ({ metadata }) => metadata.creationTimestamp);
  if (latest) return adviseOnFailedPod(context, latest);
  return remembered && !remembered.isOvertaken ? remembered : running.find(({ facts }) => facts);
}

function adviseOn(context: CheckContext, reason: DecisionChain): Advice | undefined {
  const { informers } = context;
  const { kind, namespace = "", name } = reason.about;
  if (reason.state === NAME_TAKEN) return adviseOnTakenName(informers, reason);
  const blocked =
    adviseBeforeStart(context, reason) ?? adviseOnWebhook(context, reason) ?? adviseOnAdmission(context, reason);
  if (blocked) return blocked;
  if (kind === "Job") return adviseOnJob(context, reason);
  if (kind === "PersistentVolume" || kind === "PersistentVolumeClaim") {
    const advice = adviseOnStorage(context, reason);
    return advice && withClaimChange(context, reason, advice);
  }
  const pod = kind === "Pod" ? informers.informer(PODS).get(namespace, name) : undefined;
  if (!pod || pod.metadata.deletionTimestamp) return undefined;
  if (reason.by === "default-scheduler")
    return adviseOnTakenClaimName(informers, pod) ?? adviseOnScheduling(context, pod, reason);
  if (reason.by !== "kubelet") return undefined;
  return (
    adviseOnMultiAttach(informers, pod, reason) ??
    adviseOnMount(informers, pod, reason) ??
    adviseOnPod(context, pod, reason)
  );
}

/** A LimitRange bears on a failure if the pod's resources are the field to look at. */
function injectedFacts(context: CheckContext, { about }: DecisionChain, advice: Advice | undefined): Phrase[] {
  if (!advice?.field?.includes(".resources")) return [];
  const pod = context.informers.informer(PODS).get(about.namespace ?? "", advice.failedContainer?.pod ?? about.name);
  return pod ? findLimitRangeDefaults(context, pod, advice) : [];
}

/** Whether validation or admission has judged a new pod. Any other error of a write would meet an old revision too. */
const isPodRefused = ({ because }: DecisionChain): boolean =>
  /^(Pod "[^"]*" is invalid: (?!spec: Forbidden: pod updates)|pods "[^"]*" is forbidden: (?!unable to create new content)|admission webhook "[^"]*" denied)/.test(
    inEnglish(because),
  );

/** Adds what the failing workload's revisions and its Helm release say. Storage and nodes are the same for all revisions. */
function withHistory(context: CheckContext, reason: DecisionChain, advice: Advice): Advice {
  const { informers } = context;
  const { about, reconciledObject, isRejectedWrite, by, volume } = reason;
  const subject = findWorkload(informers, isRejectedWrite ? reconciledObject : about);
  if (!subject || subject.object.metadata.deletionTimestamp) return advice;
  const hooks = advice.run ? describeHooksAfter(informers, topOf(informers, subject)) : [];
  const stated = { ...advice, facts: [...(advice.facts ?? []), ...hooks] };
  const isAboutSpec = by === "kubelet" ? volume === undefined || advice.danglingId : advice.field;
  return (isRejectedWrite ? isPodRefused(reason) : about.kind === "Pod" && isAboutSpec)
    ? withRollback(context, subject, stated)
    : stated;
}

function identify({ informers }: CheckContext, reason: DecisionChain, advice: Advice): string {
  if (advice.circleId) return advice.circleId;
  const { kind, namespace = "", name } = reason.about;
  const pod = kind === "Pod" ? informers.informer(PODS).get(namespace, name) : undefined;
  // The runs of a CronJob wait alike.
  if (kind === "Job" && !advice.isFailure && !advice.cause) return causeIdOf([kind, ...reason.because.english]);
  const subject = kind === "Pod" || kind === "PersistentVolumeClaim" ? [] : [name];
  const cause = advice.cause ? [advice.cause] : [kind, ...subject, reason.state, reason.because];
  return causeIdOf([...cause, ...(advice.facts ?? [])], pod);
}

/** Returns the deepest reasons that are failures. If none is, returns the ends of the chain. */
function causesOf(context: CheckContext, reason: DecisionChain, above: readonly DecisionChain[]): RootCause[] {
  const path = [...above, reason];
  const deeper = reason.below.flatMap((child) => causesOf(context, child, path));
  const failures = deeper.filter(({ isFailure }) => isFailure);
  if (failures.length > 0 && !precedesDeeperCauses(context, reason)) return failures;
  const advice = adviseOn(context, reason);
  const facts = [...(reason.facts ?? []), ...(advice?.facts ?? []), ...injectedFacts(context, reason, advice)];
  const isFailure = Boolean(advice?.isFailure || reason.isFailure);
  const stated = { fix: reason.fix, ...advice, facts, cause: advice?.cause ?? reason.cause, isFailure };
  const own = isFailure ? withHistory(context, reason, stated) : stated;
  if (!isFailure && deeper.length > 0) return deeper;
  // A lost node is one cause, whichever of its pods lead to it.
  const id = identify(context, reason, own);
  const allFacts = [...(own.facts ?? []), ...describeStrandedPods(context, path)];
  return [{ ...own, facts: allFacts, id, reason, path }, ...(advice?.isAboutFiles ? failures : [])];
}

/** Returns each distinct root cause, starting with those that decide the fate of files, then the failures, the deepest first. */
export function findRootCauses(context: CheckContext, chains: readonly DecisionChain[]): RootCause[] {
  const causes = chains
    .flatMap((chain) => causesOf(context, chain, []))
    .sort(
      (a, b) =>
        Number(!a.isAboutFiles) - Number(!b.isAboutFiles) ||
        Number(!a.isFailure) - Number(!b.isFailure) ||
        b.path.length - a.path.length,
    );
  const distinct = new Map<string, RootCause>();
  for (const cause of causes) if (!distinct.has(cause.id)) distinct.set(cause.id, cause);
  return [...distinct.values()];
}

/** States the cause, and then its facts. */
export const describeCause = (
  { cause, reason, facts = [] }: RootCause,
  now: number,
  translate: PhraseTranslator,
): [Phrase, ...Phrase[]] => [cause ?? verbatim(formatReason(reason, now, translate)), ...facts];

/** Whether an owner only waits for its own pods. The rules of Deployments and Jobs just count them, apart from Recreate. A
 * StatefulSet's timer is its own. */
const isOwnerWaiting = ({ about: { kind }, below, rule, next }: DecisionChain): boolean =>
  !(kind === "StatefulSet" && next) &&
  kind !== "Pod" &&
  WORKLOADS.has(kind) &&
  below.length > 0 &&
  (!rule || (/^(Deployment|Job)$/.test(kind) && rule !== "Recreate"));

/** Describes the chain from the explained object to the cause, without the cause and the owners. */
export const describeEffects = (
  { cause, path, isAboutFiles, quotesReason }: RootCause,
  now: number,
  translate: PhraseTranslator,
): Phrase[] =>
  // The fate of files is a cause that already says what holds up their deletion.
  (cause && !isAboutFiles && !quotesReason ? path : path.slice(0, -1))
    .filter((reason) => !isOwnerWaiting(reason) && reason.by !== STORAGE)
    .map((reason) => say`effect: ${formatReason(reason, now, translate)}`);
