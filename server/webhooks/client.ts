/**
 * Calls webhooks over HTTPS, with the limits and the exact errors of upstream's client. Request bodies are opaque to
 * this module. Sources: apiserver pkg/util/webhook/client.go, client-go rest/request.go and with_retry.go, Go's
 * net/http Client.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { toAsciiHost } from "../../api/http/headers.js";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import {
  connectThrough,
  type FindProxy,
  isForwarded,
  proxyFromEnvironment,
  proxyHeaders,
  type Target,
} from "../egress/proxy.js";
import { formatUrl, resolveRedirect, type UrlParts, type WebhookAddress, webhookUrl } from "./address.js";
import { type ConnectionPeer, dial, networkUnreachableError, WebhookAgent } from "./connections.js";
import { SimulatedServiceError, WebhookError } from "./errors.js";
import { type Deadline, HEADERS, sendWebhookRequest, type WebhookCall, type WebhookReply } from "./exchange.js";
import { canRetryOverHttp2, exchangeOverHttp2 } from "./http2.js";
import { responseErrorText } from "./status.js";
import { TrustCache, type WebhookTrust } from "./trust.js";

/** The server to connect to instead of the host in the URL. */
type ServiceAddress = Pick<ConnectionPeer, "host" | "port" | "connect">;

/**
 * Resolves a Service to its backend. Throws upstream's error if there is no backend, or SimulatedServiceError if the
 * Service's pods are only simulated. The result's `connect` method can reject with the same errors.
 */
export type FindService = (namespace: string, name: string, port: number) => ServiceAddress;

export interface WebhookClient {
  /**
   * Posts JSON, and resolves with the body of a successful response. Rejects with a WebhookError, which is a
   * SimulatedServiceError if the Service's pods are only simulated.
   */
  post(to: WebhookAddress, body: string, timeoutSeconds: number): Promise<string>;
  /** Returns the warning of the SimulatedServiceError that `post` would reject with, if any. It sends no request. */
  skipWarning(to: WebhookAddress): Promise<string | undefined>;
  close(): void;
}

const REDIRECT_CODES = [301, 302, 303, 307, 308];
/** The maximum number of requests in one chain of redirects. */
const MAX_REQUESTS = 10;
const MAX_RETRIES = 10;
const PROBE_TIMEOUT_MS = 10_000;
const MAX_PORT = 65535;
/** The timeout of Go's HTTP client. */
const CLIENT_TIMEOUT_SECONDS = 30;

/**
 * Creates the webhook client. If `servicesOnly` is true, webhooks configured by URL are unreachable. `findProxy` is
 * used only for webhooks configured by URL, because Services are reached in-process. This differs from kube-apiserver,
 * which also proxies Services unless NO_PROXY has `.svc`.
 */
export function createWebhookClient(
  findService: FindService,
  servicesOnly = false,
  findProxy: FindProxy = proxyFromEnvironment(process.env),
): WebhookClient {
  const agent = new WebhookAgent();
  const transports: WebhookTransports = { agent, servicesOnly, findProxy };
  const trustCache = new TrustCache();
  return {
    async post(to, body, timeoutSeconds) {
      const trust = trustCache.forBundle(to.caBundle);
      const location = webhookUrl(to, timeoutSeconds);
      const deadline = {
        expiresAt: performance.now() + timeoutSeconds * 1000,
        isClientTimeout: timeoutSeconds >= CLIENT_TIMEOUT_SECONDS,
      };
      const { service } = to;
      const request = new RetryingWebhookRequest(transports, trust, location, body, deadline);
      try {
        const serviceAddress = service && findService(service.namespace, service.name, service.port ?? 443);
        return await request.send(serviceAddress);
      } catch (error) {
        if (error instanceof WebhookError && !(error instanceof SimulatedServiceError)) throw error;
        const message = `Post "${request.lastUrl}": ${publicMessage(error)}`;
        throw error instanceof SimulatedServiceError
          ? new SimulatedServiceError(message, error.warning)
          : new WebhookError(message);
      }
    },
    async skipWarning({ service }) {
      if (!service) return undefined;
      try {
        const connecting = findService(service.namespace, service.name, service.port ?? 443).connect?.();
        // A NetworkPolicy can leave the connection pending.
        await Promise.race([
          connecting?.then((connection) => connection.destroy()),
          sleep(PROBE_TIMEOUT_MS, undefined, { ref: false }),
        ]);
        return undefined;
      } catch (error) {
        return error instanceof SimulatedServiceError ? error.warning : undefined;
      }
    },
    close: () => agent.destroy(),
  };
}

/** How webhooks are reached. */
interface WebhookTransports {
  readonly agent: WebhookAgent;
  /** Whether only services of the cluster can be reached. */
  readonly servicesOnly: boolean;
  readonly findProxy: FindProxy;
}

/** A webhook request that follows redirects and honours Retry-After. */
class RetryingWebhookRequest {
  /** The most recently requested URL, which error messages include. */
  lastUrl: string;

  constructor(
    private readonly transports: WebhookTransports,
    private readonly trust: WebhookTrust,
    private readonly initialUrl: UrlParts,
    private readonly body: string,
    private readonly deadline: Deadline,
  ) {
    this.lastUrl = formatUrl(initialUrl);
  }

  /** Sends the request, with retries. `serviceAddress` is dialed instead of the first URL's host. */
  async send(serviceAddress: ServiceAddress | undefined): Promise<string> {
    for (let retries = 0; ; retries++) {
      const response = await this.followRedirects(serviceAddress);
      const retryAfter = response.headers["retry-after"] ?? "";
      const asksForRetry = (response.code === 429 || response.code >= 500) && /^\d+$/.test(retryAfter);
      if (!asksForRetry || retries === MAX_RETRIES) return bodyOrThrow(response);
      await this.sleepWithinDeadline(Number(retryAfter) * 1000);
    }
  }

  private async followRedirects(serviceAddress: ServiceAddress | undefined): Promise<WebhookReply> {
    let location = this.initialUrl;
    let call: Pick<WebhookCall, "method" | "body"> = { method: "POST", body: this.body };
    this.lastUrl = formatUrl(location);
    for (let requests = 1; ; requests++) {
      const { host, path } = location;
      const to = this.resolvePeer(location);
      const isService = serviceAddress !== undefined && host === this.initialUrl.host;
      if (this.transports.servicesOnly && !isService) throw networkUnreachableError(to.host, to.port);
      const route = isService ? { peer: { ...to, ...serviceAddress } } : this.applyProxy(to, location);
      const response = await this.exchange({ ...call, host, path, ...route });

      const { code, headers } = response;
      if (!REDIRECT_CODES.includes(code) || headers.location === undefined) return response;
      if (requests === MAX_REQUESTS) {
        this.lastUrl = headers.location;
        throw new Error(`stopped after ${MAX_REQUESTS} redirects`);
      }
      location = resolveRedirect(location, headers.location);
      this.lastUrl = formatUrl(location);
      // 301, 302 and 303 turn the request into a GET. 307 and 308 repeat it unchanged.
      if (code < 307) call = { method: "GET", body: "" };
    }
  }

  private async exchange(call: WebhookCall): Promise<WebhookReply> {
    try {
      return await sendWebhookRequest(this.transports.agent, call, this.deadline);
    } catch (error) {
      if (canRetryOverHttp2(error, call)) return exchangeOverHttp2(call, this.deadline);
      throw error;
    }
  }

  private resolvePeer({ protocol, host }: UrlParts): ConnectionPeer {
    if (protocol !== "https:" && protocol !== "http:")
      throw new Error(`unsupported protocol scheme ${JSON.stringify(protocol.slice(0, -1))}`);
    // Split off an optional ":port", then remove the brackets of an IPv6 address.
    const [, name = "", port] = /^(.*?)(?::(\d*))?$/.exec(toAsciiHost(host)) ?? [];
    if (Number(port) > MAX_PORT) throw new Error(`dial tcp: address ${port}: invalid port`);
    const defaultPort = protocol === "https:" ? 443 : 80;
    const to = { host: name.replace(/^\[|\]$/g, ""), port: Number(port || defaultPort) };
    return protocol === "https:" ? { ...to, name: to.host, trust: this.trust } : to;
  }

  /** Returns the fields of a call that route it to `to`, through a proxy if the environment configures one. */
  private applyProxy(to: ConnectionPeer, location: UrlParts): Pick<WebhookCall, "peer"> & Partial<WebhookCall> {
    const target: Target = { host: to.host, port: to.port, protocol: to.name === undefined ? "http:" : "https:" };
    const proxy = this.transports.findProxy(target);
    if (!proxy) return { peer: to };
    const connect: ConnectionPeer["connect"] = () =>
      connectThrough(proxy, target, ({ host, port, isSecure }) =>
        dial({ host, port, ...(isSecure && { name: host, trust: this.trust }) }),
      );
    const peer = { ...to, proxy, connect };
    // A proxy that forwards requests, instead of opening a tunnel, needs the full URL in the request line.
    return isForwarded(proxy, target) ? { peer, path: formatUrl(location), headers: proxyHeaders(proxy) } : { peer };
  }

  private async sleepWithinDeadline(ms: number): Promise<void> {
    const remainingMs = this.deadline.expiresAt - performance.now();
    await new Promise((resolve) => setTimeout(resolve, Math.min(ms, remainingMs)).unref());
    if (performance.now() >= this.deadline.expiresAt) throw new Error("context deadline exceeded");
  }
}

/** Returns the body of a successful response (101, or 200 to 206). Throws for other codes, and for an empty body. */
function bodyOrThrow({ code, headers, text }: WebhookReply): string {
  const type = headers["content-type"];
  const isSuccess = code === 101 || (code >= 200 && code <= 206);
  if (!isSuccess) throw new WebhookError(responseErrorText(code, type, text));
  if (text === "")
    throw new WebhookError(
      `0-length response with status code: ${code} and content type: ${type || HEADERS["content-type"]}`,
    );
  return text;
}
