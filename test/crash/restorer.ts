/**
 * Restores a snapshot, and kills itself with SIGKILL in the given phase. Arguments: the built library, the state
 * folder, the phase.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { CONFIG_MAPS, FOLDERS, OPTIONS, writeState } from "./restore-state.js";

const [library, state, phase] = process.argv.slice(2);
const die = (): void => void process.kill(process.pid, "SIGKILL");

function dieOnceSwapped(): void {
  if (readFileSync(path.join(state, FOLDERS[0], "0"), "utf8") === "saved") die();
  setImmediate(dieOnceSwapped);
}

async function main(): Promise<void> {
  const { startCluster }: typeof import("../../cluster/index.js") = await import(pathToFileURL(library).href);
  const cluster = await startCluster({ ...OPTIONS, state });
  await writeState(cluster, state, "saved");
  const snapshot = await cluster.snapshot();
  await writeState(cluster, state, "later");
  await cluster.settle();
  console.log("restoring");
  if (phase === "swapped") dieOnceSwapped();
  if (phase === "committed") cluster.informers.informer(CONFIG_MAPS).handle({ delete: die });
  await cluster.restore(snapshot);
  die();
}
void main();
