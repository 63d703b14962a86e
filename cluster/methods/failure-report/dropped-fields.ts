import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { IGNORED_STATUS_ANNOTATION, PRUNED_FIELDS_ANNOTATION } from "../../../server/audit/diagnosis.js";
import type { CallContext } from "../context/call-context.js";
import { describeRequest } from "./refused-requests.js";

/** Describes the successful writes of custom objects in which the server pruned fields or ignored the status. */
export function describeDroppedFields({ recordedRequests }: Pick<CallContext, "recordedRequests">): string[] {
  const entries = new Map<string, string>();
  for (const event of recordedRequests()) {
    const { verb, annotations = {}, objectRef = {}, responseStatus } = event;
    if ((responseStatus?.code ?? 0) >= 400 || verb === "get") continue;
    const { apiGroup, apiVersion, resource, namespace, name, subresource } = objectRef;
    const { [PRUNED_FIELDS_ANNOTATION]: pruned, [IGNORED_STATUS_ANNOTATION]: ignored } = annotations;

    // This key omits the object's name, so that the same pruned fields are reported only once per resource type.
    if (pruned)
      entries.set(
        `pruned ${resource}.${apiGroup} ${pruned}`,
        `${describeRequest(event)}: the API server pruned ${pruned}, which the CRD's schema for ${apiVersion} does not declare`,
      );

    const statusKey = `status ${resource}.${apiGroup} ${namespace}/${name}`;
    // Some clients send the status to both the main endpoint and /status. If a write to /status follows, do not report
    // the ignored status.
    if (subresource === "status") entries.delete(statusKey);
    if (ignored)
      entries.set(
        statusKey,
        `${describeRequest(event)}: the API server ignored ${ignored}, because the CRD has a status subresource. Write the status to ${resource}/status`,
      );
  }
  return [...entries.values()].map((entry) => escapeControlCharacters(entry));
}
