/** Computes the points in time that the timeline can show. Pure. */
import type { ClusterHistory, HistoryChange } from "./history.js";

/** Changes within this time are shown as one. */
const MERGE_WINDOW_MS = 120;
/** The minimum gap that separates two series of changes, such as two rollouts. */
const PAUSE_MS = 10_000;
/** The minimum number of changes in a series. Shorter series are usually image pull retries rather than rollouts. */
const MIN_SERIES_LENGTH = 5;

/**
 * Extracts the namespace from a key of the form `Kind/namespace/name`. It avoids parsing the whole key, because it runs
 * on thousands of changes per frame.
 */
function namespaceOfKey(key: string): string {
  const start = key.indexOf("/") + 1;
  return key.slice(start, key.indexOf("/", start));
}

/**
 * Returns the times at which the shown namespaces changed. Changes in quick succession are merged, and get the time of
 * the last one.
 */
export function findChangeTimes(changes: readonly HistoryChange[], isShown: (namespace: string) => boolean): number[] {
  const moments: number[] = [];
  for (const { at, key } of changes) {
    // Skip Events, which only report other changes.
    if (key.startsWith("Event/") || !isShown(namespaceOfKey(key))) continue;
    const previous = moments.at(-1);
    if (previous !== undefined && at - previous < MERGE_WINDOW_MS) moments.pop();
    moments.push(at);
  }
  return moments;
}

/**
 * Returns the past times that the slider can select: the start of the history, and the time of each change. The latest
 * change is omitted, because the live view shows it.
 */
export const timelineStops = (
  { startTime, changes }: ClusterHistory,
  isShown: (namespace: string) => boolean,
): readonly number[] => [startTime, ...findChangeTimes(changes, isShown).slice(0, -1)];

/**
 * Returns the time at which a replay begins. It is the slider position just before the most recent long series of
 * changes, such as a rollout.
 */
export function replayStartTime(stops: readonly number[]): number | undefined {
  let seriesEnd = stops.length;
  for (let i = stops.length - 1; i > 0; i--) {
    const gapMs = (stops[i] as number) - (stops[i - 1] as number);
    if (gapMs < PAUSE_MS) continue;
    // A series begins at `i`, after a pause.
    if (seriesEnd - i >= MIN_SERIES_LENGTH) return stops[i - 1];
    seriesEnd = i;
  }
  return stops[0];
}
