/** Classifies pods into the states that the web UI displays. */
import type { PodSummary } from "../history/summary.js";

export type PodDisplayState = "ready" | "starting" | "failing" | "ended" | "leaving" | "missing";

/** Matches the kubectl statuses of pods that will not recover on their own. */
const FAILING = /BackOff|Err|Invalid|OOMKilled|Unknown|Evicted|ExitCode|Signal|Failed|Deadline|Unschedulable/;

export function displayStateOf({ deleting, ended, ready, status }: PodSummary): PodDisplayState {
  if (deleting) return "leaving";
  if (ended) return status === "Completed" ? "ended" : "failing";
  if (ready) return "ready";
  return FAILING.test(status) ? "failing" : "starting";
}

/** Each state has its own symbol, because not all users can tell the colours apart. */
export const SYMBOLS: Readonly<Record<PodDisplayState, string>> = {
  ready: "●",
  starting: "◐",
  failing: "✕",
  ended: "✓",
  leaving: "◌",
  missing: "·",
};

/** Returns the number at the end of a StatefulSet's pod name; -1 if there is none. */
export const ordinalOf = (name: string): number => Number(/-(\d+)$/.exec(name)?.[1] ?? -1);

/**
 * The maximum number of pods that are drawn as individual symbols: `together` for one workload or node, and `inView`
 * for the whole view.
 */
export const MAX_SYMBOLS = { together: 100, inView: 400 };

/** Whether to show pod counts instead of one symbol per pod, because so many symbols would make the page slow. */
export const shouldShowPodCounts = (pods: number, podsInView: number): boolean =>
  pods > MAX_SYMBOLS.together || podsInView > MAX_SYMBOLS.inView;
