import { isManual } from "../../client/clock/clock.js";
import type { Controller, RunningController } from "../../client/component/types.js";
import { createPlaceholderSecretController } from "../../controllers/placeholder-secrets/index.js";
import { startDns } from "../../dns/index.js";
import { signRequest } from "../../server/auth/sign.js";
import { certificateTime } from "../identity/credential-clock.js";
import { seededRandom } from "../random.js";
import { createShutdownStack, type ShutdownStack } from "../shutdown-stack.js";
import { isSkipping } from "../time/skipping/clock.js";
import { startSkipping } from "../time/skipping/index.js";
import type { ControlPlane } from "../types.js";
import { apiServerControllers, createControllers } from "./controllers.js";

/** DNS uses a separate random sequence, so that queries do not affect generated pod names. */
const DNS_SEED = 0x646e73;

/** `external-addresses` is enabled whenever any other controller is. */
const runsAnyController = (config: ControlPlane["config"]): boolean => config.runs("external-addresses");

interface StartComponentsOptions {
  /** Called before each step. */
  readonly progress?: (step: string) => void;
  /** Replaces `startComponents`, for a deferred start. */
  readonly start?: ((plane: ControlPlane) => void) | undefined;
}

/** Starts the controllers and the kubelets, and then DNS. `dnsPort` is 0 for any free port, or false for no DNS. */
export async function startComponentsAndDns(
  plane: ControlPlane,
  dnsPort: number | false,
  shutdown: ShutdownStack,
  options: StartComponentsOptions = {},
): Promise<void> {
  const { progress = () => {}, start = startComponents } = options;
  const { config, clock, store, context, onClockMoved } = plane;
  if (isSkipping(clock)) {
    const skipping = startSkipping({
      clock,
      activity: context.activity,
      store,
      keep: onClockMoved,
      onError: (error) => config.log.error({ error: String(error) }, "failed to save the cluster's time"),
    });
    shutdown.add(() => skipping.stop());
  }

  if (runsAnyController(config)) progress("Starting the controllers and the kubelets");
  shutdown.add(() => plane.componentShutdown?.unwind());
  start(plane);

  if (dnsPort === false) return;
  progress("Starting DNS");
  plane.dnsStarted = startClusterDns(plane, dnsPort, shutdown);
  await plane.dnsStarted;
}

/** Starts the API server's internal controllers, the other controllers and the kubelets. */
export function startComponents(plane: ControlPlane): void {
  for (const { start } of componentStartSteps(plane)) start();
}

interface ComponentStartStep extends Pick<Controller, "readsAll"> {
  start(): void;
}

/** Yields one start step for each component. */
export function* componentStartSteps(plane: ControlPlane): Iterable<ComponentStartStep> {
  const { config, server, tokens, volumesDir, pods, context, faults } = plane;
  const { ranges, runs, environment, credentials } = config;
  const { ca } = credentials.certificates;
  const credentialTime = certificateTime(context.clock);

  const componentShutdown = createShutdownStack();
  plane.componentShutdown = componentShutdown;
  const running: RunningController[] = [];
  componentShutdown.add(() => running.reverse().map((controller) => controller.stop()));
  const toStartStep = (component: Controller): ComponentStartStep => ({
    readsAll: component.readsAll,
    start: () => void running.push(component.start(context)),
  });

  yield* apiServerControllers(ranges, server.aggregator).map(toStartStep);
  if (!runsAnyController(config)) return;

  const { skipHistory } = plane.checkContext;
  if (pods) yield toStartStep(skipHistory);
  if (pods && config.options.placeholderSecrets) yield toStartStep(createPlaceholderSecretController(skipHistory));
  const components = createControllers({
    kinds: server.services.kinds,
    caCert: ca.cert,
    sign: (request, terms) => signRequest(ca, request, { ...terms, now: credentialTime.fromClusterTime(terms.now) }),
    token: tokens.forSecret,
    volumesDir,
    environment,
    kubelet: pods?.kubelet,
    others: (namespace) => server.aggregator.empty(namespace),
    askServer: (request) => server.aggregator.read(request),
    shortestStayMs: isManual(context.clock) ? 0 : config.options.shortestStopMs,
    injectFaults: faults.drivers,
  });
  yield* components.filter(({ name }) => runs(name)).map(toStartStep);
}

/** Starts DNS at this port (0: any free port). */
async function startClusterDns(plane: ControlPlane, port: number, shutdown: ShutdownStack): Promise<void> {
  const { host, log, options, credentials } = plane.config;
  const { grpc, ...settings } = options.dns ?? {};
  const grpcOptions = grpc && { port: grpc.port, tls: grpc.plaintext ? undefined : credentials.certificates.server };
  const { informers, clock } = plane;
  const dns = await startDns({
    ...settings,
    outside: options.outside,
    grpc: grpcOptions,
    informers,
    clock,
    host,
    port,
    log,
    random: seededRandom(plane.seed ^ DNS_SEED),
    faults: plane.faults.names,
    readsAfter: plane.deferredStart && plane.ensureStarted?.(),
  });
  shutdown.add(() => dns.stop());
  plane.dns = dns;
}
