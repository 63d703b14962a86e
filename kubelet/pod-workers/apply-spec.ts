/** Applies changes of a pod's spec to its containers. */
import type { Pod } from "../../client/api.js";
import {
  type ContainerRuntime,
  type ContainerSpec,
  newContainer,
  type PodRuntime,
} from "../runtime-manager/runtime.js";

/**
 * Clears a container's backoff when its image changes. Upstream gets the same effect by including the image in its
 * backoff keys. Source: kuberuntime_manager.go doBackOff, image_manager.go pullImage.
 */
function resetBackOff(container: ContainerRuntime): void {
  const isBackingOff = container.pullBackoff !== undefined || container.retryAt !== undefined;
  if (container.state.kind === "waiting" && isBackingOff)
    container.state = { kind: "waiting", reason: "ContainerCreating" };
  delete container.pullBackoff;
  delete container.retryAt;
  delete container.consecutiveCrashes;
}

/** Applies a changed spec. Later stages restart containers with a new image, and start new ephemeral containers. */
export function applySpec(pod: Pod, runtime: PodRuntime): void {
  if (runtime.generation === pod.metadata.generation) return;
  const { initContainers = [], containers = [], ephemeralContainers = [] } = pod.spec ?? {};

  const specs = new Map<string, ContainerSpec>();
  for (const container of [...initContainers, ...containers]) specs.set(container.name, container);
  for (const container of runtime.containers) {
    const spec = specs.get(container.spec.name);
    if (!spec || spec === container.spec) continue;
    if (spec.image !== container.spec.image) resetBackOff(container);
    (container as { spec: ContainerSpec }).spec = spec;
  }

  const existingNames = new Set(runtime.ephemeralContainers.map((container) => container.spec.name));
  for (const spec of ephemeralContainers)
    if (!existingNames.has(spec.name)) runtime.ephemeralContainers.push(newContainer(pod, spec, "ephemeral"));

  runtime.generation = pod.metadata.generation;
  runtime.needsStatusWrite = true;
}
