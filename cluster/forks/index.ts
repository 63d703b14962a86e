/**
 * Creates forks: isolated copies of a running cluster. A fork shares all immutable data with its origin
 * (`cluster/plane/config.ts`), and has its own control plane. `running-fork.ts` has the states of its life.
 */

import type { Server } from "node:http";
import path from "node:path";
import { manualClock } from "../../client/clock/clock.js";
import type { Clock } from "../../client/component/types.js";
import { createShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { CopyTree } from "../../host/files/copy-tree.js";
import { removeTemporaryFolder } from "../../host/temporary/index.js";
import { type Cluster, createClusterHandle } from "../cluster.js";
import { reportForkNotices } from "../copies/notices.js";
import type { ForkLease } from "../lifecycle/fork-lease.js";
import { clusterStoppedError } from "../lifecycle/lifecycle.js";
import type { ForkOptions, InternalForkOptions } from "../options/fork.js";
import { LAUNCHER_SETTINGS, launcherSettings } from "../options/launcher-settings.js";
import type { SharedClusterConfig } from "../plane/config.js";
import type { ControlPlane } from "../plane/types.js";
import { whenCopyable } from "../pod-files/index.js";
import { savePodDataForCopy } from "../pod-files/unsaved-data.js";
import { forkSeeds } from "../randomness/seeds.js";
import { copyPodDataToTemp } from "../state/pod-data.js";
import { isManualClock, isSkipping, skippingClock } from "../time/skipping/clock.js";
import { type ForkCopy, RunningFork } from "./running-fork.js";

export interface Fork {
  readonly cluster: Cluster;
  /** How the fork differs from its origin, as of the moment of the copy. */
  readonly notices: string[];
  /** Returns the fork's HTTP server. */
  server(): Promise<Server>;
}

export const forkCluster = async (origin: ControlPlane, options: ForkOptions): Promise<Cluster> =>
  (await createFork(origin, options)).cluster;

/**
 * Forks a running cluster. `forkLease` is set for a fork created over HTTP or gRPC. Throws if the origin has stopped,
 * or stops meanwhile.
 */
export const createFork = (origin: ControlPlane, options: ForkOptions, forkLease?: ForkLease): Promise<Fork> =>
  origin.time.callOrder.run(async () => {
    const stopsServers = options.isForTest && origin.components.pods?.mappedImages.hasServers;
    // The origin may itself be a new fork, and a server that is still starting cannot be stopped cleanly.
    if (stopsServers && origin.time.startupGate.awaitsServers) await origin.time.startupGate.waitForServers();
    return whenCopyable(origin, (copyVolumes) => startFork(origin, options, forkLease, copyVolumes), { stopsServers });
  });

async function startFork(
  origin: ControlPlane,
  options: InternalForkOptions,
  lease: ForkLease | undefined,
  copyVolumes?: CopyTree,
): Promise<Fork> {
  if (origin.lifecycle.isStopping) throw clusterStoppedError(origin.lifecycle.stopCause);
  const copy = copyOrigin(origin, options, copyVolumes);
  const notices = reportForkNotices(origin);
  const fork = new RunningFork(origin, copy, lease);
  const { plane, stop } = fork;
  try {
    const { port, dnsPort, server } = await fork.whenListening;
    if (plane.lifecycle.isStopping) throw clusterStoppedError();
    if (copy.hasUnfinishedWork) void fork.ensureStarted();
    await Promise.all([origin.time.callOrder.catchUp(), plane.time.callOrder.catchUp()]);
    // These DNS ports are known only once they are open.
    const { dns } = plane.config.options;
    if (dns.grpc || dns.extra) await fork.ensureStarted();
    if (plane.lifecycle.isStopping) throw clusterStoppedError();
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

/** Copies the origin's store and pod files, and notes what it is doing. This is synchronous, so that all is consistent. */
function copyOrigin(origin: ControlPlane, options: InternalForkOptions, copyVolumes?: CopyTree): ForkCopy {
  const { pods } = origin.components;
  const shutdown = createShutdownStack();
  savePodDataForCopy(origin);
  const folder = copyPodDataToTemp(origin.storage.folder, copyVolumes, origin.config.realImages?.reservePath());
  shutdown.add(() => removeTemporaryFolder(folder));
  const store = origin.storage.store.fork();
  shutdown.add(() => store.close());
  return {
    config: configOfFork(origin.config, options),
    storage: { kind: "memory", store, folder, volumesDir: path.join(folder, "volumes") },
    checkpoint: pods?.kubelet.checkpoint(),
    hasUnfinishedWork: origin.time.activity.isBusy,
    inheritedBudgets: pods?.workRegistry.budgetsForFork(),
    clock: forkClock(origin.time.clock),
    seeds: forkSeeds(origin.seeds, origin.random, options.seed),
    shutdown,
  };
}

function forkClock(clock: Clock): Clock {
  if (isManualClock(clock)) return manualClock(clock.now());
  return isSkipping(clock) ? skippingClock(clock.now()) : clock;
}

function configOfFork(
  config: SharedClusterConfig,
  { [LAUNCHER_SETTINGS]: added }: InternalForkOptions,
): SharedClusterConfig {
  if (!added) return config;
  const options = { ...config.options, [LAUNCHER_SETTINGS]: { ...launcherSettings(config.options), ...added } };
  return { ...config, options };
}
