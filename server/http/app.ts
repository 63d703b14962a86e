import { type IncomingMessage, METHODS as NODE_METHODS } from "node:http";
import type { Server as TlsServer } from "node:tls";
import Fastify, {
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  type FastifyServerOptions,
} from "fastify";
import { shouldUpgradeCallback } from "../../api/http/h2c.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { storageKey } from "../../api/kinds/kind.js";
import { servesResource } from "../../api/kinds/releases/index.js";
import { parseDuration } from "../../api/kinds/time.js";
import { isUpstreamResource } from "../../api/kinds/upstream.js";
import { isEngineError, messageOrRethrow, publicMessage } from "../../api/machinery/engine-errors.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { StorageError } from "../../storage/errors.js";
import type { KeyValue } from "../../storage/store.js";
import type { Aggregator } from "../aggregation/index.js";
import type { AuditBroadcaster } from "../audit/broadcaster.js";
import { getAuthorizerAttributes, type RequestAuthorizer } from "../auth/attributes.js";
import type { Authenticator } from "../auth/authenticator.js";
import { type AuthorizationAttributes, isPrivileged } from "../auth/authorizer.js";
import { forbiddenStatusError } from "../auth/forbidden.js";
import { createImpersonation, hasImpersonationHeaders, parseImpersonatedUser } from "../auth/impersonation.js";
import type { UserInfo } from "../auth/user.js";
import {
  ApiError,
  badRequest,
  bareInternalError,
  internalError,
  methodNotSupported,
  shuttingDown,
  unauthorized,
} from "../errors.js";
import type { RequestFaults } from "../faults/requests.js";
import type { FlowControl } from "../flowcontrol/index.js";
import { TooManyRequests } from "../flowcontrol/level.js";
import type { ServerMetrics } from "../metrics/index.js";
import type { Services } from "../pipeline/contracts/types.js";
import { loadSizeMeasurer, needsSizeCheck } from "../pipeline/write/size-limit.js";
import { isExpensiveWrite } from "../replica-pool/cost.js";
import type { ReplicaPool } from "../replica-pool/index.js";
import {
  configureConnections,
  handleClientError,
  MAX_REQUEST_HEADER_BYTES,
  superviseHandshakes,
} from "../transport/connection.js";
import { prioritizeHandshakes, waitForHandshakes } from "../transport/handshake-priority.js";
import { pageNotFound } from "../transport/plain-text.js";
import { booleanParameter, parseQuery } from "../transport/query-parameters.js";
import { hasBody, receiveBody } from "../transport/receive-body.js";
import { type ParsedPath, parsePath, type ResourcePath } from "../transport/request-info.js";
import type { StreamClock } from "../transport/stream-clock.js";
import type { StreamingRuntime } from "../transport/streaming-runtime.js";
import { type TlsOptions, tlsSettings, trackClientCertificates } from "../transport/tls.js";
import { getUpgradeConnection, routeUpgrades } from "../transport/upgrade.js";
import { auditId, startAudit } from "./audit.js";
import { dispatch } from "./dispatch.js";
import { serveWithFaults } from "./fault-injection.js";
import { unknownResourceError } from "./handlers/builtin.js";
import type { DispatchServices, ResourceRequest } from "./handlers/call.js";
import { type NegotiatedMediaType, negotiate } from "./negotiate.js";
import type { NonResourceHandler } from "./non-resource-request.js";
import { applyFlowControl, sendTooManyRequests } from "./priority-and-fairness.js";
import { sendStatus } from "./respond.js";
import { WatchBatcher } from "./watch-batcher.js";

export interface AppOptions {
  readonly services: Services;
  readonly clock: StreamClock;
  readonly authenticator: Authenticator;
  /** Proxies requests to aggregated API servers. */
  readonly aggregator: Aggregator;
  /** API Priority and Fairness. Without it, requests are never queued. */
  readonly flowControl?: FlowControl;
  /** Records requests, if audit logging is enabled. */
  readonly audit?: Pick<AuditBroadcaster, "isEmpty" | "record">;
  /** Counts requests, for /metrics. */
  readonly serverMetrics?: Pick<ServerMetrics, "instrumentAuthorizer" | "requests">;
  /** Called with the authorizer's decision about each request of an unprivileged user. */
  readonly onAuthorization?:
    | ((attributes: AuthorizationAttributes, isAllowed: boolean, auditId: string) => void)
    | undefined;
  /** Serves the non-resource paths: version, health, discovery and OpenAPI. */
  readonly nonResource: NonResourceHandler;
  /** Serves logs, exec, attach and port-forward. Without it, these requests are rejected. */
  readonly streamingRuntime?: StreamingRuntime;
  /** The worker threads for expensive writes. If absent, the main thread handles those writes too. */
  readonly replicas?: ReplicaPool;
  /** Injected faults. */
  readonly faults?: RequestFaults;
  /** Returns a promise if a resource request must wait before it is served. */
  readonly delayRequest?: (request: ResourceRequest) => Promise<void> | undefined;
  /** The TLS key and certificate. Absent in tests that call the app directly. */
  readonly tls?: TlsOptions;
  /** Whether the server has begun to stop. Default: false. */
  isStopping?(): boolean;
  /** The limit for the body of `POST /mockube/load`. Default: that of other requests. */
  readonly maxManifestBytes?: number;
  /** Called for unexpected errors, each of which is a bug. */
  onInternalError?(error: unknown, request: FastifyRequest): void;
}

export const HTTP_SERVER_OPTIONS = { maxHeaderSize: MAX_REQUEST_HEADER_BYTES, shouldUpgradeCallback };
export const KEEP_ALIVE_MS = 180_000;
const NO_QUERY = {};
/** A stub for Fastify's schema compilers, which would otherwise be loaded even though no route has a schema. */
const noSchemas = (): never => {
  throw new Error("a route has a schema, and nothing that compiles it");
};
const RESOURCE_METHODS: readonly string[] = ["GET", "POST", "PUT", "PATCH", "DELETE"];
const METHODS: readonly string[] = [...RESOURCE_METHODS, "HEAD", "OPTIONS"];

/** The state that all requests to one API server share. */
export interface ServerContext {
  readonly options: AppOptions;
  readonly server: DispatchServices;
  readonly authorizeRequest: RequestAuthorizer;
  /** Stops all open streams, such as watches. */
  closeStreams(): void;
}

export function createServerContext(options: AppOptions): ServerContext {
  const openStreams = new Set<() => void>();
  const authorizeRequest = createRequestAuthorizer(options);
  return {
    options,
    server: {
      services: options.services,
      clock: options.clock,
      openStreams,
      watchBatcher: new WatchBatcher(() => options.services.store.hasQueuedWrites === true),
      streamingRuntime: options.streamingRuntime,
      faults: options.faults,
      metrics: options.serverMetrics?.requests,
    },
    authorizeRequest: options.serverMetrics?.instrumentAuthorizer(authorizeRequest) ?? authorizeRequest,
    closeStreams: () => {
      for (const stop of openStreams) stop();
    },
  };
}

/** Creates an API server with its own HTTP or HTTPS server. */
export function createApp(options: AppOptions): FastifyInstance & { closeStreams(): void } {
  const context = createServerContext(options);
  const { tls } = options;
  const app = createRoutes(
    () => context,
    tls ? { https: { ...tlsSettings(tls), ...HTTP_SERVER_OPTIONS } } : { http: HTTP_SERVER_OPTIONS },
  );
  configureConnections(app.server);
  if (tls) {
    trackClientCertificates(app.server, tls);
    superviseHandshakes(app.server);
    prioritizeHandshakes(app.server as unknown as TlsServer);
  }
  routeUpgrades(app.server, app.routing);
  return Object.assign(app, { closeStreams: context.closeStreams });
}

/**
 * Creates the Fastify app. One route handles everything, because the API's paths change at runtime as kinds come and
 * go. `getContext` selects the API server for a request. A request passes through authentication, impersonation, flow
 * control, authorization, reading the body, and dispatch. Every error ends in `sendError`.
 */
export function createRoutes(
  getContext: (request: IncomingMessage) => ServerContext,
  serverOptions: { https: object } | { http: object },
): FastifyInstance {
  const settings: FastifyServerOptions & { https?: object; http?: object } = {
    exposeHeadRoutes: false,
    logger: false,
    forceCloseConnections: true,
    keepAliveTimeout: KEEP_ALIVE_MS,
    schemaController: { compilersFactory: { buildValidator: noSchemas, buildSerializer: noSchemas } },
    routerOptions: {
      // Skip Fastify's query parsing, because `parseQuery` does that.
      querystringParser: () => NO_QUERY,
      // Respond to a path with an invalid escape as Go's net/http does.
      onBadUrl: (_path, _request, response) => {
        response
          .writeHead(400, { "content-type": "text/plain; charset=utf-8", connection: "close" })
          .end("400 Bad Request");
      },
    },
    clientErrorHandler: handleClientError,
    ...serverOptions,
  };

  // Serve HTTP/1.1 only. Even without Node's compatibility layer, HTTP/2 took 18 to 40 % more CPU time for a client-go
  // program's single requests: 0.35 instead of 0.27 ms for a get, and 1.42 instead of 1.12 ms for a patch. A bare server
  // pays the same 0.05 to 0.09 ms, so the cost is in Node's streams. HTTP/2 would open 50 watches six times as fast, but
  // Node also closes the whole connection, with all its watches, if a header or URL exceeds 64 KB.
  const app = Fastify(settings) as FastifyInstance;
  app.decorateRequest("audit", undefined);
  app.decorateRequest("flowControl", undefined);
  app.decorateRequest("hasNotFoundStatus", false);
  // Declare every method as having no body, so that Fastify leaves reading the body to `handleRequest`.
  for (const method of app.supportedMethods) {
    if (NODE_METHODS.includes(method)) app.addHttpMethod(method, { hasBody: false, overrideExisting: true });
  }

  const handler = (request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> =>
    handleRequest(getContext(request.raw), request, reply);
  app.route({ method: [...METHODS], url: "/*", handler });
  // Fastify treats HTTP methods without a route as "not found". Send them to the same handler.
  app.setNotFoundHandler(handler);
  app.setErrorHandler(async (error, request, reply) => {
    request.flowControl?.releaseSeat();
    await sendError(getContext(request.raw).options, error, request, reply);
  });
  return app;
}

async function handleRequest(
  context: ServerContext,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const handshakes = waitForHandshakes(request.raw.socket);
  if (handshakes) {
    await handshakes;
    // A watch would never notice that its client had already left.
    if (request.raw.socket.destroyed) return reply.hijack();
  }

  const id = auditId(request);
  reply.header("audit-id", id).header("cache-control", "no-cache, private");
  const { audit } = context.options;
  if (audit?.isEmpty === false) request.audit = startAudit(audit, id, request, reply);
  // Omit the Connection header, as Go does for keep-alive. Upgrade requests keep it, because their connection is
  // closed.
  if (!getUpgradeConnection(request.raw)) reply.raw.removeHeader("connection");

  const authorizedRequest = await authenticateAndAuthorize(context, request, reply);
  // Release the request's flow control seat if the client disconnects before its body has arrived.
  if (request.flowControl) reply.raw.once("close", () => request.flowControl?.releaseSeat());

  // As upstream, the body is read only after authorization. A proxied body may be of any size, so it is streamed
  // instead.
  if (hasBody(request) && !isProxied(authorizedRequest.parsed)) {
    const body = await receiveBody(request.raw, reply, context.options.maxManifestBytes);
    if (needsSizeCheck(body.length)) await loadSizeMeasurer();
    request.body = body;
  }

  await routeRequest(context, authorizedRequest, request, reply);
  request.flowControl?.releaseSeat();
  return reply;
}

const isProxied = (parsed: ParsedPath): boolean => parsed.type === "resource" && parsed.path.subresource === "proxy";

function createRequestAuthorizer({
  services: { authorizer },
  flowControl,
  onAuthorization,
}: AppOptions): RequestAuthorizer {
  const impersonate = createImpersonation(authorizer);
  return (requestor, apiRequest) => {
    const { request, pathname, parsed, query } = apiRequest;
    const impersonated = hasImpersonationHeaders(request.headers)
      ? parseImpersonatedUser(request.raw.rawHeaders)
      : undefined;
    let cachedAttributes: AuthorizationAttributes | undefined;
    const getAttributes = (): AuthorizationAttributes => {
      cachedAttributes ??= getAuthorizerAttributes(requestor, request.method, pathname, parsed, query);
      return cachedAttributes;
    };

    const { user, constraint } = impersonated
      ? impersonate(getAttributes(), impersonated)
      : { user: requestor, constraint: undefined };
    if (constraint !== undefined) request.audit?.logImpersonatedUser(user, constraint);

    const authorize = (): UserInfo => {
      // Most requests come from privileged users, who are allowed without computing the authorization attributes.
      if (isPrivileged(user)) {
        request.audit?.logAuthorization(true, "");
        return user;
      }
      const attributes = { ...getAttributes(), user };
      const { allowed, reason } = authorizer.authorize(attributes);
      request.audit?.logAuthorization(allowed, reason);
      onAuthorization?.(attributes, allowed, String(apiRequest.reply.getHeader("audit-id")));
      if (!allowed) throw forbiddenStatusError(attributes, reason);
      return user;
    };
    const seatAcquired = flowControl && applyFlowControl(flowControl, user, getAttributes, apiRequest);
    return seatAcquired ? seatAcquired.then(authorize) : authorize();
  };
}

/**
 * Rejects an invalid `timeout`, except for long-running requests. Source: endpoints/filters WithRequestDeadline, which
 * runs before authentication.
 */
function checkTimeout(query: URLSearchParams, parsed: ParsedPath): void {
  const timeout = query.get("timeout");
  if (!timeout) return;
  const isWatch =
    parsed.type === "resource" && (parsed.path.isLegacyWatch || booleanParameter(query, "watch") === true);
  if (isWatch || isProxied(parsed)) return;
  try {
    parseDuration(timeout);
  } catch (error) {
    throw badRequest(`invalid timeout specified in the request URL - ${messageOrRethrow(error)}`);
  }
}

interface AuthorizedRequest {
  readonly user: UserInfo;
  readonly pathname: string;
  readonly query: URLSearchParams;
  readonly parsed: ParsedPath;
}

/** Parses the URL, then authenticates and authorizes the request. Throws 400, 401, 403 or 429. */
async function authenticateAndAuthorize(
  { options: { authenticator }, authorizeRequest }: ServerContext,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<AuthorizedRequest> {
  const queryStart = request.url.indexOf("?");
  const pathname = queryStart < 0 ? request.url : request.url.slice(0, queryStart);
  const query = parseQuery(queryStart < 0 ? "" : request.url.slice(queryStart + 1));
  const parsed = parsePath(pathname);
  checkTimeout(query, parsed);

  const { audit, raw } = request;
  const authenticated = authenticator.authenticateRequest(
    audit
      ? { headers: raw.headers, socket: raw.socket, annotateAudit: (key, value) => audit.annotate(key, value) }
      : raw,
  );
  const requestor = authenticated instanceof Promise ? await authenticated : authenticated;
  if (!requestor) throw unauthorized();
  request.audit?.logUser(requestor);

  const authorizedUser = authorizeRequest(requestor, { request, reply, pathname, parsed, query });
  return { user: authorizedUser instanceof Promise ? await authorizedUser : authorizedUser, pathname, query, parsed };
}

/** Sends a request to an aggregated API server, the non-resource handler, or the handlers for resources. */
async function routeRequest(
  context: ServerContext,
  { user, pathname, query, parsed }: AuthorizedRequest,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const { options } = context;
  const { flowControl } = request;
  const server = flowControl
    ? { ...context.server, services: { ...context.server.services, waitExternal: flowControl.waitExternal } }
    : context.server;

  const { kinds } = options.services;
  request.hasNotFoundStatus = kinds.release.features.NotFoundStatus;
  const [root, ...groupAndVersion] =
    parsed.type === "other" ? parsed.parts : ["apis", parsed.path.group, parsed.path.version];
  const [group = "", version = ""] = groupAndVersion;
  const namesGroupVersion = root === "apis" && groupAndVersion.length === 2;
  if (namesGroupVersion && !kinds.hasVersion(group, version) && options.aggregator.has(group, version))
    return runExternal(request, () =>
      options.aggregator.serve(group, version, { request, reply, user, openStreams: server.openStreams }),
    );

  if (parsed.type === "other")
    return options.nonResource({
      pathname,
      parts: parsed.parts,
      query,
      request,
      reply,
      user,
      openStreams: server.openStreams,
    });

  if (!checkResourceRoute(kinds, parsed.path, request.method)) return pageNotFound(reply);
  const apiRequest = { user, path: parsed.path, query, request, reply };
  const delay = options.delayRequest?.(apiRequest);
  if (!delay) return serveResource(options, server, apiRequest);
  // A watch would never notice that its client had already left.
  return delay.then(() => (request.raw.socket.destroyed ? undefined : serveResource(options, server, apiRequest)));
}

/** Runs work that another server or thread does, and tells flow control that the request is waiting for it. */
const runExternal = ({ flowControl }: FastifyRequest, work: () => Promise<void>): Promise<void> =>
  flowControl ? flowControl.waitExternal(work) : work();

/**
 * Returns whether a resource path has a route. Throws for an unsupported method, and for an upstream resource whose
 * group this cluster does not serve.
 */
function checkResourceRoute(kinds: KindCatalogue, path: ResourcePath, method: string): boolean {
  const { group, version, resource, subresource } = path;
  if (!kinds.hasGroup(group)) {
    if (isUpstreamResource(group, version, resource) && servesResource(kinds.release, path))
      throw unknownResourceError(path, resource);
    return false;
  }
  if (!kinds.isBuiltInGroup(group)) return isCustomPath(kinds, path, method);

  // Upstream routes HEAD and OPTIONS only for the proxy subresource.
  const methods = subresource === "proxy" ? METHODS : RESOURCE_METHODS;
  if (kinds.hasVersion(group, version) && !methods.includes(method)) throw methodNotSupported();
  return true;
}

/** Serves a resource request, subject to injected faults. An expensive write goes to a worker thread. */
function serveResource(
  { faults, replicas, services }: AppOptions,
  server: DispatchServices,
  apiRequest: ResourceRequest,
): Promise<void> {
  const { user, path, query, request, reply } = apiRequest;
  const run = (dispatchServices: DispatchServices): Promise<void> => {
    if (
      replicas &&
      !services.writeInterceptors?.size &&
      isExpensiveWrite(request, () => findStoredEntry(services, path))
    )
      return runExternal(request, () => replicas.serve(request, reply, user, query));
    return dispatch(dispatchServices, apiRequest);
  };
  return faults?.isEmpty === false ? serveWithFaults(faults, server, apiRequest, run) : run(server);
}

/** Finds the stored entry of the object that a path names. */
function findStoredEntry(
  { kinds, store }: Services,
  { group, version, resource, namespace, name }: ResourcePath,
): KeyValue | undefined {
  const kind = name ? kinds.find(group, version, resource) : undefined;
  return kind && store.get(storageKey(kind, namespace, name));
}

/**
 * Whether a custom kind serves this path. Upstream responds to other paths with a plain 404, not a Status. Source:
 * customresource_handler.go ServeHTTP.
 */
function isCustomPath(
  kinds: KindCatalogue,
  { group, version, resource, name, namespace }: ResourcePath,
  method: string,
): boolean {
  const kind = kinds.find(group, version, resource);
  if (kind === undefined) return false;
  if (!kind.namespaced) return namespace === "";
  const isCollectionRead = ["GET", "HEAD"].includes(method) && name === "";
  return namespace !== "" || isCollectionRead;
}

async function sendError(
  options: AppOptions,
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  if (error instanceof TooManyRequests) return sendTooManyRequests(reply, error);
  const apiError = toApiError(options, error);
  if (!apiError) options.onInternalError?.(error, request);
  const { status, headers } = apiError ?? internalError(publicMessage(error));
  if (reply.raw.headersSent) {
    reply.raw.destroy();
    return;
  }
  await sendStatus(reply, status, tryNegotiate(request), headers);
}

/** Returns the response for an error, or undefined if the error is unexpected. */
function toApiError({ isStopping }: AppOptions, error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error;
  // A stop closes the store, the threads and the containers under the requests that use them.
  if (isStopping?.() && !isEngineError(error)) return shuttingDown();
  return translateStorageError(error);
}

/** Converts a storage error to the API error that etcd would cause. Source: etcd api/v3rpc/rpctypes ErrNoSpace. */
const translateStorageError = (error: unknown): ApiError | undefined =>
  error instanceof StorageError && error.code === "full"
    ? bareInternalError("etcdserver: mvcc: database space exceeded")
    : undefined;

/** The media type for an error response, or undefined if the client accepts none that is supported. */
function tryNegotiate(request: FastifyRequest): NegotiatedMediaType | undefined {
  return unlessThrows(() => negotiate(request.headers.accept, { allowsTransforms: false, hasRouter: false }));
}
