import type { FastifyReply, FastifyRequest } from "fastify";
import type { Kind, Verb } from "../../../api/kinds/kind.js";
import { hasProtobuf } from "../../../api/kinds/schema/index.js";
import type { UserInfo } from "../../auth/user.js";
import type { ApiError } from "../../errors.js";
import type { RequestFaults, TriggeredRequestFault } from "../../faults/requests.js";
import type { RequestMetrics } from "../../metrics/requests.js";
import {
  POLICIES_AT_PARAMETER,
  type RequestContext,
  type RequestTarget,
  type Services,
  type VerbResponse,
} from "../../pipeline/contracts/types.js";
import { getRequestDeadline } from "../../pipeline/options/deadline.js";
import type { PatchType } from "../../pipeline/verbs/patch.js";
import { type ResourcePath, VERB_BY_METHOD } from "../../transport/request-info.js";
import type { StreamClock } from "../../transport/stream-clock.js";
import type { StreamingRuntime } from "../../transport/streaming-runtime.js";
import { negotiate } from "../negotiate.js";
import type { WriteQuery } from "../query.js";
import { parseIncludeObject, type ResponseOptions, sendResponse } from "../respond.js";
import { Warnings } from "../warnings.js";
import type { WatchBatcher } from "../watch-batcher.js";

export interface DispatchServices {
  readonly services: Services;
  readonly clock: StreamClock;
  /** A function for each open stream that ends it. They are called when the server closes. */
  readonly openStreams: Set<() => void>;
  readonly watchBatcher: WatchBatcher;
  /** Access to running containers, for logs, exec and proxying. */
  readonly streamingRuntime?: StreamingRuntime;
  readonly faults?: RequestFaults;
  readonly metrics?: Pick<RequestMetrics, "watchEventCounter">;
  /** The injected faults that this watch request triggered, if any. */
  readonly triggeredFaults?: readonly TriggeredRequestFault[];
  /** Whether the process itself makes the request, which then has all permissions. */
  readonly trusted?: boolean;
  /** Resumes a watch that a `stale` fault has paused. */
  resumeStaleWatch?(): void;
}

/** A request on a resource path, and who sends it. */
export interface ResourceRequest {
  readonly user: UserInfo;
  readonly path: ResourcePath;
  readonly query: URLSearchParams;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
}

/**
 * Whether a resource cannot be returned as a Table, because upstream has no table converter for it. That applies to
 * connect subresources, a few other subresources, and reviews, which have only one verb.
 */
function isTableless({ verbs, views, connect }: Kind, subresource: string): boolean {
  if (!subresource) return verbs?.length === 1;
  if (views?.some(({ name, tableless }) => name === subresource && tableless)) return true;
  return connect?.some(({ name }) => name === subresource) === true;
}

/** A resource request, with the helpers that all handlers share. */
export class ResourceCall implements ResourceRequest {
  readonly user: UserInfo;
  readonly path: ResourcePath;
  readonly query: URLSearchParams;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  /** The HTTP method, with HEAD mapped to GET. */
  readonly method: string;
  readonly target: RequestTarget;
  private readonly warnings: Warnings;

  constructor(
    readonly server: DispatchServices,
    { user, path, query, request, reply }: ResourceRequest,
    readonly kind: Kind,
    readonly routing: KindRouting,
  ) {
    this.user = user;
    this.path = routing.pathFor(path, request.method);
    this.query = query;
    this.request = request;
    this.reply = reply;
    this.method = request.method === "HEAD" ? "GET" : request.method;
    this.target = { kind, namespace: this.path.namespace, name: this.path.name, subresource: this.path.subresource };
    this.warnings = new Warnings(reply);
  }

  /** Warns the client of a deprecated kind. */
  warnOfDeprecation(): void {
    if (!this.kind.deprecated) return;
    this.warnings.add(this.kind.deprecated);
    this.request.audit?.annotate("k8s.io/deprecated", "true");
  }

  /** Negotiates the response's media type. Throws 406. */
  negotiate(): ResponseOptions {
    const accepted = negotiate(this.request.headers.accept, {
      hasRouter: this.routing.hasRouter,
      watchable: !this.path.name && this.method === "GET",
      allowsProtobuf: hasProtobuf(this.kind.schema),
      allowsTables: !isTableless(this.kind, this.path.subresource),
    });
    return { accepted, now: this.server.services.now(), includeObject: () => parseIncludeObject(this.query) };
  }

  /** Builds the pipeline's context for this request. */
  createRequestContext(options: Pick<WriteQuery, "dryRun"> & Partial<WriteQuery>): RequestContext {
    const { audit } = this.request;
    return {
      user: this.user,
      verb: VERB_BY_METHOD[this.request.method],
      userAgent: this.request.headers["user-agent"] ?? "",
      fieldManager: options.fieldManager ?? "",
      dryRun: options.dryRun,
      fieldValidation: options.fieldValidation ?? "Ignore",
      options: options.options,
      deadline: getRequestDeadline(this.query),
      trusted: this.server.trusted,
      policiesAt: this.readPoliciesAt(),
      warn: (text) => this.warnings.add(text),
      annotate: audit && ((key, value, level) => audit.annotate(key, value, level)),
    };
  }

  /** Only a user of the control API may choose the revision. For others, the parameter is ignored like any unknown one. */
  private readPoliciesAt(): number | undefined {
    const text = this.query.get(POLICIES_AT_PARAMETER);
    if (text === null || !/^\d{1,15}$/.test(text)) return undefined;
    const { trusted, services } = this.server;
    const load = { user: this.user, verb: "post", path: "/mockube/load" };
    return trusted || services.authorizer.authorize(load).allowed ? Number(text) : undefined;
  }

  /** Sends the pipeline's response, synchronously if it is already available. */
  send(response: VerbResponse | Promise<VerbResponse>, rendering: ResponseOptions, kind = this.kind): Promise<void> {
    const send = (resolved: VerbResponse): Promise<void> => sendResponse(this.reply, resolved, kind, rendering);
    return response instanceof Promise ? response.then(send) : send(response);
  }
}

/** Serves a request. Throws ApiErrors. */
export type ResourceHandler = (call: ResourceCall) => Promise<void>;

/**
 * Routing rules and errors, which differ between built-in and custom resources. kube-apiserver has one route per verb
 * for built-in kinds (`builtin.ts`), but a single handler for all custom kinds (`custom.ts`).
 */
export interface KindRouting {
  /** Whether upstream's router checks the Accept header before the handler, which changes the message of a 406. */
  readonly hasRouter: boolean;
  /** The Scale kind, with the table columns to use for `/scale`. */
  readonly scaleKind: Kind;
  /** Drops the parts of the path that the handlers ignore. */
  pathFor(path: ResourcePath, method: string): ResourcePath;
  /** Returns the verb for an HTTP method on a collection's path. */
  collectionVerb(method: string): Verb | undefined;
  /** Throws if the namespace is missing in the path of an object. */
  checkNamespace(call: ResourceCall): void;
  /** Throws if the kind does not support the patch type. */
  checkPatch(type: PatchType, path: ResourcePath): void;
  /** Builds the error for an HTTP method that the path does not support. */
  methodError(call: ResourceCall): ApiError;
  /** The error for a subresource that the kind does not have. */
  subresourceError(call: ResourceCall): ApiError;
  /** Converts an error from decoding a Scale into the error that the client gets. */
  scaleError(error: unknown): unknown;
}
