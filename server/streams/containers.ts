/** The kubelet's checks of a container before it returns a log or opens a stream. */

import { isTerminalPhase } from "../../api/kinds/core/pod/phase.js";
import type { ContainerStatus, Pod, PodStatus } from "../../api/kinds/schema/api/core.v1.js";

const findContainerStatus = (
  { containerStatuses, initContainerStatuses, ephemeralContainerStatuses }: PodStatus,
  name: string,
): ContainerStatus | undefined =>
  [containerStatuses, initContainerStatuses, ephemeralContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .find((status) => status.name === name);

export const isRunning = (pod: Pod, container: string): boolean =>
  findContainerStatus(pod.status ?? {}, container)?.state?.running !== undefined;

/**
 * Whether the pod has a sandbox, and therefore an IP address. The sandbox is created before the first container starts,
 * and lasts until the last one has ended.
 */
export const hasSandbox = ({ status }: Pod): boolean => status?.podIP !== undefined && !isTerminalPhase(status.phase);

const MESSAGE_BY_WAITING_REASON: Readonly<Record<string, string>> = {
  ErrImagePull: "image can't be pulled",
  ImagePullBackOff: "trying and failing to pull image",
};

/** Returns an error message if a container's log is unavailable. Source: pkg/kubelet validateContainerLogStatus. */
export function validateContainerLogStatus(pod: Pod, container: string, previous: boolean): string | undefined {
  const description = `container ${JSON.stringify(container)} in pod ${JSON.stringify(pod.metadata?.name)}`;
  const status = findContainerStatus(pod.status ?? {}, container);
  if (!status) return `${description} is not available`;
  const { waiting, running, terminated } = status.state ?? {};
  const lastTermination = status.lastState?.terminated;
  if (previous) return lastTermination?.containerID ? undefined : `previous terminated ${description} not found`;
  if (running || terminated?.containerID || lastTermination?.containerID) return undefined;
  if (terminated || lastTermination) return `${description} is terminated`;
  return waiting
    ? `${description} is waiting to start: ${MESSAGE_BY_WAITING_REASON[waiting.reason ?? ""] ?? waiting.reason ?? ""}`
    : `${description} is waiting to start - no logs yet`;
}
