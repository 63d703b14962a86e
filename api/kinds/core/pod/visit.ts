/** Lists the parts of a pod spec that are spread over several fields. */

import type { Affinity, Container, NodeSelectorTerm, PodAffinityTerm, PodSpec } from "../../schema/api/core.v1.js";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

/**
 * Lists containers with their field paths in upstream's order: init, regular, ephemeral. Passing `filter` is faster
 * than filtering the result, because no path is built for a rejected container, and a pod can have thousands.
 */
export function listContainersWithPaths(
  spec: PodSpec,
  path: string,
  filter?: (container: Container) => unknown,
): [container: Container, path: string][] {
  const prefix = path === "" ? "" : `${path}.`;
  const result: [Container, string][] = [];
  for (const list of LISTS) {
    for (const [i, container] of spec[list]?.entries() ?? []) {
      if (!filter || filter(container)) result.push([container, `${prefix}${list}[${i}]`]);
    }
  }
  return result;
}

/** Whether an init container is a sidecar, which keeps running for the pod's lifetime. */
export const isSidecar = (container: Pick<Container, "restartPolicy"> | undefined): boolean =>
  container?.restartPolicy === "Always";

/** Lists the init, regular and ephemeral containers. */
export const listAllContainers = (spec: PodSpec): Container[] =>
  (spec.initContainers ?? []).concat(spec.containers ?? [], spec.ephemeralContainers ?? []);

/** Lists the required and preferred terms of both pod affinity and pod anti-affinity. */
export function listPodAffinityTerms(affinity: Affinity | undefined): PodAffinityTerm[] {
  if (!affinity) return [];
  return [affinity.podAffinity, affinity.podAntiAffinity].flatMap((rules) => [
    ...(rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(rules?.preferredDuringSchedulingIgnoredDuringExecution ?? []).flatMap((entry) => entry.podAffinityTerm ?? []),
  ]);
}

export const requiredNodeTerms = (spec: PodSpec): NodeSelectorTerm[] | undefined =>
  spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? undefined;
