/** Priority and fairness for HTTP requests. Source: apiserver pkg/server/filters/priority-and-fairness.go. */
import type { FastifyReply } from "fastify";
import { parseDuration } from "../../api/kinds/time.js";
import { type AuthorizationAttributes, isNonResourceRequest } from "../auth/authorizer.js";
import type { UserInfo } from "../auth/user.js";
import type { FlowSchemaConfig } from "../flowcontrol/config.js";
import type { FlowControl } from "../flowcontrol/index.js";
import type { FlowSeat, PriorityLevel, RequestFlow, TooManyRequests } from "../flowcontrol/level.js";
import type { Services } from "../pipeline/contracts/types.js";
import { sendPlainText } from "../transport/plain-text.js";
import type { ApiRequest, ParsedPath } from "../transport/request-info.js";

declare module "fastify" {
  interface FastifyRequest {
    /** The request's API Priority and Fairness state. Undefined if the request is exempt from limits. */
    flowControl: PrioritizedRequest | undefined;
  }
}

/**
 * The subresources whose requests are long-running, and therefore bypass flow control. Source:
 * pkg/controlplane/apiserver/config.go, LongRunningFunc.
 */
const LONG_RUNNING_SUBRESOURCES = new Set(["attach", "exec", "proxy", "log", "portforward"]);
const isLongRunning = (parsed: ParsedPath, pathname: string): boolean =>
  parsed.type === "resource"
    ? LONG_RUNNING_SUBRESOURCES.has(parsed.path.subresource)
    : pathname.startsWith("/debug/pprof/");

/** The default and maximum timeout of a request. Source: --request-timeout. */
const REQUEST_TIMEOUT_MS = 60_000;

/**
 * Returns how long a request may wait in a queue, which is a quarter of its timeout. The `timeout` parameter must
 * already have been validated. Source: getRequestWaitContext.
 */
function maxQueueWaitMs(query: URLSearchParams): number {
  const input = query.get("timeout");
  const requestedTimeoutMs = input && parseDuration(input);
  const timeoutMs = requestedTimeoutMs ? Math.min(requestedTimeoutMs, REQUEST_TIMEOUT_MS) : REQUEST_TIMEOUT_MS;
  return timeoutMs / 4;
}

/**
 * A request that has been assigned to a priority level. A seat is one unit of the level's concurrency limit. The
 * request needs a seat only while it waits for a webhook or another server.
 */
class PrioritizedRequest {
  private seat: Promise<FlowSeat> | undefined;
  /** The time that the request has waited for a seat and for webhooks. */
  waitedMs = 0;

  constructor(
    private readonly schema: FlowSchemaConfig,
    private readonly level: PriorityLevel,
    private readonly user: UserInfo,
    private readonly getAttributes: () => AuthorizationAttributes,
    private readonly apiRequest: ApiRequest,
  ) {}

  /** Acquires a seat, queuing if necessary. Throws TooManyRequests. */
  acquireSeat(): Promise<FlowSeat> {
    const { reply, query } = this.apiRequest;
    this.seat ??= this.level.acquireSeat(this.flow, maxQueueWaitMs(query), (giveUp) => reply.raw.once("close", giveUp));
    return this.seat;
  }

  /**
   * Acquires a seat, then runs `wait`, which calls a webhook or another server. Adds the elapsed time to `waitedMs`.
   */
  readonly waitExternal: NonNullable<Services["waitExternal"]> = async (wait) => {
    const startTime = performance.now();
    try {
      await this.acquireSeat();
      return await wait();
    } finally {
      this.waitedMs += performance.now() - startTime;
    }
  };

  releaseSeat(): void {
    this.seat?.then(
      (seat) => this.level.releaseSeat(seat),
      // A request that was refused a seat has nothing to release.
      () => {},
    );
    this.seat = undefined;
  }

  /** Describes the request as its user, verb, path, namespace, name, API version, resource and subresource. */
  private details(): string[] {
    const { pathname, parsed } = this.apiRequest;
    const attributes = this.getAttributes();
    if (isNonResourceRequest(attributes) || parsed.type === "other")
      return [this.user.name, attributes.verb, pathname, "", "", "", "", ""];
    const { group, version } = parsed.path;
    const { verb, namespace, name, resource, subresource } = attributes;
    return [
      this.user.name,
      verb,
      pathname,
      namespace,
      name,
      group ? `${group}/${version}` : version,
      resource,
      subresource,
    ];
  }

  private get flow(): RequestFlow {
    const { name, distinguisherMethod } = this.schema;
    const attributes = distinguisherMethod === "ByNamespace" ? this.getAttributes() : undefined;
    const namespace = attributes && "namespace" in attributes ? attributes.namespace : "";
    return {
      schema: name,
      distinguisher: distinguisherMethod === "ByUser" ? this.user.name : namespace,
      details: () => this.details(),
    };
  }
}

/**
 * Assigns a request to its priority level, and sets the response headers that identify the level. If the level is at
 * its concurrency limit, returns a promise that resolves when the request may proceed.
 */
export function applyFlowControl(
  flows: FlowControl,
  user: UserInfo,
  getAttributes: () => AuthorizationAttributes,
  apiRequest: ApiRequest,
): Promise<FlowSeat> | undefined {
  const { request, reply, pathname, parsed } = apiRequest;
  if (isLongRunning(parsed, pathname)) return undefined;

  const schema = flows.classify(user, getAttributes);
  reply
    .header("x-kubernetes-pf-flowschema-uid", schema.uid)
    .header("x-kubernetes-pf-prioritylevel-uid", schema.level.uid);

  const level = flows.getLevel(schema.level);
  level.countRequest(schema.name);
  if (level.isExempt) return undefined;
  const flowControl = new PrioritizedRequest(schema, level, user, getAttributes, apiRequest);
  request.flowControl = flowControl;
  return level.hasFreeSeat ? undefined : flowControl.acquireSeat();
}

export function sendTooManyRequests(reply: FastifyReply, { message, retryAfter }: TooManyRequests): void {
  void sendPlainText(reply.header("retry-after", String(retryAfter)), 429, message);
}
