// Runs the native packages, and says which SQLite mockube has chosen on this machine.
import { build } from "esbuild";

const { outputFiles } = await build({
  entryPoints: ["storage/index.ts"],
  bundle: true,
  platform: "node",
  format: "esm",
  write: false,
  define: { "import.meta.url": JSON.stringify(import.meta.url) },
});
const { sqliteDriverName } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
console.log(`SQLite: ${sqliteDriverName()}`);
