/**
 * Decides which faults can hit one request together, and in which order they apply. HTTP requests and in-process
 * clients share these rules.
 */
import { commitsFirst, parseDelay, type RequestFault } from "./options.js";

/**
 * When a fault applies: to the request before it is served, to the data that a read or watch gets, or to the response
 * to a stored write.
 */
export type FaultStage = "request" | "data" | "response";

export function stageOf(fault: RequestFault): FaultStage {
  if (commitsFirst(fault)) return "response";
  return (fault.watch ?? fault.lag ?? fault.stale) === undefined ? "request" : "data";
}

/** Whether the client gets an error or a reset instead of the response. */
export const replacesResponse = ({ error, reset }: RequestFault): boolean => error !== undefined || reset === true;

const endsWatch = ({ watch }: RequestFault): boolean => watch === "cut" || watch === "gone";

const preventsServing = (fault: RequestFault): boolean => replacesResponse(fault) && !commitsFirst(fault);

/** A request is hit by at most one fault of each group. It can fail in only one way, so all failures share a group. */
function groupOf(fault: RequestFault): string {
  if (replacesResponse(fault) || endsWatch(fault)) return "failure";
  if (fault.hold) return "hold";
  if (fault.lag !== undefined) return "lag";
  if (fault.stale !== undefined) return "stale";
  return fault.watch ?? "delay";
}

/** Whether `other` has nothing to act on, because `fault` keeps the request from being served. */
export const preempts = (fault: RequestFault, other: RequestFault): boolean =>
  preventsServing(fault) && stageOf(other) !== "request";

/** Whether a request that `earlier` has hit is hidden from a fault that was added later. */
export const excludes = (earlier: RequestFault, later: RequestFault): boolean =>
  groupOf(earlier) === groupOf(later) ||
  preempts(earlier, later) ||
  (endsWatch(earlier) && stageOf(later) === "data") ||
  // A hold promises that the write is stored.
  (earlier.hold === true && preventsServing(later));

/** Returns how long these faults delay a request, or undefined if none does. A failure or a hold can have a delay too. */
export function totalDelayMs(faults: readonly RequestFault[]): number | undefined {
  const delays = faults.flatMap(({ delay }) => (delay === undefined ? [] : [parseDelay(delay)]));
  return delays.length === 0 ? undefined : delays.reduce((sum, ms) => sum + ms);
}
