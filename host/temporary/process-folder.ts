/** The process-wide temporary folder. It outlives individual clusters, and is removed when the process exits. */
import { runInThisContext } from "node:vm";
import { FILE_CALLS, removeEntryByEntry, removeTreeSync } from "../files/remove-tree.js";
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
const removeOnExit: (calls: typeof FILE_CALLS, folder: string) => void = runInThisContext(
  `(calls, folder) => void process.once("exit", () => (${removeEntryByEntry})(calls, folder))`,
);

export const getProcessTempFolder = (): string | undefined => processGlobals[FOLDER_KEY];

export function setProcessTempFolder(folder: string): void {
  processGlobals[FOLDER_KEY] = folder;
  removeOnExit(FILE_CALLS, folder);
}

/**
 * Removes the folder early, because a worker thread may be terminated without notice. A later write recreates the
 * folder.
 */
export function removeProcessTempFolder(): void {
  if (processGlobals[FOLDER_KEY] !== undefined) removeTreeSync(processGlobals[FOLDER_KEY]);
}
