/** Limits how long a write may wait for webhooks or other servers. */
import { parseDuration } from "../../../api/kinds/time.js";
import { ApiError, type Status, timeout } from "../../errors.js";

/** Source: handlers.requestTimeoutUpperBound. */
const MAX_TIMEOUT_MS = 34_000;

/**
 * Upstream's timeout filter sends this Status without kind and apiVersion. Source: apiserver
 * pkg/server/filters/timeout.go.
 */
const TIMEOUT_STATUS = {
  metadata: {},
  status: "Failure",
  message: "Timeout: request did not complete within the allotted timeout",
  reason: "Timeout",
  details: {},
  code: 504,
} as unknown as Status;

/**
 * Computes a request's deadline from its `timeout` parameter, which must have been validated. A missing or zero timeout
 * gives the maximum.
 */
export function getRequestDeadline(query: URLSearchParams): RequestDeadline {
  const input = query.get("timeout");
  const ms = (input && parseDuration(input)) || Number.POSITIVE_INFINITY;
  if (ms < MAX_TIMEOUT_MS)
    return { expiresAt: performance.now() + ms, timeoutError: () => new ApiError(TIMEOUT_STATUS) };
  return {
    expiresAt: performance.now() + MAX_TIMEOUT_MS,
    timeoutError: () => timeout("request did not complete within requested timeout - context deadline exceeded"),
  };
}

/** A request's deadline in `performance.now()` time, and the error to return when it passes. */
export interface RequestDeadline {
  readonly expiresAt: number;
  timeoutError(): Error;
}
