import { accessSync, constants } from "node:fs";
import path from "node:path";

/** The path of the first of these programs on the PATH. */
export function findProgram(...names: readonly string[]): string | undefined {
  for (const name of names)
    for (const folder of (process.env.PATH ?? "").split(path.delimiter)) {
      try {
        const file = path.join(folder, name);
        accessSync(file, constants.X_OK);
        return file;
      } catch {}
    }
  return undefined;
}
