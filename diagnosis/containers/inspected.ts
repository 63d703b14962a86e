/** Pairs the containers of a pod with their statuses, and with their paths in its spec. */
import type { Container, ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { containerStatusesOf, isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import type { ObservedRun } from "../../kubelet/pod/refusals.js";
import { type CheckSubject, podsOf } from "../objects/workloads.js";

export interface InspectedContainer {
  readonly pod: Pod;
  readonly container: Container;
  readonly status: ContainerStatus;
  /** The container's path in the pod spec. */
  readonly field: string;
}

const pairContainers = (pod: Pod): InspectedContainer[] =>
  containerStatusesOf(pod).flatMap((status) => {
    const [container, field] = containersWithFields(pod.spec).find(([{ name }]) => name === status.name) ?? [];
    return container && field ? { pod, container, status, field } : [];
  });

/** Many rules ask for the containers of each pod. A pod that changes is another object, so no entry gets stale. */
const containersByPod = new WeakMap<Pod, readonly InspectedContainer[]>();

/** Lists the containers that have a status, init containers first. */
export const containersOf = (pod: Pod): readonly InspectedContainer[] =>
  containersByPod.getOrInsertComputed(pod, pairContainers);

export const currentRunOf = (
  { status }: InspectedContainer,
  source: ObservedRun["source"] = "command",
): ObservedRun => ({
  source,
  containerID: status.containerID,
});

export const activeContainersOf = (
  { informers }: { readonly informers: Informers },
  subject: CheckSubject,
): InspectedContainer[] => podsOf(informers, subject).filter(isPodActive).flatMap(containersOf);

/** The fields of a container that hold a probe, and those of a probe that name a port. */
export const PROBES = ["startupProbe", "readinessProbe", "livenessProbe"] as const;
export const HANDLERS = ["httpGet", "tcpSocket", "grpc"] as const;
