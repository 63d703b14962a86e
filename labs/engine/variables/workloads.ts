/** Pure helpers that find the pods of a workload or Service, and check whether they are up to date. */
import { matchesLabelSelector } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Service } from "../../../api/kinds/schema/api/core.v1.js";
import type { Deployment, Pod, StatefulSet } from "../../../client/api.js";

export type CheckedWorkload = Deployment | StatefulSet;

const isAlive = ({ metadata }: Pod): boolean => !metadata.deletionTimestamp;
const controllerUidOf = ({ metadata }: Pod | ApiObject): string | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller)?.uid;

/**
 * Whether a pod is ready. Returns false if its status was edited with kubectl, because such a status does not reflect
 * the containers.
 */
function isReady({ metadata, status }: Pod): boolean {
  const wasStatusEdited = metadata.managedFields?.some(
    ({ manager, subresource }) => subresource === "status" && manager?.startsWith("kubectl"),
  );
  if (wasStatusEdited) return false;
  return (status?.conditions ?? []).some((condition) => condition.type === "Ready" && condition.status === "True");
}

/** Returns the pods that an object controls, directly or through ReplicaSets, without those that are terminating. */
export function controlledPods(
  uid: string | undefined,
  pods: readonly Pod[],
  replicaSets: readonly ApiObject[],
): Pod[] {
  const owners = new Set([
    uid,
    ...replicaSets.filter((set) => controllerUidOf(set) === uid).map(({ metadata }) => metadata.uid),
  ]);
  return pods.filter((pod) => isAlive(pod) && owners.has(controllerUidOf(pod)));
}

function isSelected({ spec }: Service, labels: Readonly<Record<string, string>> = {}): boolean {
  const matchLabels = spec?.type === "ExternalName" ? {} : (spec?.selector ?? {});
  return Object.keys(matchLabels).length > 0 && matchesLabelSelector({ matchLabels }, labels);
}

export const selectedPods = (service: Service, pods: readonly Pod[]): Pod[] =>
  pods.filter((pod) => isAlive(pod) && isSelected(service, pod.metadata.labels));

/**
 * Whether a workload has at least one replica, and all are ready and match its template. `pods` are the pods that it
 * controls.
 */
export function isRolledOut(workload: CheckedWorkload, pods: readonly Pod[]): boolean {
  const { metadata, spec, status } = workload;
  if (!spec?.replicas || !status || metadata.deletionTimestamp) return false;
  if ("paused" in spec && spec.paused) return false;

  // Only a StatefulSet has an `updateRevision`.
  const revision = "updateRevision" in status ? status.updateRevision : undefined;
  const hasCurrentRevision = (pod: Pod): boolean =>
    revision === undefined || pod.metadata.labels?.["controller-revision-hash"] === revision;
  // Compare the images too, because `kubectl set image pod/NAME` changes a pod without changing its revision.
  const hasCurrentImages = (pod: Pod): boolean =>
    (spec.template.spec?.containers ?? []).every(({ name, image }) =>
      pod.spec.containers.some((container) => container.name === name && container.image === image),
    );

  return (
    status.observedGeneration === metadata.generation &&
    [status.updatedReplicas, status.readyReplicas, pods.length].every((count) => count === spec.replicas) &&
    pods.every((pod) => isReady(pod) && hasCurrentRevision(pod) && hasCurrentImages(pod))
  );
}

/**
 * Returns the workload behind a Service, such as `Deployment/web`, or "" if there is none. The Service must select
 * exactly the workload's replicas, and all of them must be ready. Its selector must also match the pod template, so
 * that replacement pods will be selected too.
 */
export function findBackend(
  service: Service,
  workloads: readonly CheckedWorkload[],
  pods: readonly Pod[],
  replicaSets: readonly ApiObject[],
): string {
  const selected = selectedPods(service, pods);
  const backend = workloads.find(
    ({ metadata, spec }) =>
      isSelected(service, spec?.template.metadata?.labels) &&
      selected.length === spec?.replicas &&
      controlledPods(metadata.uid, selected, replicaSets).filter(isReady).length === selected.length,
  );
  return backend && selected.length > 0 ? `${backend.kind}/${backend.metadata.name}` : "";
}

/**
 * Returns a Service's ports with named target ports resolved. A target port is 0 if the pods disagree on its number.
 */
export const resolvePorts = ({ spec }: Service, pods: readonly Pod[]): object[] =>
  (spec?.ports ?? []).map(({ name = "", port, protocol = "TCP", targetPort = port }) => {
    if (typeof targetPort === "number") return { name, port, protocol, targetPort };
    const numbers = new Set(pods.map((pod) => namedPort(pod, String(targetPort), protocol) ?? 0));
    return { name, port, protocol, targetPort: numbers.size === 1 ? [...numbers][0] : 0 };
  });

export const namedPort = ({ spec }: Pod, name: string, protocol: string): number | undefined =>
  spec.containers.flatMap(({ ports = [] }) => ports).find((port) => port.name === name && port.protocol === protocol)
    ?.containerPort;
