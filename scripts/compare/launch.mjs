// @ts-check
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/**
 * Bundles a comparison's TypeScript sources, and runs them.
 * @param {URL} main
 */
export async function launchComparison(main) {
  // Inside node_modules, the bundle can import the installed packages.
  const bundle = new URL(`../../node_modules/.cache/compare-${process.pid}.mjs`, import.meta.url);
  await build({
    entryPoints: [fileURLToPath(main)],
    outfile: fileURLToPath(bundle),
    bundle: true,
    packages: "external",
    format: "esm",
    platform: "node",
  });
  process.on("exit", () => rmSync(bundle));
  await import(bundle.href);
}
