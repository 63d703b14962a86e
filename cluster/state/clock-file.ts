import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { ignoreMissing } from "../../host/files/missing.js";
import { writeFileAtomic } from "./atomic-write.js";

/** Stores the time of a manually advanced clock, so that the cluster's time does not go backwards after a restart. */
export interface ClockFile {
  /** Returns the saved time in epoch milliseconds, or undefined if the clock was never advanced. */
  read(): Promise<number | undefined>;
  /** How far the clock was ahead of the machine's when the file was written. */
  readOffsetMs(): Promise<number | undefined>;
  write(now: number): Promise<void>;
}

export function clockFile(folder: string): ClockFile {
  const file = path.join(folder, "clock");
  const read = async (): Promise<number | undefined> => {
    const text = await readFile(file, "utf8").catch(ignoreMissing);
    if (text === undefined) return undefined;
    const now = Date.parse(text.trim());
    if (Number.isNaN(now))
      throw new Error(
        `${file} is damaged: expected a timestamp, found ${JSON.stringify(text.slice(0, 40))}. Write the cluster's time into it, as in ${new Date().toISOString()}, or delete it`,
      );
    return now;
  };
  return {
    read,
    async readOffsetMs() {
      const now = await read();
      return now === undefined ? undefined : now - (await stat(file)).mtimeMs;
    },
    write: (now) => writeFileAtomic(file, `${new Date(now).toISOString()}\n`),
  };
}
