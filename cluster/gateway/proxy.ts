/**
 * Answers the requests that reach a Gateway. It reads the current objects through indexes, so there is no routing
 * table to rebuild, and a request costs the same however many other hosts have routes.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { UnsendableError } from "../../api/http/headers.js";
import { writeResponseHead } from "../../api/http/outgoing.js";
import type {
  Gateway,
  GatewayListener,
  HTTPBackendRef,
  HTTPRouteFilter,
  HTTPRouteRule,
} from "../../api/kinds/gateway-api.js";
import { GATEWAY_PROXY } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import { parseDuration } from "../../api/kinds/time.js";
import { isPauseDue, withWorkLimit } from "../../api/machinery/work.js";
import { keyOf } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { Clock } from "../../client/component/types.js";
import { errorMessage } from "../../client/errors.js";
import type { Connected } from "../../containers/contract/index.js";
import type { GatewayObjects } from "../../controllers/gateway/objects.js";
import { checkBackendRef } from "../../controllers/gateway/references.js";
import { attachedListeners, checkExtensionRefs, describeUnsupported } from "../../controllers/gateway/routes.js";
import type { ProxyRecord } from "../../diagnosis/records/proxy-record.js";
import { type ProxyHeaders, parseRawHeaders } from "../../server/proxy/headers.js";
import { ConnectError } from "../../simulation/kernel/network/connect-error.js";
import { markPlaceholder } from "../../simulation/kernel/network/virtual-network.js";
import { TimeSlicer } from "../../simulation/kernel/scheduling/turns.js";
import { createEndpointResolver } from "../network/reverse-proxy/endpoints.js";
import { backendKey, connectionFailure, requestKey } from "../network/reverse-proxy/record.js";
import { dialUpstream, forwardableHeaders, relayExchange, sendFailure } from "../network/reverse-proxy/relay.js";
import { BackendBalancer } from "./balancer.js";
import { modifyHeaders, redirectLocation, rewritePath } from "./filters.js";
import { type GatewayRequest, hostnamesMatching, type MatchedRule, matchListener, matchRules } from "./match.js";

export interface GatewayProxyOptions {
  readonly informers: Informers;
  readonly clock: Clock;
  readonly record: ProxyRecord;
  /** Connects to an address in the cluster. By default, the client is the host. */
  connect(address: string, port: number, from?: string): Promise<Duplex>;
}

/** Where a request has arrived. */
interface GatewayArrival {
  readonly gateway: Gateway;
  /** The working listeners of the port. */
  readonly listeners: readonly GatewayListener[];
  /** The client's connection, below any TLS. */
  readonly connection: Duplex & { readonly remoteAddress?: string };
  /** The server name of the TLS handshake, or "" if it had none. Undefined for plain HTTP. */
  readonly serverName: string | undefined;
}

/** An error response of the Gateway itself. Its body gives the reason. */
class GatewayError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

const statusOf = (error: unknown): number => (error instanceof GatewayError ? error.status : 500);

/** The meanings of the errors that a matched rule can end in. A failed connection is recorded for its backend instead. */
const RULE_FAILURES = new Map<number, "invalidRule" | "invalidResponse" | "timeout">([
  [500, "invalidRule"],
  [502, "invalidResponse"],
  [504, "timeout"],
]);

const VIA = "1.1 mockube";
/** A backend that leads back to its Gateway would otherwise fill the heap with connections. */
const MAX_HOPS = 10;
const MAX_HOST_LENGTH = 253;

function parseRequest({ method = "GET", url = "", headers, rawHeaders }: IncomingMessage): GatewayRequest {
  const [path] = url.split("?", 1);
  const host = (headers.host ?? "").toLowerCase().replace(/:\d*$/, "");
  if (!path.startsWith("/")) throw new GatewayError(400, "the request target must start with /");
  if (host.length > MAX_HOST_LENGTH) throw new GatewayError(400, "the host name is too long");
  if ((headers.via ?? "").split(VIA).length > MAX_HOPS)
    throw new GatewayError(508, `the request has passed through Gateways ${MAX_HOPS} times`);
  return { method, host, path, query: url.slice(path.length), headers: parseRawHeaders(rawHeaders) };
}

function selectListener({ listeners, serverName }: GatewayArrival, host: string): GatewayListener | undefined {
  const listener = matchListener(listeners, host);
  if (listener && serverName !== undefined && listener !== matchListener(listeners, serverName))
    throw new GatewayError(421, `the TLS server name selects another listener than the host ${host}`);
  return listener;
}

function backendHeaders(
  message: IncomingMessage,
  { connection, serverName }: GatewayArrival,
  filters: readonly HTTPRouteFilter[],
): ProxyHeaders {
  const headers = forwardableHeaders(message);
  const hops = headers.get("Via") ?? [];
  headers.set("X-Forwarded-For", [[...(headers.get("X-Forwarded-For") ?? []), connection.remoteAddress].join(", ")]);
  headers.set("X-Forwarded-Proto", [serverName === undefined ? "http" : "https"]);
  for (const { requestHeaderModifier, urlRewrite } of filters) {
    modifyHeaders(headers, requestHeaderModifier);
    if (urlRewrite?.hostname) headers.set("Host", [urlRewrite.hostname]);
  }
  return headers.set("Via", [...hops, VIA]);
}

/** Without retries, both timeouts cover the same exchange. A duration of zero turns one off. */
const shortestTimeout = ({ timeouts }: HTTPRouteRule): string | undefined =>
  [timeouts?.backendRequest, timeouts?.request].find((duration) => duration && parseDuration(duration) > 0);

export class GatewayProxy {
  private readonly balancer = new BackendBalancer();
  private readonly turns = new TimeSlicer();
  private readonly endpointsOf: ReturnType<typeof createEndpointResolver>;

  constructor(
    private readonly objects: GatewayObjects,
    private readonly options: GatewayProxyOptions,
  ) {
    this.endpointsOf = createEndpointResolver(options.informers);
  }

  async serve(message: IncomingMessage, response: ServerResponse, arrival: GatewayArrival): Promise<void> {
    try {
      await this.respond(message, response, arrival);
    } catch (error) {
      sendFailure(message, response, statusOf(error), error);
    }
  }

  private findRule(gateway: Gateway, listener: GatewayListener, request: GatewayRequest): MatchedRule | undefined {
    const { objects } = this;
    for (const hostname of hostnamesMatching(request.host)) {
      const candidates = matchRules(objects.routesWithHostname(gateway, hostname), request);
      const best = candidates.find(({ route }) => attachedListeners(objects, route, gateway).includes(listener.name));
      if (best) return best;
    }
    return undefined;
  }

  private async respond(message: IncomingMessage, response: ServerResponse, arrival: GatewayArrival): Promise<void> {
    const request = parseRequest(message);
    const { method, host, path } = request;
    const { gateway } = arrival;
    const { record } = this.options;
    const key = requestKey(message);
    const listener = selectListener(arrival, host);
    if (isPauseDue()) await this.turns.yieldIfDue();
    const matched = listener && withWorkLimit("request", () => this.findRule(gateway, listener, request));
    record.report(gateway.metadata.uid, key, matched ? undefined : { status: 404, reason: "noRule" });
    if (!listener) throw new GatewayError(404, `Gateway ${keyOf(gateway)} has no listener for ${host} on this port`);
    if (!matched) throw new GatewayError(404, `no route of Gateway ${keyOf(gateway)} matches ${method} ${host}${path}`);

    const { route } = matched;
    try {
      await this.applyRule(message, response, arrival, { ...matched, request, listener });
      record.report(route.metadata.uid, key);
    } catch (error) {
      const status = statusOf(error);
      const reason = RULE_FAILURES.get(status);
      // A client that has left has ended the exchange itself.
      if (reason && !response.destroyed) record.report(route.metadata.uid, key, { status, reason });
      if (!(error instanceof UnsendableError)) throw error;
      throw new GatewayError(500, `HTTPRoute ${keyOf(route)}: ${error.message}`);
    }
  }

  private async applyRule(
    message: IncomingMessage,
    response: ServerResponse,
    arrival: GatewayArrival,
    { route, rule, match, request, listener }: MatchedRule & { request: GatewayRequest; listener: GatewayListener },
  ): Promise<void> {
    const choice = this.balancer.next(rule.backendRefs);
    const unresolved = checkExtensionRefs(rule) ?? (choice && checkBackendRef(this.objects, route, choice.backend));
    const problem = describeUnsupported(rule) ?? unresolved?.message;
    if (problem) throw new GatewayError(500, `HTTPRoute ${keyOf(route)}: ${problem}`);

    const filters = [...(rule.filters ?? []), ...(choice?.backend.filters ?? [])];
    const editResponseHeaders = (headers: ProxyHeaders): void => {
      for (const { responseHeaderModifier } of filters) modifyHeaders(headers, responseHeaderModifier);
    };
    const redirect = filters.find(({ requestRedirect }) => requestRedirect)?.requestRedirect;
    if (redirect) {
      const headers = new Map([["Location", [redirectLocation(redirect, request, match, listener)]]]);
      editResponseHeaders(headers);
      writeResponseHead(response, redirect.statusCode ?? 302, headers.set("Content-Length", ["0"]));
      response.end();
      return;
    }
    if (!choice)
      throw new GatewayError(500, `HTTPRoute ${keyOf(route)}: the rule has no backendRefs, or all have weight 0`);

    const connection = await this.dial(route, choice.backend, choice.turn);
    if (arrival.connection.destroyed) return void connection.destroy();
    response.once("close", () => connection.destroy());
    if (connection.isPlaceholder) markPlaceholder(arrival.connection);
    const pathModifier = filters.findLast(({ urlRewrite }) => urlRewrite?.path)?.urlRewrite?.path;
    const target = rewritePath(request.path, match, pathModifier) + request.query;
    const headers = backendHeaders(message, arrival, filters);
    const exchange = relayExchange(message, response, connection, { target, headers, editResponseHeaders });
    await this.awaitResponse(exchange, response, connection, shortestTimeout(rule));
  }

  private async dial({ metadata }: MatchedRule["route"], ref: HTTPBackendRef, turn: number): Promise<Connected> {
    const { namespace = metadata.namespace ?? "", name = "", port } = ref;
    const backend = { namespace, name, port: { number: port } };
    const endpoints = this.endpointsOf(backend);
    const { connection, lastFailure } = await dialUpstream(endpoints, turn, (address, targetPort) =>
      this.options.connect(address, targetPort, GATEWAY_PROXY),
    );
    const failure = connection ? undefined : connectionFailure(503, backend, lastFailure?.error);
    this.options.record.report(metadata.uid, backendKey(backend), failure);
    if (connection) return connection;
    const problem = `cannot reach Service ${namespace}/${name}`;
    if (!lastFailure) throw new GatewayError(503, `${problem}: it has no ready endpoints`);
    const { error } = lastFailure;
    const isDenied = error instanceof ConnectError && error.refusal.reason === "policy";
    const cause = isDenied ? "a NetworkPolicy blocks the connection" : errorMessage(error);
    throw new GatewayError(503, `${problem}: ${lastFailure.address}:${lastFailure.port}: ${cause}`);
  }

  /** The timeout follows the cluster's clock, as the backends do. It also cuts off a response that has begun. */
  private async awaitResponse(
    exchange: ReturnType<typeof relayExchange>,
    response: ServerResponse,
    connection: Duplex,
    timeout: string | undefined,
  ): Promise<void> {
    const { clock } = this.options;
    let hasExpired = false;
    const expire = (): void => {
      hasExpired = true;
      connection.destroy();
    };
    const timer = timeout === undefined ? undefined : clock.setTimeout(expire, parseDuration(timeout));
    connection.once("close", () => clock.clearTimeout(timer));
    const failure = await exchange;
    if (failure && hasExpired) throw new GatewayError(504, `the backend did not respond within ${timeout}`);
    if (failure) throw new GatewayError(502, "the backend sent no valid HTTP response");
    // A switch of protocols bypasses `response`, and completes the request.
    if (!response.headersSent) clock.clearTimeout(timer);
  }
}
