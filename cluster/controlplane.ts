/** What each copy of a cluster has of its own: an API server with a store, the components that act on its objects, and a clock. */
import { existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { type Client, createClient, createInformers, type Informers } from "../client/index.js";
import { Heartbeats } from "../controllers/runtime/heartbeats.js";
import { createActivity } from "../controllers/runtime/activity.js";
import { type ManualClock, systemClock } from "../controllers/runtime/clock.js";
import { isSteady } from "../controllers/runtime/steady-clock.js";
import { createContext } from "../controllers/runtime/context.js";
import { createJournal } from "../controllers/runtime/journal.js";
import type { Clock, Controller, ControllerContext, RunningController } from "../controllers/runtime/types.js";
import { type DnsResponder, startDns } from "../dns/index.js";
import { createUsage } from "../kubelet/usage.js";
import { type ApiServer, createApiServer } from "../server/apiserver.js";
import { Audience, type Trail } from "../server/audit/index.js";
import { type Authenticator, createAuthenticator } from "../server/auth/authenticator.js";
import { bootstrapTokens } from "../server/auth/bootstraptokens.js";
import { clientCertificates } from "../server/auth/clientcertificates.js";
import { createTokens, findIn, type ServiceAccountTokens } from "../server/auth/serviceaccounts/index.js";
import { signRequest } from "../server/auth/sign.js";
import { ADMIN, staticTokens } from "../server/auth/tokens.js";
import { badRequest } from "../server/errors.js";
import type { ControlRoutes } from "../server/http/control.js";
import type { Store } from "../storage/index.js";
import { auditedClient } from "./auditedclient.js";
import { followChanges } from "./changes.js";
import type { ClusterIdentity } from "./common.js";
import type { MadeFork, Tenancy } from "./control/forks.js";
import { apiServerControllers, controllersOf } from "./controllers.js";
import { callerOf } from "./caller.js";
import { type ClusterFaults, createFaults } from "./faults.js";
import { faultyClient } from "./faultyclient.js";
import { createOffspring, type Offspring } from "./fork/offspring.js";
import type { EtcdPort } from "./etcd/port.js";
import { isHeapLow } from "./heap.js";
import type { IngressPorts } from "./ingress/index.js";
import { refusedPorts } from "./listening.js";
import { reader } from "./metrics.js";
import type { InnerDoor } from "./network.js";
import { lateLeases } from "./lateleases.js";
import type { LateStart } from "./latestart.js";
import { createPods, type Pods } from "./pods.js";
import { type Random, seededRandom, uuidFrom } from "./random.js";
import { type Requests, recordedSettings, recordRequests } from "./recorded.js";
import { trackTokens } from "./serviceaccounts.js";
import { isSkipping } from "./skipping/clock.js";
import type { SnapshotsFolder } from "./snapshots/disk.js";
import { type ManualTime, manualTime } from "./time.js";
import { createTurns, type InTurn } from "../client/turns.js";
import { createUndo, type ShutdownStack } from "./undo.js";
import { type Credential, createCredential, type UserOptions } from "./users.js";
import { createWaits } from "./waits.js";
import { type Why, whyOf } from "./why.js";

/** What a copy starts with. */
interface ControlPlaneState {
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
  readonly late?: Pick<LateStart, "old" | "acts"> | undefined;
  /** Resolves when a new server is ready; Events wait for that. */
  readonly begun?: Promise<void>;
  readonly audit?: Trail;
  /** The folder of named snapshots; undefined if they live only as long as the cluster. */
  readonly snapshots?: SnapshotsFolder;
  /** Only for a fork that a client made over HTTP or gRPC. */
  readonly tenancy?: Tenancy;
}

export interface ControlPlane extends ControlPlaneState {
  readonly common: ClusterIdentity;
  readonly random: Random;
  readonly server: ApiServer;
  readonly tokens: ServiceAccountTokens;
  /** Receives all requests. */
  readonly audience: Audience;
  /** Receives the requests of clients, without those of the cluster's own controllers. */
  readonly wire: Audience;
  readonly requests: Requests;
  readonly faults: ClusterFaults;
  readonly client: Client;
  /** The client behind the calls of a test, such as `cluster.get`. */
  readonly caller: Client;
  readonly informers: Informers;
  /** What controllers get when they start. */
  readonly context: ControllerContext;
  /** Undefined if the clock cannot be moved by hand. */
  readonly time: ManualTime | undefined;
  readonly why: Why;
  readonly volumesDir: string;
  /** Undefined if nodes are not simulated. */
  readonly pods: Pods | undefined;
  /** Where pods reach the API server; undefined until it listens. */
  door: InnerDoor | undefined;
  /** Undefined if DNS is off or has not started. */
  dns: DnsResponder | undefined;
  /** All its forks. */
  readonly offspring: Offspring;
  /** The forks that clients made over HTTP or gRPC, by id. */
  readonly forks: Map<string, MadeFork>;
  /** The control API; undefined until it is first used. */
  control: ControlRoutes | undefined;
  /** The port of the control API over gRPC, if it is on. */
  controlPort: number | undefined;
  /** The port of etcd's API, if it is on. */
  etcd: EtcdPort | undefined;
  /** The ports for Ingresses, if they are on. */
  ingress: IngressPorts | undefined;
  /** Stops the controllers and the kubelets; undefined before they start. */
  acting: ShutdownStack | undefined;
  /** Lets one restore of a snapshot wait for the other. */
  readonly restoring: InTurn;
  /** Set while a restore has replaced the files but not yet the objects. Forks and snapshots wait for it. */
  swapping?: Promise<void> | undefined;
  /** Why the controllers and the kubelets are stopped for good. The cluster is not ready then. */
  halted?: Error;
  /** Stops everything. */
  readonly undo: ShutdownStack;
  user(wanted: UserOptions): Credential;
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
const [SELF, AGENT] = ["system:apiserver", "kube-apiserver"];

/** A user who has repaired what a controller failed at should not wait for minutes. Moved clocks keep client-go's back-off, because they skip it. */
const BRISK_RETRY_MS = 1000;

export const isManual = (clock: Clock): clock is ManualClock => "advance" in clock;

const MACHINE_TIME = { now: () => systemClock.now(), at: () => systemClock.now() };

/**
 * The time by which credentials expire: the machine's if the cluster's clock skips, because otherwise they would expire at once. `at` converts a moment of the
 * cluster's clock.
 */
const datedBy = (clock: Clock): { now(): number; at(moment: number): number } =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), at: (moment) => moment };

/** TLS peers check certificates by the machine's clock, which is behind a steady clock after it was set back. */
const certificateTime = (clock: Clock): ReturnType<typeof datedBy> => (isSteady(clock) ? MACHINE_TIME : datedBy(clock));

/** In the bundle, this module and the script are in neighbouring folders of dist. When mockube runs from its sources, there is no such script. */
function replicaScript(): string | undefined {
  const file = fileURLToPath(new URL("../cluster/replica.js", import.meta.url));
  return existsSync(file) ? file : undefined;
}

/** Knows clients by their certificates, and by the tokens of the options, of service accounts and of Secrets. `now`: the time by which certificates expire. */
function authenticatorOf(
  { clients, credentials, log, options }: ClusterIdentity,
  { clock, store }: ControlPlaneState,
  { audiences, knows }: ServiceAccountTokens,
  now: () => number,
): Authenticator {
  return createAuthenticator({
    audiences,
    requests: [clientCertificates(clients, now)],
    tokens: [
      staticTokens(new Map([...(options.tokens ?? []), [credentials.token, ADMIN]]), audiences),
      knows,
      bootstrapTokens(findIn(store), audiences, () => clock.now()),
    ],
    onRefusal: (why) => log.warn({ error: why }, "nobody is known by what a request shows"),
  });
}

/** Makes the control plane. No component acts yet, and clients outside the process cannot reach it. */
export function createControlPlane(common: ClusterIdentity, own: ControlPlaneState, undo: ShutdownStack): ControlPlane {
  const { options, log, ranges, runs, credentials } = common;
  const { store, clock, folder, seed, wake = async () => {} } = own;
  const random = seededRandom(seed);
  const dated = datedBy(clock);
  const made = createTokens({ store, now: dated.now, track: trackTokens(() => client), ...common.tokens });
  const tokens: ServiceAccountTokens = { ...made, grant: (account, bound, terms) => made.grant(account, bound, { ...terms, now: dated.at(terms.now) }) };
  const usage = createUsage(options.pace ?? "instant", () => informers);
  const heartbeats = new Heartbeats();
  const server = createApiServer({
    store,
    late: lateLeases(heartbeats),
    clock,
    eventClock: isSkipping(clock) ? systemClock : clock,
    sortsEventsAfter: own.late && wake(),
    random,
    uid: () => uuidFrom(random),
    authenticator: authenticatorOf(common, own, tokens, certificateTime(clock).now),
    tokens,
    kubernetesVersion: common.release.version,
    authorization: options.authorization,
    admission: options.admission,
    podLimit: { maxPods: options.maxPods ?? DEFAULT_MAX_PODS, isHeapLow },
    webhooks: { programs: common.programs, strict: options.webhooks === "strict", isClosed: options.outside === false, pods: () => pods?.serving },
    replica: replicaScript(),
    usage: runs("kubelet") ? usage : undefined,
    roles: runs("kubelet") && common.environment !== "none" ? [reader] : undefined,
    frontProxy: common.frontProxy,
    ranges,
    controllers: runs("clusterrole-aggregation-controller"),
    onError: (error, message) => log.error({ error: String(error) }, message),
  });
  undo.add(() => server.stop());
  const { services } = server;
  const activity = createActivity(wake);
  const { awake, calm } = createWaits(own, activity, (uid) => pods?.kubelet.inside.knows(uid) !== false);
  const time = isManual(clock) ? manualTime(clock, activity, { onMoved: own.onMoved, follow: (onChange) => followChanges(store, onChange) }) : undefined;
  const audience = new Audience();
  if (own.audit) audience.join(own.audit);
  const wire = new Audience(audience);
  const faults = createFaults(
    services.kinds,
    seededRandom(seed ^ FAULT_SEED),
    () => store.revision,
    () => client,
  );
  const silent = createClient(services, SELF, AGENT);
  const client: Client = auditedClient(faultyClient(silent, faults.requests, SELF, AGENT), audience, SELF, AGENT);
  const recorded = recordedSettings(options.requests);
  const informers = createInformers(services, own.late?.old);
  undo.add(() => informers.stop());
  const journal = createJournal(clock);
  const why = whyOf({
    ...{ kinds: services.kinds, client, journal, now: () => clock.now(), still: time !== undefined && !isSkipping(clock) },
    refused: async (service) => (pods ? refusedPorts(informers, pods.serving.connect, service) : []),
  });
  const pods: Pods | undefined = !runs("kubelet")
    ? undefined
    : createPods({
        clock,
        activity,
        journal,
        awake,
        calm,
        folder,
        release: common.release,
        clusterIPs: ranges.clusterIPs,
        dns: () => plane.dns,
        api: () => plane.door,
        access: {
          authenticator: server.authenticator,
          authorizer: services.authorizer,
          secure: (connection, kubelet) => common.entrance().enterInside(connection, kubelet),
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
  undo.add(() => pods?.stop());
  const plane: ControlPlane = {
    ...own,
    common,
    random,
    server,
    tokens,
    audience,
    wire,
    requests: recordRequests(recorded, services.kinds, { all: audience, wire }, () => clock.now()),
    faults,
    client,
    caller: callerOf(recorded || {}, { client, silent, faults: faults.requests, wire }),
    informers,
    context: createContext({
      ...{ client, informers, clock, log, random, activity, heartbeats, journal, goesOn: own.wake !== undefined, begun: own.begun },
      isBehind: () => store.isBehind === true,
      isOldWork: own.late?.old.isOldWork,
      longestRetryMs: options.pace === "brisk" && !isManual(clock) ? BRISK_RETRY_MS : undefined,
    }),
    time,
    why: (...asked) => awake().then(() => why(...asked)),
    volumesDir: path.join(folder, "volumes"),
    pods,
    door: undefined,
    dns: undefined,
    offspring: createOffspring(),
    forks: new Map(),
    control: undefined,
    controlPort: undefined,
    etcd: undefined,
    ingress: undefined,
    acting: undefined,
    restoring: createTurns(),
    undo,
    user(wanted) {
      if (!common.signs) throw badRequest("this cluster has no certificate authority of its own");
      return createCredential(credentials.certificates.ca, wanted, certificateTime(clock).now());
    },
  };
  return plane;
}

/** Starts the components that act on objects: those of the API server itself, the controllers and the kubelets. */
export function startComponents(plane: ControlPlane): void {
  for (const { start } of componentStarts(plane)) start();
}

interface ComponentStart extends Pick<Controller, "readsAll"> {
  start(): void;
}

/** The same as steps, one for each component. */
export function* componentStarts(plane: ControlPlane): Iterable<ComponentStart> {
  const { common, server, tokens, volumesDir, pods, context, faults } = plane;
  const acting = createUndo();
  plane.acting = acting;
  const { ranges, runs, environment, credentials } = common;
  const { ca } = credentials.certificates;
  const dated = certificateTime(context.clock);
  const running: RunningController[] = [];
  acting.add(() => running.reverse().map((r) => r.stop()));
  const startOf = (component: Controller): ComponentStart => ({ readsAll: component.readsAll, start: () => void running.push(component.start(context)) });
  yield* apiServerControllers(ranges, server.aggregator).map(startOf);
  if (!runs("external-addresses")) return;
  const components = controllersOf({
    kinds: server.services.kinds,
    caCert: ca.cert,
    sign: (request, terms) => signRequest(ca, request, { ...terms, now: dated.at(terms.now) }),
    token: tokens.forSecret,
    volumesDir,
    environment,
    kubelet: pods?.kubelet,
    others: (namespace) => server.aggregator.empty(namespace),
    askServer: (question) => server.aggregator.read(question),
    shortestStayMs: isManual(context.clock) ? 0 : common.options.shortestStopMs,
    faulty: faults.drivers,
  });
  yield* components.filter(({ name }) => runs(name)).map(startOf);
}

/** Starts DNS at this port (0: any free port). */
export async function startNames(plane: ControlPlane, port: number, undo: ShutdownStack): Promise<void> {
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
  undo.add(() => dns.stop());
  plane.dns = dns;
}
