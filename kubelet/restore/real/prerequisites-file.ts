/** Stores a pod's prerequisites in its folder, so that forks, snapshots and restarts keep them. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parseJsonRecord } from "../../../host/files/json-record.js";
import { replaceFileSync } from "../../../host/files/replace-file.js";
import type { Folders } from "../../folders/index.js";
import type { Prerequisites } from "./order.js";

const FILE = "prerequisites.json";

/** Undefined if the pod has no record, or a power failure has damaged it. */
export function readPrerequisites(folders: Folders, uid: string): Prerequisites | undefined {
  const record = parseJsonRecord(folders.read(folders.path("pod", uid), FILE) ?? "");
  return (
    record && new Map(Object.entries(record).map(([name, state]) => [name, state === "listening" ? state : "ready"]))
  );
}

export function writePrerequisites(folders: Folders, uid: string, prerequisites: Prerequisites): void {
  const folder = folders.path("pod", uid);
  try {
    mkdirSync(folder, { recursive: true });
    replaceFileSync(join(folder, FILE), JSON.stringify(Object.fromEntries(prerequisites)));
  } catch {
    // A pod must start on a full disk. Its prerequisites are then estimated.
  }
}
