/** Finds where a replay of the last rollout begins. Pure. */
import type { ClusterHistory, HistoryChange } from "./history.js";
import { findChangeTimes, isOnTimeline, timelineStops } from "./moments.js";
import type { ObjectSummary } from "./summary.js";

/** The minimum gap that separates two series of changes, such as two rollouts. */
const PAUSE_MS = 10_000;
/** Fewer moments in which only statuses change are usually retries, such as those of an image pull. */
const MIN_SERIES_LENGTH = 5;

interface TimelineSeries {
  /** When the series began, or else the rollout that it continues. */
  startTime: number;
  /** Whether an object came or went, or a node changed. At an instant pace, a whole rollout takes one moment. */
  isEventful: boolean;
  readonly changes: HistoryChange[];
}

const isRollingOut = (object: ObjectSummary | undefined): boolean => object !== undefined && "isRollingOut" in object;

function splitIntoSeries(history: ClusterHistory, isShown: (namespace: string) => boolean): TimelineSeries[] {
  const objects = new Map(history.oldestSnapshot);
  const rolloutStarts = new Map<string, number>();
  const all: TimelineSeries[] = [];
  let lastTime = Number.NEGATIVE_INFINITY;
  for (const change of history.changes.filter(({ key }) => isOnTimeline(key, isShown))) {
    const { at, key, now } = change;
    if (at - lastTime >= PAUSE_MS) all.push({ startTime: at, isEventful: false, changes: [] });
    lastTime = at;
    const series = all[all.length - 1];
    series.changes.push(change);
    series.isEventful ||= !now || !objects.has(key) || now.kind === "Node";
    series.startTime = Math.min(series.startTime, rolloutStarts.get(key) ?? at);

    if (!isRollingOut(now)) rolloutStarts.delete(key);
    else if (!rolloutStarts.has(key)) rolloutStarts.set(key, series.startTime);
    if (now) objects.set(key, now);
    else objects.delete(key);
  }
  return all;
}

/** Returns the slider position just before the last series of changes that is more than a retry. */
export function replayStartTime(history: ClusterHistory, isShown: (namespace: string) => boolean): number {
  const series = splitIntoSeries(history, isShown).findLast(
    ({ isEventful, changes }) => isEventful || findChangeTimes(changes, isShown).length >= MIN_SERIES_LENGTH,
  );
  const stopBefore = series && timelineStops(history, isShown).findLast((stop) => stop < series.startTime);
  return stopBefore ?? history.startTime;
}
