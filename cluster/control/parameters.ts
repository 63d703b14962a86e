/** Reads the parameters of a request. */
import { parseDuration, TimeError } from "../../api/kinds/time.js";
import { badRequest } from "../../server/errors.js";

/** Reads a duration in Go's format as whole milliseconds. Throws 400 if it is invalid or negative. */
export function parseDurationMs(text: string): number {
  try {
    const ms = parseDuration(text);
    if (ms < 0) throw badRequest(`time cannot move backwards: ${text}`);
    return Math.round(ms);
  } catch (error) {
    if (error instanceof TimeError) throw badRequest(error.message);
    throw error;
  }
}

/** Undefined if the parameter is absent. */
export const durationParameter = (query: URLSearchParams, name: string): number | undefined => {
  const text = query.get(name);
  return text ? parseDurationMs(text) : undefined;
};
