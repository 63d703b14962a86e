/**
 * Applies injected faults to HTTP requests. A fault can delay a request, answer with an error, reset the connection, or
 * serve a `stale` revision. With `committed`, the request is executed first, and only its response is affected. A watch
 * can be "cut" (reset), "gone" (ended as too old) or "silent" (its events are held back), or can lag. A "hit" is one
 * application of a fault.
 */
import type { Socket } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Kind } from "../../api/kinds/kind.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { succeeds } from "../../api/machinery/unless-throws.js";
import { getAuthorizerAttributes } from "../auth/attributes.js";
import type { ResourceAttributes } from "../auth/authorizer.js";
import { replacesResponse, totalDelayMs } from "../faults/combine.js";
import { createFaultError } from "../faults/errors.js";
import { type ErrorFault, parseDelay } from "../faults/options.js";
import {
  describeHit,
  FAULT_ANNOTATION,
  type FaultTarget,
  hitsAt,
  type OpenWatch,
  type RequestFaults,
  type TriggeredRequestFault,
} from "../faults/requests.js";
import { createStaleStore } from "../faults/stale.js";
import type { RequestContext } from "../pipeline/contracts/types.js";
import { booleanParameter } from "../transport/query-parameters.js";
import type { StreamClock } from "../transport/stream-clock.js";
import { auditObject } from "./audit.js";
import { decodeBody } from "./body.js";
import type { DelayedOutput } from "./delayed-output.js";
import type { DispatchServices, ResourceRequest } from "./handlers/call.js";
import type { ListQuery } from "./query.js";

/** Serves a resource request, applying the faults that it triggers. Throws ApiErrors. */
export async function serveWithFaults(
  faults: RequestFaults,
  server: DispatchServices,
  resourceRequest: ResourceRequest,
  serve: (server: DispatchServices) => Promise<void>,
): Promise<void> {
  const { path, request, reply } = resourceRequest;
  const { kinds } = server.services;
  let target = getFaultTarget(resourceRequest);
  // The path of a create request has no object name, so read it from the body.
  if (target.verb === "create" && target.name === "") {
    const kind = kinds.find(path.group, path.version, path.resource);
    if (kind) target = { ...target, name: await auditBodyAndReadName(request, kind, kinds.release) };
  }

  const hits = faults.trigger(target);
  if (hits.length === 0) return serve(server);

  const triggerLateFaults = faults.triggerLater(target);
  const requestHits = hitsAt("request", hits);
  annotateFaults(request, requestHits);
  if (!(await delayRequest(requestHits, server, reply))) {
    // The client has left, so only the delays have had an effect.
    for (const hit of hits) if (!requestHits.includes(hit) || hit.effect.fault.delay === undefined) hit.undo();
    return void reply.hijack();
  }
  if (failRequest(requestHits, target, reply)) return;

  const responseHits = hitsAt("response", hits);
  if (responseHits.length === 0) return serve(withDataFaults(server, request, [...hits, ...triggerLateFaults()]));

  const response = await bufferResponse(reply, () => serve(server), responseHits);
  // The response was streamed, so the faults cannot apply.
  if (!response) return;
  for (const hit of responseHits) hit.confirm();
  annotateFaults(request, hits);
  if (!(await delayRequest(responseHits, server, reply))) return void reply.hijack();
  if (!failRequest(responseHits, target, reply)) response.send();
}

/** Returns the services with which a read or watch is served under these faults. */
function withDataFaults(
  server: DispatchServices,
  request: FastifyRequest,
  triggeredFaults: readonly TriggeredRequestFault[],
): DispatchServices {
  const stale = triggeredFaults.find(({ effect }) => effect.fault.stale !== undefined);
  if (!stale) return { ...server, triggeredFaults };
  annotateFaults(request, triggeredFaults);
  const store = createStaleStore(server.services.store, stale.effect.revision);
  return { ...server, services: { ...server.services, store }, triggeredFaults, resumeStaleWatch: store.resume };
}

/** Waits for the holds and delays among these faults. Returns false if the client has disconnected meanwhile. */
async function delayRequest(
  hits: readonly TriggeredRequestFault[],
  { clock, services: { waitExternal } }: DispatchServices,
  reply: FastifyReply,
): Promise<boolean> {
  const hold = hits.find(({ effect }) => effect.fault.hold);
  if (hold) {
    await hold.effect.ended;
    if (reply.raw.destroyed) return false;
  }
  const delayMs = totalDelayMs(hits.map(({ effect }) => effect.fault));
  if (delayMs === undefined) return true;
  const wait = (): Promise<boolean> => pause(clock, delayMs, reply);
  return waitExternal ? waitExternal(wait) : wait();
}

/** Responds with an error or resets the connection, if one of these faults says so. Returns whether it did. */
function failRequest(hits: readonly TriggeredRequestFault[], target: FaultTarget, reply: FastifyReply): boolean {
  const fault = hits.map(({ effect }) => effect.fault).find(replacesResponse);
  if (!fault) return false;
  if (fault.error !== undefined) sendFaultError(fault, target, reply);
  else resetConnection(reply.hijack().request.raw.socket);
  return true;
}

const DECODE_ONLY_CONTEXT: RequestContext = {
  user: { name: "", groups: [] },
  userAgent: "",
  fieldManager: "",
  dryRun: false,
  fieldValidation: "Ignore",
  warn: () => {},
};

/**
 * Reads the object's name from the body of a create request. The object is audited here, because a fault may keep the
 * handler from running.
 */
async function auditBodyAndReadName(request: FastifyRequest, kind: Kind, release: Release): Promise<string> {
  try {
    const object = await decodeBody(request, kind.schema, kind, DECODE_ONLY_CONTEXT, { release });
    auditObject(request, kind, object, release);
    return object.metadata.name ?? "";
  } catch {
    // The handler reports an invalid body.
    return "";
  }
}

/** Builds the attributes of a request that faults are matched against. */
export function getFaultTarget({ user, path, query, request }: ResourceRequest): FaultTarget {
  const attributes = getAuthorizerAttributes(
    user,
    request.method,
    "",
    { type: "resource", path },
    query,
  ) as ResourceAttributes;
  // Whether a cache may answer the request. That applies to any request with a resourceVersion, and to a watch without
  // `sendInitialEvents`.
  const allowsCachedRead =
    Boolean(query.get("resourceVersion")) ||
    (attributes.verb === "watch" && booleanParameter(query, "sendInitialEvents") !== true);
  return { ...attributes, version: path.version, user: user.name, allowsCachedRead };
}

/** Returns how long these faults hold back a watch's events. */
const watchDelayOf = (hits: readonly TriggeredRequestFault[]): number =>
  Math.max(
    0,
    ...hits.map(({ effect: { fault } }) =>
      fault.watch === "silent" ? Number.POSITIVE_INFINITY : parseDelay(fault.lag ?? 0),
    ),
  );

/**
 * Returns the delay of a watch's first events. They are held back only if the watch resumes from a resourceVersion. A
 * new watch first gets its initial state, so that the client can sync.
 */
export const initialWatchDelay = (
  hits: readonly TriggeredRequestFault[],
  { resourceVersion, sendInitialEvents }: ListQuery,
): number => (sendInitialEvents || ["", "0"].includes(resourceVersion) ? 0 : watchDelayOf(hits));

/** Registers an open watch, so that faults can hit it. Returns a function that unregisters it. */
export function registerWatch(
  {
    faults,
    triggeredFaults = [],
    resumeStaleWatch,
  }: Pick<DispatchServices, "faults" | "triggeredFaults" | "resumeStaleWatch">,
  request: FastifyRequest,
  target: () => FaultTarget,
  output: DelayedOutput,
  onGone: () => void,
): () => void {
  /** The faults that have hit this watch, and have not ended. */
  let activeFaults = [...triggeredFaults];
  const watch: OpenWatch = {
    get target() {
      return target();
    },
    applyFault(triggered) {
      if (!activeFaults.includes(triggered)) activeFaults.push(triggered);
      annotateFaults(request, activeFaults);
      const { fault } = triggered.effect;
      if (fault.watch === "cut") return resetConnection(request.raw.socket);
      if (fault.watch === "gone") return onGone();
      output.setDelay(watchDelayOf(activeFaults));
    },
    onFaultEnded(id) {
      const ended = activeFaults.find((hit) => hit.id === id);
      if (!ended) return;
      activeFaults = activeFaults.filter((hit) => hit !== ended);
      output.setDelay(watchDelayOf(activeFaults));
      if (ended.effect.fault.stale === undefined) return;
      // Resuming fails if the events that the watch missed have been compacted. End the watch as too old.
      if (!succeeds(() => resumeStaleWatch?.())) onGone();
    },
  };
  const unregister = faults?.registerWatch(watch, triggeredFaults);
  return () => unregister?.();
}

/** Writes the faults into the audit log. */
function annotateFaults(request: FastifyRequest, hits: readonly TriggeredRequestFault[]): void {
  if (hits.length > 0) request.audit?.annotate(FAULT_ANNOTATION, hits.map(describeHit).join("; "));
}

/**
 * Serves a request, but intercepts `reply.send` to hold back the response. If the handler throws or streams its
 * response, the faults cannot apply, and are not counted as triggered.
 */
async function bufferResponse(
  reply: FastifyReply,
  serve: () => Promise<void>,
  hits: readonly TriggeredRequestFault[],
): Promise<{ send(): void } | undefined> {
  const { send } = reply;
  const originalHeaderNames = new Set(Object.keys(reply.getHeaders()));
  let body: { readonly payload: unknown } | undefined;
  reply.send = (payload) => {
    body = { payload };
    return reply;
  };
  try {
    await serve();
  } catch (error) {
    for (const hit of hits) hit.undo();
    throw error;
  } finally {
    reply.send = send;
  }

  if (!body) {
    for (const hit of hits) hit.undo();
    return undefined;
  }

  // Hold back the handler's headers too, so that they do not appear in a fault's error response.
  const { payload } = body;
  const addedHeaders = Object.entries(reply.getHeaders()).filter(([name]) => !originalHeaderNames.has(name));
  for (const [name] of addedHeaders) reply.removeHeader(name);
  return {
    send() {
      for (const [name, value] of addedHeaders) reply.header(name, value);
      reply.send(payload);
    },
  };
}

/** Delays a request. Returns false if the client disconnects first. The request is then cancelled, as upstream. */
async function pause(clock: StreamClock, ms: number, { raw }: FastifyReply): Promise<boolean> {
  if (raw.destroyed) return false;
  return new Promise((resolve) => {
    const onGone = (): void => {
      clock.clearTimeout(timer);
      resolve(false);
    };
    const timer = clock.setTimeout(() => {
      raw.off("close", onGone);
      resolve(true);
    }, ms);
    raw.once("close", onGone);
  });
}

function sendFaultError(fault: ErrorFault, target: FaultTarget, reply: FastifyReply): void {
  const error = createFaultError(fault, target);
  if (error instanceof Error) throw error;
  const { code, text, headers } = error;
  reply
    .code(code)
    .headers({ "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff", ...headers })
    .send(text);
}

/** Sends a TCP reset. Node supports this only on plain sockets, so for TLS the underlying handle is used. */
function resetConnection(socket: Socket): void {
  const { _handle: handle } = socket as Socket & {
    readonly _handle?: { readonly _parent?: { reset?(done: () => void): void } };
  };
  if (!handle?._parent) return void socket.resetAndDestroy();
  handle._parent.reset?.(() => {});
  socket.destroy();
}
