/**
 * Creates forks: isolated copies of a running cluster. A fork shares all immutable data with its origin
 * (`cluster/shared-config.ts`), and has its own control plane (`cluster/assembly/control-plane.ts`). Its API port opens
 * immediately. Its components start when a client writes or reaches the startup gate, or else after one second. They
 * start in the same way as after a restart (`cluster/assembly/start-components.ts`), but do not repeat the origin's Events (see
 * `isResumed` in the controller context).
 */

import type { Server } from "node:http";
import { manualClock, systemClock } from "../../../client/clock/clock.js";
import type { Clock } from "../../../client/component/types.js";
import type { CopyTree } from "../../../client/helpers/copy-tree.js";
import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { createClient } from "../../../client/index.js";
import { removeTemporaryFolder } from "../../../runtimes/host/temporary/index.js";
import { startClusterCompaction } from "../../assembly/compaction.js";
import { createControlPlane } from "../../assembly/control-plane.js";
import { startComponentsAndDns } from "../../assembly/start-components.js";
import { stopPods } from "../../assembly/stop-components.js";
import { createForkAuditLog } from "../../audit/log.js";
import { reconcileApiEndpoints } from "../../built-in-objects/bootstrap.js";
import { adminConnection, type Cluster, createClusterHandle, type StopOptions } from "../../cluster.js";
import { listenControlGrpc } from "../../control/grpc-listener.js";
import { LAUNCHER_SETTINGS, launcherSettings } from "../../launcher-settings.js";
import { attachConfiguredMappings } from "../../real-processes/configured-mappings.js";
import { withdrawStaleReadiness } from "../../real-processes/stale-readiness.js";
import { forkSeeds } from "../../seeds.js";
import { isManualClock, isSkipping, skippingClock } from "../../time/skipping/clock.js";
import type { ControlPlane } from "../../types.js";
import { whenCopyable } from "../files/index.js";
import { reportForkNotices } from "../notices.js";
import { savePodDataForCopy } from "../unsaved-data.js";
import { clusterStoppedError } from "./child-forks.js";
import { copyPodDataToTemp } from "./folder.js";
import { listenForFork, openDnsPort } from "./listener.js";
import type { ForkOptions, InternalForkOptions } from "./options.js";
import type { ForkLease } from "./types.js";

function forkClock(clock: Clock): Clock {
  if (isManualClock(clock)) return manualClock(clock.now());
  return isSkipping(clock) ? skippingClock(clock.now()) : clock;
}

/**
 * An untouched fork starts its components after this delay, so that timers and schedules still fire. Most test forks
 * stop sooner.
 */
const AUTO_START_MS = 1000;

export const forkCluster = async (origin: ControlPlane, options: ForkOptions): Promise<Cluster> =>
  (await createFork(origin, options)).cluster;

export interface Fork {
  readonly cluster: Cluster;
  /** How the fork differs from its origin, as of the moment of the copy. */
  readonly notices: string[];
  /** Returns the fork's HTTP server. */
  server(): Promise<Server>;
}

/** Copies the origin's store and pod files. Both are copied synchronously, so that they are consistent. */
function copyState(
  origin: ControlPlane,
  shutdown: ShutdownStack,
  copyVolumes?: CopyTree,
): Pick<ControlPlane, "store" | "folder"> {
  savePodDataForCopy(origin);
  const folder = copyPodDataToTemp(origin.folder, copyVolumes, origin.config.realImages?.reservePath());
  shutdown.add(() => removeTemporaryFolder(folder));
  const store = origin.store.fork();
  shutdown.add(() => store.close());
  return { store, folder };
}

/** Creates `updateApiEndpoints`. Few forks need it before their components start, so it is not part of every fork. */
function createEndpointsUpdate(whenListening: () => Promise<ControlPlane>): () => Promise<void> | undefined {
  let updating: Promise<void> | undefined;
  let isDone = false;
  const update = async (): Promise<void> => {
    const { server, apiListener } = await whenListening();
    const client = createClient(server.services, "system:apiserver", "kube-apiserver", { isBootstrap: true });
    await reconcileApiEndpoints(client, { apiPort: apiListener?.port ?? 0 });
    isDone = true;
  };
  return () => {
    updating ??= update();
    return isDone ? undefined : updating;
  };
}

/** Starts a fork's components once its API port is open. A failure is recorded in `plane.haltError`, and not thrown. */
async function startForkComponents(plane: ControlPlane, listening: Promise<unknown>): Promise<void> {
  const { controllerContext, shutdown } = plane;
  const { log, options } = plane.config;
  // Mark the fork as busy, so that callers who wait for it to be idle also wait for the components to start.
  controllerContext.activity.begin();
  try {
    await listening;
    startClusterCompaction(plane);
    await Promise.all([plane.server.start({ bootstrap: false }), plane.updateApiEndpoints?.()]);
    // Unless DNS is turned off, port 0 lets the system choose a free port.
    await startComponentsAndDns(plane, options.dnsPort === false ? false : 0, shutdown);
    if (plane.ingress || plane.config.environment === "local")
      (await controllerContext.activity.awaitHost(import("../../network/ingress/index.js"))).startIngressStatus(
        plane,
        shutdown,
      );
  } catch (error) {
    plane.haltError = error as Error;
    log.error({ error: String(error) }, "part of a fork failed to start");
  } finally {
    controllerContext.activity.end();
  }
}

/**
 * Forks a running cluster. `forkLease` is set for a fork created over HTTP or gRPC. Throws if the origin has stopped,
 * or stops meanwhile.
 */
export const createFork = (origin: ControlPlane, options: ForkOptions, forkLease?: ForkLease): Promise<Fork> =>
  origin.callOrder.run(() => whenCopyable(origin, (copyVolumes) => startFork(origin, options, forkLease, copyVolumes)));

function configOfFork(
  { config }: ControlPlane,
  { [LAUNCHER_SETTINGS]: added }: InternalForkOptions,
): ControlPlane["config"] {
  if (!added) return config;
  const options = { ...config.options, [LAUNCHER_SETTINGS]: { ...launcherSettings(config.options), ...added } };
  return { ...config, options };
}

async function startFork(
  origin: ControlPlane,
  forkOptions: InternalForkOptions,
  forkLease: ForkLease | undefined,
  copyVolumes?: CopyTree,
): Promise<Fork> {
  const { childForks, createControlRoutes } = origin;
  const config = configOfFork(origin, forkOptions);
  if (childForks.isClosed) throw clusterStoppedError(childForks.stopCause);

  const shutdown = createShutdownStack();
  let starting: Promise<void> | undefined;
  let stopping: Promise<void> | undefined;
  const { store, folder } = copyState(origin, shutdown, copyVolumes);
  const mayLoseReadiness = origin.pods?.kubelet.containerAccess.mayLoseReadiness();
  const hasUnfinishedWork = origin.controllerContext.activity.isBusy;
  const inheritedBudgets = origin.pods?.workRegistry.budgetsForFork();
  const clock = forkClock(origin.clock);
  let url = "";
  const audit =
    origin.audit &&
    createForkAuditLog(
      origin.audit,
      () => clock.now(),
      () => url,
    );
  const updateApiEndpoints = createEndpointsUpdate(() => listening.then(() => plane));
  const seeds = forkSeeds(origin.seeds, origin.random, forkOptions.seed);
  const plane: ControlPlane = createControlPlane(
    config,
    {
      store,
      clock,
      folder,
      seeds,
      inheritedBudgets,
      ensureStarted,
      updateApiEndpoints,
      audit,
      forkLease,
      createControlRoutes,
    },
    shutdown,
  );
  attachConfiguredMappings(plane, { isFork: true, server: () => url });
  const notices = reportForkNotices(origin);
  childForks.add(stop);
  shutdown.add(() => childForks.delete(stop));

  // The components start at the first write, or when the timer fires.
  const firstWriteWatcher = store.watch({
    prefix: "",
    afterRevision: store.revision,
    onEvents: () => void ensureStarted(),
  });
  const listening = listenForFork(plane, shutdown).then(async (listener) => {
    await withdrawStaleReadiness(plane);
    url = adminConnection(config, listener.port).server;
    if (config.options.control) await listenControlGrpc(plane, 0, () => true, shutdown);
    if (origin.ingress && config.options.publishIngress) {
      const { openIngress } = await import("../../network/ingress/index.js");
      plane.ingress = await openIngress(plane, { port: 0, tlsPort: origin.ingress.tlsPort && 0 }, shutdown);
    }
    return { ...listener, dnsPort: await openDnsPort(plane, shutdown) };
  });
  const autoStartTimer = isManualClock(plane.clock) ? undefined : systemClock.setTimeout(ensureStarted, AUTO_START_MS);

  function cancelAutoStart(): void {
    firstWriteWatcher.stop();
    systemClock.clearTimeout(autoStartTimer);
  }

  function ensureStarted(): Promise<void> {
    if (starting) return starting;
    // A fork that is stopping must not start its components.
    if (stopping) return Promise.resolve();
    cancelAutoStart();
    starting = startForkComponents(plane, listening);
    return starting;
  }

  function stop(options: StopOptions = {}): Promise<void> {
    const forksStopped = plane.childForks.stopAll();
    // `shutdown` reports a failure.
    const podsStopped = stopPods(plane, { graceful: options?.graceful }).catch(() => {});
    stopping ??= shutDownFork(Promise.all([forksStopped, podsStopped]));
    return stopping;
  }

  async function shutDownFork(stopped: Promise<unknown>): Promise<void> {
    cancelAutoStart();
    await stopped;
    await listening.catch(() => {});
    await starting;
    await shutdown.unwind();
  }

  try {
    const { port, dnsPort, server } = await listening;
    if (stopping) throw clusterStoppedError();
    if (hasUnfinishedWork) void ensureStarted();
    // A server starts over in the fork. If it needs time for that, its pod must be unready before a client can see it.
    if (mayLoseReadiness) await plane.startupGate.wait();
    await Promise.all([origin.callOrder.catchUp(), plane.callOrder.catchUp()]);
    // These DNS ports are known only once they are open.
    if (config.options.dns?.grpc || config.options.dns?.extra) await ensureStarted();
    if (stopping) throw clusterStoppedError();
    return {
      server,
      notices,
      cluster: createClusterHandle(plane, { port, dnsPort, isNew: false, context: undefined, stop, forkCluster }),
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
