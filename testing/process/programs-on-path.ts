import path from "node:path";
import { listPrograms } from "../../runtimes/common/tools.js";

/** Lists the programs of this name on the user's PATH, in order. As in a shell, a folder may be relative. */
export function programsOnPath(name: string): string[] {
  const folders = process.env.PATH?.split(path.delimiter) ?? [];
  return folders.flatMap((folder) =>
    // Windows allows quotes around a folder.
    process.platform === "win32"
      ? listPrograms(`${name}.exe`, [path.resolve(folder.replaceAll('"', ""))])
      : listPrograms(name, [path.resolve(folder)]),
  );
}
