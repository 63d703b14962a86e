/**
 * Carries out attachments for the simulated drivers, as their external attachers do. Source:
 * kubernetes-csi/external-attacher pkg/controller (csi_handler.go, util.go).
 */

import {
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  VOLUME_ATTACHMENTS,
  type VolumeAttachment,
} from "../../../client/api.js";
import type { Client } from "../../../client/client.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../../client/errors.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { modifyIfSameUid } from "../../runtime/writes.js";
import { hasFinalizer, type KubeMeta, withFinalizer, withoutFinalizer } from "../api.js";
import type { VolumeDriver, VolumeDriverLookup } from "../driver/driver.js";
import { requireSecret } from "../secrets.js";
import { BY_VOLUME } from "./api.js";
import type { AttachInformers } from "./reconcile.js";

/** The finalizer with which a driver protects attachments and volumes. Source: GetFinalizerName, SanitizeDriverName. */
export function attacherFinalizer(driver: string): string {
  const name = driver.replace(/[^a-zA-Z0-9-]/g, "-");
  return `external-attacher/${name.endsWith("-") ? `${name}X` : name}`;
}

/** Returns undefined, which means no update, if the object already has the finalizer or is being deleted. */
const withFinalizerIfNeeded = <T extends KubeMeta>(object: T, finalizer: string): T | undefined =>
  object.metadata.deletionTimestamp || hasFinalizer(object, finalizer) ? undefined : withFinalizer(object, finalizer);

/** Returns undefined, which means no update, if the object does not have the finalizer. */
const withoutFinalizerIfPresent = <T extends KubeMeta>(object: T, finalizer: string): T | undefined =>
  hasFinalizer(object, finalizer) ? withoutFinalizer(object, finalizer) : undefined;

export class ExternalAttacher {
  private readonly client: Client;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: Pick<AttachInformers, "volumes" | "attachments">,
    private readonly findDriver: VolumeDriverLookup,
  ) {
    this.client = ctx.client.as("system:serviceaccount:kube-system:csi-attacher", "csi-attacher");
  }

  private modifyAttachment(
    attachment: VolumeAttachment,
    change: (current: VolumeAttachment) => VolumeAttachment | undefined,
    subresource = "",
  ): Promise<VolumeAttachment> {
    return modifyIfSameUid(this.client.resource<VolumeAttachment>(VOLUME_ATTACHMENTS), attachment, change, subresource);
  }

  private updateStatus(
    attachment: VolumeAttachment,
    change: (old: VolumeAttachment["status"]) => NonNullable<VolumeAttachment["status"]>,
  ): Promise<VolumeAttachment> {
    return this.modifyAttachment(attachment, (current) => ({ ...current, status: change(current.status) }), "status");
  }

  private findVolume({ spec: { source } }: VolumeAttachment): PersistentVolume | undefined {
    return source.persistentVolumeName ? this.informers.volumes.get("", source.persistentVolumeName) : undefined;
  }

  /** Throws if the volume is being deleted. */
  private addVolumeFinalizer(volume: PersistentVolume, finalizer: string): Promise<void> {
    const deletionMessage = `PersistentVolume "${volume.metadata.name}" is marked for deletion`;
    if (volume.metadata.deletionTimestamp) throw new Error(deletionMessage);
    return this.client
      .resource<PersistentVolume>(PERSISTENT_VOLUMES)
      .modify("", volume.metadata.name ?? "", (current) => withFinalizerIfNeeded(current, finalizer))
      .then((updated) => {
        // The finalizer was not added if the volume's deletion began in the meantime.
        if (!hasFinalizer(updated, finalizer)) throw new Error(deletionMessage);
      });
  }

  /** Attaches or detaches the VolumeAttachment with this name. */
  async syncAttachment(name: string): Promise<void> {
    const attachment = this.informers.attachments.get("", name);
    const driver = this.findDriver(attachment?.spec.attacher);
    if (!attachment || !driver) return;
    try {
      if (attachment.metadata.deletionTimestamp) await this.detach(attachment, driver);
      else if (!attachment.status?.attached)
        await (driver.attach ? this.attach(attachment, driver) : this.markAttached(attachment));
    } catch (error) {
      // Ignore NotFound, which means that the attachment was deleted.
      if (!isNotFound(error)) throw error;
    }
  }

  /** Marks the volume as attached, for a driver without ControllerPublishVolume. Source: trivial_handler.go. */
  private async markAttached(attachment: VolumeAttachment): Promise<void> {
    await this.modifyAttachment(
      attachment,
      (current) =>
        current.metadata.deletionTimestamp ? undefined : { ...current, status: { ...current.status, attached: true } },
      "status",
    );
  }

  /**
   * Adds the attacher's finalizer to the volume and the attachment, calls the driver, and writes the result or error to
   * the attachment's status.
   */
  private async attach(attachment: VolumeAttachment, driver: VolumeDriver): Promise<void> {
    const { attacher, nodeName, source } = attachment.spec;
    const finalizer = attacherFinalizer(attacher);
    try {
      const volume = this.findVolume(attachment);
      if (!volume)
        throw new Error(
          `could not get PersistentVolume: persistentvolume "${source.persistentVolumeName ?? ""}" not found`,
        );
      if (!hasFinalizer(volume, finalizer)) await this.addVolumeFinalizer(volume, finalizer);
      const protectedAttachment = await this.modifyAttachment(attachment, (current) =>
        withFinalizerIfNeeded(current, finalizer),
      );
      if (protectedAttachment.metadata.deletionTimestamp) return;

      const secret = volume.spec.csi?.controllerPublishSecretRef;
      await requireSecret(this.client, secret, `failed to load secret "${secret?.namespace}/${secret?.name}"`);
      const metadata = await driver.attach?.({ volume, node: nodeName, readOnly: false });
      await this.updateStatus(attachment, () => ({
        attached: true,
        ...(metadata && Object.keys(metadata).length ? { attachmentMetadata: { ...metadata } } : {}),
      }));
    } catch (error) {
      // `syncAttachment` ignores NotFound. Other errors are recorded in the status before they are rethrown.
      if (isNotFound(error)) throw error;
      const attachError = { message: errorMessage(error), time: formatTimestamp(this.ctx.clock.now()) };
      await this.updateStatus(attachment, (old) => ({ ...old, attached: false, attachError }));
      throw error;
    }
  }

  /**
   * Asks the driver to detach the volume, then removes the attachment's finalizer. A driver error is written to the
   * attachment's status.
   */
  private async detach(attachment: VolumeAttachment, driver: VolumeDriver): Promise<void> {
    const { attacher, nodeName } = attachment.spec;
    const finalizer = attacherFinalizer(attacher);
    // Without the attacher's finalizer, there is nothing left to detach.
    if (!hasFinalizer(attachment, finalizer)) return;

    try {
      const volume = this.findVolume(attachment);
      if (volume) await driver.detach?.(volume, nodeName);
    } catch (error) {
      const detachError = { message: errorMessage(error), time: formatTimestamp(this.ctx.clock.now()) };
      await this.updateStatus(attachment, (old) => ({ attached: old?.attached ?? false, ...old, detachError }));
      throw error;
    }

    if (attachment.status?.attached) await this.updateStatus(attachment, () => ({ attached: false }));
    await this.modifyAttachment(attachment, (current) => withoutFinalizerIfPresent(current, finalizer));
  }

  /** Removes the attacher's finalizer from a terminating volume once it is detached from all nodes. */
  async syncVolume(name: string): Promise<void> {
    const volume = this.informers.volumes.get("", name);
    if (!volume?.metadata.deletionTimestamp || this.informers.attachments.byIndex(BY_VOLUME, name).length > 0) return;
    for (const finalizer of volume.metadata.finalizers ?? []) {
      if (!finalizer.startsWith("external-attacher/")) continue;
      const removeFinalizer = (current: PersistentVolume): PersistentVolume | undefined =>
        withoutFinalizerIfPresent(current, finalizer);
      await modifyIfSameUid(this.client.resource<PersistentVolume>(PERSISTENT_VOLUMES), volume, removeFinalizer).catch(
        ignoreErrors(isNotFound),
      );
    }
  }
}
