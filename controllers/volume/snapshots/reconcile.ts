/**
 * The snapshot controller, which binds VolumeSnapshots to VolumeSnapshotContents. Each sync performs one action, chosen
 * by plan.ts.
 */

import { PERSISTENT_VOLUME_CLAIMS, type PersistentVolumeClaim, splitKey } from "../../../client/api.js";
import type { Client, Informer, ResourceClient } from "../../../client/client.js";
import type { EventRecorder } from "../../../client/component/types.js";
import type { ControllerContext, ReconcileResult } from "../../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { DecisionNotes } from "../../../client/explanations/journal.js";
import { say, verbatim } from "../../../client/explanations/phrase.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import type { PlannedEvent } from "../../runtime/planned-event.js";
import { modifyIfSameUid } from "../../runtime/writes.js";
import { hasFinalizer, type VolumeInformers, withFinalizer, withoutFinalizer } from "../api.js";
import { CLAIMS_BY_SOURCE, sourceKey } from "../provisioner/source.js";
import {
  BEING_DELETED_ANNOTATION,
  CLAIM_AS_SOURCE_PROTECTION,
  SNAPSHOT_CONTENTS,
  SNAPSHOT_GROUP,
  SNAPSHOTS,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
} from "./api.js";
import { planSnapshot, type SnapshotAction, type SnapshotPlanInput } from "./plan.js";

export interface SnapshotInformers extends Pick<VolumeInformers, "claims" | "volumes"> {
  readonly snapshots: Informer<VolumeSnapshot>;
  readonly contents: Informer<VolumeSnapshotContent>;
  readonly classes: Informer<VolumeSnapshotClass>;
}

export const SNAPSHOTS_BY_CLAIM = "snapshot.claim";

export class SnapshotBinder {
  private readonly events: EventRecorder;
  private readonly client: Client;
  private readonly snapshots: ResourceClient<VolumeSnapshot>;
  private readonly contents: ResourceClient<VolumeSnapshotContent>;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: SnapshotInformers,
    private readonly notes: DecisionNotes,
  ) {
    this.client = ctx.client.as("system:serviceaccount:kube-system:snapshot-controller", "snapshot-controller");
    this.snapshots = this.client.resource(SNAPSHOTS);
    this.contents = this.client.resource(SNAPSHOT_CONTENTS);
    this.events = ctx.recorder("snapshot-controller");
  }

  async sync(key: string): Promise<ReconcileResult> {
    const { namespace, name } = splitKey(key);
    const snapshot = this.informers.snapshots.get(namespace, name);
    const action = snapshot && planSnapshot(snapshot, this.planInput(snapshot));
    const failureMessage = action?.do === "fail" || action?.do === "wait" ? action.event.message : undefined;
    this.recordExplanation(key, failureMessage);
    if (!snapshot || !action || action.do === "nothing") return undefined;

    await this.applyAction(snapshot, action).catch(ignoreErrors(isNotFound));
    // Throwing makes the queue retry with backoff.
    if (failureMessage !== undefined) throw new Error(failureMessage);
    // A change to a claim's finalizers does not enqueue the snapshot, so requeue it here.
    return action.do === "protect-claim" || action.do === "release-claim" ? { requeueAfterMs: 0 } : undefined;
  }

  /** Records for `mockube why` what blocks a snapshot, or clears that record if nothing does. */
  private recordExplanation(key: string, failureMessage: string | undefined): void {
    if (failureMessage === undefined) {
      this.notes.record(key);
      return;
    }
    const { namespace, name } = splitKey(key);
    const about = { kind: "VolumeSnapshot", namespace, name };
    this.notes.record(key, [{ about, state: say`is not done`, because: verbatim(failureMessage) }]);
  }

  private planInput({ metadata: { namespace, name } }: VolumeSnapshot): SnapshotPlanInput {
    const { claims, volumes, snapshots, contents, classes } = this.informers;
    return {
      claim: (claim) => claims.get(namespace ?? "", claim),
      volume: (volume) => volumes.get("", volume),
      content: (content) => (content === "" ? undefined : contents.get("", content)),
      classes: () => classes.list(),
      hasPendingSnapshot: (claim) =>
        snapshots
          .byIndex(SNAPSHOTS_BY_CLAIM, `${namespace}/${claim}`)
          .some(({ metadata, status }) => !status?.readyToUse && !metadata.deletionTimestamp),
      isBeingRestored: () =>
        claims.byIndex(CLAIMS_BY_SOURCE, sourceKey("VolumeSnapshot", `${namespace}/${name}`)).length > 0,
    };
  }

  private recordEvent(snapshot: VolumeSnapshot, { type, reason, message }: PlannedEvent): void {
    this.events.event(
      { ...snapshot, apiVersion: `${SNAPSHOT_GROUP}/v1`, kind: "VolumeSnapshot" },
      type,
      reason,
      message,
    );
  }

  private async applyAction(snapshot: VolumeSnapshot, action: SnapshotAction): Promise<unknown> {
    switch (action.do) {
      case "nothing":
        return;
      case "wait":
        return this.recordEvent(snapshot, action.event);
      case "fail":
        return this.recordFailure(snapshot, action.event, action.keepsReadiness);
      case "set-class":
        return modifyIfSameUid(this.snapshots, snapshot, (current) => ({
          ...current,
          spec: { ...current.spec, volumeSnapshotClassName: action.className },
        }));
      case "set-finalizers":
        return modifyIfSameUid(this.snapshots, snapshot, (current) => ({
          ...current,
          metadata: { ...current.metadata, finalizers: [...action.finalizers] },
        }));
      case "protect-claim":
      case "release-claim":
        return this.setClaimProtection(action.claim, action.do === "protect-claim");
      case "create-content":
        await this.contents.create("", action.content);
        return this.recordEvent(snapshot, {
          type: "Normal",
          reason: "CreatingSnapshot",
          message: `Waiting for a snapshot ${snapshot.metadata.namespace}/${snapshot.metadata.name} to be created by the CSI driver.`,
        });
      case "bind-content":
        return modifyIfSameUid(this.contents, action.content, (current) => boundContent(current, snapshot));
      case "mark-content":
        return modifyIfSameUid(this.contents, action.content, ({ metadata, ...current }) => ({
          ...current,
          metadata: { ...metadata, annotations: { ...metadata.annotations, [BEING_DELETED_ANNOTATION]: "yes" } },
        }));
      case "delete-content":
        return this.contents.delete("", action.content.metadata.name ?? "", {
          preconditions: { uid: action.content.metadata.uid },
        });
      case "set-status":
        for (const event of action.events) this.recordEvent(snapshot, event);
        return modifyIfSameUid(
          this.snapshots,
          snapshot,
          (current) => ({ ...current, status: action.status }),
          "status",
        );
    }
  }

  /** Records an error, unless the status already has it. Source: updateSnapshotErrorStatusWithEvent. */
  private async recordFailure(snapshot: VolumeSnapshot, event: PlannedEvent, keepsReadiness: boolean): Promise<void> {
    if (snapshot.status?.error?.message === event.message) return;
    const error = { time: formatTimestamp(this.ctx.clock.now()), message: event.message };
    const status = { ...snapshot.status, error, ...(!keepsReadiness && { readyToUse: false }) };
    await modifyIfSameUid(this.snapshots, snapshot, (current) => ({ ...current, status }), "status");
    this.recordEvent(snapshot, event);
  }

  private setClaimProtection(claim: PersistentVolumeClaim, isProtected: boolean): Promise<unknown> {
    const change = isProtected ? withFinalizer : withoutFinalizer;
    return modifyIfSameUid(this.client.resource<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS), claim, (current) =>
      hasFinalizer(current, CLAIM_AS_SOURCE_PROTECTION) === isProtected
        ? undefined
        : change(current, CLAIM_AS_SOURCE_PROTECTION),
    );
  }
}

/**
 * Returns a copy of the VolumeSnapshotContent, with the snapshot's UID and class filled in. Source:
 * checkandBindSnapshotContent.
 */
const boundContent = (
  content: VolumeSnapshotContent,
  { metadata: { uid }, spec }: VolumeSnapshot,
): VolumeSnapshotContent => ({
  ...content,
  spec: {
    ...content.spec,
    volumeSnapshotRef: { ...content.spec.volumeSnapshotRef, uid },
    ...(spec.volumeSnapshotClassName !== undefined && { volumeSnapshotClassName: spec.volumeSnapshotClassName }),
  },
});
