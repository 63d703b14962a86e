/** Computes the points in time that the timeline can show. Pure. */
import type { ClusterHistory, HistoryChange } from "./history.js";

/** Changes within this time are shown as one. */
const MERGE_WINDOW_MS = 120;
/** The minimum gap that separates two series of changes, such as two rollouts. */
const PAUSE_MS = 10_000;
/** The minimum number of changes in a series. Shorter series are usually image pull retries rather than rollouts. */
const MIN_SERIES_LENGTH = 5;

/**
 * Returns the times at which the shown namespaces changed. Changes in quick succession are merged, and get the time of
 * the last one.
 */
export function findChangeTimes(changes: readonly HistoryChange[], isShown: (namespace: string) => boolean): number[] {
  const moments: number[] = [];
  for (const { at, key } of changes) {
    // Keys have the form `Kind/namespace/name`. They are not fully parsed, because this runs on thousands of changes
    // per frame.
    const namespaceStart = key.indexOf("/") + 1;
    // Skip Events, which only report other changes.
    if (key.startsWith("Event/") || !isShown(key.slice(namespaceStart, key.indexOf("/", namespaceStart)))) continue;
    const last = moments.length - 1;
    if (last >= 0 && at - (moments[last] as number) < MERGE_WINDOW_MS) moments[last] = at;
    else moments.push(at);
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
export function lastSeries(stops: readonly number[]): number | undefined {
  let seriesEnd = stops.length;
  for (let i = stops.length - 1; i > 0; i--) {
    if ((stops[i] as number) - (stops[i - 1] as number) < PAUSE_MS) continue;
    if (seriesEnd - i >= MIN_SERIES_LENGTH) return stops[i - 1];
    seriesEnd = i;
  }
  return stops[0];
}
