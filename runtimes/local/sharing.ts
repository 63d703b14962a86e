/** Decides which containers of a mapped image share a process on the host's network, and which cannot. Pure. */
import type { Pod } from "../../client/api.js";
import type { RunContainerState } from "./container.js";

const REPLICATED_KINDS = ["ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet"];

const controllerOf = ({ metadata }: Pod) => metadata.ownerReferences?.find(({ controller }) => controller);

/** Names the workload whose replicas share this container's process, such as `deployment/web`, if there is one. */
export function sharingWorkload({ pod, config }: RunContainerState): string | undefined {
  const owner = controllerOf(pod);
  if (!owner || config.isExpectedToExit || !REPLICATED_KINDS.includes(owner.kind)) return undefined;
  // A Deployment names each of its ReplicaSets after itself and the hash.
  const suffix = `-${pod.metadata.labels?.["pod-template-hash"]}`;
  const hasDeployment = owner.kind === "ReplicaSet" && owner.name.endsWith(suffix);
  return hasDeployment
    ? `deployment/${owner.name.slice(0, -suffix.length)}`
    : `${owner.kind.toLowerCase()}/${owner.name}`;
}

function mountedClaims({ pod, container }: RunContainerState): string[] {
  return (pod.spec.volumes ?? [])
    .filter((volume) => container.volumeMounts?.some(({ name }) => name === volume.name))
    .flatMap(({ name, ephemeral, persistentVolumeClaim }) =>
      ephemeral ? `${pod.metadata.name}-${name}` : (persistentVolumeClaim?.claimName ?? []),
    );
}

/** Returns an error message if a replica has a claim that the shared process would not see. */
export function checkSharedClaims(
  joining: RunContainerState,
  members: Iterable<RunContainerState>,
): string | undefined {
  // A pod of another ReplicaSet may have other claims, because it takes the process over.
  const sibling = [...members].find(({ pod }) => controllerOf(pod)?.uid === controllerOf(joining.pod)?.uid);
  const ownClaim = sibling && mountedClaims(joining).find((claim) => !mountedClaims(sibling).includes(claim));
  return (
    ownClaim &&
    `this pod has its own claim ${ownClaim}, but on the host's network it would share the process of pod ${sibling.pod.metadata.name}. Use one replica, or the pod's network (Linux only)`
  );
}
