/** The folders in which containers save the changes of exec and attach (simulation/files/saved). */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { removeTreeSync } from "../../host/files/remove-tree.js";
import type { ContainerAttempt } from "../pod/program-state.js";
import type { Folders } from "./index.js";

/** They are in the pod's folder, so they are removed with the pod, and copied to snapshots. */
export class ChangeFolders {
  constructor(private readonly folders: Pick<Folders, "path">) {}

  pathOf({ uid, container, restartCount }: ContainerAttempt): string {
    return join(this.parentOf(uid, container), String(restartCount));
  }

  has(attempt: ContainerAttempt): boolean {
    return existsSync(this.pathOf(attempt));
  }

  /** Removes the changes of a container's earlier runs. */
  clear(uid: string, container: string): void {
    // A failure does no harm, because the new run has a folder of its own.
    unlessThrows(() => removeTreeSync(this.parentOf(uid, container)));
  }

  private parentOf(uid: string, container: string): string {
    return join(this.folders.path("pod", uid), `changes-${container}`);
  }
}
