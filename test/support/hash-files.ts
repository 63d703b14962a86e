import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";

/** The digest of every file below a folder, to show that nothing was changed, added or removed. */
export const hashFiles = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => {
      const file = path.join(folder, name);
      return [name, statSync(file).isFile() ? createHash("sha256").update(readFileSync(file)).digest("hex") : "folder"];
    }),
  );
