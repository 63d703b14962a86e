import { readFile } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "./atomic-write.js";

/** How often the cluster has restarted with the `seed` option. Other clusters have no such file. */
export const RESTART_COUNT_FILE = "seeded-restarts";

/** Returns the number of this restart, or undefined if it cannot be recorded, as on a full disk. */
export async function countRestart(folder: string): Promise<number | undefined> {
  const file = path.join(folder, RESTART_COUNT_FILE);
  const text = await readFile(file, "utf8").catch(({ code }: NodeJS.ErrnoException) => (code === "ENOENT" ? "0" : ""));
  const count = Number.parseInt(text, 10) + 1;
  if (Number.isNaN(count)) return undefined;
  return writeFileAtomic(file, `${count}\n`).then(
    () => count,
    () => undefined,
  );
}
