// Writes the generated parts of docs/differences.md. The code that makes the tables is TypeScript, so esbuild bundles
// it in memory first.
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));
process.chdir(root);
const { outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: ["scripts/api-coverage/main.ts"],
  bundle: true,
  write: false,
  format: "esm",
  platform: "node",
});
await import(`data:text/javascript;base64,${Buffer.from(outputFiles[0].text).toString("base64")}`);
