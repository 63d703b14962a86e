/**
 * Decides which containers of a pod may start. Source: kuberuntime_manager.go computePodActions,
 * computeInitContainerActions.
 */
import type { ContainerRuntime, PodRuntime } from "./runtime.js";

export const isWaiting = (container: ContainerRuntime): boolean => container.state.kind === "waiting";
const isInit = (container: ContainerRuntime): boolean => container.role !== "main";
const initDone = (container: ContainerRuntime): boolean =>
  container.role === "sidecar" ? container.started : container.ready;

/** The init container that runs now or comes next; undefined when all are done. */
export const currentInitContainer = (runtime: PodRuntime): ContainerRuntime | undefined =>
  runtime.containers.find((container) => isInit(container) && !initDone(container));

/** Containers that may start now, unless a back-off delays them. */
export const startableContainers = (runtime: PodRuntime): ContainerRuntime[] => {
  if (!runtime.sandbox?.running) return [];
  const init = currentInitContainer(runtime);
  const nextInOrder = init ? [init] : runtime.containers.filter((container) => !isInit(container));
  // Ephemeral containers do not wait for init containers.
  const candidates = [...nextInOrder, ...runtime.ephemeralContainers];
  return candidates.filter((container) => isWaiting(container) || container.retryAt !== undefined);
};

/** Whether the container waits after a failure. */
export const isBackingOff = (container: ContainerRuntime): boolean =>
  container.pullBackoff !== undefined || container.retryAt !== undefined || container.configRetryAt !== undefined;

/** The smallest `getTime` result among the containers, or Infinity if all are undefined. */
export const earliest = (
  list: readonly ContainerRuntime[],
  getTime: (container: ContainerRuntime) => number | undefined,
): number =>
  list.reduce(
    (min, container) => Math.min(min, getTime(container) ?? Number.POSITIVE_INFINITY),
    Number.POSITIVE_INFINITY,
  );
