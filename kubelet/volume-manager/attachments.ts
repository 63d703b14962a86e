/**
 * Reports the volumes that a node uses, and waits until the controller has attached them. Sources:
 * pkg/kubelet/volumemanager (GetVolumesInUse), pkg/volume/util/operationexecutor
 * GenerateVerifyControllerAttachedVolumeFunc.
 */

import {
  CSI_DRIVERS,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Pod,
} from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { getAttachableVolume, isControllerAttached } from "../../client/helpers/attachable-volumes.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { hasRecovered, isOffline } from "../node/status.js";

interface AttachmentsOptions {
  /** Returns a client that authenticates as the node. */
  client(node: string): Client;
  /** The names of the claims that a pod mounts. */
  claimsOf(pod: Pod): readonly string[];
  /** Whether the node has unmounted the pod's volumes, or will never mount them. */
  isUnmounted(pod: Pod): boolean;
  /** Called for a waiting pod (`namespace/name`) when its volumes are attached. */
  wake(key: string): void;
}

interface Attachments extends RunningController {
  /**
   * Returns the pod's PersistentVolumes that are not attached to its node yet, and arranges for `wake` to be called
   * when they are. Also has the node report the pod's volumes as in use.
   */
  requestAttachments(pod: Pod): string[];
  /** The pod's attachable volumes, as a Node's status names them. */
  disksOf(pod: Pod): string[];
  /** Call this when the pod has mounted or unmounted its volumes. */
  onMountsChanged(pod: Pod): void;
}

const BY_NODE = "kubelet/mounts";
const joinNames = (list: readonly { readonly name: string }[] | undefined): string =>
  (list ?? []).map((value) => value.name).join();

/** The pods that wait for volumes to be attached. */
class AttachmentWaiters {
  /** The keys of the waiting pods, by node name and then by the volume's unique name. */
  private readonly byNode = new Map<string, Map<string, Set<string>>>();

  constructor(private readonly wake: (podKey: string) => void) {}

  add(nodeName: string, uniqueName: string, pod: Pod): void {
    const waiters = this.byNode.getOrInsertComputed(nodeName, () => new Map());
    const keys = waiters.get(uniqueName) ?? new Set<string>();
    waiters.set(uniqueName, keys.add(`${pod.metadata.namespace}/${pod.metadata.name}`));
  }

  /** Wakes and forgets the pods whose volumes the updated node reports as attached. */
  wakeAttached(node: Node, old: Node): void {
    const name = node.metadata.name ?? "";
    const waiters = this.byNode.get(name);
    if (!waiters || joinNames(node.status?.volumesAttached) === joinNames(old.status?.volumesAttached)) return;
    for (const { name: volume } of node.status?.volumesAttached ?? []) {
      for (const key of waiters.get(volume) ?? []) this.wake(key);
      waiters.delete(volume);
    }
    if (waiters.size === 0) this.byNode.delete(name);
  }

  forgetNode(name: string): void {
    this.byNode.delete(name);
  }
}

/** Sets `status.volumesInUse`. An empty list is omitted. */
function withVolumesInUse(node: Node, volumesInUse: string[]): Node {
  const { volumesInUse: _, ...status } = node.status ?? {};
  return { ...node, status: volumesInUse.length > 0 ? { ...status, volumesInUse } : status };
}

/** Reports the volumes in use on all nodes. */
export function runAttachments(ctx: ControllerContext, options: AttachmentsOptions): Attachments {
  const pods = ctx.informers.informer(PODS);
  const nodes = ctx.informers.informer(NODES);
  const claims = ctx.informers.informer(PERSISTENT_VOLUME_CLAIMS);
  const volumes = ctx.informers.informer(PERSISTENT_VOLUMES);
  const drivers = ctx.informers.informer(CSI_DRIVERS);
  const waiters = new AttachmentWaiters((key) => options.wake(key));
  pods.addIndex(BY_NODE, (pod) => (pod.spec?.nodeName && options.claimsOf(pod).length > 0 ? [pod.spec.nodeName] : []));

  /** The unique names of the pod's attachable volumes, by PersistentVolume. Claims that are not bound are left out. */
  const findAttachableVolumes = (pod: Pod): Map<string, string> => {
    const uniqueNames = new Map<string, string>();
    for (const name of options.claimsOf(pod)) {
      const claim = claims.get(pod.metadata.namespace ?? "", name);
      const volume =
        claim?.status?.phase === "Bound" && claim.spec?.volumeName ? volumes.get("", claim.spec.volumeName) : undefined;
      const attachable = volume && getAttachableVolume(volume, (driver) => drivers.get("", driver));
      if (attachable) uniqueNames.set(volume.metadata.name ?? "", attachable.uniqueName);
    }
    return uniqueNames;
  };

  const volumesInUseOn = (node: string): string[] => {
    const mountingPods = pods.byIndex(BY_NODE, node).filter((pod) => !options.isUnmounted(pod));
    const uniqueNames = mountingPods.flatMap((pod) => [...findAttachableVolumes(pod).values()]);
    return [...new Set(uniqueNames)];
  };

  const queue = createWorkQueue(ctx, {
    name: "kubelet attachments",
    workers: 64,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (!node || isOffline(node) || !isControllerAttached(node)) return;
      const reported = node.status?.volumesInUse ?? [];
      const used = volumesInUseOn(name);
      // Volumes keep the order in which they came into use.
      const next = [
        ...reported.filter((value) => used.includes(value)),
        ...used.filter((value) => !reported.includes(value)),
      ];
      if (next.join() === reported.join()) return;

      const nodeClient = options.client(name).resource(NODES);
      await nodeClient
        .modify("", name, (current) => withVolumesInUse(current, next), { subresource: "status" })
        .catch(ignoreErrors(isNotFound));
    },
  });

  const stop = nodes.handle({
    canWait: true,
    add: (node) => queue.add(node.metadata.name ?? ""),
    update(node, old) {
      const name = node.metadata.name ?? "";
      if (hasRecovered(node, old) || isControllerAttached(node) !== isControllerAttached(old)) queue.add(name);
      waiters.wakeAttached(node, old);
    },
    delete: (node) => waiters.forgetNode(node.metadata.name ?? ""),
  });

  return {
    requestAttachments(pod) {
      const name = pod.spec?.nodeName ?? "";
      const node = nodes.get("", name);
      if (options.claimsOf(pod).length === 0 || !isControllerAttached(node)) return [];

      const attachableVolumes = [...findAttachableVolumes(pod)];
      // Report volumes as in use even if the controller has already attached them.
      if (attachableVolumes.some(([, uniqueName]) => !node?.status?.volumesInUse?.includes(uniqueName)))
        queue.add(name);

      const attached = new Set((node?.status?.volumesAttached ?? []).map((volume) => volume.name));
      const unattached = attachableVolumes.filter(([, uniqueName]) => !attached.has(uniqueName));
      for (const [, uniqueName] of unattached) waiters.add(name, uniqueName, pod);
      return unattached.map(([volume]) => volume);
    },
    disksOf: (pod) => [...findAttachableVolumes(pod).values()],
    onMountsChanged(pod) {
      if (pod.spec?.nodeName && options.claimsOf(pod).length > 0) queue.add(pod.spec.nodeName);
    },
    stop() {
      stop();
      queue.stop();
    },
  };
}
