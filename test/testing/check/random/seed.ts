/** Writes the two revisions of a seed, and runs `check` on them. */
import path from "node:path";
import { checkPaths } from "../../../../testing/check/index.js";
import type { PathReport } from "../../../../testing/check/record.js";
import type { Upgrade } from "./changes.js";
import { writeApp } from "./render.js";
import type { Folders } from "./truth.js";

export function writeUpgrade({ old, current }: Upgrade, parent: string): Folders {
  const inParent = (name: string): string => path.join(parent, name);
  const folders = { old: inParent("old"), current: inParent("new"), scratch: inParent("scratch") };
  writeApp(old, folders.old);
  writeApp(current, folders.current);
  return folders;
}

/** Does what `mockube check NEW --against OLD` does without other flags, but saves the start of a process. */
export function runCheck({ old, current }: Folders): Promise<PathReport[]> {
  return checkPaths([current], {
    against: old,
    valuesFiles: [],
    helmFlags: [],
    timeoutMs: 600_000,
    minUptimeMs: 3000,
    cluster: {},
    failsOn: () => false,
    onProgress: () => {},
  });
}
