/** Assembles the control plane of a cluster or fork: API server, clients, informers and simulated pods. */

import { existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { canAdvance } from "../../client/clock/clock.js";
import { steadyClock } from "../../client/clock/steady-clock.js";
import { createActivity } from "../../client/component/activity.js";
import { createControllerContext } from "../../client/component/context.js";
import { Heartbeats } from "../../client/component/heartbeats.js";
import { createJournal } from "../../client/component/journal.js";
import { OutsideClients } from "../../client/component/outside-clients.js";
import type { ActivityTracker } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { type Client, createClient, createInformers } from "../../client/index.js";
import { createLimiter } from "../../client/limiter.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { DataHistory } from "../../diagnosis/data/history.js";
import { ProxyRecord } from "../../diagnosis/refusals/proxy-record.js";
import { SkipHistory } from "../../diagnosis/skip-history.js";
import { RefusedUpdateRecord } from "../../diagnosis/updates/record.js";
import { WriteLoopDetector } from "../../diagnosis/write-loops.js";
import { createUsageProvider, withDeclaredUsage } from "../../kubelet/usage.js";
import { matchesImage } from "../../runtimes/host/image-names.js";
import type { ApiServerOptions } from "../../server/apiserver.js";
import { type ApiServer, createApiServer } from "../../server/apiserver.js";
import { AuditBroadcaster } from "../../server/audit/index.js";
import { type Authenticator, createAuthenticator } from "../../server/auth/authenticator.js";
import { bootstrapTokenAuthenticator } from "../../server/auth/bootstrap-tokens.js";
import { clientCertificateAuthenticator } from "../../server/auth/client-certificates.js";
import { boundPodOf } from "../../server/auth/serviceaccounts/claims.js";
import {
  createObjectFinder,
  createTokens,
  type ServiceAccountTokens,
} from "../../server/auth/serviceaccounts/index.js";
import { ADMIN, staticTokenAuthenticator } from "../../server/auth/tokens.js";
import { badRequest } from "../../server/errors.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import { REAL_OWNERS, SIMULATED_OWNERS } from "../../simulation/files/volume-owners.js";
import { createAuditedClient } from "../audit/audited-client.js";
import { recordRequests, resolveRecordingOptions } from "../audit/request-recorder.js";
import { lazyObjects } from "../built-in-objects/lazy-objects.js";
import { metricsReaderRole } from "../built-in-objects/metrics-server.js";
import { createReadyCheck } from "../calls/conditions.js";
import { createLibraryClient } from "../calls/library-client.js";
import { CallOrder } from "../calls/order.js";
import { createWhy, type Why } from "../calls/why.js";
import { createChildForks } from "../copies/fork/child-forks.js";
import { lazyContainerEvidence } from "../evidence/container-evidence.js";
import { lazyVolumeFiles } from "../evidence/volume-files.js";
import { listWarningEvents } from "../evidence/warning-events.js";
import { faultInjectingClient } from "../faults/fault-injecting-client.js";
import { createFaults } from "../faults/index.js";
import { adminCertificateAuthenticator } from "../identity/admin.js";
import { certificateClock, credentialClock } from "../identity/credential-clock.js";
import { createLegacyTokenTracker } from "../identity/service-accounts.js";
import { issueClientCertificate } from "../identity/users.js";
import { launcherSettings } from "../launcher-settings.js";
import { createLocalWarnings } from "../local-warnings.js";
import { createInstalledIngress } from "../network/ingress/installed.js";
import { isHeapLow } from "../options/heap-limits.js";
import { randomUuid, seededRandom } from "../random.js";
import { randomStream } from "../seeds.js";
import type { SharedClusterConfig } from "../shared-config.js";
import { flushInVolume } from "../state/flush.js";
import { trackVolumeUse } from "../state/missing-volumes.js";
import { watchRelevantChanges } from "../time/changes.js";
import { createManualTime } from "../time/settle.js";
import { isManualClock, isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane, ControlPlaneOptions } from "../types.js";
import { StartupGate } from "../waiting/startup-gate.js";
import { servedResources } from "./controllers.js";
import { quietAfterStop } from "./quiet-log.js";
import { createSimulatedPods, type SimulatedPods } from "./simulated-pods.js";

/** Service connections use a separate random sequence, so that they do not affect generated pod names. */
const PROXY_SEED = 0x70726f;
/** Probabilistic faults use a separate random sequence, so that they do not affect generated pod names. */
const FAULT_SEED = 0x666c74;

/** The default limit on the number of pods. It is a third more than the 150,000 that Kubernetes supports. */
const DEFAULT_MAX_PODS = 200_000;

/** The user and the field manager of the API server's own client. */
const LOOPBACK_USER = "system:apiserver";
const LOOPBACK_USER_AGENT = "kube-apiserver";

/**
 * The maximum retry delay at the "brisk" pace, so that a user who has fixed a problem does not wait for minutes. It
 * does not apply with a manual clock, which can jump over client-go's longer backoff.
 */
const BRISK_RETRY_MS = 1000;

/**
 * Locates the script in `dist` for the replica, a second API server that decides large writes in a worker thread.
 * Returns undefined when mockube runs from source, where the script does not exist.
 */
function replicaScript(): string | undefined {
  const file = fileURLToPath(new URL("../cluster/replica.js", import.meta.url));
  return existsSync(file) ? file : undefined;
}

/**
 * Creates the authenticator for client certificates, static tokens, service account tokens and bootstrap tokens. `now`
 * returns the time against which certificate expiry is checked.
 */
function createClusterAuthenticator(
  { adminCertificate, clientCas, credentials, log, options }: SharedClusterConfig,
  { clock, store }: ControlPlaneOptions,
  { audiences, authenticate }: ServiceAccountTokens,
  now: () => number,
): Authenticator {
  return createAuthenticator({
    audiences,
    anonymous: options.anonymousAuth,
    requestAuthenticators: [
      ...(adminCertificate ? [adminCertificateAuthenticator(adminCertificate, clientCas)] : []),
      clientCertificateAuthenticator(clientCas, now),
    ],
    tokenAuthenticators: [
      staticTokenAuthenticator(new Map([...(options.tokens ?? []), [credentials.token, ADMIN]]), audiences),
      authenticate,
      bootstrapTokenAuthenticator(createObjectFinder(store), audiences, () => clock.now()),
    ],
    onFailure: (explain) => log.warn({ error: explain }, "failed to authenticate a request"),
  });
}

/** The parts are resolved lazily, because they are created after the server. */
function createClusterUsage({ options }: SharedClusterConfig, parts: () => Pick<ControlPlane, "informers" | "pods">) {
  const provider = createUsageProvider(
    options.pace ?? "instant",
    () => parts().informers,
    options.enforceLimits ? (pod, name) => parts().pods?.realRuntime?.measureUsage(pod, name) : undefined,
  );
  return withDeclaredUsage(provider, (uid, name) => parts().pods?.kubelet.containerAccess.evidence(uid, name)?.run);
}

interface ApiServerParts extends Pick<ControlPlane, "random" | "tokens">, Pick<ApiServerOptions, "onAuthorization"> {
  readonly usage: ReturnType<typeof createUsageProvider>;
  readonly heartbeats: Heartbeats;
  readonly writeLoops: WriteLoopDetector;
  /** Returns the whole control plane, which is complete only after the server is created. */
  getPlane(): ControlPlane;
  readonly refusedUpdates: RefusedUpdateRecord;
}

function createClusterApiServer(
  config: SharedClusterConfig,
  planeOptions: ControlPlaneOptions,
  parts: ApiServerParts,
): ApiServer {
  const { options, log, serviceRanges, isComponentEnabled } = config;
  const { store, clock, deferredStart, ensureStarted } = planeOptions;
  const { random, tokens, usage, heartbeats, getPlane } = parts;
  return createApiServer({
    store,
    lazyObjects: lazyObjects(heartbeats, planeOptions),
    onUpdate: parts.writeLoops.observe,
    warningsAfterWrite: config.environment === "local" ? createLocalWarnings(getPlane) : undefined,
    onUpdateResult: parts.refusedUpdates.observe,
    onAuthorization: parts.onAuthorization,
    clock,
    eventClock: isSkipping(clock) ? steadyClock() : clock,
    expireEventsAfter: deferredStart && ensureStarted?.(),
    random,
    uid: () => randomUuid(random),
    authenticator: createClusterAuthenticator(
      config,
      planeOptions,
      tokens,
      certificateClock(clock, planeOptions.seeds).now,
    ),
    tokens,
    kubernetesVersion: config.release.version,
    featureGates: config.release.gateOverrides,
    authorization: options.authorization,
    admission: options.admission,
    podLimit: { maxPods: options.maxPods ?? DEFAULT_MAX_PODS, isHeapLow },
    serviceRouting: {
      externalServices: config.externalServices,
      refusesSimulatedPods: options.webhooks === "strict",
      blocksExternalAddresses: options.outside === false,
      streamingRuntime: () => getPlane().pods?.serviceBackends,
    },
    replicaScript: replicaScript(),
    usage: isComponentEnabled("kubelet") ? usage : undefined,
    extraRoles:
      isComponentEnabled("kubelet") && config.environment !== "none" && config.hasBuiltInMetrics
        ? [metricsReaderRole]
        : undefined,
    frontProxyCertificate: config.frontProxyCertificate,
    ranges: serviceRanges,
    controllers: isComponentEnabled("clusterrole-aggregation-controller"),
    onError: (error, message) => log.error({ error: String(error) }, message),
  });
}

/** Creates the issuer of service account tokens. Their times are on the credential clock, not on the cluster's. */
function createClusterTokens(
  config: SharedClusterConfig,
  { store, clock }: ControlPlaneOptions,
  activity: ActivityTracker,
  getClient: () => Client,
): ServiceAccountTokens {
  const credentialTime = credentialClock(clock);
  const issuer = createTokens({
    store,
    now: credentialTime.now,
    awaitHost: (operation) => activity.awaitHost(operation),
    trackLegacyToken: createLegacyTokenTracker(getClient),
    ...config.tokenSettings,
  });
  return {
    ...issuer,
    grant: (account, bound, terms) =>
      issuer.grant(account, bound, { ...terms, now: credentialTime.fromClusterTime(terms.now) }),
  };
}

const createClusterActivity = ({ store, clock, ensureStarted }: ControlPlaneOptions) =>
  createActivity({
    onWait: ensureStarted,
    hasQueuedWrites: () => store.hasQueuedWrites === true,
    isRepeatable: isManualClock(clock),
  });

const createUserIssuer =
  (
    { hasOwnCa, credentials }: SharedClusterConfig,
    { clock, seeds }: ControlPlaneOptions,
  ): ControlPlane["issueUserCredential"] =>
  (userOptions) => {
    if (!hasOwnCa) throw badRequest("this cluster has no certificate authority of its own");
    return issueClientCertificate(credentials.certificates.ca, userOptions, certificateClock(clock, seeds).now());
  };

/** Creates the controls for moving the cluster's clock, if that clock is manual. */
function createTimeControls(
  { clock, store, onClockMoved }: ControlPlaneOptions,
  activity: ActivityTracker,
): Pick<ControlPlane, "manualTime" | "outsideClients"> {
  const outsideClients = new OutsideClients();
  if (!canAdvance(clock)) return { manualTime: undefined, outsideClients };
  const manualTime = createManualTime(clock, activity, {
    onMoved: onClockMoved,
    isClientReacting: () => outsideClients.isReacting(),
    subscribeToChanges: (onChange) => watchRelevantChanges(store, onChange),
  });
  return { manualTime, outsideClients };
}

/**
 * Creates the API server's own client, whose requests pass through auditing and fault injection. `rawClient` bypasses
 * both.
 */
function createLoopbackClient(
  { services }: ApiServer,
  { store, seeds, audit }: ControlPlaneOptions,
  childForks: ControlPlane["childForks"],
  getPlane: () => ControlPlane,
) {
  const auditBroadcaster = new AuditBroadcaster();
  if (audit) auditBroadcaster.subscribe(audit);
  const externalAudit = new AuditBroadcaster(auditBroadcaster);
  const faults = createFaults(services.kinds, seededRandom(seeds.names ^ FAULT_SEED), () => store.revision, getPlane, {
    childForks,
  });
  const rawClient = createClient(services, LOOPBACK_USER, LOOPBACK_USER_AGENT);
  const client: Client = createAuditedClient(
    faultInjectingClient(rawClient, faults.requests, LOOPBACK_USER, LOOPBACK_USER_AGENT),
    auditBroadcaster,
    LOOPBACK_USER,
    LOOPBACK_USER_AGENT,
  );
  return { client, rawClient, faults, auditBroadcaster, externalAudit };
}

/** The parts of the control plane that the simulated pods use. */
interface SimulatedPodsParts
  extends Pick<ControlPlane, "server" | "tokens" | "informers" | "startupGate" | "gateways">,
    Pick<ControlPlane["controllerContext"], "activity" | "journal"> {
  readonly usage: ReturnType<typeof createUsageProvider>;
  readonly skipHistory: SkipHistory;
  /** Returns the whole control plane, which is complete only after the pods are created. */
  getPlane(): ControlPlane;
}

const createStartupGate = (
  options: ControlPlaneOptions,
  activity: ActivityTracker,
  getPods: () => SimulatedPods | undefined,
) =>
  new StartupGate(options, activity, {
    hasSyncedPod: (uid) => getPods()?.kubelet.containerAccess.hasSynced(uid) !== false,
    hasResumedPods: () => getPods()?.hasResumed() !== false,
  });

function createClusterPods(
  config: SharedClusterConfig,
  { store, clock, folder, seeds, snapshots, inheritedBudgets }: ControlPlaneOptions,
  parts: SimulatedPodsParts,
): SimulatedPods {
  const { options, serviceRanges } = config;
  const { server, tokens, informers, activity, journal, usage, skipHistory, startupGate, getPlane } = parts;
  return createSimulatedPods({
    clock,
    activity,
    journal,
    startupGate,
    folder,
    flushFile: store.fsync ? (file) => flushInVolume(folder, file) : undefined,
    // Only a state folder has `snapshots`. A temporary folder has no disk that could be missing.
    volumeUse: snapshots && trackVolumeUse(path.join(folder, "volumes")),
    isFolderLost: () => store.findLoss?.() !== undefined,
    createRealRuntime: config.realImages?.createRuntime,
    realImageUsage: config.realImages?.usage,
    volumeOwners: options.realImages?.length ? REAL_OWNERS : SIMULATED_OWNERS,
    serviceCidr: serviceRanges.clusterIPs,
    clusterDomain: config.clusterDomain,
    omitsKubeDns: config.environment === "none" || options.dnsPort === false,
    dns: () => getPlane().dns,
    apiListener: () => getPlane().apiListener,
    gateways: parts.gateways,
    findSubstituteServer: createInstalledIngress(getPlane),
    externalIP: config.environment === "local" ? "127.0.0.1" : undefined,
    access: {
      authenticator: server.authenticator,
      authorizer: server.services.authorizer,
      terminateTls: (connection, kubelet) => config.tlsTerminator().acceptInProcess(connection, kubelet),
    },
    informers: () => informers,
    issueToken: tokens.issueForPod,
    usage,
    random: seededRandom(seeds.names ^ PROXY_SEED),
    inheritedBudgets,
    randomStreams: randomStream(seeds, "containers"),
    pace: options.pace ?? "instant",
    images: options.images ?? "known",
    programs: options.programs,
    strict: options.strict,
    savesExecChanges: launcherSettings(options).savesExecChanges,
    containerMode: options.containers,
    isSecretUnknown: (namespace, name) =>
      options.placeholderSecrets === true && skipHistory.isSecretUnknown(namespace, name),
    onSkip(pod, container, skip) {
      // In strict mode, an unsimulated command fails instead of being skipped, so only "opaque" skips are recorded.
      if (!options.strict || skip.source === "opaque") skipHistory.record(pod, container, skip);
    },
    programMemory: options.programMemory,
    shortestStopMs: options.shortestStopMs ?? 0,
    shortestUnreadyMs: options.pace ? 0 : launcherSettings(options).defaultUnreadyMs,
  });
}

function createGateways(
  { gatewayModule, options }: SharedClusterConfig,
  { server, informers, clock, shutdown }: Pick<ControlPlane, "server" | "informers" | "clock" | "shutdown">,
  record: ProxyRecord,
  getPods: () => SimulatedPods | undefined,
): ControlPlane["gateways"] {
  if (!gatewayModule) return undefined;
  const gateways = new gatewayModule.Gateways({
    informers,
    clock,
    record,
    served: servedResources(server.services.kinds),
    extraClasses: options.gatewayClasses ?? [],
    connect: (...args) =>
      getPods()?.streamingRuntime.connect(...args) ?? Promise.reject(new Error("no kubelet runs in this cluster")),
  });
  shutdown.add(() => gateways.stop());
  return gateways;
}

/**
 * Creates the control plane. No controller runs yet, and the API server does not listen yet. The parts depend on each
 * other, so closures such as `() => client` defer a reference until that part exists.
 */
export function createControlPlane(
  config: SharedClusterConfig,
  planeOptions: ControlPlaneOptions,
  shutdown: ShutdownStack,
): ControlPlane {
  const { options, log, isComponentEnabled } = config;
  const { store, clock, folder, seeds } = planeOptions;
  const random = seededRandom(seeds.names);

  const activity = createClusterActivity(planeOptions);

  // The API server.
  const tokens = createClusterTokens(config, planeOptions, activity, (): Client => client);
  const usage = createClusterUsage(config, () => ({ informers, pods }));
  const heartbeats = new Heartbeats();
  const updates = { writeLoops: new WriteLoopDetector(), refusedUpdates: new RefusedUpdateRecord(() => clock.now()) };
  const server = createClusterApiServer(config, planeOptions, {
    random,
    tokens,
    usage,
    heartbeats,
    getPlane: () => plane,
    ...updates,
    onAuthorization: (request, ...decision) =>
      pods?.kubelet.containerAccess.onAuthorization(boundPodOf(request.user), request, ...decision),
  });
  shutdown.add(() => server.stop());
  const { services } = server;

  const startupGate = createStartupGate(planeOptions, activity, () => pods);
  const { manualTime, outsideClients } = createTimeControls(planeOptions, activity);

  // The clients and informers.
  const childForks = createChildForks();
  const { client, rawClient, faults, auditBroadcaster, externalAudit } = createLoopbackClient(
    server,
    planeOptions,
    childForks,
    () => plane,
  );
  const recordingOptions = resolveRecordingOptions(options.requests);
  const informers = createInformers(services, planeOptions.deferredStart?.initialSync);
  shutdown.add(() => informers.stop());
  const proxyRecord = new ProxyRecord(() => clock.now());
  const gateways = createGateways(config, { server, informers, clock, shutdown }, proxyRecord, () => pods);

  // The data for `mockube check` and `mockube why`.
  const journal = createJournal(clock);
  const logFolder = path.join(folder, "logs");
  const skipHistory = new SkipHistory({ folder: logFolder, informers, authorizer: services.authorizer, log });
  const checkContext: CheckContext = {
    kinds: services.kinds,
    client,
    informers,
    journal,
    ...updates,
    skipHistory,
    dataHistory: new DataHistory({ folder: logFolder, informers, log, store: planeOptions.store }),
    volumeFiles: lazyVolumeFiles(() => pods?.volumeFiles),
    proxyRecord,
    deletedPods: new Map(),
    formerAddresses: new Map(),
    caller: "javascript",
    gateways,
    clusterDomain: config.clusterDomain,
    now: () => clock.now(),
    hasManualClock: manualTime !== undefined && !isSkipping(clock),
    readyVerdict: (kind, object) => createReadyCheck(kind, informers)(object),
    logTail: (attempt, lines) => pods?.logTail(attempt, lines, Number.POSITIVE_INFINITY) ?? "",
    ...lazyContainerEvidence(() => pods?.kubelet.containerAccess),
    faults,
    warningEvents: (namespace) => listWarningEvents(services, namespace),
    published: () => plane,
    corefileError: () => plane.dns?.corefileError(),
    isMapped: (image) => pods?.mappedImages.isMapped(image) || matchesImage(config.options.realImages ?? [], image),
    unusedMappings: () => pods?.mappedImages.listUnused() ?? [],
    unmatchedRealImages: () => config.realImages?.usage.findUnmatched(informers),
  };
  const createGatedWhy = (withLogs: boolean): Why => {
    const explain = createWhy(checkContext, withLogs);
    return (...args) => startupGate.wait().then(() => explain(...args));
  };

  const podParts: SimulatedPodsParts = {
    server,
    tokens,
    informers,
    activity,
    journal,
    usage,
    startupGate,
    skipHistory,
    gateways,
    getPlane: () => plane,
  };
  const pods: SimulatedPods | undefined = isComponentEnabled("kubelet")
    ? createClusterPods(config, planeOptions, podParts)
    : undefined;
  shutdown.add(() => pods?.stop());

  let controlRoutes: ControlEndpoints | undefined;
  const plane: ControlPlane = {
    ...planeOptions,
    config,
    clusterDomain: config.clusterDomain,
    random,
    server,
    tokens,
    auditBroadcaster,
    externalAudit,
    requestRecorder: recordRequests(
      recordingOptions,
      services.kinds,
      { fullAudit: auditBroadcaster, externalAudit },
      () => clock.now(),
    ),
    faults,
    client,
    libraryClient: createLibraryClient(recordingOptions || {}, {
      client,
      rawClient,
      faults: faults.requests,
      externalAudit,
    }),
    informers,
    controllerContext: createControllerContext({
      release: config.release,
      client,
      informers,
      clock,
      log: quietAfterStop(log, shutdown),
      random,
      uuids: randomStream(seeds, "controllers"),
      activity,
      heartbeats,
      journal,
      isResumed: planeOptions.ensureStarted !== undefined,
      whenReady: planeOptions.whenReady,
      hasWriteBacklog: () => store.hasWriteBacklog === true,
      isInitialSync: planeOptions.deferredStart?.initialSync.isInitialSync,
      maxRetryDelayMs: options.pace === "brisk" && !canAdvance(clock) ? BRISK_RETRY_MS : undefined,
    }),
    manualTime,
    outsideClients,
    callOrder: new CallOrder(activity),
    why: createGatedWhy(true),
    whyWithoutLogs: createGatedWhy(false),
    checkContext,
    volumesDir: path.join(folder, "volumes"),
    pods,
    apiListener: undefined,
    dns: undefined,
    startupGate,
    pendingWaits: new Set(),
    failedConnections: new Map(),
    childForks,
    leasedForks: new Map(),
    controlRoutes: () => (controlRoutes ??= planeOptions.createControlRoutes(plane)),
    controlPort: undefined,
    etcd: undefined,
    ingress: undefined,
    gateways,
    components: undefined,
    keepsData: false,
    restoreLock: createLimiter(),
    shutdown,
    issueUserCredential: createUserIssuer(config, planeOptions),
  };
  return plane;
}
