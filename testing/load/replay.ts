/** Converts the writes in an audit log into requests. */
import type { Event as AuditEvent } from "../../api/kinds/schema/api/audit.v1.js";
import { serializeJson } from "../../api/machinery/exact.js";
import { parseJson } from "../../api/machinery/json.js";
import { isBuiltIn } from "../../cluster/manifests/groups.js";
import { UserError } from "../../host/user-error.js";
import { MAX_LINE_LENGTH, readLines } from "./log-lines.js";
import { type LoadRequest, MERGE_PATCH, STRATEGIC_PATCH } from "./request.js";

const METHODS: Readonly<Record<string, string>> = {
  create: "POST",
  update: "PUT",
  patch: "PATCH",
  delete: "DELETE",
  deletecollection: "DELETE",
};
/**
 * Matches the user names of the control plane. Their writes are not replayed, because the target cluster's own
 * components make them again.
 */
const CONTROL_PLANE =
  /^system:(serviceaccount:kube-system:|node:|kube-|apiserver$|aggregator$|cloud-controller-manager$)/;
/** Subresources that cannot be replayed, because the log contains neither streams nor tokens. */
const UNPLAYABLE = new Set(["exec", "attach", "portforward", "proxy", "token"]);
/** Reviews are POST requests that change nothing. */
const REVIEWS = /reviews$/;
/** Matches the log line of a write, so that other lines need not be parsed. */
const WRITE = /"verb":\s*"(?:create|update|patch|delete|deletecollection)"/;

export interface ReplayCounts {
  /** The number of writes that can be replayed. */
  playable: number;
  /** The number of writes that cannot be replayed, because the log lacks their bodies. */
  incomplete: number;
}

/** Yields the requests of an audit log. A `speed` of 10 replays it ten times as fast. */
export async function* replay(
  file: string,
  speed: number,
  counts: ReplayCounts,
  signal: AbortSignal,
): AsyncGenerator<LoadRequest, void> {
  let firstEventTime: number | undefined;
  for await (const event of readPlayableEvents(file, signal)) {
    const time = Date.parse(event.requestReceivedTimestamp ?? "");
    firstEventTime ??= time;
    const request = toRequest(event, Math.max(0, time - firstEventTime) / speed);
    if (request) {
      counts.playable++;
      yield request;
    } else {
      counts.incomplete++;
    }
  }
}

/** Yields the events of the writes to replay. Throws a UserError if the file is not an audit log. */
async function* readPlayableEvents(file: string, signal: AbortSignal): AsyncGenerator<AuditEvent, void> {
  let lineNumber = 0;
  let hasText = false;
  let hasEvents = false;
  for await (const rawLine of readLines(file, signal)) {
    lineNumber++;
    // `trim` also removes the byte order marks that concatenated files can contain.
    const line = rawLine.trim();
    if (!line) continue;
    hasText = true;
    hasEvents ||= line.includes('"requestURI"');
    if (line.startsWith("{") && !WRITE.test(line)) continue;

    if (rawLine.length > MAX_LINE_LENGTH)
      throw new UserError(
        `${file}, line ${lineNumber}: this line has more than ${MAX_LINE_LENGTH / 1e6} million characters`,
      );
    const event = parseEvent(line);
    if (!event) throw new UserError(`${file}, line ${lineNumber}: not a JSON audit event`);
    if (isPlayable(event)) yield event;
  }
  if (hasText && !hasEvents && !signal.aborted) throw new UserError(`${file}: this file contains no audit events`);
}

function parseEvent(line: string): AuditEvent | undefined {
  try {
    const event = parseJson(line) as AuditEvent;
    return event.kind === "Event" && typeof event.requestURI === "string" && event.user ? event : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a client other than the control plane has changed something with this request. */
export function isPlayable({ stage, verb, objectRef, responseStatus, requestURI, user }: AuditEvent): boolean {
  const { resource = "", subresource = "" } = objectRef ?? {};
  return (
    stage === "ResponseComplete" &&
    Object.hasOwn(METHODS, verb) &&
    /^\/apis?\//.test(requestURI) &&
    resource !== "" &&
    (responseStatus?.code ?? 0) < 300 &&
    !/[?&]dryRun=/.test(requestURI) &&
    !UNPLAYABLE.has(subresource) &&
    !REVIEWS.test(resource) &&
    !CONTROL_PLANE.test(user.username ?? "")
  );
}

// biome-ignore lint/suspicious/noExplicitAny: objects of any kind
type ReplayBody = any;

/** Converts an audit event to a request. Returns undefined if the event lacks the request body. */
export function toRequest(event: AuditEvent, sendAtMs: number): LoadRequest | undefined {
  const { verb, requestURI, objectRef = {}, requestObject, responseObject } = event;
  const {
    resource = "",
    subresource,
    namespace,
    name = (responseObject as ReplayBody)?.metadata?.name ?? "",
  } = objectRef;
  const isRemoval = METHODS[verb] === "DELETE";
  if (!isRemoval && (requestObject === undefined || requestObject === null)) return undefined;

  const isObjectCreate = verb === "create" && !subresource;
  const [urlPath] = requestURI.split("?");
  // A create is sent to the collection, so its URL lacks the object's name.
  const targetPath = isObjectCreate ? `${urlPath}/${encodeURIComponent(name)}` : urlPath;
  return {
    sendAtMs,
    verb,
    resource: subresource ? `${resource}/${subresource}` : resource,
    method: METHODS[verb],
    path: requestURI,
    contentType: contentType(event),
    body: requestBody(event, isObjectCreate ? name : undefined),
    objectPath: subresource ? targetPath.slice(0, -`/${subresource}`.length) : targetPath,
    // The audit log reports a Namespace's own name as its namespace.
    namespace: resource === "namespaces" ? undefined : namespace,
    // Count updates and patches too, because a server-side apply can create an object.
    creates: !isRemoval && !subresource,
  };
}

/** `createdName` is the name of the new object, if the request is a create. */
function requestBody({ verb, requestObject }: AuditEvent, createdName: string | undefined): string | undefined {
  if (!requestObject) return undefined;
  const body = METHODS[verb] === "DELETE" ? deleteOptions(requestObject) : portableBody(requestObject, createdName);
  return serializeJson(body).text;
}

function contentType(event: AuditEvent): string | undefined {
  if (event.verb === "patch") return patchType(event);
  return event.requestObject ? "application/json" : undefined;
}

/** Infers the patch type, which the log omits, from the body and query parameters. */
function patchType({ requestObject, requestURI, objectRef }: AuditEvent): string {
  const patch = requestObject as ReplayBody;
  if (Array.isArray(patch)) return "application/json-patch+json";
  if (patch.apiVersion && patch.kind && /[?&]fieldManager=/.test(requestURI)) return "application/apply-patch+yaml";
  return isBuiltIn(objectRef?.apiGroup ? `${objectRef.apiGroup}/v1` : "v1") ? STRATEGIC_PATCH : MERGE_PATCH;
}

/**
 * Makes logged DeleteOptions replayable. Replaces their internal apiVersion, and drops the preconditions, which refer
 * to UIDs of the recorded cluster.
 */
const deleteOptions = ({ preconditions: _, ...options }: ReplayBody): ReplayBody => ({ ...options, apiVersion: "v1" });

/**
 * Removes the fields that are specific to the recorded cluster. For a create, pass the `name` that the object got
 * there. With `generateName` it would otherwise get a different name, and later requests would not find it.
 */
function portableBody(body: ReplayBody, name?: string): ReplayBody {
  if (Array.isArray(body) || !body.metadata) return body;
  const { uid, resourceVersion, ...metadata } = body.metadata;
  return { ...body, metadata: name ? { ...metadata, name } : metadata };
}
