/** Keeps a simulated database off a real one's data, beside which it would serve an empty database. */

import { DATABASES } from "../../../containers/databases/index.js";
import type { Process } from "../../kernel/program.js";
import { REAL_DATA_ADVICE } from "../../kernel/unsimulated.js";

const REAL_FILES = DATABASES.flatMap(({ realFiles }) => realFiles);

/** Prints why the server must exit, and returns true, if the folder has a real server's data. */
export async function refusesRealData({ files, stderr, trace }: Process, folder: string): Promise<boolean> {
  const names = files.kind(folder) === "directory" && files.may(folder, "read") ? files.names(folder) : [];
  const found = REAL_FILES.find((name) => names.includes(name.split("/")[0]) && files.kind(`${folder}/${name}`));
  if (!found) return false;
  // A placeholder must not take over and become ready.
  trace?.supervisor.release();
  await stderr.write(
    `error: ${folder} has the data of a real server (${found}), which mockube's simulated one cannot read: ${REAL_DATA_ADVICE}\n`,
  );
  return true;
}
