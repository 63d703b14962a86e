import path from "node:path";
import { findProgram } from "../../runtimes/host/tools.js";

/** Lists the programs of this name on the user's PATH, in order. As in a shell, a folder may be relative. */
export function programsOnPath(name: string): string[] {
  const folders = process.env.PATH?.split(path.delimiter) ?? [];
  return folders.flatMap((folder) => findProgram(name, path.resolve(folder)) ?? []);
}
