/** Decides whether an operation of a container or proxy keeps failing, and describes how often it has failed. */

import type { Clock } from "../../client/component/types.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { formatTimeSpan } from "../findings/sentence.js";

export type RepeatedAttempts = Pick<RefusalEntry, "at" | "count" | "intervalMs">;

/** An attempt is recent until the next one, at twice the last interval, is this much overdue. */
const RECENT_MS = 30_000;
/** Programs often try a port once or twice while its server starts. */
export const MIN_ATTEMPTS = 3;

export function isRepeating(
  clock: Pick<Clock, "now">,
  { at, count, intervalMs }: RepeatedAttempts,
  minCount: number,
): boolean {
  return count >= minCount && clock.now() - at <= 2 * intervalMs + RECENT_MS;
}

export function describeRepetitions(clock: Pick<Clock, "now">, { at, count }: RepeatedAttempts): Phrase {
  const age = formatTimeSpan(clock.now() - at);
  return count === 1 ? say`once, ${age} ago` : say`${count} times, last ${age} ago`;
}

export const describeAttempts = (clock: Pick<Clock, "now">, attempts: RepeatedAttempts): Phrase =>
  say`this has failed ${describeRepetitions(clock, attempts)}`;
