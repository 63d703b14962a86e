/**
 * Applies a claim's VolumeAttributesClass parameters to its volume, as the external resizer does. Source:
 * external-resizer pkg/modifycontroller.
 */
import type { Informer } from "../../../client/client.js";
import type { ControllerContext, EventRecorder, ReconcileResult } from "../../../client/component/types.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { exponentialBackoff } from "../../../client/workqueue/backoff.js";
import {
  type AttributesClass,
  keyOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  splitKey,
  withClaimGvk,
} from "../api.js";
import type { VolumeDriver, VolumeDriverLookup } from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { RETRY_MAX_MS, RETRY_START_MS, SlowSet } from "../expansion/slow-set.js";
import { createWriter, type VolumeWriter } from "../write.js";
import {
  isSameClassRequested,
  needsModification,
  planModify,
  requestedAttributesClass,
  withModifyCompleted,
  withModifyError,
  withModifyInProgress,
  withModifyPending,
  withoutModifyingCondition,
} from "./plan.js";

/**
 * Whether to enqueue a claim that needs modification: it is new, requests a different class, or has no modification in
 * progress. Source: modifyController.updatePVC.
 */
export const shouldEnqueueModify = (claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): boolean =>
  needsModification(claim) &&
  (!old ||
    requestedAttributesClass(claim) !== requestedAttributesClass(old) ||
    claim.status?.modifyVolumeStatus === undefined);

type Modifier = VolumeDriver & Required<Pick<VolumeDriver, "modify">>;
const canModify = (driver: VolumeDriver | undefined): driver is Modifier => driver?.modify !== undefined;

interface ModifierInformers {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly attributesClasses: Informer<AttributesClass>;
}

/** A volume to modify, its driver, and the VolumeAttributesClass to apply. */
interface VolumeModification {
  readonly volume: PersistentVolume;
  readonly driver: Modifier;
  readonly attributes: AttributesClass;
}

export class VolumeModifier {
  private readonly writer: VolumeWriter;
  private readonly backoff = exponentialBackoff(RETRY_START_MS, RETRY_MAX_MS);
  #uncertain: Set<string> | undefined;
  /** Delays the retries of requests that the driver rejected as infeasible. */
  private readonly infeasibleDelays: SlowSet;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ModifierInformers,
    private readonly findDriver: VolumeDriverLookup,
  ) {
    this.infeasibleDelays = new SlowSet(ctx.clock);
    this.writer = createWriter(ctx.client.as("system:serviceaccount:kube-system:csi-resizer", "csi-resizer"));
  }

  /**
   * The keys of the claims whose last driver call has an unknown result. On first use, the set is filled with the
   * claims whose modification was in progress before a restart.
   */
  private get claimsWithUnknownResult(): Set<string> {
    this.#uncertain ??= new Set(
      this.informers.claims
        .list()
        .filter((claim) => claim.status?.modifyVolumeStatus?.status === "InProgress")
        .map((claim) => keyOf(claim)),
    );
    return this.#uncertain;
  }

  /** Clears a claim's retry state, after the claim was deleted or successfully modified. */
  forget(key: string): void {
    this.backoff.forget(key);
    this.#uncertain?.delete(key);
    this.infeasibleDelays.end(key);
  }

  async syncClaim(key: string): Promise<ReconcileResult> {
    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    const volume = claim?.spec.volumeName ? this.informers.volumes.get("", claim.spec.volumeName) : undefined;
    const driver = this.findDriver(volume?.spec.csi?.driver);
    if (!claim || !volume || !canModify(driver)) return undefined;

    if (!isSameClassRequested(claim)) this.infeasibleDelays.end(key);
    const delayMs = this.infeasibleDelays.remainingMs(key);
    const plan = planModify(claim, { uncertain: this.claimsWithUnknownResult.has(key), isRetryDelayed: delayMs > 0 });
    const events = this.ctx.recorder(`external-resizer ${driver.name}`);
    if (plan.do === "nothing") return undefined;
    if (plan.do === "wait") return { requeueAfterMs: delayMs };
    if (plan.do === "roll-back") {
      events.event(withClaimGvk(claim), "Normal", "VolumeModifyCanceled", "Cancelled modify.");
      await this.writer.updateClaimStatus(claim, withoutModifyingCondition);
      return undefined;
    }

    // The plan either begins a modification, or continues the one in progress ("go-on").
    const attributes = this.informers.attributesClasses.get("", plan.target);
    if (!attributes) {
      events.event(withClaimGvk(claim), "Warning", "VolumeModifyFailed", `VAC "${plan.target}" does not exist.`);
      if (plan.do === "go-on") return { requeueAfterMs: this.backoff.nextDelayMs(key) };
      await this.writer.updateClaimStatus(claim, withModifyPending);
      return undefined;
    }

    let latestClaim = claim;
    if (plan.do === "begin") {
      latestClaim = await this.writer.updateClaimStatus(claim, (current) =>
        withModifyInProgress(current, plan.target, this.currentTimestamp()),
      );
      events.event(
        withClaimGvk(latestClaim),
        "Normal",
        "VolumeModify",
        `external resizer is modifying volume ${name} with vac ${plan.target}`,
      );
    }
    return this.modify(key, latestClaim, { volume, driver, attributes }, events);
  }

  /** Calls the driver, and records the result on the volume and the claim. A driver error is retried with backoff. */
  private async modify(
    key: string,
    claim: PersistentVolumeClaim,
    { volume, driver, attributes }: VolumeModification,
    events: EventRecorder,
  ): Promise<ReconcileResult> {
    const target = attributes.metadata.name ?? "";
    try {
      await driver.modify(volume, attributes.parameters ?? {});
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      const isFinalError = DriverError.isFinal(error);
      if (isFinalError) this.claimsWithUnknownResult.delete(key);
      else this.claimsWithUnknownResult.add(key);
      const failedClaim = await this.writer.updateClaimStatus(claim, (current) =>
        withModifyError(current, error, this.currentTimestamp()),
      );
      if (failedClaim.status?.modifyVolumeStatus?.status === "Infeasible") this.infeasibleDelays.begin(key);
      events.event(
        withClaimGvk(failedClaim),
        "Warning",
        "VolumeModifyFailed",
        isFinalError ? error.message : `${error.message}. Still modifying to VAC ${target}`,
      );
      return { requeueAfterMs: this.backoff.nextDelayMs(key) };
    }

    this.forget(key);
    // Update the volume first, so that the claim never reports a class that its volume does not have yet.
    await this.writer.updateVolume(volume, (current) => ({
      ...current,
      spec: { ...current.spec, volumeAttributesClassName: target },
    }));
    await this.writer.updateClaimStatus(claim, (current) => withModifyCompleted(current, target));
    events.event(
      withClaimGvk(claim),
      "Normal",
      "VolumeModifySuccessful",
      `external resizer modified volume ${claim.metadata.name} with vac ${target} successfully`,
    );
    return undefined;
  }

  private currentTimestamp = (): string => formatTimestamp(this.ctx.clock.now());
}
