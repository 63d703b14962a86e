/**
 * Applies a claim's VolumeAttributesClass parameters to its volume, as the external resizer does. Source:
 * external-resizer pkg/modifycontroller.
 */
import { keyOf, type PersistentVolume, type PersistentVolumeClaim, splitKey } from "../../../client/api.js";
import type { ControllerContext, ReconcileResult } from "../../../client/controller/types.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { exponentialBackoff } from "../../../client/workqueue/backoff.js";
import { type AttributesClass, type VolumeInformers, withClaimGvk } from "../api.js";
import type { VolumeDriver, VolumeDriverLookup } from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { RETRY_MAX_MS, RETRY_START_MS, SlowSet } from "../expansion/slow-set.js";
import { createWriter, type VolumeWriter } from "../write.js";
import {
  isModifyInProgress,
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

type ModifierInformers = Pick<VolumeInformers, "claims" | "volumes" | "attributesClasses">;

type ModifyingDriver = VolumeDriver & Required<Pick<VolumeDriver, "modify">>;
const canModify = (driver: VolumeDriver | undefined): driver is ModifyingDriver => driver?.modify !== undefined;

/** What one sync works on. */
interface ModifySubject {
  readonly key: string;
  /** The claim as last read or written. */
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  readonly driver: ModifyingDriver;
}

export class VolumeModifier {
  private readonly writer: VolumeWriter;
  private readonly backoff = exponentialBackoff(RETRY_START_MS, RETRY_MAX_MS);
  private readonly delays: SlowSet;
  /** The keys of the claims on which a driver may still be working. Undefined until the informer is filled. */
  private unsettled: Set<string> | undefined;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ModifierInformers,
    private readonly findDriver: VolumeDriverLookup,
  ) {
    this.writer = createWriter(ctx.client.as("system:serviceaccount:kube-system:csi-resizer", "csi-resizer"));
    this.delays = new SlowSet(ctx.clock);
  }

  forget(key: string): void {
    this.unsettled?.delete(key);
    this.delays.end(key);
    this.backoff.forget(key);
  }

  async syncClaim(key: string): Promise<ReconcileResult> {
    const subject = this.findSubject(key);
    if (!subject) return undefined;
    // After a restart, the outcome of every modification in progress is unknown.
    this.unsettled ??= new Set(this.informers.claims.list().filter(isModifyInProgress).map(keyOf));
    if (!isSameClassRequested(subject.claim)) this.delays.end(key);

    const delayMs = this.delays.remainingMs(key);
    const plan = planModify(subject.claim, { uncertain: this.unsettled.has(key), isRetryDelayed: delayMs > 0 });
    switch (plan.do) {
      case "nothing":
        return undefined;
      case "wait":
        return { requeueAfterMs: delayMs };
      case "roll-back":
        return this.cancel(subject);
      case "begin":
        return this.start(subject, plan.target);
      case "go-on":
        return this.resume(subject, plan.target);
    }
  }

  private findSubject(key: string): ModifySubject | undefined {
    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    if (!claim?.spec.volumeName) return undefined;
    const volume = this.informers.volumes.get("", claim.spec.volumeName);
    if (!volume) return undefined;
    const driver = this.findDriver(volume.spec.csi?.driver);
    return canModify(driver) ? { key, claim, volume, driver } : undefined;
  }

  private async cancel(subject: ModifySubject): Promise<ReconcileResult> {
    this.recordEvent(subject, "Normal", "VolumeModifyCanceled", "Cancelled modify.");
    await this.writeStatus(subject, withoutModifyingCondition);
    return undefined;
  }

  private async start(subject: ModifySubject, target: string): Promise<ReconcileResult> {
    const attributesClass = this.findClassOrWarn(subject, target);
    if (!attributesClass) {
      await this.writeStatus(subject, withModifyPending);
      return undefined;
    }
    const started = await this.writeStatus(subject, (claim, time) => withModifyInProgress(claim, target, time));
    const message = `external resizer is modifying volume ${started.claim.metadata.name} with vac ${target}`;
    this.recordEvent(started, "Normal", "VolumeModify", message);
    return this.applyClass(started, attributesClass);
  }

  private async resume(subject: ModifySubject, target: string): Promise<ReconcileResult> {
    const attributesClass = this.findClassOrWarn(subject, target);
    return attributesClass ? this.applyClass(subject, attributesClass) : this.retryLater(subject);
  }

  private findClassOrWarn(subject: ModifySubject, name: string): AttributesClass | undefined {
    const attributesClass = this.informers.attributesClasses.get("", name);
    if (!attributesClass) this.recordEvent(subject, "Warning", "VolumeModifyFailed", `VAC "${name}" does not exist.`);
    return attributesClass;
  }

  private async applyClass(subject: ModifySubject, attributesClass: AttributesClass): Promise<ReconcileResult> {
    const target = attributesClass.metadata.name ?? "";
    try {
      await subject.driver.modify(subject.volume, attributesClass.parameters ?? {});
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      await this.recordFailure(subject, target, error);
      return this.retryLater(subject);
    }
    await this.recordSuccess(subject, target);
    return undefined;
  }

  private async recordSuccess(subject: ModifySubject, target: string): Promise<void> {
    this.forget(subject.key);
    // The volume comes first, so that a claim never reports a class that its volume lacks.
    await this.writer.updateVolume(subject.volume, (volume) => ({
      ...volume,
      spec: { ...volume.spec, volumeAttributesClassName: target },
    }));
    await this.writeStatus(subject, (claim) => withModifyCompleted(claim, target));
    const message = `external resizer modified volume ${subject.claim.metadata.name} with vac ${target} successfully`;
    this.recordEvent(subject, "Normal", "VolumeModifySuccessful", message);
  }

  private async recordFailure(subject: ModifySubject, target: string, error: DriverError): Promise<void> {
    // The driver's answer counts even if the write fails.
    const isFinal = DriverError.isFinal(error);
    if (isFinal) this.unsettled?.delete(subject.key);
    else this.unsettled?.add(subject.key);

    const failed = await this.writeStatus(subject, (claim, time) => withModifyError(claim, error, time));
    if (failed.claim.status?.modifyVolumeStatus?.status === "Infeasible") this.delays.begin(subject.key);
    const message = isFinal ? error.message : `${error.message}. Still modifying to VAC ${target}`;
    this.recordEvent(failed, "Warning", "VolumeModifyFailed", message);
  }

  private retryLater({ key }: ModifySubject): ReconcileResult {
    return { requeueAfterMs: this.backoff.nextDelayMs(key) };
  }

  private async writeStatus(
    subject: ModifySubject,
    change: (claim: PersistentVolumeClaim, time: string) => PersistentVolumeClaim,
  ): Promise<ModifySubject> {
    const claim = await this.writer.updateClaimStatus(subject.claim, (latest) =>
      change(latest, formatTimestamp(this.ctx.clock.now())),
    );
    return { ...subject, claim };
  }

  private recordEvent(
    { claim, driver }: ModifySubject,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
  ): void {
    this.ctx.recorder(`external-resizer ${driver.name}`).event(withClaimGvk(claim), type, reason, message);
  }
}
