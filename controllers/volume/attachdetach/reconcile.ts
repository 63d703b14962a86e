/** Creates and deletes VolumeAttachments, records their Events, and maintains each Node's `status.volumesAttached`. */

import {
  type CSIDriver,
  NODES,
  type Node,
  type PersistentVolume,
  type Pod,
  VOLUME_ATTACHMENTS,
  type VolumeAttachment,
} from "../../../client/api.js";
import type { Client, Informer } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import { controllerClient } from "../../../client/controller/context.js";
import type { ControllerContext, ReconcileResult } from "../../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { DecisionStatement } from "../../../client/explanations/journal.js";
import {
  type AttachableVolume,
  getAttachableVolume,
  isControllerAttached,
  translateToCsi,
} from "../../../client/helpers/attachable-volumes.js";
import { parseTime } from "../../../client/helpers/time.js";
import { PODS_BY_CLAIM, type VolumeInformers } from "../api.js";
import { explainDeletedNodeWait } from "../explanations.js";
import { BY_NODE, BY_UNIQUE_NAME, BY_VOLUME } from "./api.js";
import {
  type AttachPlan,
  type AttachPlanInput,
  allowsMultiAttach,
  attachmentName,
  attemptDeadline,
  type DeletedNode,
  detachDelay,
  needsVolumes,
  planAttachments,
  planVolumesAttached,
} from "./plan.js";

export interface AttachInformers extends Pick<VolumeInformers, "pods" | "nodes" | "claims" | "volumes"> {
  readonly drivers: Informer<CSIDriver>;
  readonly attachments: Informer<VolumeAttachment>;
}

const nameOf = (object: { metadata: { name?: string } }): string => object.metadata.name ?? "";

/**
 * Whether this controller created the attachment. Attachments that other clients created under other names are left
 * untouched.
 */
const isManaged = (attachment: VolumeAttachment, attachable: AttachableVolume): boolean =>
  nameOf(attachment) === attachmentName(attachable, attachment.spec.nodeName) &&
  attachment.spec.attacher === attachable.driver;

const hasPodOnNode = (pods: readonly Pod[], node: string): boolean => pods.some((pod) => pod.spec.nodeName === node);

/** Requeues a volume for its next detachment or its next timeout Event, whichever is due first. */
function nextVolumeSync(plan: AttachPlan, nextEventDelays: readonly number[]): ReconcileResult {
  const delayMs = Math.min(plan.requeueAfterMs ?? Number.POSITIVE_INFINITY, ...nextEventDelays);
  if (!Number.isFinite(delayMs)) return undefined;
  // If only timeout Events are due, use a periodic timer, which `settle()` does not wait for.
  return plan.requeueAfterMs === undefined
    ? { requeueAfterMs: delayMs, periodic: "periodic" }
    : { requeueAfterMs: delayMs };
}

/** The current use of one disk. Several PersistentVolumes can refer to the same disk by its handle. */
interface AttachedDiskUsage {
  /** The disk's attachments that this controller created. */
  readonly managedAttachments: VolumeAttachment[];
  /** The pods that need the disk attached, with the volume through which each pod uses it. */
  readonly volumeByPod: Map<Pod, PersistentVolume>;
}

export class AttachDetach {
  private readonly client: Client;
  private readonly recorder: EventRecorder;
  /** For each attachment that no pod needs, the time at which it became unneeded. */
  private readonly unneededSinceByAttachment = new Map<string, number>();
  /** Attachments that are about to be deleted, and must no longer appear in the node's status. */
  private readonly detaching = new Set<string>();
  /** For each volume, the nodes for which a Multi-Attach Event was recorded. */
  private readonly multiAttachReported = new Map<string, Set<string>>();
  /** For each attachment, the last error that was recorded as an Event. */
  private readonly reportedErrors = new Map<string, string>();
  /** For each attachment, the number of attempts that have timed out. */
  private readonly timedOutAttempts = new Map<string, number>();
  /** As upstream, this is kept only in memory: after a restart, nothing says that their volumes were in use. */
  private readonly deletedNodes = new Map<string, DeletedNode>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: AttachInformers,
    private readonly deletedNodeLimitMs: number,
  ) {
    this.client = controllerClient(ctx.client, "attachdetach-controller");
    this.recorder = ctx.recorder("attachdetach-controller");
  }

  /** Remembers a deleted node until its volumes are detached, or it registers again. */
  onNodeDeleted(node: Node): void {
    if (this.informers.attachments.byIndex(BY_NODE, nameOf(node)).length === 0) return;
    this.deletedNodes.set(nameOf(node), { lastSeen: node, detachBy: this.ctx.clock.now() + this.deletedNodeLimitMs });
  }

  private findDeletedNode(name: string): DeletedNode | undefined {
    return this.informers.nodes.get("", name) ? undefined : this.deletedNodes.get(name);
  }

  /** A pod on a deleted node keeps an existing attachment, but gets no new one, which no driver could carry out. */
  private attachesTo(nodeName: string, csiVolume: AttachableVolume): boolean {
    if (!this.findDeletedNode(nodeName)) return isControllerAttached(this.informers.nodes.get("", nodeName));
    return this.informers.attachments.get("", attachmentName(csiVolume, nodeName)) !== undefined;
  }

  /**
   * Pods that need the volume, on any node. Only a claim that is bound to this volume counts. Source: util.go
   * getPVCFromPVCExtractPV.
   */
  private findPodsUsing(volume: PersistentVolume): Pod[] {
    const ref = volume.spec.claimRef;
    const claim = ref && this.informers.claims.get(ref.namespace ?? "", ref.name ?? "");
    if (!claim) return [];
    const isBoundToVolume =
      claim.metadata.uid === ref.uid && claim.spec.volumeName === nameOf(volume) && claim.status?.phase === "Bound";
    if (!isBoundToVolume) return [];
    return this.informers.pods.byIndex(PODS_BY_CLAIM, `${ref.namespace}/${ref.name}`).filter(needsVolumes);
  }

  private recordEvent(pod: Pod, type: "Normal" | "Warning", reason: string, text: string): void {
    this.recorder.event({ apiVersion: "v1", kind: "Pod", ...pod }, type, reason, text);
  }

  private findDiskUsage(syncedVolume: PersistentVolume, csiVolume: AttachableVolume): AttachedDiskUsage {
    const { volumes, attachments, drivers } = this.informers;
    const requiresAttachment = getAttachableVolume(syncedVolume, (driver) => drivers.get("", driver)) !== undefined;
    const sameDiskVolumes = requiresAttachment ? volumes.byIndex(BY_UNIQUE_NAME, csiVolume.uniqueName) : [syncedVolume];
    const managedAttachments = sameDiskVolumes
      .flatMap((sameDiskVolume) => attachments.byIndex(BY_VOLUME, nameOf(sameDiskVolume)))
      .filter((attachment) => isManaged(attachment, csiVolume));

    const volumeByPod = new Map<Pod, PersistentVolume>();
    // If the driver does not require attachments, the pods are ignored, which causes existing attachments to be
    // removed.
    if (requiresAttachment) {
      for (const volume of sameDiskVolumes) {
        const pods = this.findPodsUsing(volume).filter((pod) => this.attachesTo(pod.spec.nodeName ?? "", csiVolume));
        for (const pod of pods) volumeByPod.set(pod, volume);
      }
    }
    return { managedAttachments, volumeByPod };
  }

  private planInput(
    disk: Pick<AttachPlanInput, "volume" | "attachable" | "pods" | "attachments">,
    now: number,
  ): AttachPlanInput {
    return {
      ...disk,
      features: this.ctx.release.features,
      node: (name) => this.informers.nodes.get("", name),
      deletedNode: (name) => this.findDeletedNode(name),
      unneededSince: (attachment) => this.unneededSinceByAttachment.get(nameOf(attachment)) ?? now,
      now,
    };
  }

  /** Explains why the named volume is still attached to deleted nodes. */
  explainDeletedNodes(name: string): DecisionStatement[] {
    const volume = this.informers.volumes.get("", name);
    const attachable = volume && translateToCsi(volume);
    if (!volume || !attachable || this.deletedNodes.size === 0) return [];
    // An attachment of a shared volume keeps no pod waiting, only the volume's deletion.
    if (allowsMultiAttach(volume) && volume.status?.phase === "Bound") return [];

    const { managedAttachments: attachments, volumeByPod } = this.findDiskUsage(volume, attachable);
    const pods = [...volumeByPod.keys()];
    const input = this.planInput({ volume, attachable, pods, attachments }, this.ctx.clock.now());
    return attachments
      .filter(({ spec, metadata }) => this.findDeletedNode(spec.nodeName) && !metadata.deletionTimestamp)
      .map((attachment) => {
        const delayMs = detachDelay(attachment, hasPodOnNode(pods, attachment.spec.nodeName), input);
        return explainDeletedNodeWait(name, attachment, input.now + delayMs, input.features);
      });
  }

  /** Syncs the named volume together with all volumes that share its handle. */
  async syncVolume(name: string): Promise<ReconcileResult> {
    const syncedVolume = this.informers.volumes.get("", name);
    const csiVolume = syncedVolume && translateToCsi(syncedVolume);
    if (!syncedVolume || !csiVolume) return undefined;

    const now = this.ctx.clock.now();
    const { managedAttachments, volumeByPod } = this.findDiskUsage(syncedVolume, csiVolume);
    const pods = [...volumeByPod.keys()];
    if (managedAttachments.length === 0 && pods.length === 0) {
      this.multiAttachReported.delete(csiVolume.uniqueName);
      return undefined;
    }

    /** Returns the volume of the first pod that matches, or the synced volume if no pod does. */
    const volumeOfFirstPod = (matches: (pod: Pod) => boolean): PersistentVolume => {
      for (const [pod, volume] of volumeByPod) if (matches(pod)) return volume;
      return syncedVolume;
    };
    const volumeUsedOnNode = (node: string): PersistentVolume => volumeOfFirstPod((pod) => pod.spec.nodeName === node);
    // Volumes that share a handle can have different access modes. Plan with the volume of a pod that is still waiting,
    // because its access modes decide whether multi-attach is allowed.
    const volumeToAttach = volumeOfFirstPod(
      (pod) => !managedAttachments.some((attachment) => attachment.spec.nodeName === pod.spec.nodeName),
    );

    this.trackUnneededAttachments(managedAttachments, pods, now);
    const plan = planAttachments(
      this.planInput({ volume: volumeToAttach, attachable: csiVolume, pods, attachments: managedAttachments }, now),
    );
    for (const attachment of plan.detach) await this.detach(attachment, csiVolume);
    for (const node of plan.nodesToAttach) await this.attach(volumeUsedOnNode(node), csiVolume, node);

    this.reportMultiAttach(csiVolume, plan.blocked, pods, managedAttachments);
    const nextEventDelays = managedAttachments.map((attachment) =>
      this.reportAttachFailures(attachment, volumeUsedOnNode(attachment.spec.nodeName), csiVolume, pods),
    );
    return nextVolumeSync(plan, nextEventDelays);
  }

  private trackUnneededAttachments(attachments: readonly VolumeAttachment[], pods: readonly Pod[], now: number): void {
    for (const attachment of attachments) {
      const name = nameOf(attachment);
      if (hasPodOnNode(pods, attachment.spec.nodeName)) this.unneededSinceByAttachment.delete(name);
      else if (!this.unneededSinceByAttachment.has(name)) this.unneededSinceByAttachment.set(name, now);
    }
  }

  /** Records the Multi-Attach Event on blocked pods, but only once per node while its pods wait. */
  private reportMultiAttach(
    { uniqueName }: AttachableVolume,
    blocked: AttachPlan["blocked"],
    pods: readonly Pod[],
    attachments: readonly VolumeAttachment[],
  ): void {
    const previouslyReported = [...(this.multiAttachReported.get(uniqueName) ?? [])];
    const reportedNodes = new Set(previouslyReported.filter((node) => hasPodOnNode(pods, node)));
    for (const { node, messages } of blocked) {
      if (reportedNodes.has(node)) continue;
      for (const [pod, text] of messages) this.recordEvent(pod, "Warning", "FailedAttachVolume", text);
      reportedNodes.add(node);
    }

    for (const attachment of attachments) reportedNodes.delete(attachment.spec.nodeName);
    if (reportedNodes.size) this.multiAttachReported.set(uniqueName, reportedNodes);
    else this.multiAttachReported.delete(uniqueName);
  }

  private async attach(volume: PersistentVolume, attachable: AttachableVolume, node: string): Promise<void> {
    const attachment: VolumeAttachment = {
      apiVersion: "storage.k8s.io/v1",
      kind: "VolumeAttachment",
      metadata: { name: attachmentName(attachable, node) },
      spec: { attacher: attachable.driver, nodeName: node, source: { persistentVolumeName: nameOf(volume) } },
    };
    await this.client.resource<VolumeAttachment>(VOLUME_ATTACHMENTS).create("", attachment);
  }

  /** Deletes an attachment, after removing the volume from the node's status so that the kubelet stops using it. */
  private async detach(attachment: VolumeAttachment, attachable: AttachableVolume): Promise<void> {
    const name = nameOf(attachment);
    this.detaching.add(name);
    try {
      await this.updateVolumesAttached(attachment.spec.nodeName, (attached) =>
        attached.filter((other) => other !== attachable.uniqueName),
      );
      await this.client
        .resource(VOLUME_ATTACHMENTS)
        .delete("", name, { preconditions: { uid: attachment.metadata.uid } });
    } catch (error) {
      this.detaching.delete(name);
      if (!isNotFound(error)) throw error;
    }
  }

  /**
   * Records Events if attaching has failed or timed out. Returns the milliseconds until the next timeout, or Infinity
   * if no pod is waiting for the attachment.
   */
  private reportAttachFailures(
    attachment: VolumeAttachment,
    volume: PersistentVolume,
    { driver, handle }: AttachableVolume,
    pods: readonly Pod[],
  ): number {
    const name = nameOf(attachment);
    const users = pods.filter((pod) => pod.spec.nodeName === attachment.spec.nodeName);
    if (attachment.status?.attached || attachment.metadata.deletionTimestamp || users.length === 0) {
      this.reportedErrors.delete(name);
      this.timedOutAttempts.delete(name);
      return Number.POSITIVE_INFINITY;
    }

    const recordFailure = (cause: string): void => {
      const text = `AttachVolume.Attach failed for volume "${nameOf(volume)}" : ${cause}`;
      for (const pod of users) this.recordEvent(pod, "Warning", "FailedAttachVolume", text);
    };
    const error = attachment.status?.attachError;
    const errorFingerprint = `${error?.time} ${error?.message}`;
    if (error && this.reportedErrors.get(name) !== errorFingerprint) {
      this.reportedErrors.set(name, errorFingerprint);
      recordFailure(error.message ?? "");
    }

    const createdAt = parseTime(attachment.metadata.creationTimestamp) ?? this.ctx.clock.now();
    const now = this.ctx.clock.now();
    let attempt = this.timedOutAttempts.get(name) ?? 0;
    if (now >= attemptDeadline(createdAt, attempt)) {
      recordFailure(`timed out waiting for external-attacher of ${driver} CSI driver to attach volume ${handle}`);
      while (now >= attemptDeadline(createdAt, attempt)) attempt++;
      this.timedOutAttempts.set(name, attempt);
    }
    return attemptDeadline(createdAt, attempt) - now;
  }

  private async updateVolumesAttached(node: string, change: (attached: string[]) => string[]): Promise<void> {
    const withChange = (current: Node): Node | undefined => {
      const listed = current.status?.volumesAttached;
      const next = planVolumesAttached(listed, change((listed ?? []).map((volume) => volume.name)));
      if (!next) return undefined;
      const { volumesAttached: _, ...status } = current.status ?? {};
      return { ...current, status: next.length ? { ...status, volumesAttached: next } : status };
    };
    await this.client
      .resource<Node>(NODES)
      .modify("", node, withChange, { subresource: "status" })
      .catch(ignoreErrors(isNotFound));
  }

  /** Returns the volumes that are attached to the node and are not being detached, by unique name. */
  private findAttachedVolumes(nodeName: string): Map<string, PersistentVolume> {
    const attached = new Map<string, PersistentVolume>();
    for (const attachment of this.informers.attachments.byIndex(BY_NODE, nodeName)) {
      const volume = this.informers.volumes.get("", attachment.spec.source.persistentVolumeName ?? "");
      const attachable = volume && translateToCsi(volume);
      if (!volume || !attachable || !isManaged(attachment, attachable)) continue;
      const isDetaching = Boolean(attachment.metadata.deletionTimestamp) || this.detaching.has(nameOf(attachment));
      if (attachment.status?.attached && !isDetaching) attached.set(attachable.uniqueName, volume);
    }
    return attached;
  }

  /**
   * Updates a node's `status.volumesAttached` from its attachments, and records an Event on the pods of each newly
   * attached volume.
   */
  async syncNode(name: string): Promise<void> {
    const node = this.informers.nodes.get("", name);
    // The volumes of a node that registers again have stayed attached, so they get no second Event.
    const reported = (this.deletedNodes.get(name)?.lastSeen ?? node)?.status?.volumesAttached;
    if (node || this.informers.attachments.byIndex(BY_NODE, name).length === 0) this.deletedNodes.delete(name);

    const attached = this.findAttachedVolumes(name);
    if (!node || !planVolumesAttached(node.status?.volumesAttached, [...attached.keys()])) return;

    for (const [uniqueName, volume] of attached) {
      if (reported?.some((listed) => listed.name === uniqueName)) continue;
      const podsOnNode = this.findPodsUsing(volume).filter((pod) => pod.spec.nodeName === name);
      const text = `AttachVolume.Attach succeeded for volume "${nameOf(volume)}" `;
      for (const pod of podsOnNode) this.recordEvent(pod, "Normal", "SuccessfulAttachVolume", text);
    }
    await this.updateVolumesAttached(name, () => [...attached.keys()]);
  }

  /** Forgets an attachment that is gone. */
  forget(attachment: VolumeAttachment): void {
    const name = nameOf(attachment);
    this.unneededSinceByAttachment.delete(name);
    this.detaching.delete(name);
    this.reportedErrors.delete(name);
    this.timedOutAttempts.delete(name);
  }
}
