import { status } from "../../../api/grpc/server.js";
import { publicMessage } from "../../../api/machinery/engine-errors.js";
import { shorten } from "../../../api/machinery/shorten.js";
import { ApiError } from "../../../server/errors.js";

/** Maps a Status's HTTP code to a gRPC code. Ambiguous HTTP codes are mapped by reason. */
const CODES: Readonly<Record<string, number>> = {
  400: status.INVALID_ARGUMENT,
  401: status.UNAUTHENTICATED,
  403: status.PERMISSION_DENIED,
  404: status.NOT_FOUND,
  409: status.ABORTED,
  AlreadyExists: status.ALREADY_EXISTS,
  422: status.INVALID_ARGUMENT,
  429: status.RESOURCE_EXHAUSTED,
  501: status.UNIMPLEMENTED,
  503: status.UNAVAILABLE,
  504: status.DEADLINE_EXCEEDED,
};

/** Error messages are truncated to this length, because gRPC sends them in a header of limited size. */
const MAX_MESSAGE_LENGTH = 4000;

/** Converts an error to a gRPC status code and message. */
export function toGrpcError(error: unknown): { readonly code: number; readonly details: string } {
  const message = publicMessage(error);
  const code = error instanceof ApiError ? (CODES[error.reason] ?? CODES[error.code]) : undefined;
  return {
    code: code ?? status.INTERNAL,
    details: shorten(message, MAX_MESSAGE_LENGTH),
  };
}
