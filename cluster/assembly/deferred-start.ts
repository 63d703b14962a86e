/**
 * After a restart, a large cluster serves requests before its controllers and kubelets run, as kube-apiserver does.
 * They start once all pods and nodes are loaded, and handle new changes first. The initial sync of existing objects,
 * which takes many seconds, follows in the background.
 */

import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import { BUDGETS } from "../../api/machinery/budgets.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { DeferredInitialSync } from "../../client/in-process/deferred-initial-sync.js";
import { forEachYielding, scheduleTask } from "../../server/cooperative-tasks.js";
import { decodeEntry } from "../../server/objects/entries.js";
import type { Store } from "../../storage/index.js";
import type { DeferredStart } from "../lifecycle/start-mode.js";
import type { ControlPlane, PlaneWith } from "../plane/types.js";
import { componentStartSteps } from "./start-components.js";

/**
 * A cluster with more pods than this gets a deferred start. A smaller one waits for the controllers' initial sync,
 * which takes only seconds.
 */
const LARGE_CLUSTER_PODS = 10_000;
/** The resources that must be fully loaded before the scheduler and kubelets start. */
const REQUIRED_RESOURCES: readonly string[] = ["pods", "nodes"];
/**
 * Controllers need all objects of these resources. Preloading them in key order is several times faster than individual
 * lookups.
 */
const PRELOADED_RESOURCES: readonly string[] = [
  ...["services", "endpoints", "endpointslices", "deployments", "replicasets", "statefulsets"],
  ...["persistentvolumes", "persistentvolumeclaims", "volumeattachments", "csinodes"],
];

export const isLargeCluster = (store: Pick<Store, "count">): boolean =>
  store.count("/registry/pods/") > LARGE_CLUSTER_PODS;

/** Decodes the stored objects of these resources, one for each step of the iterator. */
function* preloadObjects(
  { storage: { store }, api: { server } }: PlaneWith<"storage" | "api">,
  resources: readonly string[],
): Iterable<unknown> {
  const shouldPreload = (kind: Kind): boolean => kind.schema.builtIn && resources.includes(kind.resource);
  for (const kind of server.services.kinds.stored.filter(shouldPreload)) {
    for (const entry of store.list(storagePrefix(kind)).entries) yield decodeEntry(entry, kind);
  }
}

export interface DeferredStarter extends DeferredStart {
  /** Starts the components, one after the other, in later turns of the event loop. */
  startComponents(plane: ControlPlane): void;
}

/**
 * Creates the deferred start of a large cluster. It begins once `ready` resolves, when the cluster has reported
 * readiness.
 */
export function createDeferredStart(store: Store, ready: Promise<void>, shutdown: ShutdownStack): DeferredStarter {
  const initialSync = new DeferredInitialSync(store);
  const acceptingWork = Promise.withResolvers<void>();
  const finished = Promise.withResolvers<void>();
  let isStopped = false;
  const finish = (): void => {
    acceptingWork.resolve();
    finished.resolve();
  };

  /** Performs the steps one at a time, by advancing their iterator. No step runs once the cluster is stopping. */
  function* untilStopped(steps: Iterable<unknown>): Iterable<void> {
    const iterator = steps[Symbol.iterator]();
    while (!isStopped) {
      const { done } = iterator.next();
      if (done) return;
      yield;
    }
  }

  async function startEach(components: readonly { start(): void }[]): Promise<void> {
    for (const component of components) {
      await new Promise<void>(scheduleTask);
      if (!isStopped) component.start();
    }
  }

  async function run(plane: ControlPlane): Promise<void> {
    const { activity } = plane.time;
    const runInTimeSlices = (steps: Iterable<unknown>): Promise<void> =>
      forEachYielding(untilStopped(steps), () => activity.recordProgress(0));
    await runInTimeSlices(preloadObjects(plane, REQUIRED_RESOURCES));
    if (isStopped) return;

    const components = [...componentStartSteps(plane)];
    // Controllers that read every kind (`readsAllKinds`) start last, after the others have handled new work.
    await startEach(components.filter(({ readsAllKinds }) => !readsAllKinds));
    acceptingWork.resolve();
    if (isStopped) return;

    await new Promise<void>((resolve) => activity.defer(resolve, BUDGETS.initialSync));
    await runInTimeSlices(preloadObjects(plane, PRELOADED_RESOURCES));
    await startEach(components.filter(({ readsAllKinds }) => readsAllKinds));
    await runInTimeSlices(initialSync.replayDeferred());
  }

  return {
    kind: "deferred",
    whenReady: ready,
    initialSync,
    whenAcceptingWork: () => acceptingWork.promise,
    ensureStarted: () => finished.promise,
    startComponents(plane) {
      initialSync.markRevision();
      shutdown.add(() => {
        isStopped = true;
        finish();
      });
      const { activity } = plane.time;
      // Count the deferred start as activity, so that callers who wait for an idle cluster also wait for it.
      activity.begin();
      void ready
        .then(() => run(plane))
        .catch((error: Error) => {
          plane.lifecycle.haltError = error;
          plane.config.log.error({ error: String(error) }, "not all controllers have started");
        })
        .finally(() => {
          activity.end();
          finish();
        });
    },
  };
}
