// Compares a simulated Redis server with a real one; see README.md. esbuild bundles the TypeScript sources first.
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

// Inside node_modules, the bundle can import the installed packages.
const bundle = new URL(`../../node_modules/.cache/redis-compare-${process.pid}.mjs`, import.meta.url);
await build({
  entryPoints: [fileURLToPath(new URL("main.ts", import.meta.url))],
  outfile: fileURLToPath(bundle),
  bundle: true,
  packages: "external",
  format: "esm",
  platform: "node",
});
process.on("exit", () => rmSync(bundle));
await import(bundle.href);
