/**
 * Computes the next steps for a StatefulSet, without side effects. A "condemned" pod has an ordinal outside the desired
 * range. A plan has up to four phases: create or repair replicas, set the claim owners of condemned pods, delete
 * condemned pods, and delete outdated pods for a rolling update. An OrderedReady set stops at the first pod that it
 * must wait for. With the Recreate strategy, none of this happens until all outdated pods are gone. Source:
 * updateStatefulSet in pkg/controller/statefulset.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../client/api.js";
import { isPodAvailable, isPodReady, isPodTerminal, isTerminating } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import {
  type Blocker,
  type BlockerInput,
  blockersForReplica,
  blockersForScaleDown,
  isMissing,
  NO_BLOCKERS,
  nextPodToUpdate,
  remainingBlockers,
  type StatefulSetReplica,
} from "./blockers.js";
import {
  claimNames,
  identityMatches,
  isOrdinalInRange,
  ordinalOf,
  type Revision,
  replicasOf,
  revisionOf,
  startOrdinal,
  storageMatches,
} from "./identity.js";
import { planUpdateWithinBudget, type RollingUpdateStep } from "./max-unavailable.js";
import { type RecreateStage, usesRecreate } from "./recreate.js";
import { deletesWhenScaled, isClaimStale, isOwnerUpToDate } from "./retention.js";
import { countPods, type ReplicaCounts } from "./status.js";

interface PlanInput {
  readonly set: StatefulSet;
  readonly features: Features;
  /** The revision for new pods below the partition. */
  readonly current: Revision;
  /** The revision of the set's template. */
  readonly update: Revision;
  readonly collisionCount: number;
  /** The set's own pods, in any order. */
  readonly pods: readonly Pod[];
  /** Looks up a claim in the set's namespace. */
  claim(name: string): PersistentVolumeClaim | undefined;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

export type StatefulSetStep =
  /** Creates the claims first, then the pod. */
  | { readonly do: "create"; readonly ordinal: number; readonly revision: Revision }
  | { readonly do: "delete"; readonly pod: Pod; readonly reason: "finished" | "scale-in" | "update" | "recreate" }
  /** Creates missing claims of a pending pod, and sets their owners. */
  | { readonly do: "claims"; readonly pod: Pod }
  /** Corrects the pod's identity labels and volumes, and the owner references of its claims. */
  | { readonly do: "correct"; readonly pod: Pod }
  /** Sets the owners of the claims of a pod that will be deleted. */
  | { readonly do: "retain"; readonly pod: Pod };

/** Work on several pods; the steps of one pod run in order. */
export interface StatefulSetPhase {
  /**
   * Whether pods are handled one at a time, rather than in slow-start batches. Either way, an error aborts the plan.
   */
  readonly ordered: boolean;
  /**
   * The steps of each pod. A pod that needs no steps has an empty list, which still counts toward the size of its
   * batch.
   */
  readonly stepsPerPod: readonly (readonly StatefulSetStep[])[];
}

export interface StatefulSetPlan {
  readonly phases: readonly StatefulSetPhase[];
  /** The operations that have to wait, with their reasons. */
  readonly blockers: readonly Blocker[];
  /**
   * The status to write afterwards. The caller decrements `currentReplicas` for each pod that it deletes for an update.
   */
  readonly status: ReplicaCounts;
  /** Set during an update with the Recreate strategy. */
  readonly recreate?: { readonly stage: RecreateStage; readonly outdatedPods: readonly Pod[] };
}

/**
 * Chooses the revision for a new pod. The partition is relative to the set's start ordinal. Source:
 * newVersionedStatefulSetPod.
 */
function revisionFor(input: PlanInput, ordinal: number): Revision {
  const { set, current, update } = input;
  const strategy = set.spec.updateStrategy;
  const index = ordinal - startOrdinal(set);
  const usesCurrentRevision = strategy?.rollingUpdate
    ? index < (strategy.rollingUpdate.partition ?? 0)
    : strategy?.type === "RollingUpdate" && index < (set.status?.currentReplicas ?? 0);
  return usesCurrentRevision ? current : update;
}

/** The delay before a pod that the kubelet rejected is replaced. */
const REJECTED_POD_DELAY_MS = 1_000;

/**
 * The time (ms) at which a pod that the kubelet rejected may be replaced; undefined for other pods. Upstream replaces
 * it immediately, but a simulated kubelet rejects so quickly that this would be a busy loop.
 */
export function replaceableAt(pod: Pod): number | undefined {
  const rejected = pod.status?.phase === "Failed" && !!pod.status.reason && !pod.status.containerStatuses?.length;
  return rejected ? (parseTime(pod.metadata.creationTimestamp) ?? 0) + REJECTED_POD_DELAY_MS : undefined;
}

const isRunningAndReady = (pod: Pod): boolean => pod.status?.phase === "Running" && isPodReady(pod);

/**
 * The maximum number of pods that one plan creates, as for a ReplicaSet. The new pods trigger another sync, which
 * creates more.
 */
const MAX_CREATES = 500;

const replicaAt = (input: PlanInput, podsByOrdinal: ReadonlyMap<number, Pod>, ordinal: number): StatefulSetReplica =>
  podsByOrdinal.get(ordinal) ?? { missing: ordinal, revision: revisionFor(input, ordinal) };

/**
 * Lists all existing replicas and the lowest missing ones, by ordinal. Missing ones are limited by `MAX_CREATES`,
 * because `spec.replicas` can be 2^31 - 1.
 */
function listReplicas(input: PlanInput, podsByOrdinal: ReadonlyMap<number, Pod>): StatefulSetReplica[] {
  const replicas: StatefulSetReplica[] = [];
  let nextOrdinal = startOrdinal(input.set);
  let createCount = 0;
  while (createCount < MAX_CREATES && isOrdinalInRange(input.set, nextOrdinal)) {
    replicas.push(replicaAt(input, podsByOrdinal, nextOrdinal));
    if (!podsByOrdinal.has(nextOrdinal) && !hasStaleClaim(input, nextOrdinal)) createCount++;
    nextOrdinal++;
  }
  const higher = [...podsByOrdinal].filter(([ordinal]) => ordinal >= nextOrdinal).sort(([a], [b]) => a - b);
  return replicas.concat(higher.map(([, pod]) => pod));
}

/** Separates the pods in the desired range from the condemned pods, which are sorted with the highest ordinal first. */
function splitByOrdinalRange({ set, pods }: PlanInput): { podsByOrdinal: Map<number, Pod>; condemned: Pod[] } {
  const numbered = pods.map((pod) => [ordinalOf(pod), pod] as const);
  const outside = numbered.filter(([ordinal]) => ordinal >= 0 && !isOrdinalInRange(set, ordinal));
  return {
    podsByOrdinal: new Map(numbered.filter(([ordinal]) => isOrdinalInRange(set, ordinal))),
    condemned: outside.sort(([a], [b]) => b - a).map(([, pod]) => pod),
  };
}

/** Deletes all outdated pods, whatever the pod management policy. Returns undefined once they are gone. */
function planRecreateDeletions(
  { update }: PlanInput,
  replicas: readonly StatefulSetReplica[],
  status: ReplicaCounts,
): StatefulSetPlan | undefined {
  const isOutdated = (replica: StatefulSetReplica): replica is Pod =>
    !isMissing(replica) && revisionOf(replica) !== update.name;
  const outdatedPods = replicas.filter(isOutdated);
  if (outdatedPods.length === 0) return undefined;
  const stepsPerPod = replicas.map((pod): StatefulSetStep[] =>
    isOutdated(pod) && !isTerminating(pod) ? [{ do: "delete", pod, reason: "recreate" }] : [],
  );
  const phases = outdatedPods.every(isTerminating) ? [] : [{ ordered: false, stepsPerPod }];
  return { phases, blockers: NO_BLOCKERS, status, recreate: { stage: "deleting", outdatedPods } };
}

export function plan(input: PlanInput): StatefulSetPlan {
  const { set, pods, now } = input;
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const ordered = set.spec.podManagementPolicy !== "Parallel";
  const status = countPods(
    set,
    pods,
    { current: input.current.name, update: input.update.name, collisionCount: input.collisionCount },
    now,
  );
  const phases: StatefulSetPhase[] = [];
  if (set.metadata.deletionTimestamp) return { phases, blockers: NO_BLOCKERS, status };

  const { podsByOrdinal, condemned } = splitByOrdinalRange(input);
  const replicas = listReplicas(input, podsByOrdinal);
  const deletionPlan = usesRecreate(set) && planRecreateDeletions(input, [...replicas, ...condemned], status);
  if (deletionPlan) return deletionPlan;
  const isRecreating = usesRecreate(set) && input.current.name !== input.update.name;

  const isAvailable = (pod: Pod): boolean => isPodAvailable(pod, minReadySeconds, now);
  const isUnavailable = (replica: StatefulSetReplica): boolean =>
    isMissing(replica) || !isAvailable(replica) || isTerminating(replica);

  const blockerInput: BlockerInput = { set, updateRevision: input.update.name, replicas, isUnavailable };
  const finishPlan = (blockers: readonly Blocker[]): StatefulSetPlan => ({
    phases: phases.filter((phase) => phase.stepsPerPod.some((steps) => steps.length > 0)),
    blockers,
    status,
    ...(isRecreating && { recreate: { stage: "creating", outdatedPods: [] } }),
  });

  const { work, waitsFor, staleClaimOrdinal } = planReplicas(input, replicas, ordered, isAvailable);
  phases.push({ ordered, stepsPerPod: work });
  const staleClaimBlockers: readonly Blocker[] =
    staleClaimOrdinal === undefined
      ? NO_BLOCKERS
      : [{ blocks: "create", ordinal: staleClaimOrdinal, rule: "whenScaled" }];
  if (waitsFor) {
    if (isMissing(waitsFor)) return finishPlan(staleClaimBlockers);
    return finishPlan(blockersForReplica(blockerInput, waitsFor, condemned[0]));
  }

  // Update the owner references of a pod's claims before the pod is deleted, because they decide whether the claims are
  // deleted with it.
  const ownerUpdates = condemned.map((pod): StatefulSetStep[] =>
    claimsUpToDate(input, pod) ? [] : [{ do: "retain", pod }],
  );

  const firstUnavailable = replicas.find(isUnavailable) ?? condemned.findLast(isUnavailable);
  const condemnedPlan = planCondemned(condemned, firstUnavailable, ordered, isAvailable);
  const scaleInPhases = [ownerUpdates, condemnedPlan.work].map((stepsPerPod) => ({ ordered, stepsPerPod }));
  // An error aborts the plan, so a creation that a quota refuses blocks the phases after it.
  if (!ordered && input.features.StatefulSetScalesInFirst) phases.unshift(...scaleInPhases);
  else phases.push(...scaleInPhases);
  if (condemnedPlan.blocked) {
    const { by, blockedPod } = condemnedPlan;
    return finishPlan(by ? blockersForScaleDown(blockerInput, by, blockedPod) : NO_BLOCKERS);
  }

  const { deletions, blocker } = input.features.MaxUnavailableStatefulSet
    ? planUpdateWithinBudget(blockerInput, input.features)
    : planUpdateOfOnePod(input, podsByOrdinal, blockerInput);
  phases.push({ ordered: true, stepsPerPod: deletions.map((pod) => [{ do: "delete", pod, reason: "update" }]) });
  const isRolledOut = staleClaimBlockers.length === 0 && !firstUnavailable && status.updatedReplicas === pods.length;
  if (isRolledOut) return finishPlan(NO_BLOCKERS);
  return finishPlan([...staleClaimBlockers, ...remainingBlockers(blockerInput, blocker, condemned)]);
}

/**
 * Whether the owner references of the pod's claims match the set's retention policy. Claims that do not exist yet are
 * ignored.
 */
function claimsUpToDate(input: PlanInput, pod: Pod): boolean {
  return claimNames(input.set, ordinalOf(pod)).every((name) => {
    const claim = input.claim(name);
    return !claim || isOwnerUpToDate(claim, input.set, pod);
  });
}

/**
 * Plans the steps of each replica, in order. An OrderedReady set stops at the first replica that it must wait for,
 * which is returned as `waitsFor`. `staleClaimOrdinal` is the first ordinal whose pod cannot be created until an old
 * claim is deleted.
 */
function planReplicas(
  input: PlanInput,
  replicas: readonly StatefulSetReplica[],
  ordered: boolean,
  isAvailable: (pod: Pod) => boolean,
): { work: StatefulSetStep[][]; waitsFor?: StatefulSetReplica; staleClaimOrdinal?: number } {
  const work: StatefulSetStep[][] = [];
  let staleClaimOrdinal: number | undefined;
  for (const replica of replicas) {
    const isSettled =
      !isMissing(replica) && isRunningAndReady(replica) && isAvailable(replica) && !isTerminating(replica);
    const mustWait = ordered && !isSettled;
    const needsNewPod = isMissing(replica) || isPodTerminal(replica);
    const steps = needsNewPod ? replacementSteps(input, replica) : repairSteps(input, replica, mustWait);
    work.push(steps);
    const waitsForStaleClaim = isMissing(replica) && steps.length === 0;
    if (waitsForStaleClaim) staleClaimOrdinal ??= replica.missing;
    if (mustWait) return { work, waitsFor: replica, staleClaimOrdinal };
  }
  return { work, staleClaimOrdinal };
}

/** The next step toward a new pod for a missing or finished replica. A finished pod must first give up its name. */
function replacementSteps(input: PlanInput, replica: StatefulSetReplica): StatefulSetStep[] {
  if (isMissing(replica)) {
    const { missing: ordinal, revision } = replica;
    return hasStaleClaim(input, ordinal) ? [] : [{ do: "create", ordinal, revision }];
  }
  const isDue = (replaceableAt(replica) ?? input.now) <= input.now;
  return isDue && !isTerminating(replica) ? [{ do: "delete", pod: replica, reason: "finished" }] : [];
}

/** Repairs an unfinished pod. While an OrderedReady set waits for it, it only gets the claims that it needs. */
function repairSteps(input: PlanInput, pod: Pod, isAwaited: boolean): StatefulSetStep[] {
  const syncsClaims = pod.status?.phase === "Pending" && needsClaimSync(input, pod);
  const steps: StatefulSetStep[] = syncsClaims ? [{ do: "claims", pod }] : [];
  if (isAwaited) return steps;
  const isCorrect =
    identityMatches(input.set, pod) && storageMatches(input.set, pod) && (syncsClaims || claimsUpToDate(input, pod));
  return isCorrect ? steps : [...steps, { do: "correct", pod }];
}

/**
 * Whether a claim of this ordinal is still owned by its previous pod. With `whenScaled: Delete`, the new pod must wait
 * for that claim's deletion.
 */
function hasStaleClaim(input: PlanInput, ordinal: number): boolean {
  if (!deletesWhenScaled(input.set)) return false;
  const futurePod: Pod = { metadata: { name: `${input.set.metadata.name}-${ordinal}` }, spec: { containers: [] } };
  return claimNames(input.set, ordinal).some((name) => {
    const claim = input.claim(name);
    return claim !== undefined && isClaimStale(claim, futurePod);
  });
}

/**
 * Whether one of the pod's claims is missing, has the wrong owners, or is being deleted. In the last case, the sync
 * reports an error.
 */
function needsClaimSync(input: PlanInput, pod: Pod): boolean {
  return claimNames(input.set, ordinalOf(pod)).some((name) => {
    const claim = input.claim(name);
    return !claim || claim.metadata.deletionTimestamp !== undefined || !isOwnerUpToDate(claim, input.set, pod);
  });
}

/**
 * Plans the deletion of the pods outside the desired range, highest ordinal first. An OrderedReady set deletes one at a
 * time, and deletes an unavailable pod only if it is `firstUnavailable`. If a deletion must wait, `blockedPod` is the
 * pod to delete, and `by` is the replica that it waits for.
 */
function planCondemned(
  condemned: readonly Pod[],
  firstUnavailable: StatefulSetReplica | undefined,
  ordered: boolean,
  isAvailable: (pod: Pod) => boolean,
): { work: StatefulSetStep[][]; blocked: boolean; blockedPod?: Pod; by?: StatefulSetReplica } {
  const deletionSteps = (pod: Pod): StatefulSetStep[] =>
    isTerminating(pod) ? [] : [{ do: "delete", pod, reason: "scale-in" }];
  if (!ordered) return { work: condemned.map(deletionSteps), blocked: false };
  if (condemned.length === 0) return { work: [], blocked: false };

  const [pod, nextPod] = condemned;
  if (isTerminating(pod)) return { work: [], blocked: true, blockedPod: nextPod, by: pod };
  const canDelete = pod === firstUnavailable || (isRunningAndReady(pod) && isAvailable(pod));
  if (!canDelete) return { work: [], blocked: true, blockedPod: pod, by: firstUnavailable };
  return { work: [deletionSteps(pod)], blocked: true };
}

/**
 * Plans a rolling update that replaces one pod at a time. It deletes the outdated pod with the highest ordinal at or
 * above the partition, once all higher replicas are available.
 */
function planUpdateOfOnePod(
  input: PlanInput,
  podsByOrdinal: ReadonlyMap<number, Pod>,
  blockerInput: BlockerInput,
): RollingUpdateStep {
  const { set } = input;
  if (set.spec.updateStrategy?.type === "OnDelete") return { deletions: [] };
  const partition = set.spec.updateStrategy?.rollingUpdate?.partition ?? 0;
  for (let index = replicasOf(set) - 1; index >= partition; index--) {
    const replica = replicaAt(input, podsByOrdinal, startOrdinal(set) + index);
    if (!isMissing(replica) && revisionOf(replica) !== input.update.name && !isTerminating(replica))
      return { deletions: [replica] };
    if (!blockerInput.isUnavailable(replica)) continue;
    const pod = nextPodToUpdate(blockerInput, index);
    return { deletions: [], blocker: pod && { blocks: "update", pod, rule: "RollingUpdate", by: replica } };
  }
  return { deletions: [] };
}
