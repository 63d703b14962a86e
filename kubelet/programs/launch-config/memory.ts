/** Computes the size limit of a memory-backed emptyDir. Source: pkg/volume/emptydir calculateEmptyDirMemorySize. */

import { aggregateContainerResources } from "../../../api/kinds/core/pod/requirements.js";
import type { Container, EmptyDirVolumeSource } from "../../../api/kinds/schema/api/core.v1.js";
import { quantityValue } from "../../../api/machinery/quantity.js";
import type { Node, Pod } from "../../../client/api.js";

const limitOf = ({ resources }: Pick<Container, "resources">): number =>
  quantityValue(resources?.limits?.memory ?? "0");

/**
 * Returns the pod-level memory limit in bytes, or else the combined limit of the pod's containers. In the second case,
 * returns undefined if any container is unlimited. Source: pkg/kubelet/cm ResourceConfigForPod.
 */
function podMemoryLimit({ spec }: Pod): number | undefined {
  const podLimit = limitOf(spec);
  if (podLimit > 0) return podLimit;
  if ([...(spec.initContainers ?? []), ...spec.containers].some((container) => limitOf(container) === 0))
    return undefined;
  return quantityValue(aggregateContainerResources(spec, "limits").memory);
}

/** Returns the size limit of a memory-backed emptyDir in bytes, or undefined if it is unlimited. */
export function tmpfsSize(
  pod: Pod,
  node: Node | undefined,
  { sizeLimit = "0" }: EmptyDirVolumeSource,
): number | undefined {
  const limits = [
    quantityValue(node?.status?.allocatable?.memory ?? "0"),
    podMemoryLimit(pod) ?? 0,
    quantityValue(sizeLimit),
  ].filter((limit) => limit > 0);
  return limits.length > 0 ? Math.min(...limits) : undefined;
}
