/**
 * Aggregated APIs: their requests are passed to a service. Sources: kube-aggregator pkg/apiserver handler_proxy.go,
 * pkg/controllers/status/remote.
 */
import type { FastifyReply, FastifyRequest } from "fastify";
import { apiService } from "../../api/kinds/apiregistration/apiservice/index.js";
import type { AggregatedApiRequest } from "../../api/kinds/apiregistration/request.js";
import { storageKey, storagePrefix } from "../../api/kinds/kind.js";
import type { APIServiceSpec, APIServiceStatus } from "../../api/kinds/schema/api/apiregistration.v1.js";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import { escapePath } from "../../api/machinery/url.js";
import type { StoreView } from "../../storage/store.js";
import type { KeyAndCert } from "../auth/certificate.js";
import type { UserInfo } from "../auth/user.js";
import { ApiError } from "../errors.js";
import { decodeEntry } from "../objects/entries.js";
import type { ProxyTransport } from "../proxy/exchange.js";
import { forward } from "../proxy/forward.js";
import { proxyUpgrade } from "../proxy/upgrade.js";
import { sendPlainText } from "../transport/plain-text.js";
import { getUpgradeConnection } from "../transport/upgrade.js";
import { WebhookConfigError } from "../webhooks/errors.js";
import { findServiceProgram, resolveService, type ServiceRouting } from "../webhooks/services.js";
import { responseErrorText } from "../webhooks/status.js";
import { type BackendResolver, createBackendResolver } from "./backends.js";
import { type DiscoveredVersion, discover } from "./discovery.js";
import { deleteNamespaceContent, type RemainingAggregatedContent } from "./namespace-deletion.js";
import { type AggregatedOpenApi, downloadOpenApi } from "./openapi.js";
import { type AggregatedResponse, get } from "./request.js";

/** The user as whom the API server sends its own requests to aggregated servers. */
const AGGREGATOR_USER: UserInfo = { name: "system:kube-aggregator", groups: ["system:masters"] };
const controllerUser = (name: string): UserInfo => ({
  name: `system:serviceaccount:kube-system:${name}`,
  groups: ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"],
});
const NAMESPACE_CONTROLLER = controllerUser("namespace-controller");
const AUTOSCALER = controllerUser("horizontal-pod-autoscaler");
/**
 * The maximum number of attempts in one availability check, as upstream. Retries help when one of several pods is down.
 */
const MAX_CHECK_ATTEMPTS = 5;
/** An availability check starts no further attempt once it has run for this long. */
const RETRY_WINDOW_MS = 5000;

interface AggregatorOptions {
  readonly store: StoreView;
  /** How to reach the Services that APIServices name. */
  readonly routing?: ServiceRouting;
  /** Returns the front-proxy client certificate, which this server presents to aggregated servers. */
  readonly frontProxyCertificate?: (() => KeyAndCert | undefined) | undefined;
  /** The name of an APIService, such as the one for metrics.k8s.io, whose API this server implements itself. */
  readonly localApiServiceName?: string;
}

const emptyResponse = (status: number): AggregatedResponse => ({
  status,
  contentType: "text/plain",
  body: Buffer.alloc(0),
});

/** The timeout for proxied discovery requests. Source: apiserver pkg/util/proxy aggregatedDiscoveryTimeout. */
const DISCOVERY_TIMEOUT_MS = 5000;

interface AggregatedRequest {
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  /** For each request that is being proxied, a function that ends it. */
  readonly openStreams: Set<() => void>;
  readonly user: UserInfo;
}

const isAvailable = ({ conditions = [] }: APIServiceStatus): boolean =>
  conditions.some(({ type, status }) => type === "Available" && status === "True");

/**
 * Re-encodes a URL's query as Go does: sorted by key, with `*` escaped and `~` unescaped. Source: net/url
 * Values.Encode.
 */
function encodedQuery(url: string): string {
  const queryStart = url.indexOf("?");
  if (queryStart < 0 || queryStart === url.length - 1) return "";
  const params = new URLSearchParams(url.slice(queryStart + 1));
  params.sort();
  return `?${params.toString().replaceAll("*", "%2A").replaceAll("%7E", "~")}`;
}

/** Makes one attempt of an availability check. Resolves to an error message, or to undefined on success. */
function probeServer(transport: ProxyTransport, path: string): Promise<string | undefined> {
  const url = `https://${transport.host}${path}`;
  return get(transport, path).then(
    ({ status }) =>
      status >= 200 && status < 300
        ? undefined
        : `failing or missing response from ${url}: bad status from ${url}: ${status}`,
    (error) => `failing or missing response from ${url}: Get "${url}": ${publicMessage(error)}`,
  );
}

export class Aggregator {
  private readonly resolveBackend: BackendResolver;
  /** Discovery results, keyed by APIService name. */
  private readonly discoveryCache = new Map<string, Promise<DiscoveredVersion | undefined>>();

  /** OpenAPI documents, keyed by APIService name. */
  private readonly openApiCache = new Map<string, Promise<AggregatedOpenApi>>();

  constructor(private readonly options: AggregatorOptions) {
    this.resolveBackend = createBackendResolver(options.store, options.routing, options.frontProxyCertificate);
  }

  /** Looks up the APIService of a group version. Returns undefined if it is missing or names no Service. */
  private findApiService(
    group: string,
    version: string,
  ): { readonly spec: APIServiceSpec; readonly available: boolean } | undefined {
    const entry = this.options.store.get(storageKey(apiService, "", `${version}.${group}`));
    if (!entry) return undefined;
    const { spec, status = {} } = decodeEntry(entry, apiService);
    return spec?.service ? { spec, available: isAvailable(status) } : undefined;
  }

  /** Whether a service answers requests for a group version that is not built in. */
  has(group: string, version: string): boolean {
    return this.findApiService(group, version) !== undefined;
  }

  /** Proxies a client's request to the aggregated server that is registered for the group version. */
  async serve(group: string, version: string, { user, ...call }: AggregatedRequest): Promise<void> {
    const { request, reply } = call;
    const registered = this.findApiService(group, version);
    if (!registered?.available) return sendPlainText(reply, 503, "service unavailable");

    let transport: ProxyTransport;
    try {
      transport = this.resolveBackend(registered.spec, user);
    } catch (error) {
      return error instanceof WebhookConfigError
        ? sendPlainText(reply, 500, error.message)
        : sendPlainText(reply, 503, "service unavailable");
    }

    const [pathname = ""] = request.url.split("?", 1);
    const path = escapePath(decodeURIComponent(pathname));
    const query = encodedQuery(request.url);
    const connection = getUpgradeConnection(request.raw);
    // A path of three segments, /apis/<group>/<version>, is a discovery request. Time it out quickly, because every
    // client sends these first.
    const isDiscovery = pathname.split("/").filter(Boolean).length === 3;
    if (isDiscovery) transport = { ...transport, timeoutMs: DISCOVERY_TIMEOUT_MS };

    try {
      if (connection) await proxyUpgrade(call, transport, connection, path + query);
      else await forward(call, transport, { path, query, prefix: "" });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      await sendPlainText(reply, 503, error.message);
    }
  }

  /** Whether the aggregated server is a program outside of the cluster, so that the service needs no pods. */
  isExternal({ service }: APIServiceSpec): boolean {
    if (!service) return false;
    const { namespace = "", name = "", port = 443 } = service;
    const { store, routing } = this.options;
    try {
      const { isExternal, annotations } = resolveService(store, namespace, name, port);
      return (
        isExternal || findServiceProgram(routing?.externalServices, namespace, name, port, annotations) !== undefined
      );
    } catch {
      return false;
    }
  }

  /** Checks whether an aggregated server is available. Returns the error, if there is one. */
  async check({ group = "", version = "", ...rest }: APIServiceSpec): Promise<string | undefined> {
    const name = `${version}.${group}`;
    if (name === this.options.localApiServiceName && !this.isExternal(rest)) return undefined;

    // "v1." is the APIService of the core group.
    const path = name === "v1." ? `/api/${version}` : `/apis/${group}/${version}`;
    let failure: string | undefined;
    const startTime = performance.now();
    for (let attempt = 0; attempt < MAX_CHECK_ATTEMPTS && performance.now() - startTime < RETRY_WINDOW_MS; attempt++) {
      try {
        const transport = this.resolveBackend({ ...rest, group, version }, AGGREGATOR_USER);
        failure = await probeServer(transport, path);
      } catch (error) {
        return publicMessage(error);
      }
      if (failure === undefined) break;
    }

    // Discard the caches, because the server's resources may have changed.
    this.discoveryCache.delete(name);
    this.openApiCache.delete(name);
    // The APIService's status does not show the result of this check yet.
    const assumeAvailable = true;
    if (failure === undefined) await this.fetchDiscovery(group, version, assumeAvailable);
    return failure;
  }

  /** Returns the available aggregated APIs, in the order of their APIServices. */
  private availableServices(): readonly (APIServiceSpec & { readonly group: string; readonly version: string })[] {
    return this.options.store.list(storagePrefix(apiService)).entries.flatMap((entry) => {
      const { metadata, spec, status = {} } = decodeEntry(entry, apiService);
      const { group = "", version = "", ...rest } = spec;
      return rest.service && metadata.name !== this.options.localApiServiceName && isAvailable(status)
        ? [{ ...rest, group, version }]
        : [];
    });
  }

  /**
   * Returns the OpenAPI documents of the available aggregated servers, cached until each server's next availability
   * check.
   */
  openApiDocuments(): readonly Promise<AggregatedOpenApi>[] {
    return this.availableServices().map((spec) => {
      const name = `${spec.version}.${spec.group}`;
      const cached =
        this.openApiCache.get(name) ??
        downloadOpenApi(() => this.resolveBackend(spec, AGGREGATOR_USER), spec.group, spec.version);
      this.openApiCache.set(name, cached);
      return cached;
    });
  }

  /** Deletes a namespace's objects from aggregated APIs, and reports the remaining objects. */
  async deleteNamespaceContent(namespace: string): Promise<RemainingAggregatedContent> {
    const results = await Promise.all(
      this.availableServices().map(async (spec): Promise<RemainingAggregatedContent> => {
        const discovered = await this.fetchDiscovery(spec.group, spec.version);
        if (!discovered) return { remaining: new Map(), errors: [] };
        const transport = this.resolveBackend(spec, NAMESPACE_CONTROLLER);
        return deleteNamespaceContent(transport, spec.group, discovered, namespace);
      }),
    );
    return {
      remaining: new Map(results.flatMap(({ remaining }) => [...remaining])),
      errors: results.flatMap(({ errors }) => errors),
    };
  }

  /**
   * Sends a GET request to an aggregated API as the HorizontalPodAutoscaler controller, and returns the JSON text.
   * Errors use client-go's wording, with `resourceDescription` as the name of the resource.
   */
  async read({ group, version, path, query, resourceDescription }: AggregatedApiRequest): Promise<string> {
    const escapedPath = escapePath(`/apis/${group}/${version}/${path}`);
    const queryText = encodedQuery(`?${new URLSearchParams(query)}`);
    const { status, contentType, body } = await this.getAsAutoscaler(group, version, escapedPath + queryText);
    const text = body.toString();
    if (status < 200 || status > 206)
      throw new Error(responseErrorText(status, contentType, text, `get ${resourceDescription}`));
    return text;
  }

  private async getAsAutoscaler(group: string, version: string, target: string): Promise<AggregatedResponse> {
    const registered = this.findApiService(group, version);
    if (!registered) return emptyResponse(404);
    if (!registered.available) return emptyResponse(503);
    try {
      return await get(this.resolveBackend(registered.spec, AUTOSCALER), target, "application/json");
    } catch {
      // Report 503, as a proxied request would.
      return emptyResponse(503);
    }
  }

  /** Returns an aggregated server's resources, possibly cached, or undefined if it does not respond. */
  fetchDiscovery(group: string, version: string, assumeAvailable = false): Promise<DiscoveredVersion | undefined> {
    const name = `${version}.${group}`;
    const registered = this.findApiService(group, version);
    if (!registered?.available && !assumeAvailable) return Promise.resolve(undefined);
    let cached = this.discoveryCache.get(name);
    if (!cached && registered) {
      cached = discover(() => this.resolveBackend(registered.spec, AGGREGATOR_USER), group, version).catch(
        () => undefined,
      );
      this.discoveryCache.set(name, cached);
    }
    return cached ?? Promise.resolve(undefined);
  }
}
