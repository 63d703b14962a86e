/**
 * Grows the file system of a volume on its node, once the driver has made the volume larger. Sources:
 * pkg/volume/util/operationexecutor/node_expander.go, operation_generator.go.
 */

import { compareQuantity } from "../../api/machinery/quantity.js";
import {
  keyOf,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
} from "../../client/api.js";
import { CHANGES_ONLY, type Client } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import type { ControllerContext, ReconcileResult } from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { markNodeResizeInProgress, markResizeFinished, resizeState } from "../../client/helpers/claim-resize.js";
import { indexByNode } from "../../client/helpers/pod-util.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { hasRecovered, isOffline } from "../node/status.js";
import { atPace, type Pace } from "../pod/pace.js";
import { claimOf, claimsOf } from "./volumes.js";

const MIGRATED_TO = "pv.kubernetes.io/migrated-to";
/** How long a file system takes to grow. */
const EXPANSION_DURATION = { brisk: 300, real: 1500 };

/**
 * Returns the size to which the node must expand a claim's filesystem, if any. Only CSI volumes are expanded on the
 * node. Old resizers set no resize status, in which case the PersistentVolume's size is the target.
 */
export function nodeExpansionSize(claim: PersistentVolumeClaim, volume: PersistentVolume): string | undefined {
  if (claim.status?.phase !== "Bound" || volume.spec.claimRef?.uid !== claim.metadata.uid) return undefined;
  if (!volume.spec.csi && !volume.metadata.annotations?.[MIGRATED_TO]) return undefined;

  const claimSize = claim.status.capacity?.storage;
  const volumeSize = volume.spec.capacity?.storage;
  if (claimSize === undefined || volumeSize === undefined || compareQuantity(claimSize, volumeSize) >= 0)
    return undefined;

  const state = resizeState(claim);
  const allocated = claim.status.allocatedResources?.storage;
  if (!state && allocated === undefined) return volumeSize;
  return state === "NodeResizePending" || state === "NodeResizeInProgress" ? (allocated ?? volumeSize) : undefined;
}

/** Whether the pod mounts the claim as writable. Volumes that are mounted read-only do not grow. */
const mountsWritable = (pod: Pod, name: string): boolean =>
  pod.spec.volumes?.some((volume) => claimOf(pod, volume) === name && !volume.persistentVolumeClaim?.readOnly) === true;

interface ExpansionOptions {
  readonly pace: Pace;
  /** Returns the pods that have mounted the claim, or are only waiting for its expansion. */
  podsUsingClaim(namespace: string, name: string): readonly Pod[];
  client(node: string): Client;
  recorder(node: string): EventRecorder;
}

interface NodeExpansion {
  /** Starts expanding the claim's file system if that is needed. Returns whether the pod must wait for it. */
  startExpansionIfNeeded(pod: Pod, name: string): boolean;
  stop(): void;
}

/** Changes a claim's status, unless the claim was replaced by another one with the same name. */
function updateClaimStatus(
  client: Client,
  claim: PersistentVolumeClaim,
  change: (current: PersistentVolumeClaim) => PersistentVolumeClaim,
): Promise<PersistentVolumeClaim> {
  const { namespace = "", name = "", uid } = claim.metadata;
  return client
    .resource<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS)
    .modify(namespace, name, (current) => (current.metadata.uid === uid ? change(current) : undefined), {
      subresource: "status",
    });
}

function recordExpansionEvents(events: EventRecorder, pod: Pod, claim: PersistentVolumeClaim): void {
  const text = `MountVolume.NodeExpandVolume succeeded for volume "${claim.spec.volumeName}" ${pod.spec.nodeName}`;
  events.event({ apiVersion: "v1", kind: "Pod", ...pod }, "Normal", "FileSystemResizeSuccessful", text);
  events.event(
    { apiVersion: "v1", kind: "PersistentVolumeClaim", ...claim },
    "Normal",
    "FileSystemResizeSuccessful",
    text,
  );
}

/** Grows file systems on all nodes. */
export function runExpansion(ctx: ControllerContext, options: ExpansionOptions): NodeExpansion {
  const claims = ctx.informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
  const volumes = ctx.informers.informer<PersistentVolume>(PERSISTENT_VOLUMES);
  const nodes = ctx.informers.informer(NODES);
  /** When each claim's expansion started, and for which pod. */
  const started = new Map<string, { readonly at: number; readonly pod: Pod }>();

  const isOnline = ({ spec }: Pod): boolean => {
    const node = nodes.get("", spec.nodeName ?? "");
    return node !== undefined && !isOffline(node);
  };
  const pendingSizeOf = (claim: PersistentVolumeClaim | undefined): string | undefined => {
    const volume = claim?.spec?.volumeName ? volumes.get("", claim.spec.volumeName) : undefined;
    return claim && volume && nodeExpansionSize(claim, volume);
  };

  /**
   * Simulates the expansion of a claim's file system: marks it as in progress, and completes it after
   * EXPANSION_DURATION.
   */
  const expand = async (key: string): Promise<ReconcileResult> => {
    const [namespace, name] = key.split("/");
    const claim = claims.get(namespace, name);
    const size = pendingSizeOf(claim);
    // A started expansion outlasts its pod: the operation executor unmounts a volume only after its pending operation.
    const running = started.get(key);
    const pod =
      running?.pod ?? options.podsUsingClaim(namespace, name).find((pod) => mountsWritable(pod, name) && isOnline(pod));
    const node = pod?.spec.nodeName ?? "";
    if (!claim || !size || !pod || !isOnline(pod)) {
      started.delete(key);
      // Another node may have taken over from a deleted one.
      return running ? expand(key) : undefined;
    }

    const since = running?.at ?? ctx.clock.now();
    if (!running) {
      started.set(key, { at: since, pod });
      if (resizeState(claim) === "NodeResizePending")
        await updateClaimStatus(options.client(node), claim, markNodeResizeInProgress);
    }
    const remainingMs = since + atPace(EXPANSION_DURATION, options.pace) - ctx.clock.now();
    if (remainingMs > 0) return { requeueAfterMs: remainingMs };

    recordExpansionEvents(options.recorder(node), pod, claim);
    await updateClaimStatus(options.client(node), claim, (current) => markResizeFinished(current, size));
    started.delete(key);
    return undefined;
  };

  const queue = createWorkQueue(ctx, {
    name: "kubelet volumes",
    workers: 64,
    reconcile: async (key) => {
      try {
        return await expand(key);
      } catch (error) {
        if (isNotFound(error)) return undefined;
        throw error;
      }
    },
  });
  const enqueue = (claim: PersistentVolumeClaim | undefined): void => {
    if (claim && pendingSizeOf(claim)) queue.add(keyOf(claim));
  };
  const unsubscribe = claims.handle({
    canWait: true,
    add: enqueue,
    update: enqueue,
    delete: (claim) => void started.delete(keyOf(claim)),
  });
  // Nothing expands while a pod's Node is deleted or offline, so catch up when it returns.
  const podsOn = indexByNode(ctx.informers.informer<Pod>(PODS));
  const catchUp = ({ metadata: { name: node = "" } }: Node): void => {
    for (const pod of podsOn(node)) {
      for (const name of claimsOf(pod)) enqueue(claims.get(pod.metadata.namespace ?? "", name));
    }
  };
  const stopWatchingNodes = nodes.handle(
    { add: catchUp, update: (node, old) => hasRecovered(node, old) && catchUp(node) },
    CHANGES_ONLY,
  );
  return {
    startExpansionIfNeeded(pod, name) {
      const { namespace = "" } = pod.metadata;
      if (!pendingSizeOf(claims.get(namespace, name)) || !mountsWritable(pod, name)) return false;
      queue.add(`${namespace}/${name}`);
      return true;
    },
    stop() {
      unsubscribe();
      stopWatchingNodes();
      queue.stop();
    },
  };
}
