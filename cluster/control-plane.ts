/** What each copy of a cluster has of its own: an API server with a store, the components that act on its objects, and a clock. */
import { existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { type Client, createClient, createInformers, type Informers } from "../client/index.js";
import { Heartbeats } from "../client/component/heartbeats.js";
import { createActivity } from "../client/component/activity.js";
import { type ManualClock, systemClock } from "../client/clock/clock.js";
import { isSteady } from "../client/clock/steady-clock.js";
import { createControllerContext } from "../client/component/context.js";
import { createJournal } from "../client/component/journal.js";
import type { Clock, Controller, ControllerContext, RunningController } from "../client/component/types.js";
import { type DnsResponder, startDns } from "../dns/index.js";
import { createUsage } from "../kubelet/usage.js";
import { type ApiServer, createApiServer } from "../server/apiserver.js";
import { AuditBroadcaster, type AuditSink } from "../server/audit/index.js";
import { type Authenticator, createAuthenticator } from "../server/auth/authenticator.js";
import { bootstrapTokenAuthenticator } from "../server/auth/bootstrap-tokens.js";
import { clientCertificateAuthenticator } from "../server/auth/client-certificates.js";
import { createTokens, createObjectFinder, type ServiceAccountTokens } from "../server/auth/serviceaccounts/index.js";
import { signRequest } from "../server/auth/sign.js";
import { ADMIN, staticTokenAuthenticator } from "../server/auth/tokens.js";
import { badRequest } from "../server/errors.js";
import type { ControlRoutes } from "../server/http/control.js";
import type { Store } from "../storage/index.js";
import { auditedClient } from "./faults/audited-client.js";
import { watchRelevantChanges } from "./time/changes.js";
import type { SharedClusterConfig } from "./shared-config.js";
import type { LeasedFork, ForkLease } from "./control/forks.js";
import { apiServerControllers, createControllers } from "./components/controllers.js";
import { createLibraryClient } from "./calls/library-client.js";
import { type ClusterFaults, createFaults } from "./faults/index.js";
import { faultInjectingClient } from "./faults/fault-injecting-client.js";
import { createChildForks, type ChildForks } from "./copies/fork/child-forks.js";
import type { EtcdPort } from "./control/etcd/listener.js";
import { isHeapLow } from "./options/heap-limits.js";
import type { IngressPorts } from "./network/ingress/index.js";
import { explainClosedPorts } from "./network/closed-ports.js";
import { metricsReaderRole } from "./components/metrics-server.js";
import type { InProcessListener } from "./network/pod-network.js";
import { lazyNodeLeases } from "./components/lazy-node-leases.js";
import type { DeferredStart } from "./components/deferred-start.js";
import { createSimulatedPods, type SimulatedPods } from "./components/simulated-pods.js";
import { type Random, seededRandom, randomUuid } from "./components/random.js";
import { type RecordedRequests, resolveRecordingOptions, recordRequests } from "./faults/request-recorder.js";
import { trackTokens } from "./identity/service-accounts.js";
import { isSkipping } from "./time/skipping/clock.js";
import type { SnapshotsFolder } from "./copies/snapshots/disk.js";
import { type ManualTime, manualTime } from "./time/settle.js";
import { createLimiter, type Limiter } from "../client/limiter.js";
import { createShutdownStack, type ShutdownStack } from "./shutdown-stack.js";
import { type UserCredential, issueClientCertificate, type UserOptions } from "./identity/users.js";
import { createStartupGates } from "./components/startup-gates.js";
import { type Why, createWhy } from "./calls/why.js";

/** What a copy starts with. */
interface ControlPlaneOptions {
  readonly store: Store;
  readonly clock: Clock;
  /** Called with the new time when a manual clock was moved. */
  readonly onMoved?: (now: number) => Promise<void>;
  /** The folder for volumes, logs and the disks of nodes. */
  readonly folder: string;
  /** The seed of all random choices. */
  readonly seed: number;
  /** Starts the components that act on objects, if they have not started; resolves when they have. */
  wake?(): Promise<void>;
  /** Only if the components start late because the cluster is large. Such a cluster may never be idle. */
  readonly late?: Pick<DeferredStart, "old" | "acts"> | undefined;
  /** Resolves when a new server is ready; Events wait for that. */
  readonly begun?: Promise<void>;
  readonly audit?: AuditSink;
  /** The folder of named snapshots; undefined if they live only as long as the cluster. */
  readonly snapshots?: SnapshotsFolder;
  /** Only for a fork that a client made over HTTP or gRPC. */
  readonly forkLease?: ForkLease;
}

export interface ControlPlane extends ControlPlaneOptions {
  readonly common: SharedClusterConfig;
  readonly random: Random;
  readonly server: ApiServer;
  readonly tokens: ServiceAccountTokens;
  /** Receives all requests. */
  readonly auditBroadcaster: AuditBroadcaster;
  /** Receives the requests of clients, without those of the cluster's own controllers. */
  readonly externalAudit: AuditBroadcaster;
  readonly requests: RecordedRequests;
  readonly faults: ClusterFaults;
  readonly client: Client;
  /** The client behind the calls of a test, such as `cluster.get`. */
  readonly libraryClient: Client;
  readonly informers: Informers;
  /** What controllers get when they start. */
  readonly context: ControllerContext;
  /** Undefined if the clock cannot be moved by hand. */
  readonly time: ManualTime | undefined;
  readonly why: Why;
  readonly volumesDir: string;
  /** Undefined if nodes are not simulated. */
  readonly pods: SimulatedPods | undefined;
  /** Where pods reach the API server; undefined until it listens. */
  apiListener: InProcessListener | undefined;
  /** Undefined if DNS is off or has not started. */
  dns: DnsResponder | undefined;
  /** All its forks. */
  readonly childForks: ChildForks;
  /** The forks that clients made over HTTP or gRPC, by id. */
  readonly forks: Map<string, LeasedFork>;
  /** The control API; undefined until it is first used. */
  control: ControlRoutes | undefined;
  /** The port of the control API over gRPC, if it is on. */
  controlPort: number | undefined;
  /** The port of etcd's API, if it is on. */
  etcd: EtcdPort | undefined;
  /** The ports for Ingresses, if they are on. */
  ingress: IngressPorts | undefined;
  /** Stops the controllers and the kubelets; undefined before they start. */
  componentShutdown: ShutdownStack | undefined;
  /** Lets one restore of a snapshot wait for the other. */
  readonly restoreLock: Limiter;
  /** Set while a restore has replaced the files but not yet the objects. Forks and snapshots wait for it. */
  pendingRestore?: Promise<void> | undefined;
  /** Why the controllers and the kubelets are stopped for good. The cluster is not ready then. */
  halted?: Error;
  /** Stops everything. */
  readonly shutdown: ShutdownStack;
  user(userOptions: UserOptions): UserCredential;
}

/** DNS has its own random numbers, so that the number of queries does not change the names of pods. */
const DNS_SEED = 0x646e73;
/** The same for connections to services. */
const PROXY_SEED = 0x70726f;
/** The same for faults with a probability. */
const FAULT_SEED = 0x666c74;

/** A third more than the 150,000 pods that Kubernetes supports. */
const DEFAULT_MAX_PODS = 200_000;

/** The user and the field manager of the API server's own client. */
const [LOOPBACK_USER, LOOPBACK_USER_AGENT] = ["system:apiserver", "kube-apiserver"];

/** A user who has repaired what a controller failed at should not wait for minutes. Moved clocks keep client-go's back-off, because they skip it. */
const BRISK_RETRY_MS = 1000;

export const isManual = (clock: Clock): clock is ManualClock => "advance" in clock;

const MACHINE_TIME = { now: () => systemClock.now(), at: () => systemClock.now() };

/**
 * The time by which credentials expire: the machine's if the cluster's clock skips, because otherwise they would expire at once. `at` converts a moment of the
 * cluster's clock.
 */
const credentialClock = (clock: Clock): { now(): number; at(moment: number): number } =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), at: (moment) => moment };

/** TLS peers check certificates by the machine's clock, which is behind a steady clock after it was set back. */
const certificateTime = (clock: Clock): ReturnType<typeof credentialClock> => (isSteady(clock) ? MACHINE_TIME : credentialClock(clock));

/** In the bundle, this module and the script are in neighbouring folders of dist. When mockube runs from its sources, there is no such script. */
function replicaScript(): string | undefined {
  const file = fileURLToPath(new URL("../cluster/replica.js", import.meta.url));
  return existsSync(file) ? file : undefined;
}

/** Knows clients by their certificates, and by the tokens of the options, of service accounts and of Secrets. `now`: the time by which certificates expire. */
function createClusterAuthenticator(
  { clients, credentials, log, options }: SharedClusterConfig,
  { clock, store }: ControlPlaneOptions,
  { audiences, authenticate: knows }: ServiceAccountTokens,
  now: () => number,
): Authenticator {
  return createAuthenticator({
    audiences,
    requests: [clientCertificateAuthenticator(clients, now)],
    tokens: [
      staticTokenAuthenticator(new Map([...(options.tokens ?? []), [credentials.token, ADMIN]]), audiences),
      knows,
      bootstrapTokenAuthenticator(createObjectFinder(store), audiences, () => clock.now()),
    ],
    onFailure: (why) => log.warn({ error: why }, "nobody is known by what a request shows"),
  });
}

/** Makes the control plane. No component acts yet, and clients outside the process cannot reach it. */
export function createControlPlane(common: SharedClusterConfig, planeOptions: ControlPlaneOptions, shutdown: ShutdownStack): ControlPlane {
  const { options, log, ranges, runs, credentials } = common;
  const { store, clock, folder, seed, wake = async () => {} } = planeOptions;
  const random = seededRandom(seed);
  const credentialTime = credentialClock(clock);
  const issuer = createTokens({ store, now: credentialTime.now, track: trackTokens(() => client), ...common.tokens });
  const tokens: ServiceAccountTokens = { ...issuer, grant: (account, bound, terms) => issuer.grant(account, bound, { ...terms, now: credentialTime.at(terms.now) }) };
  const usage = createUsage(options.pace ?? "instant", () => informers);
  const heartbeats = new Heartbeats();
  const server = createApiServer({
    store,
    late: lazyNodeLeases(heartbeats),
    clock,
    eventClock: isSkipping(clock) ? systemClock : clock,
    sortsEventsAfter: planeOptions.late && wake(),
    random,
    uid: () => randomUuid(random),
    authenticator: createClusterAuthenticator(common, planeOptions, tokens, certificateTime(clock).now),
    tokens,
    kubernetesVersion: common.release.version,
    authorization: options.authorization,
    admission: options.admission,
    podLimit: { maxPods: options.maxPods ?? DEFAULT_MAX_PODS, isHeapLow },
    webhooks: { programs: common.programs, strict: options.webhooks === "strict", isClosed: options.outside === false, pods: () => pods?.serving },
    replica: replicaScript(),
    usage: runs("kubelet") ? usage : undefined,
    roles: runs("kubelet") && common.environment !== "none" ? [metricsReaderRole] : undefined,
    frontProxy: common.frontProxy,
    ranges,
    controllers: runs("clusterrole-aggregation-controller"),
    onError: (error, message) => log.error({ error: String(error) }, message),
  });
  shutdown.add(() => server.stop());
  const { services } = server;
  const activity = createActivity(wake);
  const { awake, calm } = createStartupGates(planeOptions, activity, (uid) => pods?.kubelet.inside.knows(uid) !== false);
  const time = isManual(clock) ? manualTime(clock, activity, { onMoved: planeOptions.onMoved, follow: (onChange) => watchRelevantChanges(store, onChange) }) : undefined;
  const auditBroadcaster = new AuditBroadcaster();
  if (planeOptions.audit) auditBroadcaster.subscribe(planeOptions.audit);
  const externalAudit = new AuditBroadcaster(auditBroadcaster);
  const faults = createFaults(
    services.kinds,
    seededRandom(seed ^ FAULT_SEED),
    () => store.revision,
    () => client,
  );
  const rawClient = createClient(services, LOOPBACK_USER, LOOPBACK_USER_AGENT);
  const client: Client = auditedClient(faultInjectingClient(rawClient, faults.requests, LOOPBACK_USER, LOOPBACK_USER_AGENT), auditBroadcaster, LOOPBACK_USER, LOOPBACK_USER_AGENT);
  const recorded = resolveRecordingOptions(options.requests);
  const informers = createInformers(services, planeOptions.late?.old);
  shutdown.add(() => informers.stop());
  const journal = createJournal(clock);
  const why = createWhy({
    ...{ kinds: services.kinds, client, journal, now: () => clock.now(), still: time !== undefined && !isSkipping(clock) },
    refused: async (service) => (pods ? explainClosedPorts(informers, pods.serving.connect, service) : []),
  });
  const pods: SimulatedPods | undefined = !runs("kubelet")
    ? undefined
    : createSimulatedPods({
        clock,
        activity,
        journal,
        awake,
        calm,
        folder,
        release: common.release,
        clusterIPs: ranges.clusterIPs,
        dns: () => plane.dns,
        api: () => plane.apiListener,
        access: {
          authenticator: server.authenticator,
          authorizer: services.authorizer,
          secure: (connection, kubelet) => common.entrance().acceptInProcess(connection, kubelet),
        },
        informers: () => informers,
        token: tokens.forPod,
        usage,
        random: seededRandom(seed ^ PROXY_SEED),
        pace: options.pace ?? "instant",
        images: options.images ?? "known",
        programs: options.programs,
        programMemory: options.programMemory,
        shortestStopMs: options.shortestStopMs ?? 0,
      });
  shutdown.add(() => pods?.stop());
  const plane: ControlPlane = {
    ...planeOptions,
    common,
    random,
    server,
    tokens,
    auditBroadcaster,
    externalAudit,
    requests: recordRequests(recorded, services.kinds, { all: auditBroadcaster, externalAudit }, () => clock.now()),
    faults,
    client,
    libraryClient: createLibraryClient(recorded || {}, { client, rawClient, faults: faults.requests, externalAudit }),
    informers,
    context: createControllerContext({
      ...{ client, informers, clock, log, random, activity, heartbeats, journal, goesOn: planeOptions.wake !== undefined, begun: planeOptions.begun },
      isBehind: () => store.isBehind === true,
      isOldWork: planeOptions.late?.old.isOldWork,
      longestRetryMs: options.pace === "brisk" && !isManual(clock) ? BRISK_RETRY_MS : undefined,
    }),
    time,
    why: (...args) => awake().then(() => why(...args)),
    volumesDir: path.join(folder, "volumes"),
    pods,
    apiListener: undefined,
    dns: undefined,
    childForks: createChildForks(),
    forks: new Map(),
    control: undefined,
    controlPort: undefined,
    etcd: undefined,
    ingress: undefined,
    componentShutdown: undefined,
    restoreLock: createLimiter(),
    shutdown,
    user(userOptions) {
      if (!common.signs) throw badRequest("this cluster has no certificate authority of its own");
      return issueClientCertificate(credentials.certificates.ca, userOptions, certificateTime(clock).now());
    },
  };
  return plane;
}

/** Starts the components that act on objects: those of the API server itself, the controllers and the kubelets. */
export function startComponents(plane: ControlPlane): void {
  for (const { start } of componentStartSteps(plane)) start();
}

interface ComponentStartStep extends Pick<Controller, "readsAll"> {
  start(): void;
}

/** The same as steps, one for each component. */
export function* componentStartSteps(plane: ControlPlane): Iterable<ComponentStartStep> {
  const { common, server, tokens, volumesDir, pods, context, faults } = plane;
  const componentShutdown = createShutdownStack();
  plane.componentShutdown = componentShutdown;
  const { ranges, runs, environment, credentials } = common;
  const { ca } = credentials.certificates;
  const credentialTime = certificateTime(context.clock);
  const running: RunningController[] = [];
  componentShutdown.add(() => running.reverse().map((r) => r.stop()));
  const toStartStep = (component: Controller): ComponentStartStep => ({ readsAll: component.readsAll, start: () => void running.push(component.start(context)) });
  yield* apiServerControllers(ranges, server.aggregator).map(toStartStep);
  if (!runs("external-addresses")) return;
  const components = createControllers({
    kinds: server.services.kinds,
    caCert: ca.cert,
    sign: (request, terms) => signRequest(ca, request, { ...terms, now: credentialTime.at(terms.now) }),
    token: tokens.forSecret,
    volumesDir,
    environment,
    kubelet: pods?.kubelet,
    others: (namespace) => server.aggregator.empty(namespace),
    askServer: (question) => server.aggregator.read(question),
    shortestStayMs: isManual(context.clock) ? 0 : common.options.shortestStopMs,
    faulty: faults.drivers,
  });
  yield* components.filter(({ name }) => runs(name)).map(toStartStep);
}

/** Starts DNS at this port (0: any free port). */
export async function startClusterDns(plane: ControlPlane, port: number, shutdown: ShutdownStack): Promise<void> {
  const { host, log, options, credentials } = plane.common;
  const { grpc, ...settings } = options.dns ?? {};
  const overGrpc = grpc && { port: grpc.port, tls: grpc.plaintext ? undefined : credentials.certificates.server };
  const { informers, clock } = plane;
  const dns = await startDns({
    ...settings,
    outside: options.outside,
    grpc: overGrpc,
    informers,
    clock,
    host,
    port,
    log,
    random: seededRandom(plane.seed ^ DNS_SEED),
    faults: plane.faults.names,
    readsAfter: plane.late && plane.wake?.(),
  });
  shutdown.add(() => dns.stop());
  plane.dns = dns;
}
