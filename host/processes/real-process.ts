import { runInThisContext } from "node:vm";

/**
 * The real `process` object. Jest gives tests a copy, which has no exit event, and whose environment changes do not
 * reach child processes.
 */
export const realProcess = runInThisContext("process") as NodeJS.Process;
