/** Records why objects were waiting, so that the timeline can show past reasons. */

import type { ClusterSnapshot } from "../history/history.js";
import { isOutdated, type WaitReason } from "./reasons.js";
import { buildWorkloadModels, findWaitingKeys } from "./workloads.js";

export type WaitReasons = ReadonlyMap<string, WaitReason>;

/** The reasons that the server reported for the state at time `at`. */
export interface RecordedReasons {
  readonly at: number;
  readonly waitReasons: WaitReasons;
}

const MAX_RECORDS = 2000;
const NONE: WaitReasons = new Map();

/**
 * Appends a record. If the last record is for the same moment, it is replaced: the two differ only in countdowns such
 * as "next try in 20 s".
 */
export function appendReasons(
  records: readonly RecordedReasons[],
  record: RecordedReasons,
): readonly RecordedReasons[] {
  const earlier = records.at(-1)?.at === record.at ? records.slice(0, -1) : records;
  return [...earlier.slice(-MAX_RECORDS), record];
}

/** Returns the reasons that were last recorded at or before `moment`. */
export const recordedReasonsAt = (
  records: readonly RecordedReasons[],
  moment = Number.POSITIVE_INFINITY,
): WaitReasons => records.findLast(({ at }) => at <= moment)?.waitReasons ?? NONE;

export interface ShownReason extends Omit<WaitReason, "causes"> {
  /** Whether the objects have changed since the server reported this reason. */
  readonly isOld: boolean;
}

/**
 * Returns the wait reasons at `moment`, or the current ones if `moment` is undefined. A current reason that is outdated
 * stays visible until the server updates it. A past moment gets no update, so its outdated reasons are omitted.
 */
export function reasonsAt(
  records: readonly RecordedReasons[],
  snapshot: ClusterSnapshot,
  moment: number | undefined,
): ReadonlyMap<string, ShownReason> {
  const shown = new Map<string, ShownReason>();
  // A hidden page records nothing, so a record can be older than the end of its wait.
  const waiting =
    moment === undefined ? undefined : new Set(findWaitingKeys(buildWorkloadModels(snapshot, () => true)));
  for (const [key, reason] of recordedReasonsAt(records, moment)) {
    const isOld = isOutdated(reason, snapshot) || waiting?.has(key) === false;
    const { causes: _, ...stated } = reason;
    if (!isOld || moment === undefined) shown.set(key, { ...stated, isOld });
  }
  return shown;
}
