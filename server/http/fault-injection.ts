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
import { getAuthorizerAttributes } from "../auth/attributes.js";
import type { ResourceAttributes } from "../auth/authorizer.js";
import { createFaultError } from "../faults/errors.js";
import { commitsFirst, type ErrorFault, parseDelay, streamEffectOf } from "../faults/options.js";
import {
  describeHit,
  FAULT_ANNOTATION,
  type FaultTarget,
  type OpenWatch,
  type RequestFaults,
  type TriggeredRequestFault,
} from "../faults/requests.js";
import { createStaleStore } from "../faults/stale.js";
import type { RequestContext } from "../pipeline/types.js";
import { auditObject } from "./audit.js";
import { decodeBody } from "./body.js";
import type { DelayedOutput } from "./delayed-output.js";
import type { DispatchServices, ResourceRequest } from "./handlers/call.js";
import { booleanParameter, type ListQuery } from "./query.js";
import type { StreamClock } from "./watch-stream.js";

/** Serves a resource request, applying the first fault that matches it. Throws ApiErrors. */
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

  const triggered = faults.tryTrigger(target);
  if (!triggered) return serve(server);
  if (!streamEffectOf(triggered.effect.fault))
    return disruptResponse(triggered, target, server, reply, () => serve(server));

  const triggeredFaults = faults.combineWith(triggered, target);
  const stale = triggeredFaults.find(({ effect }) => effect.fault.stale !== undefined);
  if (!stale) return serve({ ...server, triggeredFaults });
  annotateFault(request, stale);
  const store = createStaleStore(server.services.store, stale.effect.revision);
  return serve({ ...server, services: { ...server.services, store }, triggeredFaults, resumeStaleWatch: store.resume });
}

/** Applies a fault that delays the response, replaces it with an error, or resets the connection. */
async function disruptResponse(
  triggered: TriggeredRequestFault,
  target: FaultTarget,
  server: DispatchServices,
  reply: FastifyReply,
  serve: () => Promise<void>,
): Promise<void> {
  const { request } = reply;
  const { fault } = triggered.effect;
  const response = commitsFirst(fault) ? await bufferResponse(reply, serve, triggered) : undefined;
  // The response was streamed, so the fault cannot apply.
  if (commitsFirst(fault) && !response) return;
  triggered.confirm();
  annotateFault(request, triggered);

  if (fault.hold) {
    await triggered.effect.ended;
    if (reply.raw.destroyed) return void reply.hijack();
  }

  if (fault.delay !== undefined) {
    const { delay } = fault;
    const wait = (): Promise<boolean> => pause(server.clock, parseDelay(delay), reply);
    const { waitExternal } = server.services;
    const isStillConnected = await (waitExternal ? waitExternal(wait) : wait());
    if (!isStillConnected) return void reply.hijack();
  }

  if (fault.error !== undefined) return sendFaultError(fault, target, reply);
  if (fault.reset) {
    reply.hijack();
    return resetConnection(request.raw.socket);
  }
  return response ? response.send() : serve();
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
  /** The faults that are keeping events from this watch. */
  let activeFaults = [...triggeredFaults];
  const watch: OpenWatch = {
    get target() {
      return target();
    },
    applyFault(triggered) {
      annotateFault(request, triggered);
      const { fault } = triggered.effect;
      if (fault.watch === "cut") return resetConnection(request.raw.socket);
      if (fault.watch === "gone") return onGone();
      if (!activeFaults.includes(triggered)) activeFaults.push(triggered);
      output.setDelay(watchDelayOf(activeFaults));
    },
    onFaultEnded(id) {
      const ended = activeFaults.find((hit) => hit.id === id);
      if (!ended) return;
      activeFaults = activeFaults.filter((hit) => hit !== ended);
      output.setDelay(watchDelayOf(activeFaults));
      if (ended.effect.fault.stale === undefined) return;
      try {
        resumeStaleWatch?.();
      } catch {
        // Resuming fails if the events that the watch missed have been compacted. End the watch as too old.
        onGone();
      }
    },
  };
  const unregister = faults?.registerWatch(watch, triggeredFaults);
  return () => unregister?.();
}

/** Writes the fault into the audit log. */
const annotateFault = (request: FastifyRequest, triggered: TriggeredRequestFault): void =>
  request.audit?.annotate(FAULT_ANNOTATION, describeHit(triggered));

interface BufferedResponse {
  send(): void;
}

/**
 * Serves a request, but intercepts `reply.send` to hold back the response. If the handler throws or streams its
 * response, the fault cannot apply, and is not counted as triggered.
 */
async function bufferResponse(
  reply: FastifyReply,
  serve: () => Promise<void>,
  triggered: TriggeredRequestFault,
): Promise<BufferedResponse | undefined> {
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
    triggered.undo();
    throw error;
  } finally {
    reply.send = send;
  }

  if (!body) {
    triggered.undo();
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
