/**
 * Builds the messages for pending and failed waits. An object's `verdict` is `true` if it has reached the goal.
 * Otherwise it holds the reason (`because`), and whether the failure is permanent (`isUnreachable`).
 */

import { formatTarget, type ObjectTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";
import { absentAddonHint, explainTarget } from "../context/reasons.js";
import type { ObjectSelection } from "../context/selection.js";
import { findHeld } from "./held.js";
import { formatLastState } from "./last-state.js";
import { explainMissingClass } from "./missing-class.js";
import type { CheckedObject, WaitProgress } from "./progress.js";

export interface WaitGoal {
  readonly selection: ObjectSelection;
  /** The name of the desired state, such as `ready`. Undefined when waiting for a predicate. */
  readonly state: string | undefined;
  /** How many objects must be selected. */
  readonly count?: number;
  /** The selected objects and their verdicts so far. */
  readonly progress: WaitProgress;
}

type UnsatisfiedObject = CheckedObject & { readonly target: ObjectTarget };

/** The maximum number of object names that a message lists. */
const MAX_NAMES = 5;

/** Picks the object to report. An object that can never reach the goal takes priority over a pending object. */
function findUnsatisfiedObject({ selection, progress }: WaitGoal): UnsatisfiedObject | undefined {
  const unsatisfied = progress.objects.filter(({ verdict }) => verdict !== true);
  const blocker = unsatisfied.find(({ verdict }) => verdict !== true && verdict.isUnreachable) ?? unsatisfied.at(0);
  return blocker && { ...blocker, target: { ...selection, name: blocker.object.metadata.name ?? "" } };
}

/** Returns an explanation if the wait is blocked by a missing StorageClass, which more waiting cannot fix. */
export async function findPermanentBlocker(context: CallContext, goal: WaitGoal): Promise<string | undefined> {
  const target = findUnsatisfiedObject(goal)?.target ?? namedTarget(goal);
  return target && explainMissingClass(context, target);
}

const namedTarget = ({ selection: { kind, namespace, name } }: WaitGoal): ObjectTarget | undefined =>
  name === undefined ? undefined : { kind, namespace, name };

/** Builds a prefix such as `1 of 3 pods are ready: `. It is empty when waiting for a named object or a deletion. */
function progressPrefix({ selection, state, progress: { objects } }: WaitGoal): string {
  if (selection.name !== undefined || state?.toLowerCase() === "deleted") return "";
  const satisfiedCount = objects.filter((checked) => checked.verdict === true).length;
  const goalPhrase = state ? `are ${state}` : "satisfy the predicate";
  return `${satisfiedCount} of ${objects.length} ${selection.description} ${goalPhrase}: `;
}

function describeWrongCount({ selection, count, progress: { objects } }: WaitGoal, timeSuffix: string): string {
  const names = objects.slice(0, MAX_NAMES).map(({ object }) => object.metadata.name);
  const ellipsis = objects.length > MAX_NAMES ? " …" : "";
  const listed = objects.length > 0 ? `: ${names.join(", ")}${ellipsis}` : "";
  return `expected ${count ?? "one or more"} ${selection.description}, but found ${objects.length}${timeSuffix}${listed}`;
}

/**
 * Summarizes why a goal is not met. `failure` is a phrase such as `is not ready after 4 s`. `timeSuffix` is the time
 * part alone, such as ` after 4 s`. If `cause` is given, it replaces the reason in the object's verdict.
 */
function summarize(goal: WaitGoal, failure: string, timeSuffix: string, cause?: string): string {
  const { selection, state } = goal;
  const blocker = findUnsatisfiedObject(goal);
  if (blocker) {
    const { target, object, verdict } = blocker;
    const reason = cause ?? (verdict === true ? "" : verdict.because);
    const reasonSuffix = reason && `: ${reason}`;
    const lastState = state === undefined ? `. Last state:\n${formatLastState(object)}` : "";
    return `${progressPrefix(goal)}${formatTarget(target)} ${failure}${reasonSuffix}${lastState}`;
  }
  if (selection.name !== undefined) return `${selection.description} ${failure}: ${cause ?? "there is no such object"}`;
  return describeWrongCount(goal, timeSuffix);
}

/** Describes the state of a wait that is still running. */
export const describePendingWait = (goal: WaitGoal): string =>
  summarize(goal, goal.state ? `is not ${goal.state}` : "does not satisfy the predicate", "");

/** Builds the error message for a failed wait. `waitedMs` is undefined if the wait failed before its timeout. */
export async function describeWaitFailure(context: CallContext, goal: WaitGoal, waitedMs?: number): Promise<string> {
  const seconds = `${(waitedMs ?? 0) / 1000} s`;
  const timeSuffix = waitedMs === undefined ? " and will not be" : ` after ${seconds}`;
  const predicateFailure = `did not satisfy the predicate${waitedMs === undefined ? "" : ` within ${seconds}`}`;
  const failure = goal.state ? `is not ${goal.state}${timeSuffix}` : predicateFailure;
  const blocker = findUnsatisfiedObject(goal);
  // Its verdict has the whole reason.
  if (blocker && findHeld(context, goal.selection.kind, blocker.object)) return summarize(goal, failure, timeSuffix);
  const target = blocker?.target ?? namedTarget(goal);
  const summary = summarize(goal, failure, timeSuffix, await findPermanentBlocker(context, goal));
  if (target) return summary + (await explainTarget(context, target));
  const hint = goal.progress.objects.length === 0 ? absentAddonHint(context, goal.selection) : undefined;
  return hint ? `${summary}. ${hint}` : summary;
}
