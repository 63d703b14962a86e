/**
 * Saves the cluster of a failed test. The helpers of all languages ask for that test's report, so the report does it.
 */
import { existsSync, mkdirSync } from "node:fs";
import path from "node:path";
import { commandLine } from "../../../client/explanations/commands.js";
import { removeTree } from "../../../host/files/remove-tree.js";
import { mockubeHome } from "../../../host/named-clusters.js";
import type { ControlPlane } from "../../plane/types.js";
import { TEST_LOGS_FOLDER } from "./local-programs.js";
import { MAX_COPIES, removeOldCopies } from "./old-copies.js";
import { type KeptConfigs, saveAsStateFolder } from "./state-folder.js";

const COPIES_PER_PROCESS = 3;

/** Only this process uses these names, so the folders themselves count its copies. */
function nextFolder(parent: string): string | undefined {
  const started = new Date(performance.timeOrigin).toISOString().replace(/\D/g, "");
  return Array.from({ length: COPIES_PER_PROCESS }, (_, i) =>
    path.join(parent, `${started.slice(0, 8)}-${started.slice(8)}-${process.pid}-${i + 1}`),
  ).find((folder) => !existsSync(folder));
}

async function save(plane: ControlPlane): Promise<KeptConfigs> {
  const parent = path.join(mockubeHome(), "failed-tests");
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  const hasRoom = await removeOldCopies(parent);
  const folder = nextFolder(parent);
  if (!folder) throw new Error(`only those of the first ${COPIES_PER_PROCESS} failed tests are`);
  if (!hasRoom) throw new Error(`${parent} has ${MAX_COPIES} recent copies. Delete some of them`);
  mkdirSync(folder, { mode: 0o700 });
  return saveAsStateFolder(plane, folder).catch(async (error) => {
    await removeTree(folder);
    throw error;
  });
}

function describeOpening({ plain, withPrograms }: KeptConfigs): string {
  const open = (file: string): string => commandLine("mockube", "up", "--config", file);
  const logs = path.join(path.dirname(plain), TEST_LOGS_FOLDER);
  return [
    withPrograms && `To open this test's cluster and start its local programs again, run: ${open(withPrograms)}`,
    `To open ${withPrograms ? "it without them" : "this test's cluster"}, run: ${open(plain)}`,
    existsSync(logs) && `The logs of its local programs are in ${logs}`,
  ]
    .filter(Boolean)
    .join("\n");
}

/** Returns the text for the report. It never rejects, because the test has its own error. */
export const keepFailedCluster = (plane: ControlPlane): Promise<string> =>
  save(plane).then(describeOpening, (error: Error) => `This test's cluster was not saved: ${error.message}`);
