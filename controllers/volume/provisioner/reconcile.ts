/**
 * The external provisioners: they make volumes for the claims that the binder hands to them, and delete released ones.
 * Source: sigs.k8s.io/sig-storage-lib-external-provisioner controller (shouldProvision, shouldDelete).
 */
import type { Client, Informer } from "../../../client/client.js";
import type { DecisionNotes } from "../../../client/component/journal.js";
import type { ControllerContext, EventRecorder } from "../../../client/component/types.js";
import { errorMessage, ignoreErrors, isAlreadyExists, isNotFound } from "../../../client/errors.js";
import {
  type AttributesClass,
  annotation,
  asClaim,
  asVolume,
  BETA_STORAGE_PROVISIONER,
  claimClass,
  claimReference,
  EXTERNAL_FINALIZER,
  hasFinalizer,
  keyOf,
  MIGRATED_TO,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  SELECTED_NODE,
  STORAGE_PROVISIONER,
  type StorageClass,
  splitKey,
  VOLUMES,
  withFinalizer,
  withoutFinalizer,
} from "../api.js";
import type {
  ContentSource,
  Drivers,
  Parameters,
  Provisioned,
  ProvisionRequest,
  VolumeDriver,
} from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { driverComponent } from "../driver/models.js";
import { volumeFitsNode } from "../match.js";
import { SNAPSHOT_CONTENTS, SNAPSHOTS, type VolumeSnapshot, type VolumeSnapshotContent } from "../snapshots/api.js";
import { failedFor, waitsForPopulator } from "../words.js";
import { createWriter, type VolumeWriter } from "../write.js";
import {
  CLAIMS_BY_SOURCE,
  CLONING_PROTECTION,
  claimSource,
  dataSourceOf,
  hasPopulator,
  snapshotSource,
  sourceKey,
  unsupportedClaim,
} from "./source.js";

interface ProvisionerInformers {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly classes: Informer<StorageClass>;
  readonly attributesClasses: Informer<AttributesClass>;
  readonly nodes: Informer<Node>;
}

const UNSERVED = "the server could not find the requested resource";

/** The driver that must make the claim's volume now; undefined while none must. */
export function driverForClaim(
  drivers: Drivers,
  claim: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
): VolumeDriver | undefined {
  if (claim.spec.volumeName || claim.metadata.deletionTimestamp || !storageClass) return undefined;
  const asked =
    annotation(claim, MIGRATED_TO) ??
    annotation(claim, STORAGE_PROVISIONER) ??
    annotation(claim, BETA_STORAGE_PROVISIONER);
  if (storageClass.volumeBindingMode === "WaitForFirstConsumer" && annotation(claim, SELECTED_NODE) === undefined)
    return undefined;
  return drivers(asked);
}

/** The driver that made a volume; undefined for volumes made by hand or by a driver that is not simulated. */
export const driverForVolume = (drivers: Drivers, volume: PersistentVolume): VolumeDriver | undefined =>
  drivers(annotation(volume, MIGRATED_TO)) ?? drivers(annotation(volume, PROVISIONED_BY));

/** The PV that a driver creates for a claim. The binder marks it as Bound. */
function provisionedVolume(request: ProvisionRequest, driver: VolumeDriver, made: Provisioned): PersistentVolume {
  const { claim, storageClass, name } = request;
  const policy = storageClass.reclaimPolicy ?? "Delete";
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: {
      name,
      ...(made.labels && { labels: { ...made.labels } }),
      annotations: { ...made.annotations, [PROVISIONED_BY]: storageClass.provisioner },
      ...(driver.finalizer && policy === "Delete" ? { finalizers: [EXTERNAL_FINALIZER] } : {}),
    },
    spec: {
      capacity: { storage: made.capacity },
      ...made.source,
      accessModes: claim.spec.accessModes,
      claimRef: claimReference(claim),
      persistentVolumeReclaimPolicy: policy,
      storageClassName: storageClass.metadata.name,
      ...(storageClass.mountOptions?.length ? { mountOptions: storageClass.mountOptions } : {}),
      volumeMode: claim.spec.volumeMode ?? "Filesystem",
      ...(claim.spec.volumeAttributesClassName && made.source.csi
        ? { volumeAttributesClassName: claim.spec.volumeAttributesClassName }
        : {}),
      ...(made.topology?.length
        ? { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [...made.topology] }] } } }
        : {}),
    },
  };
}

export class ExternalProvisioner {
  private readonly client: Client;
  private readonly write: VolumeWriter;
  private readonly notes: DecisionNotes;
  private readonly recorders = new Map<string, EventRecorder>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ProvisionerInformers,
    private readonly drivers: Drivers,
  ) {
    this.client = ctx.client.as("system:serviceaccount:kube-system:csi-provisioner", "csi-provisioner");
    this.write = createWriter(this.client);
    this.notes = ctx.journal.notes("external-provisioner", "PersistentVolumeClaim");
  }

  /** Removes the statements about a claim that is gone. */
  forgetClaim(key: string): void {
    this.notes.state(key);
  }

  private recorder(driver: VolumeDriver): EventRecorder {
    let recorder = this.recorders.get(driver.name);
    if (!recorder) {
      recorder = this.ctx.recorder(driverComponent(driver));
      this.recorders.set(driver.name, recorder);
    }
    return recorder;
  }

  async syncClaim(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    if (claim?.metadata.deletionTimestamp) return this.endCloning(claim);
    const storageClass = claim && this.informers.classes.get("", claimClass(claim));
    const driver = claim && driverForClaim(this.drivers, claim, storageClass);
    if (!claim || !storageClass || !driver) return;
    const volumeName = `pvc-${claim.metadata.uid}`;
    if (this.informers.volumes.get("", volumeName)) return;
    const recorder = this.recorder(driver);
    recorder.event(
      asClaim(claim),
      "Normal",
      "Provisioning",
      `External provisioner is provisioning volume for claim "${key}"`,
    );
    const from = dataSourceOf(claim);
    if (from && hasPopulator(claim)) {
      recorder.event(
        asClaim(claim),
        "Normal",
        "Provisioning",
        "Assuming an external populator will provision the volume",
      );
      this.notes.state(key, [waitsForPopulator(claim, from)]);
      return;
    }
    try {
      const unsupported = unsupportedClaim(claim, driver);
      if (unsupported !== undefined) throw new Error(unsupported);
      const source = await this.sourceOf(claim, storageClass);
      const request = {
        claim,
        storageClass,
        name: volumeName,
        node: this.nodeNear(source, this.nodeFor(claim)),
        source,
        mutableParameters: this.mutableParameters(claim, driver),
      };
      const made = await driver.provision(request);
      await this.client.resource<PersistentVolume>(VOLUMES).create("", provisionedVolume(request, driver, made));
    } catch (error) {
      if (isAlreadyExists(error)) return;
      this.notes.state(key, [failedFor(claim, errorMessage(error))]);
      recorder.event(
        asClaim(claim),
        "Warning",
        "ProvisioningFailed",
        `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${errorMessage(error)}`,
      );
      throw error;
    }
    this.notes.state(key);
    recorder.event(asClaim(claim), "Normal", "ProvisioningSucceeded", `Successfully provisioned volume ${volumeName}`);
  }

  /** What the claim's dataSource names; undefined for an empty volume. */
  private async sourceOf(claim: PersistentVolumeClaim, storageClass: StorageClass): Promise<ContentSource | undefined> {
    const wanted = dataSourceOf(claim);
    if (!wanted) return undefined;
    const { claims, volumes } = this.informers;
    const copied =
      wanted.kind === "VolumeSnapshot" ? undefined : claims.get(claim.metadata.namespace ?? "", wanted.name);
    let source: ContentSource;
    try {
      source =
        wanted.kind === "VolumeSnapshot"
          ? await this.restored(claim, storageClass, wanted.name)
          : claimSource(claim, storageClass, {
              claim: copied,
              volume: copied?.spec.volumeName ? volumes.get("", copied.spec.volumeName) : undefined,
            });
    } catch (error) {
      throw new Error(
        `error getting handle for DataSource Type ${wanted.kind} by Name ${wanted.name}: ${errorMessage(error)}`,
      );
    }
    if (copied)
      await this.write.claim(copied, (now) =>
        hasFinalizer(now, CLONING_PROTECTION) ? undefined : withFinalizer(now, CLONING_PROTECTION),
      );
    return source;
  }

  private async restored(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    name: string,
  ): Promise<ContentSource> {
    const snapshots = this.client.resource<VolumeSnapshot>(SNAPSHOTS);
    const snapshot = await snapshots.get(claim.metadata.namespace ?? "", name).catch((error: unknown) => {
      // client-go names the request where the kind itself is not served
      const text = errorMessage(error);
      const request = text === UNSERVED ? ` (get ${SNAPSHOTS.resource}.${SNAPSHOTS.group} ${name})` : "";
      throw new Error(`error getting snapshot ${name} from api server: ${text}${request}`);
    });
    const bound = snapshot.status?.boundVolumeSnapshotContentName;
    const contents = this.client.resource<VolumeSnapshotContent>(SNAPSHOT_CONTENTS);
    const content = bound === undefined ? undefined : await contents.get("", bound).catch(ignoreErrors(isNotFound));
    return snapshotSource(claim, storageClass, snapshot, content);
  }

  /** A deleted claim may go when no copy of it is being made. Source: clone_controller.go syncClaim. */
  private async endCloning(claim: PersistentVolumeClaim): Promise<void> {
    if (!hasFinalizer(claim, CLONING_PROTECTION)) return;
    const [copy] = this.informers.claims.byIndex(CLAIMS_BY_SOURCE, sourceKey("PersistentVolumeClaim", keyOf(claim)));
    if (copy) throw new Error(`PVC '${copy.metadata.name}' is in 'Pending' state, cloning in progress`);
    await this.write
      .claim(claim, (now) =>
        hasFinalizer(now, CLONING_PROTECTION) ? withoutFinalizer(now, CLONING_PROTECTION) : undefined,
      )
      .catch(ignoreErrors(isNotFound));
  }

  /**
   * The parameters from the claim's VolumeAttributesClass. Only the sidecars of CSI drivers read them. Source:
   * external-provisioner prepareProvision.
   */
  private mutableParameters(claim: PersistentVolumeClaim, driver: VolumeDriver): Parameters | undefined {
    const name = claim.spec.volumeAttributesClassName;
    if (!name || !driver.finalizer) return undefined;
    const found = this.informers.attributesClasses.get("", name);
    if (!found) throw new Error(`volumeattributesclasses.storage.k8s.io "${name}" not found`);
    if (found.driverName !== driver.name)
      throw new Error(
        `VAC ${name} referenced in PVC is for driver ${found.driverName} which does not match driver name ${driver.name}`,
      );
    return found.parameters ?? {};
  }

  /** The chosen node; for a class that binds at once, any node, but always the same for one claim. */
  private nodeFor(claim: PersistentVolumeClaim): Node | undefined {
    const selected = annotation(claim, SELECTED_NODE);
    if (selected !== undefined) {
      const node = this.informers.nodes.get("", selected);
      if (!node) throw new Error(`failed to get target node: node "${selected}" not found`);
      return node;
    }
    const nodes = this.informers.nodes.list();
    if (nodes.length === 0) return undefined;
    let hash = 0;
    for (const c of keyOf(claim)) hash = (hash * 31 + c.charCodeAt(0)) >>> 0;
    return nodes[hash % nodes.length];
  }

  /**
   * A copy lies where its source does: the pod then has to run there. Source: aws-ebs-csi-driver checkSourceTopology,
   * gce-pd cloningLocationRequirements.
   */
  private nodeNear(source: ContentSource | undefined, chosen: Node | undefined): Node | undefined {
    if (!source || !("volume" in source) || !chosen) return chosen;
    const fits = ({ metadata }: Node): boolean => volumeFitsNode(source.volume, metadata.labels ?? {});
    const near = fits(chosen) ? chosen : this.informers.nodes.list().find(fits);
    if (near) return near;
    throw new DriverError("ResourceExhausted", "Cannot provision clone with the specified topology constraints");
  }

  async syncVolume(name: string): Promise<void> {
    const volume = this.informers.volumes.get("", name);
    const driver = volume && driverForVolume(this.drivers, volume);
    if (!volume || !driver) return;
    await this.followPolicy(volume, driver);
    const now = this.informers.volumes.get("", name);
    if (now?.status?.phase !== "Released" || now.spec.persistentVolumeReclaimPolicy !== "Delete") return;
    try {
      await driver.delete(now);
      await this.client.resource(VOLUMES).delete("", name, { preconditions: { uid: now.metadata.uid } });
      if (hasFinalizer(now, EXTERNAL_FINALIZER)) await this.write.volume(now, released);
    } catch (error) {
      if (isNotFound(error)) return;
      this.recorder(driver).event(asVolume(now), "Warning", "VolumeFailedDelete", errorMessage(error));
      throw error;
    }
  }

  /** Only volumes with the reclaim policy Delete have the finalizer. */
  private async followPolicy(volume: PersistentVolume, driver: VolumeDriver): Promise<void> {
    if (!driver.finalizer) return;
    const has = hasFinalizer(volume, EXTERNAL_FINALIZER);
    const should = volume.spec.persistentVolumeReclaimPolicy === "Delete";
    if (has && !should) await this.write.volume(volume, released);
    else if (!has && should && !volume.metadata.deletionTimestamp)
      await this.write.volume(volume, (now) =>
        hasFinalizer(now, EXTERNAL_FINALIZER) ? undefined : withFinalizer(now, EXTERNAL_FINALIZER),
      );
  }
}

const released = (volume: PersistentVolume): PersistentVolume | undefined =>
  hasFinalizer(volume, EXTERNAL_FINALIZER) ? withoutFinalizer(volume, EXTERNAL_FINALIZER) : undefined;
