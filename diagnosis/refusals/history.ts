/** Decides whether an operation of a container or proxy keeps failing, and describes how often it has failed. */
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import type { CheckContext } from "../context.js";
import { formatTimeSpan } from "../sentence.js";

export type AttemptHistory = Pick<RefusalEntry, "at" | "count" | "intervalMs">;

/** An attempt is recent until the next one, at twice the last interval, is this much overdue. */
const RECENT_MS = 30_000;
/** Programs often try a port once or twice while its server starts. */
export const MIN_ATTEMPTS = 3;

export function isRepeating(
  context: CheckContext,
  { at, count, intervalMs }: AttemptHistory,
  minCount: number,
): boolean {
  return count >= minCount && context.now() - at <= 2 * intervalMs + RECENT_MS;
}

export function describeHistory(context: CheckContext, { at, count }: AttemptHistory): Phrase {
  const age = formatTimeSpan(context.now() - at);
  return count === 1 ? say`once, ${age} ago` : say`${count} times, last ${age} ago`;
}

export const describeAttempts = (context: CheckContext, history: AttemptHistory): Phrase =>
  say`this has failed ${describeHistory(context, history)}`;
