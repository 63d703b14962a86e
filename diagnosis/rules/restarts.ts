/** Containers that have restarted, even if they are ready at the moment. */

import { incidental, type Phrase, say } from "../../client/explanations/phrase.js";
import { parseTime } from "../../client/helpers/time.js";
import {
  adviseOnExit,
  adviseOnKill,
  evidenceOf,
  findBlockingProbe,
  isRetrying,
  wasEndedByFault,
  wasEndedOnRequest,
} from "../causes/containers.js";
import { withRefusals } from "../causes/refusals.js";
import { activeContainersOf, containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext, CheckRule } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import type { FindingContent, OwnFinding } from "../findings/finding.js";
import { formatTimeSpan } from "../findings/sentence.js";
import { withRollback } from "../fixes/spec-change.js";
import { timeOf } from "../objects/fields.js";
import { type CheckSubject, determinedField, podsOf, subjectOf } from "../objects/workloads.js";

/** If a container runs for this long, the kubelet resets its restart back-off. */
const BACKOFF_RESET_MS = 600_000;
const MARGIN_MS = 10_000;
const ROUNDING_MS = 2000;
const MIN_REPORTED_RESTARTS = 2;
const MAX_NOTES = 3;

/** Counts the restarts that no injected fault has caused. */
export const countOwnRestarts = (context: CheckContext, target: InspectedContainer): number =>
  (target.status.restartCount ?? 0) - (evidenceOf(context, target).injectedEnds ?? 0);

/**
 * Whether a container is running after a restart, but has not yet recovered. Restarts can be harmless: many programs
 * exit a few times until their database is up. A container counts as recovered once it has run twice as long as its
 * previous run, plus a margin.
 */
export function isRecovering(context: CheckContext, target: InspectedContainer): boolean {
  if (wasEndedByFault(context, target)) return false;
  const { state, lastState } = target.status;
  const runningSince = parseTime(state?.running?.startedAt);
  const lastStartedAt = parseTime(lastState?.terminated?.startedAt);
  const lastFinishedAt = parseTime(lastState?.terminated?.finishedAt);
  if (runningSince === undefined || lastStartedAt === undefined || lastFinishedAt === undefined) return false;

  const lastRunMs = lastFinishedAt - lastStartedAt;
  const recoveryMs = Math.min(2 * lastRunMs + MARGIN_MS, BACKOFF_RESET_MS);
  return lastRunMs < BACKOFF_RESET_MS && context.now() - runningSince < recoveryMs;
}

/** Whether the reason why the container is not ready is its last exit, or a kill that is under way. */
function isExitExplained(context: CheckContext, { ref }: CheckSubject, target: InspectedContainer): boolean {
  if ((ref.kind === "Job" || ref.kind === "CronJob") && isRetrying(context, target)) return true;
  const { ready, state, containerID } = target.status;
  if (!state?.running)
    return state?.terminated?.exitCode !== 0 || (target.pod.spec.restartPolicy === "Always" && !ready);
  if (ready) return false;
  return !findBlockingProbe(context, target) || adviseOnKill(context, target, containerID) !== undefined;
}

export const keepsRestarting = (context: CheckContext, target: InspectedContainer): boolean =>
  countOwnRestarts(context, target) >= MIN_REPORTED_RESTARTS && isRecovering(context, target);

/** Locates a container's failure in its workload. */
export function toContent({ ref }: CheckSubject, advice: Advice & { readonly cause: Phrase }): FindingContent {
  const { cause: message, facts, fix, field, isMismatch, failedContainer } = advice;
  return { object: ref, field: determinedField(ref, field), isMismatch, message, facts, fix, failedContainer };
}

/** Whether the program has failed on something that is there now. Its present run is then no sign of a loop. */
const hasLostItsCause = ({ isRefusal, needsTime, run }: Advice): boolean =>
  Boolean(isRefusal && needsTime) && run?.source === "command";

/** A run that has outlasted the one before may yet be the last. Times in a status are in whole seconds. */
function describeRestarts(context: CheckContext, target: InspectedContainer): Phrase {
  const restarts = incidental(countOwnRestarts(context, target));
  const { state, lastState } = target.status;
  const lastRunMs = timeOf(lastState?.terminated?.finishedAt) - timeOf(lastState?.terminated?.startedAt);
  const runMs = context.now() - timeOf(state?.running?.startedAt);
  return runMs > lastRunMs + ROUNDING_MS
    ? say`it has restarted ${restarts} times, and has not yet run long enough to count as recovered`
    : say`it keeps restarting (${restarts} restarts)`;
}

function describeCrashLoop(context: CheckContext, subject: CheckSubject, target: InspectedContainer): OwnFinding[] {
  const lastExit = target.status.lastState?.terminated;
  if (!lastExit || !keepsRestarting(context, target)) return [];
  const exit = withRefusals(context, target, adviseOnExit(context, target, lastExit));
  if (hasLostItsCause(exit)) return [];
  const advice = withRollback(context, subjectOf("Pod", target.pod), exit);
  const facts = [describeRestarts(context, target), ...(advice.facts ?? [])];
  const content = { ...toContent(subject, advice), facts, causedBy: advice.causedBy };
  return [
    { severity: "error", code: "Restarting", ...content, repeatsReasons: isExitExplained(context, subject, target) },
  ];
}

function findCrashLoop(context: CheckContext, subject: CheckSubject): OwnFinding[] {
  const targets = activeContainersOf(context, subject).values();
  return targets
    .flatMap((target) => describeCrashLoop(context, subject, target))
    .take(1)
    .toArray();
}

/** One failure can have lasting effects: a database does not run its init scripts again. */
function noteLastExit(
  context: CheckContext,
  subject: CheckSubject,
  target: InspectedContainer,
): OwnFinding | undefined {
  const { pod, container, status } = target;
  const exit = status.lastState?.terminated;
  if (!exit || isExitExplained(context, subject, target) || adviseOnKill(context, target, status.containerID))
    return undefined;
  if (wasEndedOnRequest(context, target)) return undefined;
  if (exit.exitCode === 0 && !adviseOnKill(context, target, exit.containerID)) return undefined;

  // The finding about a probe that is failing again has the same evidence.
  const { endCause, probeFailures } = evidenceOf(context, target);
  if (
    endCause?.by === "probe" &&
    probeFailures.some(({ probe }) => probe === "livenessProbe" && probe === endCause.failure.probe)
  )
    return undefined;

  const { cause, facts = [], failedContainer } = withRefusals(context, target, adviseOnExit(context, target, exit));
  const age = formatTimeSpan(context.now() - (parseTime(exit.finishedAt) ?? context.now()));
  return {
    severity: "note",
    code: "Restarted",
    message: say`an earlier run of container ${container.name} of ${nameOf(pod)} ended ${incidental(age)} ago (restarts: ${incidental(status.restartCount)})`,
    facts: [cause, ...facts],
    failedContainer,
  };
}

export const checkRestarts: CheckRule = (context, subject) => {
  const errors = findCrashLoop(context, subject);
  const reported = errors.at(0)?.failedContainer?.container;
  // Replicas tend to fail alike, so one stands for those with the same exit code.
  const notes = new Map<string, OwnFinding>();
  const pods = podsOf(context.informers, subject).filter(({ metadata }) => !metadata.deletionTimestamp);
  for (const target of pods.flatMap(containersOf)) {
    const { name, lastState } = target.status;
    const key = `${name} ${lastState?.terminated?.exitCode}`;
    if (name === reported || notes.has(key) || notes.size === MAX_NOTES) continue;
    const note = noteLastExit(context, subject, target);
    if (note) notes.set(key, note);
  }
  return [...errors, ...notes.values()];
};
