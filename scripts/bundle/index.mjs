// @ts-check
// Builds the sections of dist/bundle/mockube.cjs, which entry/README.md describes.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { toAscii, toFactory } from "./chunk.mjs";
import { DEFERRED_MODULES, LARGE_JSON_FILES, OPTIONAL_PACKAGES } from "./split-points.mjs";

/** The modules that entry/instantiate.ts asks for. */
const ENTRY_MODULES = [
  "cli/main.ts",
  "cluster/index.ts",
  "cluster/loader-hooks.ts",
  "cluster/worker/main.ts",
  "server/replica/main.ts",
];

/** @param {string} file */
const withoutExtension = (file) => file.replace(/\.[jt]s$/, "");

/**
 * All chunks are in one folder, so that each has only one specifier.
 * @param {string} file
 */
const chunkName = (file) => withoutExtension(file).replaceAll("/", "-");

/**
 * Leaves the imports of split points to the loader.
 * @param {string} root
 * @returns {import("esbuild").Plugin}
 */
function splitPoints(root) {
  const specifiers = new Map();
  for (const name of DEFERRED_MODULES.map(withoutExtension)) specifiers.set(name, `defer:./${chunkName(name)}.js`);
  for (const name of OPTIONAL_PACKAGES) specifiers.set(name, `./${chunkName(name)}.js`);
  for (const name of LARGE_JSON_FILES) specifiers.set(name, `./${chunkName(name)}`);
  // The filter only saves calls from esbuild's process.
  const filter = new RegExp(`(^|/)(${[...specifiers.keys()].map((name) => path.basename(name)).join("|")})(\\.js)?$`);
  return {
    name: "split-points",
    setup: ({ onResolve }) =>
      onResolve({ filter }, ({ path: imported, resolveDir, kind }) => {
        if (kind === "entry-point" || kind === "dynamic-import") return undefined;
        const name = imported.startsWith(".") ? path.relative(root, path.join(resolveDir, imported)) : imported;
        const specifier = specifiers.get(withoutExtension(name).replaceAll(path.sep, "/"));
        return specifier && { path: specifier, external: true };
      }),
  };
}

/**
 * Gives each chunk the heading that entry/bundle-file.ts checks.
 * @param {[name: string, code: string][]} chunks
 */
function toSections(chunks) {
  const buildId = createHash("sha256").update(JSON.stringify(chunks)).digest("hex").slice(0, 16);
  const sections = new Map([["build", Buffer.from(`// ${buildId}\n`)]]);
  // The first two lines of the file are the index and the build.
  let line = 3;
  for (const [name, code] of chunks) {
    const text = `exports["${name}"] = // ${buildId} ${line}\n${code}\n`;
    sections.set(name, Buffer.from(text));
    line += text.split("\n").length - 1;
  }
  return sections;
}

/**
 * @param {string} root
 * @param {import("esbuild").BuildOptions} options
 * @param {(options: import("esbuild").BuildOptions) => Promise<import("esbuild").BuildResult>} build
 */
export async function bundleProduct(root, { lineLimit, plugins = [], ...options }, build) {
  const entries = [...ENTRY_MODULES, ...DEFERRED_MODULES, ...OPTIONAL_PACKAGES];
  const { outputFiles = [] } = await build({
    ...options,
    entryPoints: entries.map((file) => ({ in: file, out: chunkName(file) })),
    format: "esm",
    splitting: true,
    chunkNames: "[hash]",
    write: false,
    plugins: [...plugins, splitPoints(root)],
  });

  const format = { target: options.target, minifyWhitespace: true, lineLimit };
  /** @type {[name: string, code: string][]} */
  const chunks = await Promise.all(
    outputFiles.map(async (file) => [`./${path.basename(file.path)}`, await toFactory(file.text, format)]),
  );
  for (const file of LARGE_JSON_FILES)
    chunks.push([
      `./${chunkName(file)}`,
      toAscii(JSON.stringify(JSON.parse(readFileSync(path.join(root, file), "utf8")))),
    ]);
  return toSections(chunks);
}
