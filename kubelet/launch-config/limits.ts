/**
 * Computes a container's cgroup limits and OOM score. Sources: kuberuntime_container_linux.go
 * generateLinuxContainerResources, pkg/kubelet/qos/policy.go.
 */

import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import { quantityOf } from "../../api/kinds/resource-list.js";
import type { Container, ResourceRequirements } from "../../api/kinds/schema/api/core.v1.js";
import { quantityMilliValue, quantityValue } from "../../api/machinery/quantity.js";
import type { Node, Pod } from "../../client/api.js";
import type { Limits } from "../../containers/contract/index.js";

type ResourceRequester = { readonly resources?: ResourceRequirements };

const memoryRequest = ({ resources }: ResourceRequester): number =>
  quantityValue(quantityOf(resources?.requests, "memory") ?? "0");

/**
 * Converts millicores to a CPU quota, in microseconds per 100 ms period. The minimum quota is 1000. Source:
 * pkg/kubelet/cm/helpers_linux.go MilliCPUToQuota.
 */
const milliCpuToQuota = (millis: number): number => Math.max(1000, millis * 100);
/**
 * Converts millicores to cgroup CPU shares: 1024 per core, clamped to the range 2 to 262144. Source: MilliCPUToShares.
 */
const milliCpuToShares = (millis: number): number => Math.min(262_144, Math.max(2, Math.floor((millis * 1024) / 1000)));

const GUARANTEED_OOM_SCORE = -997;
const BEST_EFFORT_OOM_SCORE = 1000;

/**
 * If a pod requests more memory than its containers do in total, each container gets an equal share of the difference.
 * Returns that share in bytes.
 */
function shareOfPodRequest(spec: Pod["spec"]): number {
  const longRunning = [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)];
  const containersTotal = longRunning.reduce((sum, container) => sum + memoryRequest(container), 0);
  const surplus = Math.max(0, memoryRequest(spec) - containersTotal);
  return Math.floor(surplus / longRunning.length);
}

/** The OOM score, from -1000 (never killed) to 1000 (killed first). Source: GetContainerOOMScoreAdjust. */
function oomScoreAdjust({ spec, status }: Pod, container: Container, nodeMemoryBytes: number): number {
  if (spec.priorityClassName === "system-node-critical" || status?.qosClass === "Guaranteed")
    return GUARANTEED_OOM_SCORE;
  if (status?.qosClass === "BestEffort" || nodeMemoryBytes === 0) return BEST_EFFORT_OOM_SCORE;

  // The more of the node's memory a container requests, the lower its score.
  const podLevelShare = shareOfPodRequest(spec);
  const score = (bytes: number): number => 1000 - Math.floor((1000 * (bytes + podLevelShare)) / nodeMemoryBytes);
  const containerScore = score(memoryRequest(container));
  // A sidecar must not score higher than the main container with the smallest request.
  const adjusted =
    container.restartPolicy === "Always"
      ? Math.min(containerScore, score(Math.min(...spec.containers.map(memoryRequest))))
      : containerScore;
  // Keep Burstable containers between Guaranteed and BestEffort ones.
  return Math.min(999, Math.max(3, adjusted));
}

export function computeLimits(pod: Pod, container: Container, node: Node | undefined): Limits {
  const { requests, limits } = container.resources ?? {};
  const limit = (name: string): string | undefined =>
    quantityOf(limits, name) ?? quantityOf(pod.spec.resources?.limits, name);
  const cpu = quantityMilliValue(limit("cpu") ?? "0");
  const memoryBytes = quantityValue(limit("memory") ?? "0");
  const cpuRequest = quantityOf(requests, "cpu");
  return {
    cpuShares: milliCpuToShares(cpuRequest === undefined ? cpu : quantityMilliValue(cpuRequest)),
    ...(cpu > 0 ? { cpuQuota: milliCpuToQuota(cpu) } : {}),
    ...(memoryBytes > 0 ? { memoryBytes } : {}),
    oomScoreAdj: oomScoreAdjust(pod, container, quantityValue(node?.status?.capacity?.memory ?? "0")),
  };
}
