/** The csi-snapshotter sidecar of all drivers: creates, looks up and deletes snapshots on the storage system. */
import { quote } from "../../../api/machinery/field.js";
import type { ResourceClient } from "../../../client/client.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../../client/errors.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { modifyIfSameUid } from "../../runtime/writes.js";
import { withFinalizer, withoutFinalizer } from "../api.js";
import type { SnapshotStorage, TakenSnapshot, VolumeDriverLookup } from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { CONTENT_PROTECTION_FINALIZER, SNAPSHOT_CONTENTS, SNAPSHOT_GROUP, type VolumeSnapshotContent } from "./api.js";
import { type ContentAction, clearedStatus, failureEvent, planContentStep, readyStatus } from "./content-plan.js";
import type { SnapshotInformers } from "./reconcile.js";

export class Snapshotter {
  private readonly contents: ResourceClient<VolumeSnapshotContent>;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly informers: SnapshotInformers,
    private readonly drivers: VolumeDriverLookup,
  ) {
    this.contents = ctx.client
      .as("system:serviceaccount:kube-system:csi-snapshotter", "csi-snapshotter")
      .resource(SNAPSHOT_CONTENTS);
  }

  async sync(name: string): Promise<void> {
    const content = this.informers.contents.get("", name);
    if (!content) return;
    const { driver, volumeSnapshotClassName: className } = content.spec;
    const storage = this.drivers(driver)?.snapshots;
    const snapshotClass = className === undefined ? undefined : this.informers.classes.get("", className);
    const action = planContentStep(content, { hasDriver: storage !== undefined, snapshotClass });
    if (action.do === "nothing") return;

    try {
      await this.applyAction(content, action, storage);
    } catch (error) {
      if (isNotFound(error)) return;
      if (action.do === "delete") this.recordWarning(content, "SnapshotDeleteError", "Failed to delete snapshot");
      else await this.recordFailure(content, errorMessage(error));
      throw error;
    }
  }

  private async applyAction(
    content: VolumeSnapshotContent,
    action: ContentAction,
    storage: SnapshotStorage | undefined,
  ): Promise<void> {
    switch (action.do) {
      case "protect":
        await modifyIfSameUid(this.contents, content, (current) =>
          withFinalizer(current, CONTENT_PROTECTION_FINALIZER),
        );
        return;
      case "release":
        await modifyIfSameUid(this.contents, content, (current) =>
          withoutFinalizer(current, CONTENT_PROTECTION_FINALIZER),
        );
        return;
      case "fail":
        throw new Error(action.error);
      case "take": {
        const taken = await this.takeSnapshot(content, action.volumeHandle, action.parameters, storage);
        if (taken) await this.markReady(content, taken);
        return;
      }
      case "find": {
        const found = await storage?.find(action.snapshotHandle);
        if (found) return this.markReady(content, found);
        const message = `can not find snapshot for snapshotID ${action.snapshotHandle}`;
        throw new Error(`failed to list snapshot for content ${content.metadata.name}: ${quote(message)}`);
      }
      case "delete":
        await storage?.delete(action.snapshotHandle);
        await modifyIfSameUid(
          this.contents,
          content,
          (current) => ({ ...current, status: clearedStatus(current.status) }),
          "status",
        );
    }
  }

  private async takeSnapshot(
    { spec }: VolumeSnapshotContent,
    volumeHandle: string,
    parameters: Readonly<Record<string, string>>,
    storage: SnapshotStorage | undefined,
  ): Promise<TakenSnapshot | undefined> {
    try {
      const volume = this.informers.volumes
        .list()
        .find(({ spec: { csi } }) => csi?.driver === spec.driver && csi.volumeHandle === volumeHandle);
      if (!volume) throw new DriverError("NotFound", `volume ${quote(volumeHandle)} does not exist`);
      return await storage?.take({
        name: `snapshot-${spec.volumeSnapshotRef.uid}`,
        volume,
        parameters,
        now: this.ctx.clock.now(),
      });
    } catch (error) {
      throw new Error(`failed to take snapshot of the volume ${volumeHandle}: ${quote(errorMessage(error))}`);
    }
  }

  private async markReady(content: VolumeSnapshotContent, taken: TakenSnapshot): Promise<void> {
    await modifyIfSameUid(this.contents, content, (current) => ({ ...current, status: readyStatus(taken) }), "status");
  }

  /** Records an error, unless the status already has it. Source: updateContentErrorStatusWithEvent. */
  private async recordFailure(content: VolumeSnapshotContent, error: string): Promise<void> {
    const { reason, message } = failureEvent(content, error);
    if (content.status?.error?.message === message) return;
    const status = {
      ...content.status,
      readyToUse: false,
      error: { time: formatTimestamp(this.ctx.clock.now()), message },
    };
    await modifyIfSameUid(this.contents, content, (current) => ({ ...current, status }), "status").catch(
      ignoreErrors(isNotFound),
    );
    this.recordWarning(content, reason, message);
  }

  private recordWarning(content: VolumeSnapshotContent, reason: string, message: string): void {
    const involvedObject = { ...content, apiVersion: `${SNAPSHOT_GROUP}/v1`, kind: "VolumeSnapshotContent" };
    this.ctx.recorder(`csi-snapshotter ${content.spec.driver}`).event(involvedObject, "Warning", reason, message);
  }
}
