/** Carries out the binder's plans: syncClaim, syncVolume, reclaiming, and the in-tree provisioner. */

import {
  keyOf,
  NODES,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  splitKey,
} from "../../../client/api.js";
import type { Client } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { errorMessage, isAlreadyExists, isNotFound } from "../../../client/errors.js";
import type { DecisionNotes } from "../../../client/explanations/journal.js";
import { migratedDriver } from "../../../client/helpers/attachable-volumes.js";
import { isPodTerminal } from "../../../client/helpers/pod-util.js";
import type { PlannedEvent } from "../../runtime/planned-event.js";
import {
  annotation,
  BETA_STORAGE_PROVISIONER,
  hasFinalizer,
  IN_TREE_FINALIZER,
  MIGRATED_TO_ANNOTATION,
  NO_PROVISIONER,
  PODS_BY_CLAIM,
  SELECTED_NODE_ANNOTATION,
  STORAGE_PROVISIONER_ANNOTATION,
  type StorageClass,
  type VolumeInformers,
  withClaimGvk,
  withoutFinalizer,
  withVolumeGvk,
} from "../api.js";
import {
  explainClaim,
  explainClaimFailure,
  explainMissingVolume,
  explainProvisionerWait,
  explainVolume,
} from "../explanations.js";
import type { VolumeDirectories, VolumeScrubber } from "../provisioner/directory.js";
import { deleteHostPath, HOST_PATH_PLUGIN, hostPathVolume, inTreePlugin } from "../provisioner/hostpath.js";
import { createWriter, type VolumeWriter } from "../write.js";
import {
  type ClaimPlanInput,
  deletionFinalizers,
  isVolumeReleased,
  migrationAnnotations,
  normalEvent,
  planClaim,
  planVolume,
  warningEvent,
} from "./plan.js";

type BinderInformers = Pick<VolumeInformers, "claims" | "volumes" | "classes" | "pods">;

/** Indexes volumes by the key of their claim, or by "" if they have no claimRef. */
export const VOLUMES_BY_CLAIM = "volume.claimRef";

/**
 * Returns the volume with corrected migration annotations and deletion finalizers, or undefined if both are correct.
 */
function withCorrectedMetadata(volume: PersistentVolume): PersistentVolume | undefined {
  const annotations = migrationAnnotations(volume, "volume");
  const finalizers = deletionFinalizers(volume);
  if (!annotations && !finalizers) return undefined;
  return {
    ...volume,
    metadata: { ...volume.metadata, ...(annotations && { annotations }), ...(finalizers && { finalizers }) },
  };
}

/** Whether the volume belongs to an external provisioner or a CSI driver, which delete their own volumes. */
function hasExternalDeleter(volume: PersistentVolume): boolean {
  const provisioner = annotation(volume, PROVISIONED_BY);
  if (!provisioner) return Boolean(volume.spec.csi);
  return provisioner !== HOST_PATH_PLUGIN && !provisioner.startsWith("kubernetes.io/");
}

/** Returns an error message if no in-tree plugin can delete the volume. */
function missingDeleterError(volume: PersistentVolume): string | undefined {
  const provisioner = annotation(volume, PROVISIONED_BY);
  if (provisioner === HOST_PATH_PLUGIN) return undefined;
  if (provisioner) return `no volume plugin matched name: ${provisioner}`;

  const plugin = inTreePlugin(volume);
  if (plugin?.canDelete) return undefined;
  const cause = plugin ? "no deletable volume plugin matched" : "no volume plugin matched";
  return `error getting deleter volume plugin for volume "${volume.metadata.name ?? ""}": ${cause}`;
}

/** Returns the claim with the annotations that name its provisioner. */
function withProvisioner(claim: PersistentVolumeClaim, provisioner: string): PersistentVolumeClaim {
  const named = {
    ...claim.metadata.annotations,
    [BETA_STORAGE_PROVISIONER]: provisioner,
    [STORAGE_PROVISIONER_ANNOTATION]: provisioner,
  };
  const annotations = migrationAnnotations({ metadata: { annotations: named } }, "claim") ?? named;
  return { ...claim, metadata: { ...claim.metadata, annotations } };
}

function withoutSelectedNode(claim: PersistentVolumeClaim): PersistentVolumeClaim {
  const { [SELECTED_NODE_ANNOTATION]: _, ...annotations } = claim.metadata.annotations ?? {};
  return { ...claim, metadata: { ...claim.metadata, annotations } };
}

/** Why the host-path plugin cannot serve a claim: the `message` of the Event, and the `error` of the sync. */
interface HostPathRefusal {
  readonly message: string;
  readonly error: string;
  /** Whether the scheduler is asked to select a node again. */
  readonly reschedules?: boolean;
}

function findHostPathRefusal(
  claim: PersistentVolumeClaim,
  { metadata, mountOptions }: StorageClass,
  hasNode: (name: string) => boolean,
): HostPathRefusal | undefined {
  const wrap = (context: string, error: string): HostPathRefusal => ({ message: `${context}: ${error}`, error });
  const node = annotation(claim, SELECTED_NODE_ANNOTATION);
  if (mountOptions?.length)
    return {
      message: `Mount options are not supported by the provisioner but StorageClass "${metadata.name}" has mount options [${mountOptions.join(" ")}]`,
      error: `provisioner "${HOST_PATH_PLUGIN}" doesn't support mount options`,
    };
  if (node !== undefined && !hasNode(node)) return wrap("Failed to get target node", `node "${node}" not found`);
  if (claim.spec.volumeMode !== "Block") return undefined;
  const error = `${HOST_PATH_PLUGIN} does not support block volume provisioning`;
  return {
    ...wrap(`Failed to provision volume with StorageClass "${metadata.name}"`, error),
    reschedules: node !== undefined,
  };
}

/** What the reclaim policy asks of the binder, or the Event with which the volume fails. */
function planReclaim(volume: PersistentVolume): "nothing" | "delete" | "recycle" | PlannedEvent {
  const policy = volume.spec.persistentVolumeReclaimPolicy;
  const isLeftToOthers =
    annotation(volume, MIGRATED_TO_ANNOTATION) || (policy === "Delete" && hasExternalDeleter(volume));
  if (isLeftToOthers || policy === "Retain") return "nothing";
  if (policy === "Recycle") return "recycle";
  if (policy !== "Delete")
    return warningEvent("VolumeUnknownReclaimPolicy", "Volume has unrecognized PersistentVolumeReclaimPolicy");
  const error = missingDeleterError(volume);
  return error ? warningEvent("VolumeFailedDelete", error) : "delete";
}

export class Binder {
  private readonly writer: VolumeWriter;
  private readonly events: EventRecorder;
  /** The explanations that `mockube why` shows. Recording a key without statements clears its explanations. */
  private readonly claimNotes: DecisionNotes;
  private readonly volumeNotes: DecisionNotes;
  private readonly client: Client;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: BinderInformers,
    private readonly directories: VolumeDirectories,
    private readonly scrub: VolumeScrubber,
    private readonly enqueueClaim: (key: string) => void,
  ) {
    this.client = ctx.client.as(
      "system:serviceaccount:kube-system:persistent-volume-binder",
      "kube-controller-manager",
    );
    this.writer = createWriter(this.client);
    this.events = ctx.recorder("persistentvolume-controller");
    this.claimNotes = ctx.journal.createNotes("persistentvolume-controller", "PersistentVolumeClaim");
    this.volumeNotes = ctx.journal.createNotes("persistentvolume-controller", "PersistentVolume");
  }

  /** Drops the `mockube why` explanations for a claim. */
  forgetClaim(key: string): void {
    this.claimNotes.record(key);
  }
  forgetVolume(name: string): void {
    this.volumeNotes.record(name);
  }

  async syncClaim(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    let claim = this.informers.claims.get(namespace, name);
    if (!claim) return this.forgetClaim(key);
    const originalClaim = claim;
    if (migrationAnnotations(claim, "claim"))
      claim = await this.writer.updateClaim(claim, (latest) => {
        const annotations = migrationAnnotations(latest, "claim");
        return annotations && { ...latest, metadata: { ...latest.metadata, annotations } };
      });

    const input = this.buildPlanInput(claim);
    const action = planClaim(claim, input);
    if (action.do === "bind") {
      this.forgetClaim(key);
      return this.bind(action.volume, claim);
    }

    const waitingPods = action.do === "pending" ? input.waitingPods() : [];
    const statement = explainClaim(claim, action, waitingPods, input.classes());
    this.claimNotes.record(key, statement && [statement]);

    switch (action.do) {
      case "pending":
        if (action.event) this.recordClaimEvent(claim, action.event);
        await this.writer.setClaimPhase(claim, "Pending", undefined);
        return;
      case "lost": {
        // A claim that is Lost keeps its status.
        if (claim.status?.phase === "Lost") return;
        const { claim: updated, changed } = await this.writer.setClaimPhase(claim, "Lost", undefined);
        if (changed) this.recordClaimEvent(updated, action.event);
        return;
      }
      case "assign-class":
        await this.writer.updateClaim(claim, (latest) =>
          latest.spec.storageClassName === undefined
            ? { ...latest, spec: { ...latest.spec, storageClassName: action.storageClass } }
            : undefined,
        );
        return;
      case "provision":
        return this.provision(claim, action.storageClass, action.className).catch((error: unknown) => {
          this.claimNotes.record(key, [explainClaimFailure(originalClaim, errorMessage(error))]);
          throw error;
        });
      case "fail":
        this.recordClaimEvent(claim, action.event);
        throw new Error(action.error);
    }
  }

  async syncVolume(name: string): Promise<void> {
    let volume = this.informers.volumes.get("", name);
    if (!volume) return this.forgetVolume(name);
    if (migrationAnnotations(volume, "volume") || deletionFinalizers(volume))
      volume = await this.writer.updateVolume(volume, withCorrectedMetadata);

    const claim = this.claimOf(volume);
    const action = planVolume(volume, claim);
    const statement = action.do === "reclaim" ? undefined : explainVolume(volume, action);
    this.volumeNotes.record(name, statement && [statement]);

    switch (action.do) {
      case "phase":
        await this.writer.setVolumePhase(volume, action.phase);
        return;
      case "sync-claim":
        this.enqueueClaim(keyOf(claim!));
        return;
      case "mismatch":
        this.recordVolumeEvent(volume, action.volumeEvent);
        this.recordClaimEvent(claim!, action.claimEvent);
        return;
      case "unbind":
        await this.writer.unbindVolume(volume);
        return;
      case "reclaim":
        // Keep a Failed volume in that phase while the reclaim is retried.
        if (volume.status?.phase !== "Released" && volume.status?.phase !== "Failed")
          volume = (await this.writer.setVolumePhase(volume, "Released")).volume;
        return this.reclaim(volume).finally(() => {
          const latest = this.informers.volumes.get("", name);
          const latestStatement = latest && explainVolume(latest, action);
          this.volumeNotes.record(name, latestStatement && [latestStatement]);
        });
    }
  }

  /**
   * Binds a volume and a claim by writing the spec and then the status of each. After an error, the next sync completes
   * the binding. Source: pv_controller.go bind.
   */
  private async bind(plannedVolume: PersistentVolume, plannedClaim: PersistentVolumeClaim): Promise<void> {
    const bound = await this.writer.bindVolume(plannedVolume, plannedClaim);
    const { volume } = await this.writer.setVolumePhase(bound, "Bound");
    const claim = await this.writer.bindClaim(plannedClaim, volume);
    await this.writer.setClaimPhase(claim, "Bound", volume);
  }

  private buildPlanInput(claim: PersistentVolumeClaim): ClaimPlanInput {
    const { volumes, classes, pods } = this.informers;
    const key = keyOf(claim);
    return {
      features: this.ctx.release.features,
      volume: (name) => volumes.get("", name),
      candidates: () => [...volumes.byIndex(VOLUMES_BY_CLAIM, key), ...volumes.byIndex(VOLUMES_BY_CLAIM, "")],
      storageClass: (name) => classes.get("", name),
      classes: () => classes.list(),
      waitingPods: () =>
        pods
          .byIndex(PODS_BY_CLAIM, key)
          .filter((pod) => !pod.spec.nodeName && !isPodTerminal(pod))
          .map((pod) => pod.metadata.name ?? ""),
    };
  }

  private claimOf(volume: PersistentVolume): PersistentVolumeClaim | undefined {
    const ref = volume.spec.claimRef;
    return ref?.namespace && ref.name ? this.informers.claims.get(ref.namespace, ref.name) : undefined;
  }

  private recordClaimEvent(claim: PersistentVolumeClaim, event: PlannedEvent): void {
    this.events.event(withClaimGvk(claim), event.type, event.reason, event.message);
  }
  private recordVolumeEvent(volume: PersistentVolume, event: PlannedEvent): void {
    this.events.event(withVolumeGvk(volume), event.type, event.reason, event.message);
  }

  /**
   * Provisions a hostPath volume directly. If the class has an external provisioner, only writes that provisioner's
   * name into the claim's annotations.
   */
  private async provision(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass | undefined,
    className: string,
  ): Promise<void> {
    if (!storageClass)
      return this.reportProvisioningFailure(claim, `storageclass.storage.k8s.io "${className}" not found`);
    const provisioner = migratedDriver(storageClass.provisioner) ?? storageClass.provisioner;
    if (provisioner === HOST_PATH_PLUGIN) return this.provisionHostPath(claim, storageClass);
    if (provisioner.startsWith("kubernetes.io/")) {
      const message = `no volume plugin matched name: ${provisioner}`;
      const reason = provisioner === NO_PROVISIONER ? explainMissingVolume(claim) : explainClaimFailure(claim, message);
      this.claimNotes.record(keyOf(claim), [reason]);
      return this.reportProvisioningFailure(claim, message);
    }

    this.claimNotes.record(keyOf(claim), [explainProvisionerWait(claim, provisioner)]);
    const message = `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
    this.recordClaimEvent(await this.annotate(claim, provisioner), normalEvent("ExternalProvisioning", message));
  }

  private reportProvisioningFailure(claim: PersistentVolumeClaim, message: string): void {
    this.recordClaimEvent(claim, warningEvent("ProvisioningFailed", message));
  }

  private async annotate(claim: PersistentVolumeClaim, provisioner: string): Promise<PersistentVolumeClaim> {
    if (annotation(claim, STORAGE_PROVISIONER_ANNOTATION) === provisioner) return claim;
    return this.writer.updateClaim(claim, (latest) => withProvisioner(latest, provisioner));
  }

  private async refuse(claim: PersistentVolumeClaim, { message, error, reschedules }: HostPathRefusal): Promise<never> {
    if (reschedules) await this.writer.updateClaim(claim, withoutSelectedNode);
    this.reportProvisioningFailure(claim, message);
    throw new Error(error);
  }

  private async provisionHostPath(planned: PersistentVolumeClaim, storageClass: StorageClass): Promise<void> {
    if (planned.spec.dataSource) {
      const error = `plugin "${HOST_PATH_PLUGIN}" is not a CSI plugin. Only CSI plugin can provision a claim with a datasource`;
      return this.refuse(planned, { message: error, error });
    }
    const claim = await this.annotate(planned, HOST_PATH_PLUGIN);
    const name = `pvc-${claim.metadata.uid}`;
    if (this.informers.volumes.get("", name)) return;
    const hasNode = (node: string): boolean => this.ctx.informers.informer(NODES).get("", node) !== undefined;
    const refusal = findHostPathRefusal(claim, storageClass, hasNode);
    if (refusal) return this.refuse(claim, refusal);

    const volume = hostPathVolume(claim, storageClass, name, await this.directories.create(name));
    try {
      await this.client.resource(PERSISTENT_VOLUMES).create("", volume);
    } catch (error) {
      // The informer may lag, so retry without reporting a failure.
      if (isAlreadyExists(error)) throw error;
      this.reportProvisioningFailure(
        claim,
        `Error creating provisioned PV object for claim ${keyOf(claim)}: ${errorMessage(error)}. Deleting the volume.`,
      );
      await this.directories.remove(name);
      throw error;
    }
    this.recordClaimEvent(
      claim,
      normalEvent("ProvisioningSucceeded", `Successfully provisioned volume ${name} using ${HOST_PATH_PLUGIN}`),
    );
  }

  private async reclaim(volume: PersistentVolume): Promise<void> {
    const plan = planReclaim(volume);
    if (plan === "nothing") return;
    if (typeof plan === "object") return this.markFailed(volume, plan);
    // Both remaining plans destroy data, so they need the latest state.
    const latest = this.informers.volumes.get("", volume.metadata.name ?? "");
    if (!latest || !isVolumeReleased(latest, this.claimOf(latest))) return;
    return plan === "delete" ? this.deleteVolume(latest) : this.recycle(latest);
  }

  private async markFailed(planned: PersistentVolume, event: PlannedEvent): Promise<void> {
    const { volume, changed } = await this.writer.setVolumePhase(planned, "Failed", event.message);
    if (changed) this.recordVolumeEvent(volume, event);
  }

  private async deleteVolume(volume: PersistentVolume): Promise<void> {
    await deleteHostPath(volume, this.directories).catch(async (error: unknown) => {
      await this.markFailed(volume, warningEvent("VolumeFailedDelete", errorMessage(error)));
      throw error;
    });
    const { name = "", uid } = volume.metadata;
    try {
      if (hasFinalizer(volume, IN_TREE_FINALIZER))
        await this.writer.updateVolume(volume, (latest) => withoutFinalizer(latest, IN_TREE_FINALIZER));
      await this.client.resource(PERSISTENT_VOLUMES).delete("", name, { preconditions: { uid } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** A Normal Event postpones the recycling, and a Warning fails the volume. */
  private findRecycleObstacle(volume: PersistentVolume): PlannedEvent | undefined {
    const reason = "VolumeFailedRecycle";
    const { claimRef } = volume.spec;
    // If a claim of that name exists, the pods use that claim's volume instead.
    const pods = this.claimOf(volume)
      ? []
      : this.informers.pods.byIndex(PODS_BY_CLAIM, `${claimRef?.namespace}/${claimRef?.name}`);
    const users = new Set(pods.filter((pod) => !isPodTerminal(pod)).map(keyOf));
    if (users.size > 0) return normalEvent(reason, `Volume is used by pods: ${[...users].sort().join(",")}`);
    if (!inTreePlugin(volume)?.canRecycle) return warningEvent(reason, "No recycler plugin found for the volume!");
    return undefined;
  }

  private async recycle(volume: PersistentVolume): Promise<void> {
    const obstacle = this.findRecycleObstacle(volume);
    if (obstacle)
      return obstacle.type === "Warning" ? this.markFailed(volume, obstacle) : this.recordVolumeEvent(volume, obstacle);
    try {
      await this.scrub(volume);
    } catch (error) {
      // The periodic resync tries again. Source: pv_controller.go recycleVolumeOperation.
      return this.markFailed(volume, warningEvent("VolumeFailedRecycle", `Recycle failed: ${errorMessage(error)}`));
    }
    this.recordVolumeEvent(volume, normalEvent("VolumeRecycled", "Volume recycled"));
    await this.writer.unbindVolume(volume);
  }
}
