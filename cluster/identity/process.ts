import { runInThisContext } from "node:vm";

/**
 * The real process object. Jest gives tests a copy: changes to its environment do not reach the programs that they
 * start, and it has no exit event.
 */
export const realProcess = runInThisContext("process") as NodeJS.Process;
