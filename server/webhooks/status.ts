/**
 * client-go's errors for responses without a 2xx code. Sources: client-go rest/request.go newUnstructuredResponseError,
 * Result.Error; errors.NewGenericServerResponse.
 */
import { quote } from "../../api/machinery/field.js";

const MESSAGES_BY_CODE: Readonly<Record<number, string>> = {
  400: "the server rejected our request for an unknown reason",
  401: "the server has asked for the client to provide credentials",
  404: "the server could not find the requested resource",
  405: "the server does not allow this method on the requested resource",
  409: "the server reported a conflict",
  422: "the server rejected our request due to an error in our request",
  429: "the server has received too many requests and has asked us to try again later",
  503: "the server is currently unable to handle the request",
  504: "the server was unable to return a response in the time allotted, but may still be processing the request",
};

/** The maximum length of a body in an error. */
const MAX_BODY_LENGTH = 2048;

/** Extracts the message from a failure Status. Returns undefined for any other body. */
function statusMessage(body: string): string | undefined {
  try {
    const { kind, apiVersion, status, message } = JSON.parse(body) as Record<string, unknown>;
    return kind === "Status" && apiVersion === "v1" && status === "Failure" ? String(message ?? "") : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Builds client-go's message for a failed response. `type` is the Content-Type. `about` describes the request, such as
 * `get pods.metrics.k8s.io`.
 */
export function responseErrorText(code: number, type: string | undefined, body: string, about?: string): string {
  const message = statusMessage(body);
  if (message !== undefined) return message;
  return about === undefined ? genericMessage(code, type, body) : `${genericMessage(code, type, body)} (${about})`;
}

function genericMessage(code: number, type: string | undefined, body: string): string {
  const bodyText = !type || type.startsWith("text/") ? body.slice(0, MAX_BODY_LENGTH).trim() : "unknown";
  if (code === 403 || code === 415) return bodyText;
  if (code === 406)
    return bodyText === "" || bodyText === "unknown"
      ? "the server was unable to respond with a content type that the client supports"
      : bodyText;
  const standardText = MESSAGES_BY_CODE[code];
  if (standardText) return standardText;
  return code >= 500
    ? `an error on the server (${quote(bodyText)}) has prevented the request from succeeding`
    : `the server responded with the status code ${code} but did not return more information`;
}
