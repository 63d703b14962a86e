import type { Socket } from "node:net";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { ApiGroup } from "../../api/kinds/groups.js";
import { APISERVER_FLAGS } from "../../api/kinds/releases/apiserver-flags.js";
import { valuesInRelease } from "../../api/kinds/releases/index.js";
import type { DiscoveredVersion } from "../aggregation/discovery.js";
import type { Aggregator } from "../aggregation/index.js";
import type { OpenIdDocuments } from "../auth/serviceaccounts/discovery.js";
import { methodNotSupported, unknownResource } from "../errors.js";
import type { FlowControl } from "../flowcontrol/index.js";
import type { ServerMetrics } from "../metrics/index.js";
import type { Services } from "../pipeline/contracts/types.js";
import { pageNotFound } from "../transport/plain-text.js";
import { versionInfo } from "../version.js";
import { routeAccepts } from "./accept.js";
import { registeredGroups } from "./aggregator.js";
import { type ControlEndpoints, serveControl } from "./control.js";
import { apiGroup, apiGroupList, apiVersions } from "./discovery.js";
import { documentsOf } from "./discovery-cache.js";
import { serveFlowControlDump } from "./flow-dump.js";
import { healthPaths, ServerHealth } from "./health.js";
import { type NegotiatedMediaType, negotiate, negotiateAggregated, routeNotAcceptable } from "./negotiate.js";
import type { NonResourceHandler, NonResourceRequest } from "./non-resource-request.js";
import { openApiHandler } from "./openapi.js";
import { type ProfileRecorder, pprofHandler } from "./pprof/index.js";
import { sendConstant, sendRawJson, sendValue } from "./respond.js";
import { ZPages } from "./zpages.js";

const JSON_ONLY = ["application/json"];
const KEY_SET = ["application/jwk-set+json"];

/** Paths that do not accept a trailing slash. */
const NO_TRAILING_SLASH = new Set(["healthz", "livez", "readyz", "metrics", "statusz", "flagz", "index.html"]);

export interface NonResourceOptions {
  readonly services: Pick<Services, "kinds" | "store" | "now">;
  readonly aggregator: Aggregator;
  readonly flowControl: FlowControl;
  /**
   * Returns the server address to advertise on a connection, such as `127.0.0.1:6443`. In-process clients get a
   * different address.
   */
  address(socket?: Socket): string;
  /** Whether the cluster has started, in which case /readyz answers 200. */
  isReady(): boolean;
  /** The flags with which kube-apiserver would behave like this server. */
  flags?(): Readonly<Record<string, string>>;
  /** Records the profiles of /debug/pprof; V8's own profiler by default. */
  readonly recorder?: ProfileRecorder;
  /** The documents with which other programs verify service account tokens; undefined if the issuer has none. */
  openIdDocuments?(socket?: Socket): OpenIdDocuments | undefined;
  /** The control API's routes. Without them, `/mockube` returns 404. */
  readonly control?: ControlEndpoints;
  /** Returns extra metrics in Prometheus text format, which are appended to /metrics. */
  readonly extraMetrics?: () => string;
  readonly serverMetrics: ServerMetrics;
  /** Whether the v3 documents have only what kubectl and Helm need for installing. */
  readonly hasLeanOpenApi?: boolean | undefined;
}

/** Creates a server's handler for non-resource paths. */
export function nonResourceHandler(options: NonResourceOptions): NonResourceHandler {
  const { services } = options;
  const { release } = services.kinds;
  const startedAt = services.now();
  const openapi = openApiHandler(services.kinds, options.aggregator, options.hasLeanOpenApi);
  const pprof = pprofHandler(options.recorder);
  const health = new ServerHealth(options.isReady, startedAt);
  const pages = new ZPages({
    now: services.now,
    startedAt,
    goVersion: release.goVersion,
    version: release.gitVersion.slice(1),
    paths: () => listRootPaths(options),
    flags: () => ({ ...valuesInRelease(APISERVER_FLAGS, release), ...options.flags?.() }),
  });

  return async (call) => {
    const { parts, reply, pathname } = call;
    const [head = "", second] = parts;
    if (hasExtraSlash(pathname, head)) return pageNotFound(reply);
    switch (head) {
      case "healthz":
      case "livez":
      case "readyz":
        return health.serve(head, call);
      case "statusz":
      case "flagz":
        return serveZPage(options, pages, call);
      case "version":
        return serveVersion(options, call);
      case "metrics":
        return serveMetrics(options, health, call);
      case "debug":
        return second === "api_priority_and_fairness" ? serveFlowControlDump(options.flowControl, call) : pprof(call);
      case "mockube":
        return options.control ? serveControl(options.control, call) : pageNotFound(reply);
      case "openapi":
        return openapi(call);
      case ".well-known":
        return serveOpenIdDocument(
          call,
          "openid-configuration",
          options.openIdDocuments?.(call.request.raw.socket)?.configuration,
          JSON_ONLY,
        );
      case "openid":
        return serveOpenIdDocument(call, "v1/jwks", options.openIdDocuments?.(call.request.raw.socket)?.keys, KEY_SET);
      case "":
      case "index.html":
        if (parts.length > 1) return pageNotFound(reply);
        return sendRawJson(reply, { paths: listRootPaths(options) });
      case "api":
        return serveCoreDiscovery(options, call);
      case "apis":
        return serveGroupDiscovery(options, call);
      default:
        return pageNotFound(reply);
    }
  };
}

const hasExtraSlash = (pathname: string, firstSegment: string): boolean =>
  pathname.startsWith("//") || (NO_TRAILING_SLASH.has(firstSegment) && pathname.endsWith("/"));

/** Serves /statusz and /flagz, if their feature gates are on. */
async function serveZPage({ services }: NonResourceOptions, pages: ZPages, call: NonResourceRequest): Promise<void> {
  const { features } = services.kinds.release;
  const page = call.parts.join("/");
  if (page === "statusz" && features.ComponentStatusz) return pages.serveStatusz(call);
  if (page === "flagz" && features.ComponentFlagz) return pages.serveFlagz(call);
  return pageNotFound(call.reply);
}

function serveVersion({ services }: NonResourceOptions, { parts, request, reply }: NonResourceRequest): void {
  if (parts.length > 1) throw unknownResource();
  if (request.method !== "GET") throw methodNotSupported();
  if (!routeAccepts(request.headers.accept, JSON_ONLY)) throw routeNotAcceptable(JSON_ONLY);
  sendRawJson(reply, versionInfo(services.kinds.release));
}

async function serveMetrics(
  options: NonResourceOptions,
  health: ServerHealth,
  call: NonResourceRequest,
): Promise<void> {
  const { parts, reply } = call;
  if (parts.length === 2 && parts[1] === "slis") return health.serveMetrics(call);
  if (parts.length > 1) return pageNotFound(reply);
  reply
    .header("content-type", "text/plain; version=0.0.4; charset=utf-8; escaping=underscores")
    .send(options.serverMetrics.render(options.flowControl) + (options.extraMetrics?.() ?? ""));
}

/**
 * Serves an OIDC discovery document for service account tokens, cacheable for an hour. Source:
 * pkg/routes/openidmetadata.go.
 */
async function serveOpenIdDocument(
  { parts, request, reply }: NonResourceRequest,
  path: string,
  document: string | undefined,
  types: readonly string[],
): Promise<void> {
  if (document === undefined || parts.slice(1).join("/") !== path) return pageNotFound(reply);
  if (request.method !== "GET") throw methodNotSupported();
  if (!routeAccepts(request.headers.accept, types)) throw routeNotAcceptable(types);
  // Send a Buffer, because Fastify would add a charset to the content type of a string.
  reply.header("content-type", types[0]).header("cache-control", "public, max-age=3600").send(Buffer.from(document));
}

const CORE_GROUP = "";

/** Serves `/api[/<version>]`. */
async function serveCoreDiscovery(options: NonResourceOptions, call: NonResourceRequest): Promise<void> {
  const { request, reply } = call;
  const { accept } = request.headers;
  const { kinds } = options.services;
  const [, version] = call.parts;
  if (version !== undefined) return serveResourceList(kinds, call, CORE_GROUP, version);
  if (request.method !== "GET") throw methodNotSupported();

  const aggregatedType = negotiateAggregated(accept);
  if (aggregatedType) {
    const groups = kinds.groups.filter(({ name }) => name === CORE_GROUP);
    return serveAggregatedDiscovery(options, call, groups, aggregatedType);
  }
  const accepted = negotiate(accept, { allowsTransforms: false });
  return sendValue(reply, apiVersions(options.address(request.raw.socket)), accepted);
}

/** Serves `/apis[/<group>[/<version>]]`. */
async function serveGroupDiscovery(options: NonResourceOptions, call: NonResourceRequest): Promise<void> {
  const { request, reply } = call;
  const { accept } = request.headers;
  const { kinds, store } = options.services;
  const [, groupName, version] = call.parts;
  if (version !== undefined) return serveResourceList(kinds, call, groupName, version);

  // Upstream's aggregator serves `/apis` and `/apis/<group>` directly, for any HTTP method. The other paths go through
  // its router, which checks the method and the Accept header.
  const restrictions = { allowsTransforms: false, hasRouter: false };
  if (groupName !== undefined) {
    const group = registeredGroups(kinds, store, "plain").find(({ name }) => name === groupName);
    return group ? sendValue(reply, apiGroup(group), negotiate(accept, restrictions)) : pageNotFound(reply);
  }

  const aggregatedType = negotiateAggregated(accept);
  if (aggregatedType) {
    const groups = registeredGroups(kinds, store, "aggregated").filter(({ name }) => name !== CORE_GROUP);
    return serveAggregatedDiscovery(options, call, groups, aggregatedType);
  }
  const accepted = negotiate(accept, restrictions);
  return sendValue(reply, apiGroupList(registeredGroups(kinds, store, "plain")), accepted);
}

async function serveAggregatedDiscovery(
  { aggregator, services: { kinds } }: NonResourceOptions,
  call: NonResourceRequest,
  groups: readonly ApiGroup[],
  accepted: NegotiatedMediaType,
): Promise<void> {
  const remote = await discoverAggregated(aggregator, kinds, groups);
  const { document, etag } = documentsOf(kinds.all).aggregated(call.parts[0], groups, remote);
  const { request, reply } = call;
  reply.header("etag", etag).header("vary", "Accept").header("cache-control", "public");
  if (request.headers["if-none-match"] !== etag) return sendConstant(reply, document, accepted);
  reply.code(304).send();
}

async function serveResourceList(
  kinds: KindCatalogue,
  { request, reply }: NonResourceRequest,
  groupName: string,
  version: string,
): Promise<void> {
  const group = kinds.groups.find(({ name }) => name === groupName);
  if (!group) return pageNotFound(reply);
  if (!group.versions.includes(version)) {
    if (!kinds.isBuiltInGroup(group.name)) return pageNotFound(reply);
    throw unknownResource();
  }
  if (request.method !== "GET") throw methodNotSupported();

  const accepted = negotiate(request.headers.accept, { allowsTransforms: false });
  return sendConstant(reply, documentsOf(kinds.all).resourceList(group.name, version), accepted);
}

/** Fetches the resources of aggregated APIs in these groups, by `GROUP/VERSION`. */
async function discoverAggregated(
  aggregator: Aggregator,
  kinds: KindCatalogue,
  groups: readonly ApiGroup[],
): Promise<ReadonlyMap<string, DiscoveredVersion>> {
  const found = new Map<string, DiscoveredVersion>();
  const remoteVersions = groups.flatMap(({ name, versions }) =>
    versions.filter((version) => !kinds.hasVersion(name, version)).map((version) => ({ name, version })),
  );
  await Promise.all(
    remoteVersions.map(async ({ name, version }) => {
      const discovered = await aggregator.fetchDiscovery(name, version);
      if (discovered) found.set(`${name}/${version}`, discovered);
    }),
  );
  return found;
}

function listRootPaths(options: NonResourceOptions): string[] {
  const paths = ["/api", "/api/v1", "/apis", "/apis/"];
  for (const { name, versions } of options.services.kinds.groups) {
    if (name !== CORE_GROUP) paths.push(`/apis/${name}`, ...versions.map((version) => `/apis/${name}/${version}`));
  }
  if (options.openIdDocuments?.()) paths.push("/.well-known/openid-configuration", "/openid/v1/jwks");
  if (options.services.kinds.release.features.ComponentFlagz) paths.push("/flagz");
  if (options.services.kinds.release.features.ComponentStatusz) paths.push("/statusz");
  return [
    ...paths,
    ...healthPaths(),
    "/metrics",
    "/metrics/slis",
    "/openapi/v2",
    "/openapi/v3",
    "/openapi/v3/",
    "/version",
  ].sort();
}
