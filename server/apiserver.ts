import type { Socket } from "node:net";
import { KindCatalogue } from "../api/kinds/catalogue.js";
import { METRICS_API_SERVICE_NAME } from "../api/kinds/metrics/index.js";
import type { ApiObject } from "../api/kinds/object.js";
import { getRelease } from "../api/kinds/releases/index.js";
import type { Store } from "../storage/store.js";
import { Aggregator } from "./aggregation/index.js";
import { serveMetrics } from "./aggregation/resource-metrics.js";
import type { Authenticator } from "./auth/authenticator.js";
import { ALWAYS_ALLOW, withNamedReasons, withPrivileged } from "./auth/authorizer.js";
import type { KeyAndCert } from "./auth/certificate.js";
import { rbacAuthorizer } from "./auth/rbac/index.js";
import type { ServiceAccountTokens, TokenIssuer } from "./auth/serviceaccounts/index.js";
import { ensureAPIServices, registerCustomKinds } from "./bootstrap/apiservices.js";
import { syncCatalogueWithCrds } from "./bootstrap/definitions.js";
import { ensureFlowControl } from "./bootstrap/flowcontrol.js";
import { ensureLegacyTokenTracking } from "./bootstrap/legacy-tokens.js";
import { ensureRbacPolicy } from "./bootstrap/rbac.js";
import { FlowControl } from "./flowcontrol/index.js";
import { type AppOptions, createApp } from "./http/app.js";
import { type NonResourceOptions, nonResourceHandler } from "./http/non-resource.js";
import { createAttachedServer } from "./http/tls-terminator.js";
import type { AdmissionMetrics } from "./metrics/admission.js";
import { ServerMetrics } from "./metrics/index.js";
import { allOrderedPlugins, createAdmissionChain } from "./pipeline/admission/chain.js";
import { pluginsForRelease, selectPlugins } from "./pipeline/admission/plugin-flags.js";
import { mutatingPolicies } from "./pipeline/admission/policies/mutating.js";
import { validatingPolicies } from "./pipeline/admission/policies/validating.js";
import { mutatingWebhooks } from "./pipeline/admission/webhooks/mutating.js";
import { validatingWebhooks } from "./pipeline/admission/webhooks/validating.js";
import type { Services } from "./pipeline/contracts/types.js";
import { type ExpiryClock, startEventExpiry } from "./pipeline/expiry/events.js";
import { resourceHooks } from "./pipeline/resources/index.js";
import type { UsageSource } from "./pipeline/resources/metrics-usage.js";
import { type PodLimit, podLimitCheck } from "./pipeline/write/pod-limit.js";
import { ReplicaPool } from "./replica-pool/index.js";
import type { ApiServerSettings } from "./replica-pool/messages.js";
import { createWebhookClient, type WebhookClient } from "./webhooks/client.js";
import { createWebhookConverter } from "./webhooks/conversion.js";
import { createServiceResolver, type ServiceRouting } from "./webhooks/services.js";

export interface ApiServerOptions
  extends ApiServerSettings,
    Pick<Services, "lazyObjects" | "onUpdate" | "warningsAfterWrite" | "onUpdateResult"> {
  readonly store: Store;
  /** The cluster's clock. */
  readonly clock: ExpiryClock;
  /** The clock by which Events expire; default: the cluster's. */
  readonly eventClock?: ExpiryClock;
  /**
   * In a large cluster, existing Events start to expire only after this promise resolves, which happens when the
   * controllers have seen all objects.
   */
  readonly expireEventsAfter?: Promise<void> | undefined;
  /** A seeded random number in [0,1). */
  random(): number;
  uid(): string;
  readonly authenticator: Authenticator;
  /** Issues service account tokens. Without it, token requests are rejected. */
  readonly tokens?: TokenIssuer & Partial<ServiceAccountTokens>;
  /** Default: no limit. */
  readonly podLimit?: PodLimit;
  /** Extra ClusterRoles to bootstrap, so that aggregated roles include their rules from the start. */
  readonly extraRoles?: readonly ApiObject[];
  /** The CPU and memory usage of pods and nodes. Without it, metrics.k8s.io is not served. */
  readonly usage?: UsageSource;
  readonly onAuthorization?: AppOptions["onAuthorization"];
  /** How to reach webhooks and aggregated APIs that are configured with a service. */
  readonly serviceRouting?: ServiceRouting;
  /** Overrides the client that calls webhooks. */
  readonly webhookClient?: WebhookClient;
  /** Overrides the admission metrics, which by default are served at /metrics. */
  readonly admissionMetrics?: Pick<AdmissionMetrics, "beginStep" | "endStep" | "webhook">;
  /** The worker script for offloading expensive requests (server/replica). If absent, nothing is offloaded. */
  readonly replicaScript?: string;
  /**
   * Returns the front-proxy client certificate, which lets this server send requests to aggregated servers on behalf of
   * users.
   */
  frontProxyCertificate?(): KeyAndCert | undefined;
  /** Called for errors in background work. */
  onError?(error: unknown, message: string): void;
}

export type HttpOptions = Pick<
  AppOptions,
  | "clock"
  | "streamingRuntime"
  | "audit"
  | "faults"
  | "delayRequest"
  | "tls"
  | "isStopping"
  | "maxManifestBytes"
  | "onInternalError"
> &
  Pick<
    NonResourceOptions,
    "address" | "isReady" | "flags" | "recorder" | "control" | "extraMetrics" | "hasLeanOpenApi"
  >;

/**
 * An API server over a store: its kinds, its admission, and its own background work. It does not know the controllers.
 */
export interface ApiServer {
  /** The dependencies of the request handlers. Their kind catalogue is updated as CRDs change. */
  readonly services: Services;
  /** Authenticates requests that do not come over HTTP. */
  readonly authenticator: Authenticator;
  /** Finds the APIs of aggregated servers. */
  readonly aggregator: Aggregator;
  /** Creates the HTTP server, which can listen on a port or be called directly. */
  createHttpServer(options: HttpOptions): ReturnType<typeof createApp>;
  /** Creates an HTTP server that does not listen on a port itself. Forked clusters use this. */
  createAttachedHttpServer(options: HttpOptions): ReturnType<typeof createAttachedServer>;
  /**
   * Creates the default objects and starts the background work: the expiry of Events and the registration of custom
   * kinds. A fork already has the objects, and passes `bootstrap: false`. `write` runs the creation, and may
   * postpone it.
   */
  start(options?: {
    readonly bootstrap?: boolean;
    write?(create: () => Promise<unknown>): Promise<unknown>;
  }): Promise<void>;
  /** Waits for writes that are in progress. */
  stop(): Promise<void>;
}

/** Builds the chain of the admission plugins that the release and the settings enable. */
function buildAdmissionChain(
  { store, uid, admission }: ApiServerOptions,
  { release }: KindCatalogue,
  webhooks: WebhookClient,
  admissionMetrics: NonNullable<ApiServerOptions["admissionMetrics"]>,
): Services["admission"] {
  const webhookCaller = { client: webhooks, uid, counts: admissionMetrics };
  const dynamicPlugins = [
    mutatingPolicies(store),
    mutatingWebhooks(store, webhookCaller),
    validatingPolicies(store),
    validatingWebhooks(store, webhookCaller),
  ];
  const availablePlugins = pluginsForRelease(release, allOrderedPlugins(dynamicPlugins, admission));
  return createAdmissionChain(selectPlugins(availablePlugins, admission), admissionMetrics);
}

/** Creates the pool of worker threads for expensive requests, or returns undefined if nothing is offloaded. */
function createReplicaPool(
  options: ApiServerOptions,
  services: Services,
  webhookClient: WebhookClient,
  serverMetrics: ServerMetrics,
): ReplicaPool | undefined {
  if (!options.replicaScript) return undefined;
  const { kubernetesVersion, featureGates, authorization, ranges, admission, controllers = true, tokens } = options;
  const tokenSettings = tokens && { audiences: tokens.audiences };
  return new ReplicaPool({
    services,
    webhookClient,
    tokens,
    admissionMetrics: serverMetrics.admission,
    script: options.replicaScript,
    settings: {
      kubernetesVersion,
      featureGates,
      authorization,
      ranges,
      admission,
      controllers,
      tokens: tokenSettings,
    },
  });
}

/** The parts of an API server that all of its HTTP servers share. */
interface SharedHttpParts {
  readonly services: Services;
  readonly authenticator: Authenticator;
  readonly aggregator: Aggregator;
  readonly serverMetrics: ServerMetrics;
  readonly replicas: ReplicaPool | undefined;
}

function createAppOptions(
  { store, tokens, onAuthorization }: ApiServerOptions,
  parts: SharedHttpParts,
  httpOptions: HttpOptions,
): AppOptions {
  const { services, aggregator, serverMetrics } = parts;
  const flowControl = new FlowControl(store, httpOptions.clock);
  const openIdDocuments = (socket?: Socket) => tokens?.openIdDocuments?.(httpOptions.address(socket));
  const nonResource = nonResourceHandler({
    services,
    aggregator,
    flowControl,
    openIdDocuments,
    serverMetrics,
    ...httpOptions,
  });
  return { ...parts, ...httpOptions, flowControl, onAuthorization, nonResource };
}

export function createApiServer(options: ApiServerOptions): ApiServer {
  const { store, clock, authenticator, controllers = true, onError = () => {} } = options;
  const webhooks =
    options.webhookClient ??
    createWebhookClient(
      createServiceResolver(store, options.serviceRouting),
      options.serviceRouting?.blocksExternalAddresses,
    );
  const kinds = new KindCatalogue(undefined, getRelease(options.kubernetesVersion, options.featureGates));
  const serverMetrics = new ServerMetrics(kinds, store);
  const admission = buildAdmissionChain(options, kinds, webhooks, options.admissionMetrics ?? serverMetrics.admission);
  const authorizer = withPrivileged(options.authorization === "AlwaysAllow" ? ALWAYS_ALLOW : rbacAuthorizer(store));
  const services: Services = {
    store,
    lazyObjects: options.lazyObjects,
    onUpdate: options.onUpdate,
    writeInterceptors: new Set(),
    warningsAfterWrite: options.warningsAfterWrite,
    onUpdateResult: options.onUpdateResult,
    checkCapacity: options.podLimit && podLimitCheck(store, options.podLimit),
    kinds,
    admission,
    resourceHooks: resourceHooks({ ranges: options.ranges, controllers, tokens: options.tokens, usage: options.usage }),
    authorizer: kinds.release.features.NamedAuthorizerReasons ? withNamedReasons("rbac", authorizer) : authorizer,
    authenticateToken: (token, audiences) => authenticator.authenticateToken(token, audiences),
    now: () => clock.now(),
    uid: options.uid,
    random: options.random,
    // A getter, because the pool needs `services` and is created below.
    get replicas() {
      return replicas;
    },
  };
  const replicas = createReplicaPool(options, services, webhooks, serverMetrics);

  const aggregator = new Aggregator({
    store,
    routing: options.serviceRouting,
    frontProxyCertificate: options.frontProxyCertificate,
    localApiServiceName: options.usage && METRICS_API_SERVICE_NAME,
  });
  const crdServing = syncCatalogueWithCrds(store, services.kinds, (webhook) =>
    createWebhookConverter(webhooks, webhook, options.uid),
  );
  const resourceMetricsServing = options.usage && serveMetrics(store, services.kinds, aggregator);
  const httpParts: SharedHttpParts = {
    services,
    authenticator: serverMetrics.instrumentAuthenticator(authenticator),
    aggregator,
    serverMetrics,
    replicas,
  };

  let eventExpiry: { stop(): void } | undefined;
  let registration: ReturnType<typeof registerCustomKinds> | undefined;
  return {
    services,
    authenticator,
    aggregator,
    createHttpServer: (http) => createApp(createAppOptions(options, httpParts, http)),
    createAttachedHttpServer: (http) => createAttachedServer(createAppOptions(options, httpParts, http)),
    async start({ bootstrap = true, write = (create: () => Promise<unknown>) => create() } = {}) {
      eventExpiry = startEventExpiry(services, {
        clock: options.eventClock ?? clock,
        sortsAfter: options.expireEventsAfter,
        onError: (error) => onError(error, "an event did not expire"),
      });
      if (bootstrap)
        await write(() =>
          Promise.all([
            ensureRbacPolicy(services, controllers, options.extraRoles),
            ensureAPIServices(services),
            ensureFlowControl(services),
            ensureLegacyTokenTracking(services),
          ]),
        );
      registration = registerCustomKinds(services, (error) => onError(error, "a custom kind was not registered"));
      await registration.settled();
    },
    async stop() {
      crdServing.stop();
      resourceMetricsServing?.stop();
      await replicas?.close();
      webhooks.close();
      eventExpiry?.stop();
      registration?.stop();
      await registration?.settled();
    },
  };
}
