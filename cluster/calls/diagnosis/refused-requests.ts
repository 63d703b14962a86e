import { oneLine } from "../../../api/kinds/text.js";
import type { AuditEvent } from "../../../server/audit/index.js";
import { FAULT_ANNOTATION } from "../../../server/faults/requests.js";
import type { CallContext } from "../context.js";

const MAX_MESSAGE_LENGTH = 500;

/** Formats a request, such as `create deployments.apps/web in namespace shop by jane`. */
export function describeRequest({ verb, objectRef = {}, user, impersonatedUser }: AuditEvent): string {
  const { resource, apiGroup, name, subresource, namespace } = objectRef;
  const path = [apiGroup ? `${resource}.${apiGroup}` : resource, name, subresource].filter(Boolean).join("/");
  const username = (impersonatedUser ?? user).username ?? "an unauthenticated client";
  return `${verb} ${path}${namespace ? ` in namespace ${namespace}` : ""} by ${username}`;
}

/**
 * Whether the error is one that correct clients routinely get, from existence checks, idempotent creates or expired
 * watches.
 */
const isRoutine = ({ verb, responseStatus }: AuditEvent): boolean =>
  (responseStatus?.code === 404 && (verb === "get" || verb === "delete")) ||
  responseStatus?.code === 410 ||
  responseStatus?.reason === "AlreadyExists";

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

/** Lists the recorded requests that failed. Repeated failures are merged and show the latest message. */
export function describeRefusedRequests({ recordedRequests, kinds }: CallContext): string[] {
  const failures = new Map<string, { readonly text: string; readonly times: number }>();
  for (const event of recordedRequests()) {
    const { code = 0, message = "" } = event.responseStatus ?? {};
    const request = describeRequest(event);
    // If the same request later succeeds, do not report its earlier conflict.
    if (code < 400) failures.delete(`409 ${request}`);
    if (code < 400 || isRoutine(event)) continue;
    const key = `${code} ${request}`;
    const fault = event.annotations?.[FAULT_ANNOTATION];
    const truncated = message.length > MAX_MESSAGE_LENGTH ? `${message.slice(0, MAX_MESSAGE_LENGTH)} …` : message;
    const hint = code === 404 && !fault ? explainMissingSubresource(event, kinds) : "";
    const text = `${fault ? ` (injected by ${fault})` : ""}${truncated && `: ${truncated}`}${hint}`;
    failures.set(key, { text, times: (failures.get(key)?.times ?? 0) + 1 });
  }
  return [...failures].map(([key, { text, times }]) => oneLine(`${key}${times > 1 ? `, ${times} times` : ""}${text}`));
}
