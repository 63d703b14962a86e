/** Creates the API server of a cluster or fork, with its clients and informers. It does not listen yet. */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { steadyClock } from "../../client/clock/steady-clock.js";
import type { Heartbeats } from "../../client/component/heartbeats.js";
import { type Client, createClient, createInformers } from "../../client/index.js";
import type { UsageProvider } from "../../kubelet/metrics/usage.js";
import { type ApiServer, type ApiServerOptions, createApiServer } from "../../server/apiserver.js";
import { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import { type Authenticator, createAuthenticator } from "../../server/auth/authenticator.js";
import { bootstrapTokenAuthenticator } from "../../server/auth/bootstrap-tokens.js";
import { clientCertificateAuthenticator } from "../../server/auth/client-certificates.js";
import {
  createObjectFinder,
  createTokens,
  type ServiceAccountTokens,
} from "../../server/auth/serviceaccounts/index.js";
import { staticTokenAuthenticator } from "../../server/auth/tokens.js";
import { ADMIN } from "../../server/auth/user.js";
import { badRequest } from "../../server/errors.js";
import { createAuditedClient } from "../audit/audited-client.js";
import { recordRequests, resolveRecordingOptions } from "../audit/request-recorder.js";
import { lazyObjects } from "../built-in-objects/lazy-objects.js";
import { IdentityLeaseRenewal } from "../built-in-objects/loops/identity-lease.js";
import { metricsReaderRole } from "../built-in-objects/metrics-server.js";
import { faultInjectingClient } from "../faults/fault-injecting-client.js";
import { createFaults } from "../faults/index.js";
import type { MachineContext } from "../faults/machines/context.js";
import { adminCertificateAuthenticator } from "../identity/admin.js";
import { createLegacyTokenTracker } from "../identity/service-accounts.js";
import { issueClientCertificate } from "../identity/users.js";
import { isHeapLow } from "../options/heap-limits.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ClusterTime, ControlPlane, InProcessApi, PlaneBasis, PlaneWith } from "../plane/types.js";
import { randomUuid, seededRandom } from "../randomness/random.js";
import { isSkipping } from "../time/skipping/clock.js";
import { certificateClock, credentialClock } from "./credential-clock.js";
import type { UpdateRecords } from "./evidence.js";
import { createLibraryClient } from "./library-client.js";
import { createLocalWarnings } from "./local-warnings.js";

/** Probabilistic faults use a separate random sequence, so that they do not affect generated pod names. */
const FAULT_SEED = 0x666c74;

/** The user and the field manager of the API server's own client. */
const LOOPBACK_USER = "system:apiserver";
const LOOPBACK_USER_AGENT = "kube-apiserver";

/**
 * Locates the script in `dist` for the replica, a second API server that decides large writes in a worker thread.
 * Returns undefined when mockube runs from source, where the script does not exist.
 */
function replicaScript(): string | undefined {
  const file = fileURLToPath(new URL("../cluster/replica.js", import.meta.url));
  return existsSync(file) ? file : undefined;
}

/** The parts of the control plane that the API server uses. */
interface ApiParts extends PlaneWith<"random" | "time" | "lifecycle">, Pick<ApiServerOptions, "onAuthorization"> {
  readonly auditLog: InProcessApi["auditLog"];
  readonly usage: UsageProvider;
  readonly heartbeats: Heartbeats;
  readonly updateRecords: UpdateRecords;
  /** Returns the whole control plane, which is complete only after the server is created. */
  getPlane(): ControlPlane;
}

/** Creates the authenticator for client certificates, static tokens, service account tokens and bootstrap tokens. */
function createClusterAuthenticator(
  { config, storage, seeds }: PlaneBasis,
  { clock }: ClusterTime,
  { audiences, authenticate }: ServiceAccountTokens,
): Authenticator {
  const { adminCertificate, clientCas, credentials, log, options } = config;
  return createAuthenticator({
    audiences,
    anonymous: options.anonymousAuth,
    requestAuthenticators: [
      ...(adminCertificate ? [adminCertificateAuthenticator(adminCertificate, clientCas)] : []),
      clientCertificateAuthenticator(clientCas, certificateClock(clock, seeds).now),
    ],
    tokenAuthenticators: [
      staticTokenAuthenticator(new Map([...(options.tokens ?? []), [credentials.token, ADMIN]]), audiences),
      authenticate,
      bootstrapTokenAuthenticator(createObjectFinder(storage.store), audiences, () => clock.now()),
    ],
    onFailure: (explain) => log.warn({ error: explain }, "failed to authenticate a request"),
  });
}

/** Creates the issuer of service account tokens. Their times are on the credential clock, not on the cluster's. */
function createClusterTokens(
  { config, storage: { store } }: PlaneBasis,
  { clock, activity }: ClusterTime,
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

function createClusterApiServer(
  basis: PlaneBasis,
  parts: ApiParts,
  tokens: ServiceAccountTokens,
  identityLease: IdentityLeaseRenewal,
): ApiServer {
  const { config, start, storage } = basis;
  const { options, log, serviceRanges, isComponentEnabled } = config;
  const { random, time, usage, heartbeats, updateRecords, getPlane } = parts;
  const { clock } = time;
  const hasLocalWarnings = config.environment === "local" && !launcherSettings(config.options).isUnattended;
  return createApiServer({
    store: storage.store,
    lazyObjects: lazyObjects(heartbeats, identityLease, start),
    onUpdate: updateRecords.writeLoops.observe,
    warningsAfterWrite: hasLocalWarnings ? createLocalWarnings(getPlane) : undefined,
    onUpdateResult: updateRecords.refusedUpdates.observe,
    onAuthorization: parts.onAuthorization,
    clock,
    eventClock: isSkipping(clock) ? steadyClock() : clock,
    expireEventsAfter: start.kind === "deferred" ? start.ensureStarted() : undefined,
    random,
    uid: () => randomUuid(random),
    authenticator: createClusterAuthenticator(basis, time, tokens),
    tokens,
    kubernetesVersion: config.release.version,
    featureGates: config.release.gateOverrides,
    authorization: options.authorization,
    admission: options.admission,
    podLimit: { maxPods: options.maxPods, isHeapLow },
    serviceRouting: {
      externalServices: config.externalServices,
      refusesSimulatedPods: options.webhooks === "strict",
      blocksExternalAddresses: options.outside === false,
      streamingRuntime: () => getPlane().components.pods?.serviceBackends,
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

const machineContextOf = ({ api, components, time }: PlaneWith<"api" | "components" | "time">): MachineContext => ({
  client: api.client,
  informers: api.informers,
  pods: components.pods,
  callOrder: time.callOrder,
  startupGate: time.startupGate,
  activity: time.activity,
});

export function createClusterApi(basis: PlaneBasis, parts: ApiParts): InProcessApi {
  const { config, start, storage, seeds } = basis;
  const { time, lifecycle, auditLog, getPlane } = parts;
  const { clock } = time;

  const tokens = createClusterTokens(basis, time, (): Client => client);
  const identityLease = new IdentityLeaseRenewal();
  const server = createClusterApiServer(basis, parts, tokens, identityLease);
  lifecycle.shutdown.add(() => server.stop());
  const { services } = server;

  const auditBroadcaster = new AuditBroadcaster();
  if (auditLog) auditBroadcaster.subscribe(auditLog);
  const externalAudit = new AuditBroadcaster(auditBroadcaster);
  const recordingOptions = resolveRecordingOptions(config.options.requests);
  const sources = { fullAudit: auditBroadcaster, externalAudit };
  const requestRecorder = recordRequests(recordingOptions, services.kinds, sources, () => clock.now());

  const faults = createFaults(
    services.kinds,
    seededRandom(seeds.names ^ FAULT_SEED),
    () => storage.store.revision,
    () => machineContextOf(getPlane()),
    { lifecycle },
  );

  // This client bypasses auditing and fault injection.
  const rawClient = createClient(services, LOOPBACK_USER, LOOPBACK_USER_AGENT);
  const client: Client = createAuditedClient(
    faultInjectingClient(rawClient, faults.requests, LOOPBACK_USER, LOOPBACK_USER_AGENT),
    auditBroadcaster,
    LOOPBACK_USER,
    LOOPBACK_USER_AGENT,
  );
  const libraryClient = createLibraryClient(recordingOptions || {}, {
    client,
    rawClient,
    faults: faults.requests,
    externalAudit,
  });
  const informers = createInformers(services, start.kind === "deferred" ? start.initialSync : undefined);
  lifecycle.shutdown.add(() => informers.stop());

  return {
    server,
    tokens,
    client,
    libraryClient,
    informers,
    faults,
    identityLease,
    auditLog,
    auditBroadcaster,
    externalAudit,
    requestRecorder,
    issueUserCredential(userOptions) {
      if (!config.hasOwnCa) throw badRequest("this cluster has no certificate authority of its own");
      const { ca } = config.credentials.certificates;
      return issueClientCertificate(ca, userOptions, certificateClock(clock, seeds).now());
    },
  };
}
