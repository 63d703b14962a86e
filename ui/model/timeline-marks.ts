/** The marks on the time slider. Pure. */

import type { ClusterHistory } from "../history/history.js";
import type { ObjectSummary } from "../history/summary.js";
import { nodeProblem } from "./nodes.js";
import { displayStateOf } from "./pods.js";

/** The maximum number of marks. Any more would blur into a solid line. */
export const MAX_MARKS = 60;

export interface SliderMark {
  /** The slider position, as an index into the times from `timelineStops`. One past the last index is the live view. */
  readonly position: number;
  /** The name of an object that started failing at this position. */
  readonly failedObjectName?: string;
}

function isFailing(object: ObjectSummary | undefined): boolean {
  if (object?.kind === "Pod") return displayStateOf(object) === "failing";
  if (object?.kind === "Node") return Boolean(nodeProblem(object));
  return object?.kind === "PersistentVolumeClaim" && object.status === "Lost";
}

/** Maps slider positions to the name of the first object that began to fail there. `stops` has each position's time. */
export function findFailures(
  { oldestSnapshot, changes }: ClusterHistory,
  stops: readonly number[],
  isShown: (namespace: string) => boolean,
): ReadonlyMap<number, string> {
  const failures = new Map<number, string>();
  const failing = new Map<string, boolean>();
  let position = 0;
  for (const { at, key, now: object } of changes) {
    // Move to the first slider position that shows this change.
    while (position < stops.length && (stops[position] as number) < at) position++;
    const wasFailing = failing.get(key) ?? isFailing(oldestSnapshot.get(key));
    const isFailingNow = isFailing(object);
    if (isFailingNow === wasFailing) continue;
    failing.set(key, isFailingNow);

    if (!object || !isFailingNow) continue;
    if (isShown(object.namespace) && !failures.has(position)) failures.set(position, object.name);
  }
  return failures;
}

/**
 * Creates a slider mark for each change. If there are more than MAX_MARKS changes, adjacent ones share a mark, which
 * shows the first failure among them.
 */
export function buildMarks(changeCount: number, failures: ReadonlyMap<number, string>): readonly SliderMark[] {
  const marks = new Map<number, SliderMark>();
  for (let position = 1; position <= changeCount; position++) {
    const slot = Math.ceil((position * MAX_MARKS) / changeCount);
    if (!marks.get(slot)?.failedObjectName) marks.set(slot, { position, failedObjectName: failures.get(position) });
  }
  return [...marks.values()];
}
