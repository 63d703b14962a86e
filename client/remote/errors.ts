/**
 * Converts failed responses to errors, as client-go does. Sources: client-go rest/request.go transformResponse,
 * errors.NewGenericServerResponse.
 */

import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { ApiError, qualifiedResource, type Status } from "../../server/errors.js";
import { responseErrorText } from "../../server/webhooks/status.js";
import type { ResourceRef } from "../client.js";

/** How much of an unexpected response body is kept in the error's details. */
const MAX_BODY_LENGTH = 2048;

/** The request details that error messages include. */
export interface RequestSubject {
  readonly method: string;
  readonly ref: ResourceRef;
  readonly name?: string;
}

/** A fully received response. */
export interface ReceivedResponse {
  readonly code: number;
  /** The Content-Type. */
  readonly type?: string;
  readonly text: string;
  /** The header Retry-After, in seconds. */
  readonly retryAfterSeconds?: number;
}

/**
 * A response that probably did not come from the API server, such as a gateway's error page or a truncated body. Unlike
 * in client-go, the error's `reason` field is empty, so that callers never mistake a gateway's 404 for NotFound or its
 * 409 for a conflict.
 */
class UnexpectedResponse extends ApiError {}

/**
 * Whether the API server itself rejected the request. False for network errors, overload, server failures and expired
 * credentials.
 */
export const isRejectedByServer = (error: unknown): boolean =>
  hasServerStatus(error) && error.code < 500 && error.code !== 401 && error.code !== 429;

/** Whether the error is a Status that the server has sent, and not a network error or a gateway's response. */
export const hasServerStatus = (error: unknown): error is ApiError =>
  error instanceof ApiError && !(error instanceof UnexpectedResponse);

/**
 * Converts a failed response to an ApiError with the server's Status, or else to an UnexpectedResponse with client-go's
 * message.
 */
export function errorFromResponse(
  { code, type, text, retryAfterSeconds: retryAfter }: ReceivedResponse,
  { method, ref, name = "" }: RequestSubject,
): ApiError {
  const status = parseStatus(text);
  if (status) return new ApiError({ ...status, code: status.code ?? code });
  const { group, resource } = ref;
  const requestSummary = [method.toLowerCase(), qualifiedResource(ref), name].filter(Boolean).join(" ");
  return new UnexpectedResponse({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: responseErrorText(code, type, text, requestSummary),
    reason: "",
    details: {
      ...(name && { name }),
      ...(group && { group }),
      kind: resource,
      causes: [{ reason: "UnexpectedServerResponse", message: text.slice(0, MAX_BODY_LENGTH).trim() }],
      ...(retryAfter && { retryAfterSeconds: retryAfter }),
    },
    code,
  });
}

function parseStatus(text: string): Status | undefined {
  const value = unlessThrows(() => JSON.parse(text) as Partial<Status> | null);
  return value?.kind === "Status" && value.status === "Failure" ? ({ metadata: {}, ...value } as Status) : undefined;
}
