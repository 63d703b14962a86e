/**
 * Decides which nodes a volume is attached to and detached from. Sources:
 * pkg/controller/volume/attachdetach/reconciler/reconciler.go, pkg/controller/volume/attachdetach/util, pkg/volume/util
 * (IsMultiAttachAllowed), pkg/volume/csi/csi_attacher.go.
 */
import { createHash } from "node:crypto";
import type { Features } from "../../../api/kinds/releases/types.js";
import { keyOf, type Node, type PersistentVolume, type Pod, type VolumeAttachment } from "../../../client/api.js";
import type { AttachableVolume } from "../../../client/helpers/attachable-volumes.js";
import { isNodeReady } from "../../../client/helpers/nodes.js";
import { isPodTerminal, isTerminating } from "../../../client/helpers/pod-util.js";

/** How long the controller waits for an unhealthy node to unmount a volume. */
export const MAX_WAIT_FOR_UNMOUNT_MS = 6 * 60_000;
/** How long an attach attempt waits for the driver before it times out. */
const ATTACH_TIMEOUT_MS = 2 * 60_000;
const FIRST_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 2 * 60_000 + 2_000;
const NEVER = Number.POSITIVE_INFINITY;
const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

/** The name of the VolumeAttachment of a volume to a node. */
export const attachmentName = ({ driver, handle }: AttachableVolume, node: string): string =>
  `csi-${createHash("sha256").update(`${handle}${driver}${node}`).digest("hex")}`;

/**
 * Whether a pod needs its volumes attached. False if it is unscheduled, has terminated, or is being deleted and has no
 * running container. Source: IsPodTerminated.
 */
export function needsVolumes(pod: Pod): boolean {
  if (!pod.spec.nodeName || isPodTerminal(pod)) return false;
  if (!isTerminating(pod)) return true;
  return (pod.status?.containerStatuses ?? []).some((status) => !status.state?.terminated && !status.state?.waiting);
}

/** Whether several nodes may use the volume at once. */
export function allowsMultiAttach({ spec: { accessModes = [] } }: PersistentVolume): boolean {
  return accessModes.length === 0 || accessModes.some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany");
}

/** Whether the node's status lists the volume as in use; false for an unknown node. */
const isInUse = (node: Node | undefined, { uniqueName }: AttachableVolume): boolean =>
  node?.status?.volumesInUse?.includes(uniqueName) ?? false;

/** A Node that was deleted while volumes were attached to it. */
export interface DeletedNode {
  /** Without DeletedNodeReleasesVolumes, its `volumesInUse` still count. Source: nodeDelete. */
  readonly lastSeen: Node;
  /** The time (ms) at which its volumes are detached at the latest. Upstream has no such limit. */
  readonly detachBy: number;
}

export interface AttachPlanInput {
  readonly features: Features;
  readonly volume: PersistentVolume;
  readonly attachable: AttachableVolume;
  /** The pods that need the volume. Only pods on nodes with controller-managed attachment are included. */
  readonly pods: readonly Pod[];
  /** The volume's attachments that this controller made. */
  readonly attachments: readonly VolumeAttachment[];
  node(name: string): Node | undefined;
  deletedNode(name: string): DeletedNode | undefined;
  /** The time (ms) at which the last pod stopped needing the attachment. */
  unneededSince(attachment: VolumeAttachment): number;
  readonly now: number;
}

export interface AttachPlan {
  /** Nodes to attach the volume to. */
  readonly nodesToAttach: readonly string[];
  readonly detach: readonly VolumeAttachment[];
  /**
   * The nodes that cannot attach the volume yet because another node has it. `messages` holds the Event message for
   * each waiting pod.
   */
  readonly blocked: readonly {
    readonly node: string;
    readonly messages: readonly (readonly [pod: Pod, text: string])[];
  }[];
  /** The delay (ms) after which to plan again, even if no object changes. */
  readonly requeueAfterMs?: number;
}

/** Describes which pods keep the volume from `pod`. Pods in other namespaces are counted but not named. */
function describeVolumeUsers(pod: Pod, users: readonly Pod[], features: Features): string {
  if (users.length === 0) {
    return features.WaitingForDetachEvent
      ? "Volume is already exclusively attached to one node, waiting on detach before it can be attached to another node"
      : "Volume is already exclusively attached to one node and can't be attached to another";
  }

  const sameNamespacePodNames = users
    .filter((user) => user.metadata.namespace === pod.metadata.namespace)
    .map((user) => user.metadata.name);
  const otherNamespaceCount = users.length - sameNamespacePodNames.length;
  const elsewhere = `${otherNamespaceCount} pod(s) in different namespaces`;
  if (sameNamespacePodNames.length === 0) return `Volume is already used by ${elsewhere}`;
  const message = `Volume is already used by pod(s) ${sameNamespacePodNames.join(", ")}`;
  return otherNamespaceCount > 0 ? `${message} and ${elsewhere}` : message;
}

/** Builds the Multi-Attach error. Source: reportMultiAttachError. */
function multiAttachMessage(volume: PersistentVolume, pod: Pod, users: readonly Pod[], features: Features): string {
  const prefix = features.WaitingForDetachEvent ? "Waiting for detach" : "Multi-Attach error";
  return `${prefix} for volume "${volume.metadata.name}" ${describeVolumeUsers(pod, users, features)}`;
}

/** Milliseconds until an unneeded attachment may be deleted. A Ready node that still uses the volume has no timeout. */
function unmountDelay(attachment: VolumeAttachment, input: AttachPlanInput): number {
  const { nodeName } = attachment.spec;
  const node = input.node(nodeName);
  const lastSeen = input.features.DeletedNodeReleasesVolumes ? undefined : input.deletedNode(nodeName)?.lastSeen;
  if (!isInUse(node ?? lastSeen, input.attachable)) return 0;
  if (node?.spec.taints?.some((taint) => taint.key === OUT_OF_SERVICE)) return 0;
  if (node && isNodeReady(node)) return NEVER;
  return input.unneededSince(attachment) + MAX_WAIT_FOR_UNMOUNT_MS - input.now;
}

/** Milliseconds until an attachment may be deleted. Infinity if only a change to an object can end the wait. */
export function detachDelay(attachment: VolumeAttachment, isNeeded: boolean, input: AttachPlanInput): number {
  const { nodeName } = attachment.spec;
  const delayMs = isNeeded ? NEVER : unmountDelay(attachment, input);
  const limitMs = (input.deletedNode(nodeName)?.detachBy ?? NEVER) - input.now;
  return Math.max(0, Math.min(delayMs, limitMs));
}

const byAge = (a: Pod, b: Pod): number =>
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "") ||
  keyOf(a).localeCompare(keyOf(b));

/** Selects the attachments that may be deleted now. `retryAfterMs` is the delay until the next one may be deleted. */
function planDetachments(
  input: AttachPlanInput,
  podsByNode: ReadonlyMap<string, Pod[]>,
): { detach: VolumeAttachment[]; retryAfterMs: number | undefined } {
  const detach: VolumeAttachment[] = [];
  let retryAfterMs: number | undefined;
  for (const attachment of input.attachments) {
    if (attachment.metadata.deletionTimestamp) continue;
    const delayMs = detachDelay(attachment, podsByNode.has(attachment.spec.nodeName), input);
    if (delayMs === 0) detach.push(attachment);
    else if (delayMs !== NEVER) retryAfterMs = Math.min(retryAfterMs ?? delayMs, delayMs);
  }
  return { detach, retryAfterMs };
}

/**
 * Plans a volume's attachments and detachments. A single-node volume is detached from its old node before it is
 * attached to a new one.
 */
export function planAttachments(input: AttachPlanInput): AttachPlan {
  const { volume, attachments } = input;
  const podsByNode = new Map<string, Pod[]>();
  for (const pod of [...input.pods].sort(byAge)) {
    const node = pod.spec.nodeName ?? "";
    podsByNode.set(node, [...(podsByNode.get(node) ?? []), pod]);
  }

  const { detach, retryAfterMs } = planDetachments(input, podsByNode);
  const plan = { detach, blocked: [], ...(retryAfterMs === undefined ? {} : { requeueAfterMs: retryAfterMs }) };

  const attachedNodes = new Set(attachments.map((attachment) => attachment.spec.nodeName));
  const unattachedNodes = [...podsByNode.keys()].filter((node) => !attachedNodes.has(node));
  if (allowsMultiAttach(volume)) return { ...plan, nodesToAttach: unattachedNodes };
  // The volume allows only one node, so the node with the oldest pod gets it.
  if (attachments.length === 0) return { ...plan, nodesToAttach: unattachedNodes.slice(0, 1) };

  // While the volume is being attached or detached, no other step starts, and no Event is written.
  const isInTransition = attachments.some(
    (attachment) =>
      attachment.metadata.deletionTimestamp || !attachment.status?.attached || detach.includes(attachment),
  );
  if (isInTransition) return { ...plan, nodesToAttach: [] };

  const users = [...attachedNodes].flatMap((node) => podsByNode.get(node) ?? []);
  const withMessage = (pod: Pod): readonly [Pod, string] => [
    pod,
    multiAttachMessage(volume, pod, users, input.features),
  ];
  const blocked = unattachedNodes.map((node) => ({ node, messages: (podsByNode.get(node) ?? []).map(withMessage) }));
  return { ...plan, nodesToAttach: [], blocked };
}

/**
 * Returns when attach attempt number `attempt` (counted from 0) times out, if the first attempt started at `since`.
 * Times are in milliseconds.
 */
export function attemptDeadline(since: number, attempt: number): number {
  let deadline = since + ATTACH_TIMEOUT_MS;
  for (let i = 0; i < attempt; i++) deadline += Math.min(FIRST_BACKOFF_MS * 2 ** i, MAX_BACKOFF_MS) + ATTACH_TIMEOUT_MS;
  return deadline;
}

/** A volume as a Node's status lists it. */
export interface AttachedVolume {
  readonly name: string;
  readonly devicePath: string;
}

/**
 * Computes a Node's new `status.volumesAttached`, with newly attached volumes at the end. Returns undefined if the list
 * needs no change. Source: statusupdater/node_status_updater.go.
 */
export function planVolumesAttached(
  listed: readonly AttachedVolume[] | undefined,
  attached: readonly string[],
): AttachedVolume[] | undefined {
  const before = listed ?? [];
  const kept = before.filter(({ name }) => attached.includes(name));
  const added = attached.filter((name) => !before.some((volume) => volume.name === name));
  if (kept.length === before.length && added.length === 0) return undefined;
  return [...kept, ...added.map((name) => ({ name, devicePath: "" }))];
}
