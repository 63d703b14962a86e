// Writes the type declarations of the library. `node scripts/types.mjs FOLDER` adds them to a build that was created
// without them.
import { execFile } from "node:child_process";
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { bundleDeclarations } from "./declarations.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/** The helpers for test runners, by name. They import the library like its users do. */
export const runners = readdirSync(path.join(root, "testing/runners"))
  .map((file) => /^(vitest|jest|mocha|node-test|register|explore)\.ts$/.exec(file)?.[1])
  .filter(Boolean);
/** The path of the library, relative to them. */
const library = (extension) => `../cluster/index${extension}`;

/**
 * Writes one declaration file for each module. The types are not checked, because `npm run typecheck` does that, and it
 * takes three times as long.
 */
export async function emitDeclarations(folder) {
  const tsc = path.join(root, "node_modules/typescript/bin/tsc");
  const project = path.join(root, "scripts/tsconfig.build.json");
  await promisify(execFile)(process.execPath, [tsc, "-p", project, "--outDir", folder], { cwd: root });
}

export async function writeTypes(outdir) {
  const tempFolder = mkdtempSync(path.join(os.tmpdir(), "mockube-types-"));
  try {
    await emitDeclarations(tempFolder);
    const text = bundleDeclarations(path.join(tempFolder, "cluster/index.d.ts"));
    for (const file of ["index.d.ts", "index.d.cts"]) writeFileSync(path.join(outdir, "cluster", file), text);
    for (const type of [".d.ts", ".d.cts"])
      copyFileSync(
        path.join(tempFolder, "testing/explore/types.d.ts"),
        path.join(outdir, `runners/explore-types${type}`),
      );
    for (const name of [...runners, "per-test", "failure-report"]) {
      const declarations = readFileSync(path.join(tempFolder, `testing/runners/${name}.d.ts`), "utf8");
      for (const [type, extension] of [
        [".d.ts", ".js"],
        [".d.cts", ".cjs"],
      ])
        writeFileSync(
          path.join(outdir, "runners", name + type),
          declarations
            .replaceAll('"mockube"', JSON.stringify(library(extension)))
            .replaceAll("../explore/types.js", `./explore-types${extension}`)
            .replace(/(?<="\.\/(?:per-test|failure-report))\.js/g, extension),
        );
    }
  } finally {
    await rm(tempFolder, { recursive: true, force: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await writeTypes(path.resolve(process.argv[2]));
