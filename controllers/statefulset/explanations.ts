/**
 * Turns a StatefulSet's blockers (see blockers.ts) into statements for `mockube why`. In a statement, `about` names the
 * object, `state` describes it, and `because` gives the cause. `unblocks` is the change that would end the wait, and
 * `next` is the next timed event.
 */
import type { Pod, StatefulSet } from "../../client/api.js";
import { isAlreadyExists, isInvalid } from "../../client/errors.js";
import { kubectlDelete } from "../../client/explanations/commands.js";
import { type DecisionStatement, refOf } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import {
  advise,
  deletingPods,
  editingManifests,
  joinPhrases,
  type Phrase,
  say,
} from "../../client/explanations/phrase.js";
import { isPodActive, isPodReady, isPodTerminal, isTerminating, podReadyTime } from "../../client/helpers/pod-util.js";
import { explainRejectedWrite, explainUnavailablePods, formatNameList } from "../runtime/explanations.js";
import { type Blocker, isMissing, MAX_NAMED_PODS, type StatefulSetReplica } from "./blockers.js";
import { claimNames, isOrdinalInRange, ordinalOf, podName, replicasOf, startOrdinal } from "./identity.js";
import { replaceableAt, type StatefulSetStep } from "./plan.js";
import type { ReplicaCounts } from "./status.js";

/** A step that the API server refused. */
export interface StepFailure {
  readonly step: StatefulSetStep;
  readonly error: unknown;
}

/** How the steps of a sync have ended. */
export interface SyncOutcome {
  readonly failures: readonly StepFailure[];
  /** The first deletion that the sync did not get to, because of a failure. */
  readonly skippedDeletion?: Extract<StatefulSetStep, { do: "delete" }> | undefined;
}

const nameOf = (set: StatefulSet, replica: StatefulSetReplica): string =>
  isMissing(replica) ? podName(set, replica.missing) : (replica.metadata.name ?? "");
const podRef = (set: StatefulSet, name: string): NamedObject => ({
  kind: "Pod",
  namespace: set.metadata.namespace,
  name,
});
const claimRefs = (set: StatefulSet, ordinal: number): NamedObject[] =>
  claimNames(set, ordinal).map((name) => ({ kind: "PersistentVolumeClaim", namespace: set.metadata.namespace, name }));

/** The state of a pod for which a step is blocked or has failed. */
const STATES: Readonly<Record<StatefulSetStep["do"], Phrase>> = {
  create: say`is not created`,
  delete: say`is not deleted`,
  claims: say`does not get its claims`,
  correct: say`is not corrected`,
  retain: say`is not given its claims`,
};
const NOT_UPDATED = say`is not updated`;
const NOT_SCALED_DOWN = say`is not deleted despite the scale-down`;
/** The diagnosis compares a pod in this state with the StatefulSet, because that pod can change between syncs. */
export const NAME_TAKEN = say`was in the way of its StatefulSet's own pod`;
const STOPS_AT_ERROR = say`a sync stops at its first error`;

/** Why a replica is not available, and what it needs. */
interface Unavailability {
  readonly because: Phrase;
  readonly unblocks: Phrase;
  readonly next?: DecisionStatement["next"];
}

const explainDeletion = (name = ""): Unavailability => ({
  because: say`${name} is being deleted`,
  unblocks: say`${name} is gone`,
});

function explainUnavailability(set: StatefulSet, replica: StatefulSetReplica): Unavailability {
  const name = nameOf(set, replica);
  if (isMissing(replica)) return { because: say`${name} does not exist`, unblocks: say`${name} is created, and Ready` };
  if (isTerminating(replica)) return explainDeletion(name);
  if (isPodTerminal(replica)) {
    const at = replaceableAt(replica);
    return {
      because: say`${name} has ended (${replica.status?.phase})`,
      unblocks: say`${name} is created again, and Ready`,
      ...(at === undefined ? {} : { next: { what: say`replacement`, at } }),
    };
  }
  if (!isPodReady(replica) || replica.status?.phase !== "Running")
    return { because: say`${name} is not Ready`, unblocks: say`${name} is Ready` };
  const seconds = set.spec.minReadySeconds ?? 0;
  const since = podReadyTime(replica);
  return {
    because: say`${name} has not been Ready for minReadySeconds (${seconds}) yet`,
    unblocks: say`${name} has been Ready for ${seconds} s`,
    ...(since === undefined ? {} : { next: { what: say`available`, at: since + seconds * 1000 } }),
  };
}

const RULES = {
  OrderedReady: "OrderedReady",
  RollingUpdate: say`RollingUpdate goes from the highest ordinal down, one pod at a time`,
};

function explainBlockedPod(
  set: StatefulSet,
  pod: string,
  state: Phrase,
  blockedBy: StatefulSetReplica,
  rule: keyof typeof RULES,
): DecisionStatement {
  return {
    about: podRef(set, pod),
    state,
    ...explainUnavailability(set, blockedBy),
    rule: RULES[rule],
    waitsFor: [podRef(set, nameOf(set, blockedBy))],
  };
}

/** An OrderedReady set never replaces an outdated pod that is not Ready, so the user has to delete it. */
function explainStuckRollout(set: StatefulSet, pod: Pod): DecisionStatement {
  const name = pod.metadata.name ?? "";
  return {
    about: podRef(set, name),
    state: NOT_UPDATED,
    because: say`it is not Ready, and no pod is updated before all are Ready`,
    rule: RULES.OrderedReady,
    waitsFor: [podRef(set, name)],
    isFailure: true,
    fix: advise`delete the pod, so that it is recreated from the current template: ${kubectlDelete("Pod", [podRef(set, name)])}`,
  };
}

function explainExhaustedBudget(
  set: StatefulSet,
  { pod, by, replicaCount, unavailable, maxUnavailable }: Extract<Blocker, { blocks: "budget" }>,
): DecisionStatement {
  const listedReplicas = by.slice(0, MAX_NAMED_PODS);
  const causes = listedReplicas.map((replica) => explainUnavailability(set, replica));
  const reasons = joinPhrases(causes.map((cause) => cause.because));
  const next = causes.find((cause) => cause.next)?.next;
  return {
    about: podRef(set, pod.metadata.name ?? ""),
    state: NOT_UPDATED,
    because: say`the budget of ${maxUnavailable} is used up with ${unavailable} of ${replicaCount} pods unavailable: ${reasons}`,
    rule: `RollingUpdate with maxUnavailable ${set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1}`,
    waitsFor: listedReplicas.map((replica) => podRef(set, nameOf(set, replica))),
    unblocks: say`${replicaCount - maxUnavailable + 1} of ${replicaCount} pods are available, or you raise maxUnavailable`,
    ...(next ? { next } : {}),
  };
}

function explainPartialUpdate(
  set: StatefulSet,
  pods: readonly Pod[],
  rule: "partition" | "OnDelete",
): DecisionStatement {
  const are = pods.length === 1 ? "is" : "are";
  return {
    about: refOf("StatefulSet", set),
    state: say`is only partly updated`,
    because: say`${formatNameList(pods.map((pod) => pod.metadata.name))} ${are} at an old revision`,
    ...(rule === "OnDelete" ? onDeleteRule(set) : partitionRule(set)),
  };
}
const onDeleteRule = (set: StatefulSet): Pick<DecisionStatement, "rule" | "isFailure" | "fix"> => ({
  rule: "OnDelete",
  isFailure: true,
  fix: deletingPods(refOf("StatefulSet", set), advise`delete the old pods, one at a time`),
});
const partitionRule = (set: StatefulSet): Pick<DecisionStatement, "rule" | "isFailure"> => ({
  rule: `RollingUpdate with partition ${set.spec.updateStrategy?.rollingUpdate?.partition}`,
  isFailure: true,
});

function explainPendingPods(set: StatefulSet, blockedBy: readonly Pod[], counts: ReplicaCounts): DecisionStatement {
  const areAllScaledAway = blockedBy.every((pod) => !isOrdinalInRange(set, ordinalOf(pod)));
  const state = areAllScaledAway
    ? say`is not down to ${replicasOf(set)} pods`
    : say`has ${counts.availableReplicas} of ${replicasOf(set)} pods available`;
  if (!areAllScaledAway && blockedBy.every(isPodActive))
    return {
      about: refOf("StatefulSet", set),
      state,
      ...explainUnavailablePods(blockedBy, set.spec.minReadySeconds ?? 0),
    };

  const causes = blockedBy.map((pod) =>
    areAllScaledAway ? explainDeletion(pod.metadata.name) : explainUnavailability(set, pod),
  );
  const next = causes.find((cause) => cause.next)?.next;
  return {
    about: refOf("StatefulSet", set),
    state,
    because: joinPhrases(causes.map((cause) => cause.because)),
    waitsFor: blockedBy.map((pod) => podRef(set, pod.metadata.name ?? "")),
    unblocks: joinPhrases(causes.map((cause) => cause.unblocks)),
    ...(next ? { next } : {}),
  };
}

function explainBlocker(set: StatefulSet, blocker: Blocker, counts: ReplicaCounts): DecisionStatement {
  switch (blocker.blocks) {
    case "create": {
      const name = podName(set, blocker.ordinal);
      if (blocker.rule === "OrderedReady") return explainBlockedPod(set, name, STATES.create, blocker.by, blocker.rule);
      return {
        about: podRef(set, name),
        state: STATES.create,
        because: say`a claim of the earlier ${name} still exists, and is deleted first`,
        rule: "persistentVolumeClaimRetentionPolicy whenScaled: Delete",
        waitsFor: claimRefs(set, blocker.ordinal),
        unblocks: say`the claim is gone`,
      };
    }
    case "scale-in":
      return explainBlockedPod(set, blocker.pod.metadata.name ?? "", NOT_SCALED_DOWN, blocker.by, "OrderedReady");
    case "update":
      if (!("pod" in blocker)) return explainPartialUpdate(set, blocker.pods, blocker.rule);
      // A pod that blocks its own update is stuck, unless it is Ready and only has to wait for minReadySeconds.
      if (blocker.pod === blocker.by && !isPodReady(blocker.pod)) return explainStuckRollout(set, blocker.pod);
      return explainBlockedPod(set, blocker.pod.metadata.name ?? "", NOT_UPDATED, blocker.by, blocker.rule);
    case "budget":
      return explainExhaustedBudget(set, blocker);
    case "nothing":
      return explainPendingPods(set, blocker.by, counts);
  }
}

/**
 * The controller adds missing claims to an adopted pod with an update, which the API server always refuses. It then
 * never reaches the rolling update. Source: UpdateStatefulPod.
 */
function adviceForImmutablePod(set: StatefulSet, pod: Pod): Pick<DecisionStatement, "cause" | "isFailure"> {
  return {
    cause: say`statefulset ${set.metadata.name} adopted ${pod.metadata.name}, whose volumes do not match its volumeClaimTemplates and cannot be changed`,
    isFailure: true,
  };
}

const MAX_LABEL_LENGTH = 63;

/** A pod's label controller-revision-hash is the set's name, a hyphen and a hash of up to 10 characters. */
const adviceForLongName = (set: StatefulSet): Pick<DecisionStatement, "cause" | "fix"> => ({
  cause: say`the name of statefulset ${set.metadata.name} is too long for the label controller-revision-hash of its pods`,
  fix: editingManifests(
    advise`replace it with a StatefulSet whose name has at most 52 characters; that will not use any claims with the old name`,
  ),
});

const podNameOf = (set: StatefulSet, step: StatefulSetStep): string =>
  step.do === "create" ? podName(set, step.ordinal) : (step.pod.metadata.name ?? "");

function explainFailure(set: StatefulSet, { step, error }: StepFailure): DecisionStatement {
  const about = podRef(set, podNameOf(set, step));
  if (step.do === "create" && isAlreadyExists(error))
    return { about, state: NAME_TAKEN, ...explainRejectedWrite(error) };
  const ordinal = step.do === "create" ? step.ordinal : ordinalOf(step.pod);
  return {
    about,
    state: STATES[step.do],
    waitsFor: claimRefs(set, ordinal),
    ...explainRejectedWrite(error),
    ...(step.do === "correct" && isInvalid(error) && adviceForImmutablePod(set, step.pod)),
    ...(step.do === "create" &&
      isInvalid(error) &&
      step.revision.name.length > MAX_LABEL_LENGTH &&
      adviceForLongName(set)),
  };
}

function explainSkippedDeletion(set: StatefulSet, { failures, skippedDeletion }: SyncOutcome): DecisionStatement[] {
  if (!skippedDeletion || failures.length === 0) return [];
  const failed = podNameOf(set, failures[0].step);
  const states = { "scale-in": NOT_SCALED_DOWN, update: NOT_UPDATED, recreate: NOT_UPDATED, finished: STATES.delete };
  return [
    {
      about: podRef(set, podNameOf(set, skippedDeletion)),
      state: states[skippedDeletion.reason],
      because: say`the controller does not get past ${failed}`,
      rule: STOPS_AT_ERROR,
      waitsFor: [podRef(set, failed)],
    },
  ];
}

/** The plan expects its deletions to succeed, but after a failure, a surplus pod may not be on its way out. */
function withoutUndeletedPods(set: StatefulSet, blocker: Blocker): Blocker[] {
  if (blocker.blocks !== "nothing") return [blocker];
  const by = blocker.by.filter((pod) => isTerminating(pod) || isOrdinalInRange(set, ordinalOf(pod)));
  return by.length > 0 ? [{ ...blocker, by }] : [];
}

/** Explains a StatefulSet's blockers and failed steps after a sync. */
export function explainStatefulSet(
  set: StatefulSet,
  blockers: readonly Blocker[],
  outcome: SyncOutcome,
  counts: ReplicaCounts,
): readonly DecisionStatement[] {
  const { failures } = outcome;
  const remaining = failures.length > 0 ? blockers.flatMap((blocker) => withoutUndeletedPods(set, blocker)) : blockers;
  return [
    ...explainSkippedDeletion(set, outcome),
    ...failures.map((failure) => explainFailure(set, failure)),
    ...remaining.map((blocker) => explainBlocker(set, blocker, counts)),
  ];
}

/** Explains an error outside the steps for pods, such as a ControllerRevision that cannot be created. */
export const explainSyncError = (set: StatefulSet, error: unknown): DecisionStatement => ({
  about: refOf("StatefulSet", set),
  state: say`is not reconciled`,
  rule: STOPS_AT_ERROR,
  ...explainRejectedWrite(error),
});

const findPodStatement = (
  statements: readonly DecisionStatement[],
  ...wantedStates: readonly Phrase[]
): DecisionStatement | undefined =>
  statements.find(({ state, about }) => wantedStates.includes(state) && about.kind === "Pod");

function explainMissingPod(
  set: StatefulSet,
  name: string,
  statements: readonly DecisionStatement[],
): readonly DecisionStatement[] {
  const firstBlocked = findPodStatement(statements, STATES.create, NAME_TAKEN);
  if (!firstBlocked) return [];
  return [
    {
      ...firstBlocked,
      reconciledObject: refOf("StatefulSet", set),
      about: podRef(set, name),
      state: STATES.create,
      ...(firstBlocked.state === NAME_TAKEN && { waitsFor: [firstBlocked.about] }),
      because: say`${firstBlocked.because}, and ${firstBlocked.about.name} comes first`,
    },
  ];
}

function explainOutdatedPod(
  set: StatefulSet,
  name: string,
  ordinal: number,
  statements: readonly DecisionStatement[],
): readonly DecisionStatement[] {
  const notUpdated = { reconciledObject: refOf("StatefulSet", set), about: podRef(set, name), state: NOT_UPDATED };
  if (set.spec.updateStrategy?.type === "OnDelete")
    return [{ ...notUpdated, because: say`it is at an old revision`, ...onDeleteRule(set) }];
  const index = ordinal - startOrdinal(set);
  if (index < (set.spec.updateStrategy?.rollingUpdate?.partition ?? 0))
    return [{ ...notUpdated, because: say`it is at an old revision`, ...partitionRule(set) }];

  const firstBlocked = findPodStatement(statements, NOT_UPDATED);
  if (!firstBlocked) return [];
  const blocksItself = firstBlocked.waitsFor?.[0]?.name === firstBlocked.about.name;
  return [
    {
      ...firstBlocked,
      ...notUpdated,
      because: blocksItself ? say`${firstBlocked.about.name} is not Ready` : firstBlocked.because,
    },
  ];
}

/**
 * Explains a pod that is queued behind another blocked pod, or kept at an old revision. The StatefulSet's `statements`
 * name only the first blocked pod, so a later pod gets an adapted copy of that statement. `pod` is undefined if the pod
 * does not exist.
 */
export function explainPod(
  set: StatefulSet,
  name: string,
  ordinal: number,
  pod: Pod | undefined,
  statements: readonly DecisionStatement[],
): readonly DecisionStatement[] {
  const isAlreadyExplained = statements.some(({ about }) => about.kind === "Pod" && about.name === name);
  if (isAlreadyExplained || !isOrdinalInRange(set, ordinal)) return [];
  if (!pod) return explainMissingPod(set, name, statements);

  const { updateRevision } = set.status ?? {};
  const isOutdated =
    updateRevision !== undefined && pod.metadata.labels?.["controller-revision-hash"] !== updateRevision;
  return isOutdated && !isTerminating(pod) ? explainOutdatedPod(set, name, ordinal, statements) : [];
}
