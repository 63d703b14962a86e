/**
 * Simulates the external provisioners, which create volumes for claims and delete released volumes. Source:
 * sigs.k8s.io/sig-storage-lib-external-provisioner controller (shouldProvision, shouldDelete).
 */

import {
  keyOf,
  NODES,
  type Node,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  splitKey,
  type VolumeAttachment,
} from "../../../client/api.js";
import type { Client, Informer } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import type { ControllerContext, ReconcileResult } from "../../../client/controller/types.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { errorMessage, ignoreErrors, isAlreadyExists, isNotFound } from "../../../client/errors.js";
import type { DecisionNotes } from "../../../client/explanations/journal.js";
import {
  annotation,
  BETA_STORAGE_PROVISIONER,
  claimClass,
  claimReference,
  EXTERNAL_FINALIZER,
  hasFinalizer,
  MIGRATED_TO_ANNOTATION,
  SELECTED_NODE_ANNOTATION,
  STORAGE_PROVISIONER_ANNOTATION,
  type StorageClass,
  type VolumeInformers,
  withClaimGvk,
  withFinalizer,
  withoutFinalizer,
  withVolumeGvk,
} from "../api.js";
import { BY_VOLUME } from "../attachdetach/api.js";
import type {
  ContentSource,
  DriverParameters,
  ProvisionRequest,
  ProvisionResult,
  VolumeDriver,
  VolumeDriverLookup,
} from "../driver/driver.js";
import { driverComponent } from "../driver/models.js";
import { explainClaimFailure, explainPopulatorWait } from "../explanations.js";
import { requireSecret } from "../secrets.js";
import { SNAPSHOT_CONTENTS, SNAPSHOTS, type VolumeSnapshot, type VolumeSnapshotContent } from "../snapshots/api.js";
import { createWriter, type VolumeWriter } from "../write.js";
import { diskKeys, findDeletionBlocker, shouldDelete, VOLUMES_BY_DISK, volumesOnDisk } from "./deletion.js";
import { readSidecarParameters, type SidecarParameters } from "./parameters.js";
import {
  CLAIMS_BY_SOURCE,
  CLONING_PROTECTION_FINALIZER,
  dataSourceOf,
  hasPopulator,
  requireCloneSource,
  requireSnapshotSource,
  sourceKey,
  unsupportedFeatureError,
} from "./source.js";
import { chooseDriverNode, chooseNode, chooseNodeNearSource } from "./topology.js";

interface ProvisionerInformers
  extends Pick<VolumeInformers, "claims" | "volumes" | "classes" | "attributesClasses" | "nodes"> {
  /** Omitted if no driver attaches volumes. */
  readonly attachments?: Informer<VolumeAttachment>;
}

/** The retry interval for deleting a disk that is still in use. Freeing the disk also triggers a retry. */
const DELETE_RETRY_MS = 60_000;

const NOT_SERVED_MESSAGE = "the server could not find the requested resource";

const volumeNameOf = (claim: PersistentVolumeClaim): string => `pvc-${claim.metadata.uid}`;

const provisionerOf = (claim: PersistentVolumeClaim): string | undefined =>
  annotation(claim, MIGRATED_TO_ANNOTATION) ??
  annotation(claim, STORAGE_PROVISIONER_ANNOTATION) ??
  annotation(claim, BETA_STORAGE_PROVISIONER);

/** The driver that should provision the claim now, if any. */
export function driverForClaim(
  drivers: VolumeDriverLookup,
  claim: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
): VolumeDriver | undefined {
  if (claim.spec.volumeName || claim.metadata.deletionTimestamp || !storageClass) return undefined;
  if (storageClass.volumeBindingMode === "WaitForFirstConsumer" && !annotation(claim, SELECTED_NODE_ANNOTATION))
    return undefined;
  return drivers(provisionerOf(claim));
}

/**
 * Finds the simulated driver that deletes a volume, if any: its provisioner, or the CSI driver of a static volume.
 * Source: isProvisionerForVolume.
 */
export const driverForVolume = (drivers: VolumeDriverLookup, volume: PersistentVolume): VolumeDriver | undefined =>
  drivers(annotation(volume, MIGRATED_TO_ANNOTATION)) ??
  drivers(annotation(volume, PROVISIONED_BY) ?? volume.spec.csi?.driver);

/**
 * Builds the PersistentVolume for a provisioned claim, which the binder then marks as Bound. `sidecarParameters` is
 * omitted for non-CSI drivers.
 */
function buildPersistentVolume(
  request: ProvisionRequest,
  provisioned: ProvisionResult,
  sidecarParameters?: SidecarParameters,
): PersistentVolume {
  const { claim, storageClass, name } = request;
  const policy = storageClass.reclaimPolicy ?? "Delete";
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: {
      name,
      ...(provisioned.labels && { labels: { ...provisioned.labels } }),
      annotations: {
        ...provisioned.annotations,
        ...sidecarParameters?.annotations,
        [PROVISIONED_BY]: storageClass.provisioner,
      },
      ...(sidecarParameters && policy === "Delete" ? { finalizers: [EXTERNAL_FINALIZER] } : {}),
    },
    spec: {
      capacity: { storage: provisioned.capacity },
      ...provisioned.source,
      ...(provisioned.source.csi && { csi: { ...provisioned.source.csi, ...sidecarParameters?.secretRefs } }),
      accessModes: claim.spec.accessModes,
      claimRef: claimReference(claim),
      persistentVolumeReclaimPolicy: policy,
      storageClassName: storageClass.metadata.name,
      ...(storageClass.mountOptions?.length ? { mountOptions: storageClass.mountOptions } : {}),
      volumeMode: claim.spec.volumeMode ?? "Filesystem",
      ...(claim.spec.volumeAttributesClassName && provisioned.source.csi
        ? { volumeAttributesClassName: claim.spec.volumeAttributesClassName }
        : {}),
      ...(provisioned.topology?.length
        ? { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [...provisioned.topology] }] } } }
        : {}),
    },
  };
}

// These changes are passed to a VolumeWriter, which skips the write if they return undefined.
const addExternalFinalizer = (volume: PersistentVolume): PersistentVolume | undefined =>
  hasFinalizer(volume, EXTERNAL_FINALIZER) ? undefined : withFinalizer(volume, EXTERNAL_FINALIZER);
const removeExternalFinalizer = (volume: PersistentVolume): PersistentVolume | undefined =>
  hasFinalizer(volume, EXTERNAL_FINALIZER) ? withoutFinalizer(volume, EXTERNAL_FINALIZER) : undefined;
const addCloningFinalizer = (claim: PersistentVolumeClaim): PersistentVolumeClaim | undefined =>
  hasFinalizer(claim, CLONING_PROTECTION_FINALIZER) ? undefined : withFinalizer(claim, CLONING_PROTECTION_FINALIZER);
const removeCloningFinalizer = (claim: PersistentVolumeClaim): PersistentVolumeClaim | undefined =>
  hasFinalizer(claim, CLONING_PROTECTION_FINALIZER) ? withoutFinalizer(claim, CLONING_PROTECTION_FINALIZER) : undefined;

export class ExternalProvisioner {
  private readonly client: Client;
  private readonly writer: VolumeWriter;
  private readonly notes: DecisionNotes;
  private readonly recorders = new Map<string, EventRecorder>();
  /** The drivers of claims that were deleted before they were bound, by the claim's key and then by the volume's name. */
  private readonly unfinished = new Map<string, Map<string, VolumeDriver>>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ProvisionerInformers,
    private readonly drivers: VolumeDriverLookup,
  ) {
    this.client = ctx.client.as("system:serviceaccount:kube-system:csi-provisioner", "csi-provisioner");
    this.writer = createWriter(this.client);
    this.notes = ctx.journal.createNotes("external-provisioner", "PersistentVolumeClaim");
    informers.volumes.addIndex(VOLUMES_BY_DISK, diskKeys);
  }

  /** Drops the `mockube why` explanations of a deleted claim. Returns whether its key needs one more sync. */
  forgetClaim(claim: PersistentVolumeClaim): boolean {
    const key = keyOf(claim);
    this.notes.record(key);
    const driver = claim.spec.volumeName ? undefined : this.drivers(provisionerOf(claim));
    if (!driver) return false;
    this.unfinished.set(key, (this.unfinished.get(key) ?? new Map()).set(volumeNameOf(claim), driver));
    return true;
  }

  /**
   * Deletes the disks whose PersistentVolume could not be stored before their claim was deleted. No pod can have used
   * them. Upstream instead keeps trying to store the volume, and deletes it once it is released. Source: queueStore.
   */
  private async discardUnfinished(key: string, disks: Map<string, VolumeDriver>): Promise<void> {
    for (const [name, driver] of disks) {
      // Ask the API server, because the informer may lag.
      const volume = await this.client.resource(PERSISTENT_VOLUMES).get("", name).catch(ignoreErrors(isNotFound));
      if (!volume) await driver.discard?.(name);
      disks.delete(name);
    }
    this.unfinished.delete(key);
  }

  private recorder(driver: VolumeDriver): EventRecorder {
    return this.recorders.getOrInsertComputed(driver.name, () => this.ctx.recorder(driverComponent(driver)));
  }

  async syncClaim(key: string): Promise<void> {
    const unfinished = this.unfinished.get(key);
    if (unfinished) await this.discardUnfinished(key, unfinished);

    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    if (!claim) return;
    if (claim.metadata.deletionTimestamp) return this.releaseCloneSource(claim);

    const storageClass = this.informers.classes.get("", claimClass(claim));
    const driver = driverForClaim(this.drivers, claim, storageClass);
    if (!storageClass || !driver) return;
    const volumeName = volumeNameOf(claim);
    if (this.informers.volumes.get("", volumeName)) return;

    // Only CSI drivers support block volumes. Return without throwing, so that the claim is not retried.
    // Source: canProvision.
    if (claim.spec.volumeMode === "Block" && !driver.isCsi)
      return this.reportFailure(claim, driver, `${driver.name} does not support block volume provisioning`);
    const selectedNode = annotation(claim, SELECTED_NODE_ANNOTATION);
    if (selectedNode && !this.informers.nodes.get("", selectedNode))
      return this.reschedule(claim, driver, selectedNode);

    const recorder = this.recorder(driver);
    const reportProgress = (reason: string, message: string): void =>
      recorder.event(withClaimGvk(claim), "Normal", reason, message);
    reportProgress("Provisioning", `External provisioner is provisioning volume for claim "${key}"`);
    const dataSource = dataSourceOf(claim);
    if (dataSource && hasPopulator(claim)) {
      reportProgress("Provisioning", "Assuming an external populator will provision the volume");
      this.notes.record(key, [explainPopulatorWait(claim, dataSource)]);
      return;
    }

    try {
      await this.provision(claim, storageClass, driver, volumeName);
    } catch (error) {
      // The informer may lag, so retry without reporting a failure.
      if (isAlreadyExists(error)) throw error;
      const prefix = `failed to provision volume with StorageClass "${storageClass.metadata.name}": `;
      this.reportFailure(claim, driver, errorMessage(error), prefix);
      throw error;
    }
    this.notes.record(key);
    reportProgress("ProvisioningSucceeded", `Successfully provisioned volume ${volumeName}`);
  }

  private reportFailure(claim: PersistentVolumeClaim, driver: VolumeDriver, cause: string, prefix = ""): void {
    this.notes.record(keyOf(claim), [explainClaimFailure(claim, cause)]);
    this.recorder(driver).event(withClaimGvk(claim), "Warning", "ProvisioningFailed", `${prefix}${cause}`);
  }

  /**
   * Clears the claim's selected node if that node does not exist, so that the scheduler chooses again. Source:
   * rescheduleProvisioning.
   */
  private async reschedule(claim: PersistentVolumeClaim, driver: VolumeDriver, node: string): Promise<void> {
    // Ask the API server, because the informer may lag or show only this process's nodes.
    const existingNode = await this.client.resource(NODES).get("", node).catch(ignoreErrors(isNotFound));
    if (existingNode) throw new Error(`node "${node}" is not known to this provisioner`);

    this.recorder(driver).event(withClaimGvk(claim), "Warning", "ProvisioningFailed", `node "${node}" not found`);
    await this.writer.updateClaim(claim, (current) => {
      const { [SELECTED_NODE_ANNOTATION]: selectedNode, ...annotations } = current.metadata.annotations ?? {};
      return selectedNode === node ? { ...current, metadata: { ...current.metadata, annotations } } : undefined;
    });
  }

  /**
   * Validates the claim, has the driver create a disk, and creates the PersistentVolume for it. Source:
   * external-provisioner prepareProvision.
   */
  private async provision(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    driver: VolumeDriver,
    name: string,
  ): Promise<void> {
    const unsupported = unsupportedFeatureError(claim, driver);
    if (unsupported !== undefined) throw new Error(unsupported);

    const { nodes } = this.informers;
    const chosenNode = this.nodeFor(claim, storageClass, driver);
    const source = await this.prepareDataSource(claim, storageClass);
    const sidecarParameters = driver.isCsi
      ? readSidecarParameters(storageClass.parameters ?? {}, name, claim)
      : undefined;
    if (sidecarParameters?.provisionerSecret) await requireSecret(this.client, sidecarParameters.provisionerSecret);

    const request: ProvisionRequest = {
      claim,
      storageClass,
      name,
      node: chooseNodeNearSource(chosenNode, source, storageClass, () => nodes.list()),
      source,
      parameters: sidecarParameters?.forDriver ?? storageClass.parameters,
      fsType: sidecarParameters?.fsType,
      mutableParameters: this.mutableParameters(claim, driver),
    };
    const provisioned = await driver.provision(request);
    await this.client
      .resource<PersistentVolume>(PERSISTENT_VOLUMES)
      .create("", buildPersistentVolume(request, provisioned, sidecarParameters));
  }

  /** The node in whose topology the claim's volume is created. */
  private nodeFor(claim: PersistentVolumeClaim, storageClass: StorageClass, driver: VolumeDriver): Node | undefined {
    const { nodes } = this.informers;
    const selectedNode = annotation(claim, SELECTED_NODE_ANNOTATION);
    if (selectedNode) return nodes.get("", selectedNode);
    const driverNode = driver.isOnOneNode ? chooseDriverNode(storageClass, nodes.list()) : undefined;
    return driverNode ?? chooseNode(claim, storageClass, nodes.list());
  }

  /**
   * Resolves a claim's dataSource to a volume or snapshot, or returns undefined if it has none. If the source is
   * another claim, also adds the cloning finalizer to that claim.
   */
  private async prepareDataSource(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
  ): Promise<ContentSource | undefined> {
    const dataSource = dataSourceOf(claim);
    if (!dataSource) return undefined;
    const { claims, volumes } = this.informers;

    let sourceClaim: PersistentVolumeClaim | undefined;
    let source: ContentSource;
    try {
      if (dataSource.kind === "VolumeSnapshot") {
        source = await this.resolveSnapshotSource(claim, storageClass, dataSource.name);
      } else {
        sourceClaim = claims.get(claim.metadata.namespace ?? "", dataSource.name);
        const volume = sourceClaim?.spec.volumeName ? volumes.get("", sourceClaim.spec.volumeName) : undefined;
        source = requireCloneSource(claim, storageClass, { claim: sourceClaim, volume });
      }
    } catch (error) {
      throw new Error(
        `error getting handle for DataSource Type ${dataSource.kind} by Name ${dataSource.name}: ${errorMessage(error)}`,
      );
    }

    if (sourceClaim) await this.writer.updateClaim(sourceClaim, addCloningFinalizer);
    return source;
  }

  private async resolveSnapshotSource(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    name: string,
  ): Promise<ContentSource> {
    const snapshots = this.client.resource<VolumeSnapshot>(SNAPSHOTS);
    const snapshot = await snapshots.get(claim.metadata.namespace ?? "", name).catch((error: unknown) => {
      // If the kind itself is not served, client-go appends the request to the message.
      const text = errorMessage(error);
      const request = text === NOT_SERVED_MESSAGE ? ` (get ${SNAPSHOTS.resource}.${SNAPSHOTS.group} ${name})` : "";
      throw new Error(`error getting snapshot ${name} from api server: ${text}${request}`);
    });
    const contentName = snapshot.status?.boundVolumeSnapshotContentName;
    const contents = this.client.resource<VolumeSnapshotContent>(SNAPSHOT_CONTENTS);
    const content =
      contentName === undefined ? undefined : await contents.get("", contentName).catch(ignoreErrors(isNotFound));
    return requireSnapshotSource(claim, storageClass, snapshot, content);
  }

  /**
   * Removes the cloning finalizer from a terminating claim once no clone is in progress. Source: clone_controller.go
   * syncClaim.
   */
  private async releaseCloneSource(claim: PersistentVolumeClaim): Promise<void> {
    if (!hasFinalizer(claim, CLONING_PROTECTION_FINALIZER)) return;
    const [pendingClone] = this.informers.claims.byIndex(
      CLAIMS_BY_SOURCE,
      sourceKey("PersistentVolumeClaim", keyOf(claim)),
    );
    if (pendingClone) throw new Error(`PVC '${pendingClone.metadata.name}' is in 'Pending' state, cloning in progress`);
    await this.writer.updateClaim(claim, removeCloningFinalizer).catch(ignoreErrors(isNotFound));
  }

  /**
   * The parameters from the claim's VolumeAttributesClass. Only the sidecars of CSI drivers read them. Source:
   * external-provisioner prepareProvision.
   */
  private mutableParameters(claim: PersistentVolumeClaim, driver: VolumeDriver): DriverParameters | undefined {
    const name = claim.spec.volumeAttributesClassName;
    if (!name || !driver.isCsi) return undefined;
    const attributesClass = this.informers.attributesClasses.get("", name);
    if (!attributesClass) throw new Error(`volumeattributesclasses.storage.k8s.io "${name}" not found`);
    if (attributesClass.driverName !== driver.name)
      throw new Error(
        `VAC ${name} referenced in PVC is for driver ${attributesClass.driverName} which does not match driver name ${driver.name}`,
      );
    return attributesClass.parameters ?? {};
  }

  /**
   * Updates a volume's finalizer. If the volume is released and its reclaim policy is Delete, deletes it and its disk.
   */
  async syncVolume(name: string): Promise<ReconcileResult> {
    const volume = this.informers.volumes.get("", name);
    const driver = volume && driverForVolume(this.drivers, volume);
    if (!volume || !driver) return;
    await this.syncFinalizer(volume, driver);

    const current = this.informers.volumes.get("", name);
    if (!current || !shouldDelete(current, driver)) return;
    const { volumes, attachments } = this.informers;
    const blocker = findDeletionBlocker(
      volumesOnDisk(current, volumes),
      (other) => attachments?.byIndex(BY_VOLUME, other) ?? [],
    );
    if (blocker !== undefined) {
      this.recorder(driver).event(withVolumeGvk(current), "Warning", "VolumeFailedDelete", blocker);
      return { requeueAfterMs: DELETE_RETRY_MS, periodic: "periodic" };
    }

    try {
      await driver.delete(current);
      await this.client.resource(PERSISTENT_VOLUMES).delete("", name, { preconditions: { uid: current.metadata.uid } });
      if (hasFinalizer(current, EXTERNAL_FINALIZER)) await this.writer.updateVolume(current, removeExternalFinalizer);
    } catch (error) {
      if (isNotFound(error)) return;
      this.recorder(driver).event(withVolumeGvk(current), "Warning", "VolumeFailedDelete", errorMessage(error));
      throw error;
    }
  }

  /**
   * Adds the provisioner's finalizer to a bound CSI volume whose reclaim policy is Delete, and removes it under any
   * other policy. Source: handleProtectionFinalizer.
   */
  private async syncFinalizer(volume: PersistentVolume, driver: VolumeDriver): Promise<void> {
    if (!driver.isCsi) return;
    const isProtected = hasFinalizer(volume, EXTERNAL_FINALIZER);
    const needsProtection = volume.spec.persistentVolumeReclaimPolicy === "Delete";
    const isBoundAndLive = volume.status?.phase === "Bound" && !volume.metadata.deletionTimestamp;
    if (isProtected && !needsProtection) await this.writer.updateVolume(volume, removeExternalFinalizer);
    else if (!isProtected && needsProtection && isBoundAndLive)
      await this.writer.updateVolume(volume, addExternalFinalizer);
  }
}
