/** Explains the volumes that a node cannot attach or mount, where the fix is not in the pod. */

import { isKind } from "../../api/kinds/conventions.js";
import {
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type Pod,
  splitKey,
  VOLUME_ATTACHMENTS,
} from "../../client/api.js";
import { kubectl } from "../../client/component/commands.js";
import type { ControllerDecision } from "../../client/component/journal.js";
import { advise, type Fix, say } from "../../client/component/phrase.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { claimKeysOf, claimNameOf } from "../../controllers/volume/api.js";
import { BY_VOLUME, volumeKeys } from "../../controllers/volume/attachdetach/api.js";
import { allowsMultiAttach } from "../../controllers/volume/attachdetach/plan.js";
import { nameOf } from "../cause-id.js";
import { topWorkloadOf } from "../workloads.js";
import { type Advice, objectRef } from "./advice.js";
import { podsUsingClaim } from "./claims.js";
import { restoreNode } from "./nodes.js";

/** A rolling update keeps an old pod, and so its volume, until a new one is ready. */
function adviseOnRollout(informers: Informers, pod: Pod, holder: Pod): Advice | undefined {
  const { ref, object } = topWorkloadOf(informers, pod);
  if (!isKind(object, "Deployment", ref.kind) || topWorkloadOf(informers, holder).object !== object) return undefined;
  const { rollingUpdate } = object.spec.strategy ?? {};
  if (!rollingUpdate || controllerOf(pod)?.uid === controllerOf(holder)?.uid) return undefined;
  const strategy = `RollingUpdate (maxSurge ${rollingUpdate.maxSurge}, maxUnavailable ${rollingUpdate.maxUnavailable})`;
  return {
    facts: [say`that pod is from another revision of deployment ${ref.name}, whose strategy is ${strategy}`],
    // Several replicas could not share the volume with any strategy.
    deploymentField: object.spec.replicas === 1 ? "spec.strategy" : undefined,
  };
}

/** Finds the pod that holds one of the ReadWriteOncePod claims of a pod that is not scheduled. */
export function adviseOnSinglePodClaim(informers: Informers, pod: Pod): Advice | undefined {
  for (const key of claimKeysOf(pod)) {
    const { namespace, name } = splitKey(key);
    const claim = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, name);
    if (!claim?.spec.accessModes?.includes("ReadWriteOncePod")) continue;
    const holder = podsUsingClaim(informers, key).find((other) => other.spec.nodeName && isPodActive(other));
    if (!holder) continue;
    const cause = say`${nameOf(pod)} cannot use claim ${name}, which is ReadWriteOncePod, while ${holder.metadata.name} uses it`;
    return { isFailure: true, cause, ...adviseOnRollout(informers, pod, holder) };
  }
  return undefined;
}

function adviseOnAttachment(informers: Informers, pod: Pod, volume: PersistentVolume, nodeName: string): Advice {
  const claim = volume.spec.claimRef?.name;
  const attached = say`volume ${volume.metadata.name} of claim ${claim} is still attached to node ${nodeName} (Multi-Attach)`;
  const node = informers.informer(NODES).get("", nodeName);
  if (node && !isNodeReady(node))
    return {
      cause: say`${attached}, and node ${nodeName} ${say`is not Ready`}`,
      isFailure: true,
      fix: restoreNode(node),
    };
  const holder = podsUsingClaim(informers, `${pod.metadata.namespace}/${claim}`).find(
    (other) => other.spec.nodeName === nodeName && isPodActive(other),
  );
  // The volume is detached once its last pod there has stopped.
  if (!holder) return { cause: attached, needsTime: true };
  const cause = say`${attached}, where ${holder.metadata.name} uses it`;
  return { isFailure: true, cause, ...adviseOnRollout(informers, pod, holder) };
}

/** Finds a volume that the pod waits for, and that only one node can attach at a time. */
export function adviseOnMultiAttach(informers: Informers, pod: Pod, reason: ControllerDecision): Advice | undefined {
  for (const { kind, name } of reason.waitsFor ?? []) {
    const volume = kind === "PersistentVolume" ? informers.informer(PERSISTENT_VOLUMES).get("", name) : undefined;
    if (!volume || allowsMultiAttach(volume)) continue;
    const attachments = informers.informer(VOLUME_ATTACHMENTS);
    attachments.addIndex(BY_VOLUME, volumeKeys);
    const other = attachments.byIndex(BY_VOLUME, name).find(({ spec }) => spec.nodeName !== pod.spec.nodeName);
    if (other) return adviseOnAttachment(informers, pod, volume, other.spec.nodeName);
  }
  return undefined;
}

function createFolder({ spec }: PersistentVolume, pod: Pod): Fix {
  const { nodeName } = pod.spec;
  const path = (spec.local ?? spec.hostPath)?.path;
  const mkdir = ["--image=busybox", "--profile=general", "--", "mkdir", "-p", `/host${path}`];
  const create = kubectl("debug", objectRef("Node", nodeName, pod.metadata.namespace), ...mkdir);
  return advise`create the folder ${path} on node ${nodeName}: ${create}`;
}

export function adviseOnMount(informers: Informers, pod: Pod, reason: ControllerDecision): Advice | undefined {
  const podVolume = pod.spec.volumes?.find(({ name }) => name === reason.volume);
  const claimName = podVolume && claimNameOf(pod, podVolume);
  const claim = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(pod.metadata.namespace ?? "", claimName ?? "");
  const volume = informers.informer(PERSISTENT_VOLUMES).get("", claim?.spec.volumeName ?? "");
  const fix = volume && reason.rule === "path" ? createFolder(volume, pod) : reason.fix;
  return volume && { fix };
}
