import { canAdvance } from "../../client/clock/clock.js";
import type { Controller, RunningController } from "../../client/controller/types.js";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { createPlaceholderSecretController } from "../../controllers/placeholder-secrets/index.js";
import { createStaticPodController } from "../../controllers/static-pods/index.js";
import { recordDataHistory } from "../../diagnosis/data/recorder.js";
import { rememberDeletedPods } from "../../diagnosis/deleted-pods.js";
import { rememberWorkingRevisions } from "../../diagnosis/fixes/working-revisions.js";
import { rememberFormerAddresses } from "../../diagnosis/records/former-addresses.js";
import { rememberFormerFailures } from "../../diagnosis/records/former-failures.js";
import { startDns } from "../../dns/index.js";
import { signRequest } from "../../server/auth/sign.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ControlPlane, RunningComponents } from "../plane/types.js";
import { createVolumeCopier } from "../pod-files/index.js";
import { seededRandom } from "../randomness/random.js";
import { isSkipping } from "../time/skipping/clock.js";
import { startSkipping } from "../time/skipping/index.js";
import { apiServerLoops } from "./built-in-loops.js";
import { apiServerControllers, createControllers, servedResources } from "./controllers.js";
import { createCorefileReporter } from "./corefile-event.js";
import { certificateClock } from "./credential-clock.js";
import { stopPods } from "./stop-components.js";

/** DNS uses a separate random sequence, so that queries do not affect generated pod names. */
const DNS_SEED = 0x646e73;

/** `external-addresses` is enabled whenever any other controller is. */
const runsAnyController = (config: ControlPlane["config"]): boolean => config.isComponentEnabled("external-addresses");

interface StartComponentsOptions {
  /** Called before each step. */
  readonly onProgress?: (step: string) => void;
  /** Replaces `startComponents`, for a deferred start. */
  readonly start?: ((plane: ControlPlane) => void) | undefined;
}

/** Starts DNS, and then the controllers and the kubelets. `dnsPort` is 0 for any free port, or false for no DNS. */
export async function startComponentsAndDns(
  plane: ControlPlane,
  dnsPort: number | false,
  shutdown: ShutdownStack,
  options: StartComponentsOptions = {},
): Promise<void> {
  const { onProgress = () => {}, start = startComponents } = options;
  const { config, storage } = plane;
  const { clock, activity } = plane.time;
  // Containers that resume look up names at once.
  if (dnsPort !== false) {
    onProgress("Starting DNS");
    await activity.awaitHost(startClusterDns(plane, dnsPort, shutdown));
  }

  if (isSkipping(clock)) {
    const skipping = startSkipping({
      clock,
      activity,
      store: storage.store,
      outsideClients: plane.time.outsideClients,
      isHeld: () => plane.components.pods?.hasProcesses() === true,
      persistTime: storage.kind === "state-folder" ? storage.saveTime : undefined,
      onError: (error) => config.log.error({ error: String(error) }, "failed to save the cluster's time"),
    });
    shutdown.add(() => skipping.stop());
  }

  if (runsAnyController(config)) onProgress("Starting the controllers and the kubelets");
  shutdown.add(() => stopPods(plane));
  start(plane);
}

/** Starts the API server's internal controllers, the other controllers and the kubelets. */
export function startComponents(plane: ControlPlane): void {
  for (const { start } of componentStartSteps(plane)) start();
}

interface ComponentStartStep extends Pick<Controller, "readsAllKinds"> {
  start(): void;
}

/** Yields one start step for each component. */
export function* componentStartSteps(plane: ControlPlane): Iterable<ComponentStartStep> {
  const { config } = plane;
  const { server, tokens, faults } = plane.api;
  const { volumesDir } = plane.storage;
  const { pods, controllerContext } = plane.components;
  const { serviceRanges, isComponentEnabled, environment, credentials } = config;
  const { ca } = credentials.certificates;
  const credentialTime = certificateClock(controllerContext.clock, plane.seeds);

  const running: RunningComponents = { shutdown: createShutdownStack(), cutShort: new AbortController() };
  plane.components.running = running;
  const controllers: RunningController[] = [];
  running.shutdown.add(() => controllers.reverse().map((controller) => controller.stop()));
  const { wrapComponent = (component) => component } = launcherSettings(config.options);
  const toStartStep = (component: Controller): ComponentStartStep => ({
    readsAllKinds: component.readsAllKinds,
    start() {
      // A large cluster can be stopped between two steps.
      if (!running.stopping) controllers.push(wrapComponent(component).start(controllerContext));
    },
  });

  yield* apiServerControllers(serviceRanges, server.aggregator).map(toStartStep);
  yield* apiServerLoops(plane).map(toStartStep);
  if (!runsAnyController(config)) return;

  const { skipHistory } = plane.evidence.checkContext;
  if (pods)
    yield* [
      skipHistory,
      recordDataHistory(plane.evidence.checkContext),
      rememberDeletedPods(plane.evidence.checkContext),
      rememberFormerAddresses(plane.evidence.checkContext),
      rememberFormerFailures(plane.evidence.checkContext),
      rememberWorkingRevisions(plane.evidence.checkContext),
    ].map(toStartStep);
  if (pods && config.options.placeholderSecrets) yield toStartStep(createPlaceholderSecretController(skipHistory));
  const { kind, controlPlaneNodes = kind?.controlPlaneNodes } = launcherSettings(config.options);
  if (pods && controlPlaneNodes) yield toStartStep(createStaticPodController(controlPlaneNodes));
  if (plane.components.gateways) yield toStartStep(plane.components.gateways.controller);
  const certManager = config.certManagerModule?.createController({
    served: servedResources(server.services.kinds),
    caCert: ca.cert,
    runsLocalProcess: (uid) => pods?.hasExternalProgram(uid) ?? false,
  });
  if (certManager) yield toStartStep(certManager);
  const builtIn = createControllers({
    kinds: server.services.kinds,
    caCert: ca.cert,
    sign: (request, terms) => signRequest(ca, request, { ...terms, now: credentialTime.fromClusterTime(terms.now) }),
    issueToken: tokens.issueForSecret,
    volumesDir,
    cluster: controllerContext,
    copier: createVolumeCopier(plane),
    scrubVolume: pods?.scrubVolume,
    environment,
    pace: config.options.pace,
    kubelet: pods?.kubelet,
    deleteAggregatedObjects: (namespace) => server.aggregator.deleteNamespaceContent(namespace),
    fetchAggregatedApi: (request) => server.aggregator.read(request),
    minJobRetentionMs: canAdvance(controllerContext.clock) ? 0 : config.options.shortestStopMs,
    nodeMonitorGracePeriodMs: config.options.nodeMonitorGracePeriodMs,
    injectFaults: faults.wrapDrivers,
  });
  yield* builtIn.filter(({ name }) => isComponentEnabled(name)).map(toStartStep);
}

/** Starts DNS at this port (0: any free port). */
async function startClusterDns(plane: ControlPlane, port: number, shutdown: ShutdownStack): Promise<void> {
  const { host, log, options, credentials } = plane.config;
  const { grpc, ...settings } = options.dns;
  // The ports in the options belong to the origin.
  const ownPort = (requested: number): number => (plane.start.kind === "fork" ? 0 : requested);
  const extra = Object.fromEntries(Object.entries(settings.extra ?? {}).map(([mode, at]) => [mode, ownPort(at)]));
  const grpcOptions = grpc && {
    port: ownPort(grpc.port),
    tls: grpc.plaintext ? undefined : credentials.certificates.server,
  };
  const { informers } = plane.api;
  const { clock } = plane.time;
  const { pods } = plane.components;
  const dns = await startDns({
    ...settings,
    extra,
    domain: plane.config.clusterDomain,
    allowsHostAccess: options.outside,
    grpc: grpcOptions,
    informers,
    clock,
    host,
    port,
    log,
    random: seededRandom(plane.seeds.names ^ DNS_SEED),
    faults: plane.api.faults.dns,
    returningPods: pods && {
      has: (uid) => pods.mappedImages.hasLaunchers && pods.kubelet.isReturning(uid),
      whenBack: () => plane.time.startupGate.waitForServers(),
    },
    onCorefileError: createCorefileReporter(plane),
    deferSyncUntil: plane.start.kind === "deferred" ? plane.start.ensureStarted() : undefined,
  });
  shutdown.add(() => dns.stop());
  plane.listeners.dns = dns;
}
