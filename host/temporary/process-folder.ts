/** The process-wide temporary folder. It outlives individual clusters, and is removed when the process exits. */
import { rmSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { removeTreeSync } from "../files/remove-tree.js";
import { realProcess } from "../processes/real-process.js";

/**
 * The folder's path is stored on `process` under this symbol. Test runners load this module several times, and all
 * copies must use the same folder.
 */
const FOLDER_KEY = Symbol.for("mockube.lasting");
const processGlobals = realProcess as { [FOLDER_KEY]?: string };

/**
 * Registers an exit handler that removes the folder. Compiled in the main context, because a closure from this module
 * would retain everything that Jest loaded for the test file.
 */
const removeOnExit: (remove: typeof rmSync, folder: string) => void = runInThisContext(
  `(remove, folder) => void process.once("exit", () => remove(folder, { recursive: true, force: true }))`,
);

export const getProcessTempFolder = (): string | undefined => processGlobals[FOLDER_KEY];

export function setProcessTempFolder(folder: string): void {
  processGlobals[FOLDER_KEY] = folder;
  removeOnExit(rmSync, folder);
}

/**
 * Removes the folder early, because a worker thread may be terminated without notice. A later write recreates the
 * folder.
 */
export function removeProcessTempFolder(): void {
  if (processGlobals[FOLDER_KEY] !== undefined) removeTreeSync(processGlobals[FOLDER_KEY]);
}
