import {
  ApiError,
  alreadyExists,
  bareInternalError,
  conflict,
  customError,
  expired,
  notFound,
  OPTIMISTIC_LOCK_MESSAGE,
  type StatusDetails,
  shuttingDown,
  timeout,
  unauthorized,
} from "../errors.js";
import type { ErrorFault } from "./options.js";
import type { Selectable } from "./selection.js";

/**
 * An error response whose body is plain text instead of a Status. Some of kube-apiserver's request filters respond this
 * way.
 */
interface PlainTextError {
  readonly code: number;
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Source: apimachinery pkg/api/errors. */
const REASONS: Readonly<Record<number, string>> = {
  400: "BadRequest",
  401: "Unauthorized",
  403: "Forbidden",
  404: "NotFound",
  405: "MethodNotAllowed",
  406: "NotAcceptable",
  409: "Conflict",
  410: "Expired",
  413: "RequestEntityTooLarge",
  415: "UnsupportedMediaType",
  422: "Invalid",
  429: "TooManyRequests",
  500: "InternalError",
  503: "ServiceUnavailable",
  504: "Timeout",
};

/** Builds the error response that an injected fault sends to the client. */
export function createFaultError(
  { error: code, reason, message, retryAfter }: ErrorFault,
  request: Selectable,
): ApiError | PlainTextError {
  if (reason === undefined && message === undefined) {
    // Source: apiserver pkg/server/filters priority-and-fairness.go tooManyRequests
    if (code === 429)
      return {
        code,
        text: "Too many requests, please try again later.\n",
        headers: { "retry-after": String(retryAfter ?? 1) },
      };
    const error = defaultError(code, request);
    if (error) return retryAfter === undefined ? error : withRetry(error, retryAfter);
  }
  const details: StatusDetails | undefined = retryAfter === undefined ? undefined : { retryAfterSeconds: retryAfter };
  return customError(
    code,
    reason ?? REASONS[code] ?? "",
    message ?? `the server answered with the code ${code}, because a fault of mockube says so`,
    details,
  );
}

/** Returns the error that a real API server typically sends with this code, if there is one. */
function defaultError(code: number, { verb, group, resource, name }: Selectable): ApiError | undefined {
  const groupResource = { group, resource };
  switch (code) {
    case 401:
      return unauthorized();
    case 404:
      return notFound(groupResource, name);
    case 409:
      return verb === "create"
        ? alreadyExists(groupResource, name)
        : conflict(groupResource, name, OPTIMISTIC_LOCK_MESSAGE);
    case 410:
      return expired("The resourceVersion for the provided list is too old.");
    case 500:
      // etcd's error when it has no leader, which the API server passes on
      return bareInternalError("etcdserver: request timed out");
    case 503:
      return shuttingDown();
    case 504:
      return timeout("request did not complete within requested timeout - context deadline exceeded");
    default:
      return undefined;
  }
}

const withRetry = ({ status }: ApiError, seconds: number): ApiError =>
  new ApiError(
    { ...status, details: { ...status.details, retryAfterSeconds: seconds } },
    { "retry-after": String(seconds) },
  );
