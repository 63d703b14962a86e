import { parseDuration, TimeError } from "../../api/kinds/time.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { MAX_TIMER_MS } from "../../client/helpers/time.js";
import { badRequest } from "../../server/errors.js";

/** Reads a duration in Go's format as whole milliseconds. Throws 400 if it is invalid or negative. */
export function parseDurationMs(text: string): number {
  const ms = resultOrError(TimeError, () => parseDuration(text));
  if (ms instanceof TimeError) throw badRequest(ms.message);
  if (ms < 0) throw badRequest(`time cannot move backwards: ${text}`);
  return Math.round(ms);
}

/** Parses a duration parameter, or returns undefined if it is absent. */
export const durationParameter = (query: URLSearchParams, name: string): number | undefined => {
  const text = query.get(name);
  return text ? parseDurationMs(text) : undefined;
};

/** Parses a duration for a timer, which would fire at once if its delay exceeded 24 days. */
export function timeoutParameter(query: URLSearchParams, name: string): number | undefined {
  const ms = durationParameter(query, name);
  return ms && Math.min(ms, MAX_TIMER_MS);
}

/** Parses `within` for a call that waits. Throws 400 if no timer supports the duration. */
export function withinParameter(query: URLSearchParams): number | undefined {
  const ms = durationParameter(query, "within");
  if (ms !== undefined && ms > MAX_TIMER_MS) throw badRequest("within must be 24 days at most");
  return ms;
}

/** Parses a boolean parameter, which defaults to false. */
export function booleanParameter(query: URLSearchParams, name: string): boolean {
  const text = query.get(name) || "false";
  if (text !== "true" && text !== "false") throw badRequest(`${name} must be true or false`);
  return text === "true";
}

/** Parses an integer parameter, or returns undefined if it is absent. */
export function integerParameter(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text && !/^\d{1,15}$/.test(text)) throw badRequest(`${name} must be a non-negative integer`);
  return text ? Number(text) : undefined;
}
