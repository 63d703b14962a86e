/**
 * As upstream, the expand controller only reports that an external resizer must expand the volume. Source:
 * pkg/controller/volume/expand/expand_controller.go.
 */

import { type PersistentVolume, type PersistentVolumeClaim, splitKey } from "../../../client/api.js";
import type { Informer } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import { controllerClient } from "../../../client/controller/context.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { quantityToNumber } from "../amount.js";
import { annotation, MIGRATED_TO_ANNOTATION, STORAGE_RESIZER_ANNOTATION, withClaimGvk } from "../api.js";
import { requestedStorage } from "../match.js";
import { createWriter, type VolumeWriter } from "../write.js";
import { claimCapacity, wantsExpansion } from "./plan.js";

/**
 * Whether a claim needs a sync by the expand controller: the claim is new, or its request or capacity has grown.
 * Source: NewExpandController.
 */
export const shouldEnqueueExpansion = (claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): boolean =>
  !old ||
  quantityToNumber(requestedStorage(claim)) > quantityToNumber(requestedStorage(old)) ||
  quantityToNumber(claimCapacity(claim)) > quantityToNumber(claimCapacity(old));

/** The text of the expand controller's Event. */
export function expansionMessage(volume: PersistentVolume): string {
  const plugin = annotation(volume, MIGRATED_TO_ANNOTATION) ? annotation(volume, PROVISIONED_BY) : undefined;
  return plugin
    ? `CSI migration enabled for ${plugin}; waiting for external resizer to expand the pvc`
    : "waiting for an external controller to expand this PVC";
}

export class ExpandController {
  private readonly events: EventRecorder;
  private readonly writer: VolumeWriter;

  constructor(
    ctx: ControllerContext,
    private readonly claims: Informer<PersistentVolumeClaim>,
    private readonly volumes: Informer<PersistentVolume>,
  ) {
    this.events = ctx.recorder("volume_expand");
    this.writer = createWriter(controllerClient(ctx.client, "expand-controller"));
  }

  async syncClaim(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const claim = this.claims.get(namespace, name);
    const volume = claim?.spec.volumeName ? this.volumes.get("", claim.spec.volumeName) : undefined;
    if (!claim || !volume || !wantsExpansion(claim, volume)) return;
    this.events.event(withClaimGvk(claim), "Normal", "ExternalExpanding", expansionMessage(volume));

    // If the volume was migrated from an in-tree plugin, record on the claim which CSI driver must resize it.
    const csiDriverName = annotation(volume, MIGRATED_TO_ANNOTATION);
    if (csiDriverName && annotation(claim, STORAGE_RESIZER_ANNOTATION) !== csiDriverName)
      await this.writer.updateClaimStatus(claim, (current) => ({
        ...current,
        metadata: {
          ...current.metadata,
          annotations: { ...current.metadata.annotations, [STORAGE_RESIZER_ANNOTATION]: csiDriverName },
        },
      }));
  }
}
