/**
 * Creates a PersistentVolumeClaim for each generic ephemeral volume of a pod. The pod owns these claims. Source:
 * pkg/controller/volume/ephemeral/controller.go.
 */

import type { PersistentVolumeClaimTemplate } from "../../../api/kinds/schema/api/core.v1.js";
import {
  PERSISTENT_VOLUME_CLAIMS,
  type PersistentVolumeClaim,
  type Pod,
  splitKey,
  withGvk,
} from "../../../client/api.js";
import type { Informer, ResourceClient } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import { controllerClient } from "../../../client/controller/context.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { errorMessage } from "../../../client/errors.js";
import { claimIsForPod, claimNameOf } from "../api.js";

export class EphemeralVolumes {
  private readonly client: ResourceClient<PersistentVolumeClaim>;
  private readonly events: EventRecorder;

  constructor(
    ctx: ControllerContext,
    private readonly pods: Informer<Pod>,
    private readonly claims: Informer<PersistentVolumeClaim>,
  ) {
    this.client = controllerClient(ctx.client, "ephemeral-volume-controller").resource<PersistentVolumeClaim>(
      PERSISTENT_VOLUME_CLAIMS,
    );
    this.events = ctx.recorder("ephemeral_volume");
  }

  async syncPod(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const pod = this.pods.get(namespace, name);
    if (!pod || pod.metadata.deletionTimestamp) return;
    for (const volume of pod.spec.volumes ?? []) {
      const template = volume.ephemeral?.volumeClaimTemplate;
      if (!template) continue;
      const claimName = claimNameOf(pod, volume) ?? "";
      try {
        const claim = this.claims.get(namespace, claimName);
        if (!claim) {
          await this.createClaim(pod, claimName, template);
        } else if (!claimIsForPod(pod, claim)) {
          throw new Error(
            `PVC ${namespace}/${claimName} was not created for pod ${namespace}/${name} (pod is not owner)`,
          );
        }
      } catch (error) {
        this.events.event(
          withGvk(pod, { apiVersion: "v1", kind: "Pod" }),
          "Warning",
          "FailedBinding",
          `ephemeral volume ${volume.name}: ${errorMessage(error)}`,
        );
        throw error;
      }
    }
  }

  private async createClaim(pod: Pod, claimName: string, template: PersistentVolumeClaimTemplate): Promise<void> {
    const { namespace = "", name = "" } = pod.metadata;
    try {
      await this.client.create(namespace, {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: {
          name: claimName,
          namespace,
          ...(template.metadata?.labels && { labels: template.metadata.labels }),
          ...(template.metadata?.annotations && { annotations: template.metadata.annotations }),
          ownerReferences: [
            {
              apiVersion: "v1",
              kind: "Pod",
              name,
              uid: pod.metadata.uid ?? "",
              controller: true,
              blockOwnerDeletion: true,
            },
          ],
        },
        spec: template.spec,
      });
    } catch (error) {
      throw new Error(`create PVC ${claimName}: ${errorMessage(error)}`, { cause: error });
    }
  }
}
