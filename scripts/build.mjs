// Builds dist/: bundles made with esbuild, and the type declarations of the library. Code that is imported late stays in separate chunks, so that a start reads
// only what it needs.
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build as bundle } from "esbuild";
import { tellBundled } from "./bundled.mjs";
import { stamp } from "./current.mjs";
import { library, runners, writeTypes } from "./types.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const at = (path) => `${root}${path}`;
const option = (name, fallback) => (process.argv.includes(name) ? process.argv[process.argv.indexOf(name) + 1] : fallback);
const target = option("--outdir", at("dist"));
// a mockube that runs meanwhile can still load the old files
const outdir = `${target}.new`;
rmSync(outdir, { recursive: true, force: true });
const metafiles = [];
/** Puts the structs into kinds/schema/index.ts, each as JSON text by its name. esbuild would repeat a defined object in every module. */
const withFacts = {
  name: "with-facts",
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]kinds[\\/]schema[\\/]index\.ts$/ }, ({ path }) => {
      const { structs } = JSON.parse(readFileSync(at("kinds/schema/facts.json"), "utf8"));
      const facts = Object.fromEntries(Object.entries(structs).map(([name, struct]) => [name, JSON.stringify(struct)]));
      return { loader: "ts", contents: `const MOCKUBE_FACTS = () => (${JSON.stringify(facts)});\n${readFileSync(path, "utf8")}` };
    });
  },
};
const build = async (options) => metafiles.push((await bundle({ ...options, plugins: [withFacts, ...(options.plugins ?? [])], metafile: true })).metafile);
const EXTERNAL = ["better-sqlite3", "libsql", "@lydell/node-pty"];
const common = {
  absWorkingDir: root,
  outdir,
  bundle: true,
  platform: "node",
  target: "node20",
  // prefers ES modules, because unused code can be removed from them
  mainFields: ["module", "main"],
  // native code cannot be bundled
  external: [...EXTERNAL, "playwright-core"],
  define: {
    MOCKUBE_IS_BUILT: "true",
  },
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: process.argv.includes("--sourcemap"),
  legalComments: "none",
  logLevel: "warning",
  // Node prints the source line of an uncaught error, so lines must be short
  lineLimit: 160,
};
const SHARED = at("cli/script/shared");
/** The modules that shared.ts exports. */
const inShared = [...readFileSync(`${SHARED}.ts`, "utf8").matchAll(/from "(.+)\.js"/g)].map(([, file]) => join(SHARED, "..", file));
/** A plugin that leaves these modules out of a bundle and imports them from `path`, relative to the bundle. */
const apart = (modules, path) => ({
  name: "apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\..*\.js$/ }, (asked) => (modules.includes(join(asked.resolveDir, asked.path.slice(0, -3))) ? { path, external: true } : undefined)),
});
await build({
  ...common,
  entryPoints: {
    "envtest/apiserver": "cli/envtest/apiserver.ts",
    "envtest/etcd": "cli/envtest/etcd.ts",
    "cluster/index": "cli/script/library.ts",
    "cluster/thread": "cli/script/thread.ts",
    "cluster/replica": "cli/script/replica.ts",
    // for users' bundlers
    "cluster/bundle": "cluster/index.ts",
    "bench/main": "bench/main.ts",
    "bench/ceiling": "bench/ceiling.ts",
  },
  splitting: true,
  format: "esm",
  chunkNames: "chunks/[name]-[hash]",
  // bundled CommonJS packages load Node's own modules with require
  banner: { js: 'import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url);' },
  plugins: [apart([SHARED], "../cli/shared.cjs")],
});
const commonJS = {
  ...common,
  format: "cjs",
  outExtension: { ".js": ".cjs" },
  define: { ...common.define, "import.meta.url": "__moduleUrl" },
  // without the prefix node:, so that an old Node gets as far as the message about its version
  banner: { js: 'const __moduleUrl = require("url").pathToFileURL(__filename).href;' },
};
await build({ ...commonJS, entryPoints: { "cli/shared": "cli/script/shared.ts" } });
// an old Node must be able to parse this file, which reports the required version
await build({
  ...commonJS,
  target: "node12.22",
  entryPoints: { "cli/main": "cli/script/command.ts" },
  outExtension: { ".js": ".js" },
  external: ["../envtest/*"],
});
writeFileSync(`${outdir}/cli/package.json`, '{ "type": "commonjs" }\n');
/** Leaves out what mockube never uses: HTTP/2 of fastify and dns2, and what fastify has for schemas and for the versions of plugins. */
const withoutUnused = {
  name: "without-unused",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:http2|semver|@fastify\/(ajv|fast-json-stringify)-compiler)$/ }, ({ path, importer }) =>
      /[\\/](fastify|dns2)[\\/]/.test(importer) ? { path, namespace: "empty" } : undefined,
    );
    onLoad({ filter: /^/, namespace: "empty" }, () => ({ contents: "" }));
  },
};
/** The simulated programs are loaded with the first pod. */
const withLatePrograms = {
  name: "with-late-programs",
  setup: ({ onResolve }) => onResolve({ filter: /\/programs\/runtime\.js$/ }, () => ({ path: at("cli/script/programs.ts") })),
};
// the command and the library are one script, because V8's compiled code can be kept for a script (cli/script)
await build({
  ...commonJS,
  entryPoints: { "cli/mockube": "cli/script/parts.ts" },
  supported: { "dynamic-import": false },
  plugins: [apart(inShared, "./shared.cjs"), withoutUnused, withLatePrograms],
});
await build({
  ...commonJS,
  entryPoints: { "cli/programs": "programs/runtime.ts" },
  supported: { "dynamic-import": false },
  plugins: [apart(inShared, "./shared.cjs")],
});
// commands that run no cluster; if one does need it, it loads the other script
await build({
  ...commonJS,
  entryPoints: { "cli/light": "cli/main.ts" },
  supported: { "dynamic-import": false },
  plugins: [
    apart([at("cluster/index")], "../cluster/bundle.cjs"),
    // `mockube nodes` runs from the other script (cli/script/command.ts)
    apart([at("cluster/nodes/index")], "./mockube.cjs"),
    apart(inShared, "./shared.cjs"),
  ],
});
await build({ ...commonJS, entryPoints: { "cluster/index": "cli/script/library.ts" }, plugins: [apart([SHARED], "../cli/shared.cjs")] });
/** esbuild leaves other characters than ASCII in regular expressions, but the scripts are read as latin1 (cli/script/load.ts). */
const escaped = (text) => text.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
for (const script of ["mockube", "programs", "light"]) {
  const file = `${outdir}/cli/${script}.cjs`;
  const text = escaped(readFileSync(file, "utf8"));
  // esbuild gives each module's function the name of its file. V8 makes a hidden class for each name, which takes a twentieth of a start.
  writeFileSync(file, text.replace(/\b(__esm|__commonJS)\(\s*\{\s*"[^"]+"\(/g, "$1({load("));
}
// for users' bundlers, which treat the script like any module
writeFileSync(`${outdir}/cluster/bundle.cjs`, 'module.exports = require("../cli/mockube.cjs").library();\n');
// helpers for test runners: they import the library next to them, and the user's test runner
for (const [format, extension, folder, path] of [
  ["esm", ".js", "runners", library(".js")],
  ["cjs", ".cjs", "runners", library(".cjs")],
  ["esm", ".js", "runners/bundle", "../../cluster/bundle.js"],
  ["cjs", ".cjs", "runners/bundle", "../../cluster/bundle.cjs"],
]) {
  await build({
    ...(format === "cjs" ? commonJS : common),
    entryPoints: Object.fromEntries(runners.map((name) => [`${folder}/${name}`, `cluster/runners/${name}.ts`])),
    format,
    outExtension: { ".js": extension },
    external: ["vitest", "@jest/globals"],
    plugins: [{ name: "library", setup: ({ onResolve }) => onResolve({ filter: /^mockube$/ }, () => ({ path, external: true })) }],
  });
}
// the page for browsers
await build({
  absWorkingDir: root,
  outdir: `${outdir}/ui`,
  entryPoints: { page: "ui/main.ts", style: "ui/style.css" },
  bundle: true,
  // so that the terminal is loaded only for a lab
  splitting: true,
  chunkNames: "[name]-[hash]",
  jsx: "automatic",
  jsxImportSource: "preact",
  minify: true,
  format: "esm",
  target: "es2022",
  legalComments: "none",
  logLevel: "warning",
});
copyFileSync(at("ui/index.html"), `${outdir}/ui/index.html`);
tellBundled(metafiles, { root, outdir, beside: EXTERNAL });
copyFileSync(at("kinds/schema/descriptions.json"), `${outdir}/descriptions.json`);
chmodSync(`${outdir}/cli/main.js`, 0o755);
// runs in parallel with the start of a cluster below, which mostly waits
const types = process.argv.includes("--no-types") ? undefined : writeTypes(outdir);
try {
  execFileSync(process.execPath, [at("scripts/codecache.mjs"), `${outdir}/cli/main.js`], { stdio: "inherit", cwd: root });
} catch {
  // no cluster can start here, because there is no loopback or no SQLite
  console.warn("only a part of the compiled code was kept: starts will take longer");
}
if (types) {
  await types;
  stamp(outdir);
}
rmSync(target, { recursive: true, force: true });
renameSync(outdir, target);
