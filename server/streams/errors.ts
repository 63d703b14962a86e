/** Translates kubelet errors into API server responses. */

import { publicMessage } from "../../api/machinery/engine-errors.js";
import { ApiError, badRequest, customError, internalError } from "../errors.js";
import type { StreamCall } from "./call.js";

/**
 * Converts a kubelet's error for a log request to the API server's error. Source: generic/rest
 * GenericHttpResponseChecker.
 */
export function toLogError(error: unknown, pod: string): ApiError {
  if (error instanceof ApiError) return error;
  const { status = 500 } = error as { status?: number };
  if (status === 400) return badRequest(publicMessage(error));
  if (status !== 404) return internalError(publicMessage(error));
  return customError(404, "NotFound", `the server could not find the requested resource ( pods/log ${pod})`, {
    name: pod,
    kind: "pods/log",
  });
}

/** Sends a kubelet's plain-text error, which the API server passes through unchanged for upgrade requests. */
export function sendKubeletError({ reply }: StreamCall, code: number, text: string): void {
  reply.code(code).header("content-type", "text/plain; charset=utf-8").send(text);
}
