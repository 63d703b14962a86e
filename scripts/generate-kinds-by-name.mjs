// Writes cluster/arguments/kinds-by-name.ts: the types of the built-in kinds by the names that kubectl accepts. The
// registry is TypeScript, so esbuild bundles it first.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("..", import.meta.url));
process.chdir(root);
const { outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: ["scripts/facts/kinds-by-name.ts"],
  bundle: true,
  write: false,
  format: "esm",
  platform: "node",
  define: { "import.meta.url": JSON.stringify(new URL("../api/kinds/schema/index.ts", import.meta.url).href) },
});
const { renderKindsByName } = await import(
  `data:text/javascript;base64,${Buffer.from(outputFiles[0].text).toString("base64")}`
);
writeFileSync("cluster/arguments/kinds-by-name.ts", renderKindsByName());
