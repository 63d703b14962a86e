import { escapeControlCharacters } from "../../../api/kinds/text.js";
import type { AuditEvent } from "../../../server/audit/policy.js";
import { FAULT_ANNOTATION } from "../../../server/faults/requests.js";
import type { CallContext } from "../context/call-context.js";

const MAX_MESSAGE_LENGTH = 500;

/** Formats a request, such as `create deployments.apps/web in namespace shop by jane`. */
export function describeRequest({ verb, objectRef = {}, user, impersonatedUser }: AuditEvent): string {
  const { resource, apiGroup, name, subresource, namespace } = objectRef;
  const path = [apiGroup ? `${resource}.${apiGroup}` : resource, name, subresource].filter(Boolean).join("/");
  const username = (impersonatedUser ?? user).username ?? "an unauthenticated client";
  return `${verb} ${path}${namespace ? ` in namespace ${namespace}` : ""} by ${username}`;
}

export const isExistenceCheck = ({ verb, responseStatus }: AuditEvent): boolean =>
  responseStatus?.code === 404 && (verb === "get" || verb === "delete");

/**
 * Whether the error is one that correct clients routinely get, from existence checks, idempotent creates or expired
 * watches.
 */
const isRoutine = (event: AuditEvent): boolean =>
  isExistenceCheck(event) || event.responseStatus?.code === 410 || event.responseStatus?.reason === "AlreadyExists";

/** Explains a 404 that looks like a missing object, but means that the CRD has no such subresource. */
function explainMissingSubresource({ objectRef = {} }: AuditEvent, kinds: CallContext["kinds"]): string {
  const { apiGroup, apiVersion, resource, subresource } = objectRef;
  if (subresource !== "status") return "";
  const kind = kinds.all.find(
    (served) => served.group === apiGroup && served.version === apiVersion && served.resource === resource,
  );
  if (!kind || kind.schema.builtIn || kind.status) return "";
  return `. The CRD has no status subresource: add "subresources: {status: {}}" to its version ${apiVersion}`;
}

/**
 * Formats what follows the request in the report: the injected fault, the error message and a hint, if there are any.
 */
function describeFailure(event: AuditEvent, kinds: CallContext["kinds"]): string {
  const { code, message = "" } = event.responseStatus ?? {};
  const fault = event.annotations?.[FAULT_ANNOTATION];
  const truncated = message.length > MAX_MESSAGE_LENGTH ? `${message.slice(0, MAX_MESSAGE_LENGTH)} …` : message;

  let text = "";
  if (fault) text += ` (injected by ${fault})`;
  if (truncated) text += `: ${truncated}`;
  if (code === 404 && !fault) text += explainMissingSubresource(event, kinds);
  return text;
}

/** Lists the recorded requests that failed. Repeated failures are merged and show the latest message. */
export function describeRefusedRequests({ recordedRequests, kinds }: CallContext): string[] {
  const failures = new Map<string, { readonly text: string; readonly times: number }>();
  for (const event of recordedRequests()) {
    const { code = 0 } = event.responseStatus ?? {};
    const request = describeRequest(event);
    if (code < 400) {
      // The request has now succeeded, so do not report its earlier conflict.
      failures.delete(`409 ${request}`);
    } else if (!isRoutine(event)) {
      const key = `${code} ${request}`;
      const times = (failures.get(key)?.times ?? 0) + 1;
      failures.set(key, { text: describeFailure(event, kinds), times });
    }
  }
  return [...failures].map(([key, { text, times }]) =>
    escapeControlCharacters(`${key}${times > 1 ? `, ${times} times` : ""}${text}`),
  );
}
