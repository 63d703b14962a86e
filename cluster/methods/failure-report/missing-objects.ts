import { escapeControlCharacters } from "../../../api/kinds/text.js";
import type { AuditEvent } from "../../../server/audit/policy.js";
import type { CallContext } from "../context/call-context.js";
import { describeRequest, isExistenceCheck } from "./refused-requests.js";

/** Each costs a search through the objects of its kind. */
const MAX_OBJECTS = 100;

const keyOf = ({ objectRef = {} }: AuditEvent): string =>
  [objectRef.apiGroup, objectRef.resource, objectRef.namespace, objectRef.name].join("/");

/** Returns the namespaces that now have an object with the name that the request asked for. */
function findNamespaces({ objectRef = {} }: AuditEvent, { kinds, informers }: CallContext): (string | undefined)[] {
  const { apiGroup = "", resource, name } = objectRef;
  const kind = kinds.stored.find((stored) => stored.group === apiGroup && stored.resource === resource);
  const objects = kind ? informers.informer(kind).list() : [];
  return objects.filter(({ metadata }) => metadata.name === name).map(({ metadata }) => metadata.namespace);
}

/**
 * Lists the client's 404s, latest first. Correct clients also get them before they create an object and after they have
 * deleted one, so an object that any request has reached is left out, and so is one that exists by now.
 */
export function describeMissingObjects(context: CallContext): string[] {
  const requests = context.recordedRequests().filter(({ objectRef }) => objectRef?.name);
  const reached = new Set(requests.filter(({ responseStatus }) => (responseStatus?.code ?? 0) < 400).map(keyOf));
  const missing = new Map<string, AuditEvent>();
  for (const event of requests.filter(isExistenceCheck).reverse())
    if (!reached.has(keyOf(event)) && !missing.has(keyOf(event))) missing.set(keyOf(event), event);

  return [...missing.values()].slice(0, MAX_OBJECTS).flatMap((event) => {
    const namespaces = findNamespaces(event, context);
    if (namespaces.includes(event.objectRef?.namespace)) return [];
    const hint = namespaces[0] ? `. There is one in namespace ${namespaces[0]}` : "";
    return escapeControlCharacters(`404 ${describeRequest(event)}${hint}`);
  });
}
