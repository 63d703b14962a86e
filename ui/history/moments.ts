/** Computes the points in time that the timeline can show. Pure. */
import type { ClusterHistory, HistoryChange } from "./history.js";

/** Changes within this time are shown as one. */
const MERGE_WINDOW_MS = 120;

/**
 * Extracts the namespace from a key of the form `Kind/namespace/name`. It avoids parsing the whole key, because it runs
 * on thousands of changes per frame.
 */
function namespaceOfKey(key: string): string {
  const start = key.indexOf("/") + 1;
  return key.slice(start, key.indexOf("/", start));
}

/** Events are left out, because they only report other changes. */
export const isOnTimeline = (key: string, isShown: (namespace: string) => boolean): boolean =>
  !key.startsWith("Event/") && isShown(namespaceOfKey(key));

/**
 * Returns the times at which the shown namespaces changed. Changes in quick succession are merged, and get the time of
 * the last one.
 */
export function findChangeTimes(changes: readonly HistoryChange[], isShown: (namespace: string) => boolean): number[] {
  const moments: number[] = [];
  for (const { at, key } of changes) {
    if (!isOnTimeline(key, isShown)) continue;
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
