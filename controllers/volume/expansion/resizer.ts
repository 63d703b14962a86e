/**
 * Simulates the external-resizer sidecar for all drivers: calls the driver as plan.ts decides, and records the progress
 * in the claim and volume. Source: kubernetes-csi/external-resizer pkg/controller.
 */

import { type PersistentVolume, type PersistentVolumeClaim, splitKey } from "../../../client/api.js";
import type { Client } from "../../../client/client.js";
import type { ControllerContext, ReconcileResult } from "../../../client/controller/types.js";
import { errorMessage } from "../../../client/errors.js";
import { resizeState } from "../../../client/helpers/claim-resize.js";
import { isPodTerminal } from "../../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { exponentialBackoff } from "../../../client/workqueue/backoff.js";
import { quantityToNumber } from "../amount.js";
import {
  annotation,
  hasAnnotation,
  PODS_BY_CLAIM,
  PRE_RESIZE_CAPACITY,
  STORAGE_RESIZER_ANNOTATION,
  type VolumeInformers,
  volumeClass,
  withClaimGvk,
} from "../api.js";
import type { DriverParameters, ExpandResult, VolumeDriver, VolumeDriverLookup } from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { requestedStorage } from "../match.js";
import { requireSecret } from "../secrets.js";
import { createWriter, type VolumeWriter } from "../write.js";
import {
  claimCapacity,
  clearPreResizeCapacity,
  expandedVolume,
  markControllerResizeDone,
  markNodeResizePending,
  markResizeFailed,
  markResizeStarted,
  planResize,
  wantsExpansion,
} from "./plan.js";
import { RETRY_MAX_MS, RETRY_START_MS, SlowSet } from "./slow-set.js";

/**
 * Whether a claim needs a sync by the resizer. That is the case if the claim is new, its capacity has grown, or its
 * request, resizer annotation or resize status has changed. Source: resizeController.updatePVC.
 */
export const shouldEnqueueResize = (claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): boolean =>
  !old ||
  quantityToNumber(requestedStorage(claim)) !== quantityToNumber(requestedStorage(old)) ||
  annotation(claim, STORAGE_RESIZER_ANNOTATION) !== annotation(old, STORAGE_RESIZER_ANNOTATION) ||
  quantityToNumber(claimCapacity(claim)) > quantityToNumber(claimCapacity(old)) ||
  resizeState(claim) !== resizeState(old);

/** Whether a resizer has anything to do for the claim. */
export const concernsResizer = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  wantsExpansion(claim, volume) || hasAnnotation(volume, PRE_RESIZE_CAPACITY);

/**
 * Finds the driver that resizes a volume. For a migrated in-tree plugin, uses the driver named by the expand
 * controller. Source: csiResizer.CanSupport.
 */
const resizerOf = (
  drivers: VolumeDriverLookup,
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
): VolumeDriver | undefined => drivers(volume.spec.csi?.driver ?? annotation(claim, STORAGE_RESIZER_ANNOTATION));

type Expander = VolumeDriver & Required<Pick<VolumeDriver, "expand">>;
const canExpand = (driver: VolumeDriver): driver is Expander => driver.expand !== undefined;

type ResizerInformers = Pick<VolumeInformers, "claims" | "volumes" | "pods" | "classes" | "attributesClasses">;

interface ResizeAttempt {
  readonly key: string;
  /** The claim, already marked as resizing. */
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  readonly driver: Expander;
  readonly size: string;
  readonly oldCapacity: string;
}

export class Resizer {
  private readonly client: Client;
  private readonly writer: VolumeWriter;
  private readonly backoff = exponentialBackoff(RETRY_START_MS, RETRY_MAX_MS);
  private readonly delays: SlowSet;
  /** The error of the last driver call, for each claim whose last call failed. */
  private readonly lastErrors = new Map<string, unknown>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ResizerInformers,
    private readonly drivers: VolumeDriverLookup,
  ) {
    this.client = ctx.client.as("system:serviceaccount:kube-system:csi-resizer", "csi-resizer");
    this.writer = createWriter(this.client);
    this.delays = new SlowSet(ctx.clock);
  }

  /** Forgets a claim that is gone. */
  forget(key: string): void {
    this.backoff.forget(key);
    this.delays.end(key);
    this.lastErrors.delete(key);
  }

  async syncClaim(key: string): Promise<ReconcileResult> {
    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    let volume = claim && this.informers.volumes.get("", claim.spec.volumeName ?? "");
    if (!claim || !volume) return undefined;
    const driver = resizerOf(this.drivers, claim, volume);
    if (!driver || !canExpand(driver)) return undefined;
    if (clearPreResizeCapacity(volume, claim))
      volume = await this.writer.updateVolume(volume, (latest) => clearPreResizeCapacity(latest, claim));
    if (!wantsExpansion(claim, volume)) return undefined;

    const delayMs = this.delays.remainingMs(key);
    if (resizeState(claim) === "ControllerResizeInfeasible") this.delays.begin(key);
    const plan = planResize(claim, volume, {
      isFinalError: DriverError.isFinal(this.lastErrors.get(key)),
      isRetryDelayed: delayMs > 0,
    });
    if (plan.do !== "resize") return plan.do === "wait" ? { requeueAfterMs: delayMs } : undefined;

    const started = await this.writer.updateClaimStatus(claim, (latest) =>
      markResizeStarted(latest, plan, this.currentTimestamp()),
    );
    return this.run({ key, claim: started, volume, driver, size: plan.size, oldCapacity: claimCapacity(claim) });
  }

  private async run(attempt: ResizeAttempt): Promise<ReconcileResult> {
    const { key, volume, driver } = attempt;
    const lastError = this.lastErrors.get(key);
    const isOfflineOnly = lastError instanceof DriverError && lastError.code === "FailedPrecondition";
    if (isOfflineOnly && this.isInUse(key))
      return this.retryLater(
        attempt,
        `Unable to expand ${key} because CSI driver ${driver.name} only supports offline expansion and volume is currently in-use`,
      );

    this.report(attempt, "Normal", "Resizing", `External resizer is resizing volume ${volume.metadata.name}`);
    return this.callDriver(attempt).then(
      (result) => this.recordSuccess(attempt, result),
      (error: unknown) => this.recordFailure(attempt, error),
    );
  }

  private async callDriver({ volume, driver, size }: ResizeAttempt): Promise<ExpandResult> {
    await requireSecret(this.client, volume.spec.csi?.controllerExpandSecretRef);
    return driver.expand({ volume, size, parameters: this.parametersOf(volume) });
  }

  private async recordSuccess(
    attempt: ResizeAttempt,
    { capacity, needsNodeExpansion }: ExpandResult,
  ): Promise<undefined> {
    const { key, claim, volume, oldCapacity } = attempt;
    this.lastErrors.delete(key);
    this.delays.end(key);
    // The volume comes first, so that a crash in between only repeats an idempotent call.
    await this.writer.updateVolume(volume, (latest) =>
      expandedVolume(latest, capacity, oldCapacity, needsNodeExpansion),
    );
    await this.writer.updateClaimStatus(claim, (latest) =>
      needsNodeExpansion
        ? markNodeResizePending(latest, this.currentTimestamp())
        : markControllerResizeDone(latest, capacity),
    );
    if (needsNodeExpansion)
      this.report(attempt, "Normal", "FileSystemResizeRequired", "Require file system resize of volume on node");
    else this.report(attempt, "Normal", "VolumeResizeSuccessful", "Resize volume succeeded");
    this.backoff.forget(key);
  }

  private async recordFailure(attempt: ResizeAttempt, error: unknown): Promise<ReconcileResult> {
    const { key, claim, volume, driver } = attempt;
    const cause = errorMessage(error);
    const isInfeasible = DriverError.isInfeasible(error);
    this.lastErrors.set(key, error);
    if (!isInfeasible) this.delays.end(key);
    if (DriverError.isFinal(error))
      await this.writer.updateClaimStatus(claim, (latest) =>
        markResizeFailed(latest, cause, isInfeasible, this.currentTimestamp()),
      );
    return this.retryLater(
      attempt,
      `resize volume "${volume.metadata.name}" by resizer "${driver.name}" failed: ${cause}`,
    );
  }

  private retryLater(attempt: ResizeAttempt, message: string): ReconcileResult {
    this.report(attempt, "Warning", "VolumeResizeFailed", message);
    return { requeueAfterMs: this.backoff.nextDelayMs(attempt.key) };
  }

  private report({ claim, driver }: ResizeAttempt, type: "Normal" | "Warning", reason: string, message: string): void {
    this.ctx.recorder(`external-resizer ${driver.name}`).event(withClaimGvk(claim), type, reason, message);
  }

  private currentTimestamp = (): string => formatTimestamp(this.ctx.clock.now());

  private parametersOf = (volume: PersistentVolume): DriverParameters => ({
    ...this.informers.classes.get("", volumeClass(volume))?.parameters,
    ...this.informers.attributesClasses.get("", volume.spec.volumeAttributesClassName ?? "")?.parameters,
  });

  private isInUse = (key: string): boolean =>
    this.informers.pods.byIndex(PODS_BY_CLAIM, key).some((pod) => !isPodTerminal(pod));
}
