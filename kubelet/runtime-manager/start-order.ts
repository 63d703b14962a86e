/**
 * Decides which containers of a pod may start. Source: kuberuntime_manager.go computePodActions,
 * computeInitContainerActions.
 */
import type { ContainerRuntime, PodRuntime } from "./runtime.js";

export const isWaiting = (c: ContainerRuntime): boolean => c.state.kind === "waiting";
const isInit = (c: ContainerRuntime): boolean => c.role !== "main";
const initDone = (c: ContainerRuntime): boolean => (c.role === "sidecar" ? c.started : c.ready);

/** The init container that runs now or comes next; undefined when all are done. */
export const currentInit = (runtime: PodRuntime): ContainerRuntime | undefined =>
  runtime.containers.find((c) => isInit(c) && !initDone(c));

/** Containers that may start now, unless a back-off delays them. */
export const startableContainers = (runtime: PodRuntime): ContainerRuntime[] => {
  if (!runtime.sandbox?.running) return [];
  const init = currentInit(runtime);
  // ephemeral containers do not wait for init containers
  return [...(init ? [init] : runtime.containers.filter((c) => !isInit(c))), ...runtime.ephemeral].filter(
    (c) => isWaiting(c) || c.retryAt !== undefined,
  );
};

/** Whether the container waits after a failure. */
export const isBackingOff = (c: ContainerRuntime): boolean =>
  c.pull !== undefined || c.retryAt !== undefined || c.configRetryAt !== undefined;

/** The earliest time of any container; infinite if none has one. */
export const earliest = (
  list: readonly ContainerRuntime[],
  getTime: (c: ContainerRuntime) => number | undefined,
): number => list.reduce((min, c) => Math.min(min, getTime(c) ?? Number.POSITIVE_INFINITY), Number.POSITIVE_INFINITY);
