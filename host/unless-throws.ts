/** For operations whose failure needs no report, because the caller can do without their result. */
import { readdirSync } from "node:fs";

export function unlessThrows<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}

/** Returns the names of a folder's entries, or none if it cannot be read. */
export const readableEntries = (folder: string): string[] => unlessThrows(() => readdirSync(folder)) ?? [];
