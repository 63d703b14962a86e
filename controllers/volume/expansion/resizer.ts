/**
 * Simulates the external-resizer sidecar for all drivers: calls the driver as plan.ts decides, and records the progress
 * in the claim and volume. Source: kubernetes-csi/external-resizer pkg/controller.
 */
import type { Client, Informer } from "../../../client/client.js";
import type { ControllerContext, ReconcileResult } from "../../../client/component/types.js";
import { errorMessage } from "../../../client/errors.js";
import { resizeState } from "../../../client/helpers/claim-resize.js";
import { isPodTerminal } from "../../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { exponentialBackoff } from "../../../client/workqueue/backoff.js";
import { quantityToNumber } from "../amount.js";
import {
  type AttributesClass,
  annotation,
  hasAnnotation,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS_BY_CLAIM,
  type Pod,
  PRE_RESIZE_CAPACITY,
  STORAGE_RESIZER_ANNOTATION,
  type StorageClass,
  splitKey,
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
  type ResizePlan,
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

interface ResizerInformers {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly pods: Informer<Pod>;
  readonly classes: Informer<StorageClass>;
  readonly attributesClasses: Informer<AttributesClass>;
}

export class Resizer {
  private readonly client: Client;
  private readonly writer: VolumeWriter;
  private readonly backoff = exponentialBackoff(RETRY_START_MS, RETRY_MAX_MS);
  /** The keys of claims whose last error was final, meaning that the driver is no longer working on the request. */
  private readonly claimsWithFinalError = new Set<string>();
  /** Delays the retries of requests that the driver rejected as infeasible. */
  private readonly infeasibleDelays: SlowSet;
  /** The keys of claims that the driver refused to expand while a pod uses them. */
  private readonly offlineOnlyClaims = new Set<string>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: ResizerInformers,
    private readonly drivers: VolumeDriverLookup,
  ) {
    this.infeasibleDelays = new SlowSet(ctx.clock);
    this.client = ctx.client.as("system:serviceaccount:kube-system:csi-resizer", "csi-resizer");
    this.writer = createWriter(this.client);
  }

  /** Forgets a claim that is gone. */
  forget(key: string): void {
    this.backoff.forget(key);
    this.claimsWithFinalError.delete(key);
    this.infeasibleDelays.end(key);
    this.offlineOnlyClaims.delete(key);
  }

  async syncClaim(key: string): Promise<ReconcileResult> {
    const { namespace, name } = splitKey(key);
    const claim = this.informers.claims.get(namespace, name);
    const volume = claim?.spec.volumeName ? this.informers.volumes.get("", claim.spec.volumeName) : undefined;
    const driver = claim && volume && resizerOf(this.drivers, claim, volume);
    if (!claim || !volume || !driver || !canExpand(driver)) return undefined;

    const hasObsoleteAnnotation = clearPreResizeCapacity(volume, claim) !== undefined;
    if (hasObsoleteAnnotation)
      await this.writer.updateVolume(volume, (current) => clearPreResizeCapacity(current, claim));
    if (!wantsExpansion(claim, volume)) return undefined;

    const delayMs = this.infeasibleDelays.remainingMs(key);
    if (resizeState(claim) === "ControllerResizeInfeasible") this.infeasibleDelays.begin(key);
    const plan = planResize(claim, volume, {
      isFinalError: this.claimsWithFinalError.has(key),
      isRetryDelayed: delayMs > 0,
    });
    if (plan.do === "nothing") return undefined;
    if (plan.do === "wait") return { requeueAfterMs: delayMs };

    const outcome = await this.resize(key, claim, volume, driver, plan);
    if (outcome === "failed") return { requeueAfterMs: this.backoff.nextDelayMs(key) };
    this.backoff.forget(key);
    return undefined;
  }

  private currentTimestamp = (): string => formatTimestamp(this.ctx.clock.now());

  /** Asks the driver to expand the claim's volume, and records the result in the volume, the claim and an Event. */
  private async resize(
    key: string,
    originalClaim: PersistentVolumeClaim,
    volume: PersistentVolume,
    driver: Expander,
    plan: ResizePlan & { do: "resize" },
  ): Promise<"succeeded" | "failed"> {
    const events = this.ctx.recorder(`external-resizer ${driver.name}`);
    const claim = await this.writer.updateClaimStatus(originalClaim, (current) =>
      markResizeStarted(current, plan, this.currentTimestamp()),
    );
    const recordEvent = (type: "Normal" | "Warning", reason: string, message: string): void =>
      events.event(withClaimGvk(claim), type, reason, message);

    if (this.offlineOnlyClaims.has(key) && this.isInUse(key)) {
      const text = `Unable to expand ${key} because CSI driver ${driver.name} only supports offline expansion and volume is currently in-use`;
      recordEvent("Warning", "VolumeResizeFailed", text);
      return "failed";
    }

    recordEvent("Normal", "Resizing", `External resizer is resizing volume ${volume.metadata.name}`);
    this.offlineOnlyClaims.delete(key);
    let expanded: ExpandResult;
    try {
      await requireSecret(this.client, volume.spec.csi?.controllerExpandSecretRef);
      expanded = await driver.expand({ volume, size: plan.size, parameters: this.parametersOf(volume) });
    } catch (error) {
      await this.recordFailure(key, claim, error);
      const text = `resize volume "${volume.metadata.name}" by resizer "${driver.name}" failed: ${errorMessage(error)}`;
      recordEvent("Warning", "VolumeResizeFailed", text);
      return "failed";
    }
    this.claimsWithFinalError.delete(key);
    this.infeasibleDelays.end(key);

    // Write the volume first. After a crash at this point, the resizer only repeats an idempotent driver call.
    await this.writer.updateVolume(volume, (current) =>
      expandedVolume(current, expanded.capacity, claimCapacity(originalClaim), expanded.needsNodeExpansion),
    );
    if (expanded.needsNodeExpansion) {
      await this.writer.updateClaimStatus(claim, (current) => markNodeResizePending(current, this.currentTimestamp()));
      recordEvent("Normal", "FileSystemResizeRequired", "Require file system resize of volume on node");
    } else {
      await this.writer.updateClaimStatus(claim, (current) => markControllerResizeDone(current, expanded.capacity));
      recordEvent("Normal", "VolumeResizeSuccessful", "Resize volume succeeded");
    }
    return "succeeded";
  }

  private async recordFailure(key: string, claim: PersistentVolumeClaim, error: unknown): Promise<void> {
    if (error instanceof DriverError && error.code === "FailedPrecondition") this.offlineOnlyClaims.add(key);
    if (!DriverError.isFinal(error)) {
      this.infeasibleDelays.end(key);
      this.claimsWithFinalError.delete(key);
      return;
    }
    this.claimsWithFinalError.add(key);
    const isInfeasible = DriverError.isInfeasible(error);
    if (!isInfeasible) this.infeasibleDelays.end(key);
    await this.writer.updateClaimStatus(claim, (current) =>
      markResizeFailed(current, errorMessage(error), isInfeasible, this.currentTimestamp()),
    );
  }

  private parametersOf = (volume: PersistentVolume): DriverParameters => ({
    ...this.informers.classes.get("", volumeClass(volume))?.parameters,
    ...this.informers.attributesClasses.get("", volume.spec.volumeAttributesClassName ?? "")?.parameters,
  });

  private isInUse = (key: string): boolean =>
    this.informers.pods.byIndex(PODS_BY_CLAIM, key).some((pod) => !isPodTerminal(pod));
}
