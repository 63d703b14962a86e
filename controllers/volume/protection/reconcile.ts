/** Maintains the protection finalizers of claims and volumes, and the claims' Unused condition. */

import {
  PERSISTENT_VOLUME_CLAIMS,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  splitKey,
} from "../../../client/api.js";
import type { Client, Informer } from "../../../client/client.js";
import { controllerClient } from "../../../client/controller/context.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { DecisionNotes } from "../../../client/explanations/journal.js";
import {
  hasFinalizer,
  type KubeMeta,
  PODS_BY_CLAIM,
  PV_PROTECTION_FINALIZER,
  PVC_PROTECTION_FINALIZER,
  withFinalizer,
  withoutFinalizer,
} from "../api.js";
import { explainProtectedClaim, explainProtectedVolume } from "../explanations.js";
import { createWriter, type VolumeWriter } from "../write.js";
import { type ProtectionAction, planClaimProtection, planVolumeProtection, podHoldsClaim } from "./plan.js";
import { planUnusedCondition } from "./unused.js";

/** Returns the changed object, or undefined if no write is needed. */
function applyFinalizerAction<T extends KubeMeta>(
  object: T,
  action: ProtectionAction,
  finalizer: string,
): T | undefined {
  if (action === "leave") return undefined;
  return action === "add" ? withFinalizer(object, finalizer) : withoutFinalizer(object, finalizer);
}

export class Protection {
  /** These explain why a deletion is blocked. Calling `record` with only a key clears the object's explanation. */
  private readonly claimNotes: DecisionNotes;
  private readonly volumeNotes: DecisionNotes;
  private readonly claimClient: Client;
  private readonly claimWriter: VolumeWriter;
  private readonly volumeWriter: VolumeWriter;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly claims: Informer<PersistentVolumeClaim>,
    private readonly volumes: Informer<PersistentVolume>,
    private readonly pods: Informer<Pod>,
  ) {
    this.claimNotes = ctx.journal.createNotes("pvc-protection-controller", "PersistentVolumeClaim");
    this.volumeNotes = ctx.journal.createNotes("pv-protection-controller", "PersistentVolume");
    this.claimClient = controllerClient(ctx.client, "pvc-protection-controller");
    this.claimWriter = createWriter(this.claimClient);
    this.volumeWriter = createWriter(controllerClient(ctx.client, "pv-protection-controller"));
  }

  async syncClaim(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const claim = this.claims.get(namespace, name);
    const podsUsingClaim = this.pods.byIndex(PODS_BY_CLAIM, key);
    if (!claim || planClaimProtection(claim, podsUsingClaim) === "leave") {
      const isDeletionBlocked = claim?.metadata.deletionTimestamp && hasFinalizer(claim, PVC_PROTECTION_FINALIZER);
      const holders = isDeletionBlocked ? podsUsingClaim.filter((pod) => podHoldsClaim(pod, claim)) : [];
      this.claimNotes.record(key, isDeletionBlocked ? [explainProtectedClaim(claim, holders)] : undefined);
      if (claim) await this.syncUnusedCondition(claim, podsUsingClaim);
      return;
    }

    this.claimNotes.record(key);
    // Plan again inside the commit, where the informers are up to date, so that no new pod is missed.
    const decide = (current: PersistentVolumeClaim): PersistentVolumeClaim | undefined => {
      const action = planClaimProtection(current, this.pods.byIndex(PODS_BY_CLAIM, key));
      return applyFinalizerAction(current, action, PVC_PROTECTION_FINALIZER);
    };
    // Removing the last finalizer deletes the object, so NotFound is expected.
    await this.claimWriter.updateClaim(claim, decide).catch(ignoreErrors(isNotFound));
  }

  private async syncUnusedCondition(claim: PersistentVolumeClaim, pods: readonly Pod[]): Promise<void> {
    const withUnusedCondition = (current: PersistentVolumeClaim): PersistentVolumeClaim | undefined =>
      planUnusedCondition(current, pods, this.ctx.release.features, this.ctx.clock.now());
    const needsUpdate = withUnusedCondition(claim) !== undefined;
    if (!needsUpdate) return;
    const { namespace = "", name = "" } = claim.metadata;
    await this.claimClient
      .resource(PERSISTENT_VOLUME_CLAIMS)
      .modify(namespace, name, withUnusedCondition, { subresource: "status" })
      .catch(ignoreErrors(isNotFound));
  }

  async syncVolume(name: string): Promise<void> {
    const volume = this.volumes.get("", name);
    if (!volume || planVolumeProtection(volume) === "leave") {
      const isDeletionBlocked = volume?.metadata.deletionTimestamp && hasFinalizer(volume, PV_PROTECTION_FINALIZER);
      this.volumeNotes.record(name, isDeletionBlocked ? [explainProtectedVolume(volume)] : undefined);
      return;
    }

    this.volumeNotes.record(name);
    await this.volumeWriter
      .updateVolume(volume, (current) =>
        applyFinalizerAction(current, planVolumeProtection(current), PV_PROTECTION_FINALIZER),
      )
      .catch(ignoreErrors(isNotFound));
  }
}
