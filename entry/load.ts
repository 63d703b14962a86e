/** dist/bundle/load.cjs, through which all entry points load the bundle. README.md in this folder explains how. */
import { createRequire } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { runInThisContext } from "node:vm";
import { type BundleFile, openBundleFile } from "./bundle-file.js";
import { CodeCache } from "./code-cache.js";
import { type Bundle, type Chunk, instantiate } from "./instantiate.js";

// The build, which cannot import TypeScript, takes these functions from here.
export { removeTreeSync } from "../host/files/remove-tree.js";
export { renameWithRetries } from "../host/files/rename.js";
export { packArchive } from "./archive.js";

const BUNDLE_URL = new URL("./mockube.cjs", import.meta.url).href;
const BUNDLE_FILE = fileURLToPath(BUNDLE_URL);

let bundleFile: BundleFile | undefined;
let codeCache: CodeCache | undefined;
let bundle: Bundle | undefined;

function loadOnDemand(file: BundleFile, use: string): Bundle {
  const cache = new CodeCache(path.join(BUNDLE_FILE, `../${file.buildId}.cache`), file.buildId, use);
  codeCache = cache;
  const loaded = instantiate((name) => {
    const source = file.read(name);
    if (!source) return undefined;
    return name.endsWith(".json") ? JSON.parse(source.code) : cache.compile(name, source).runInThisContext();
  }, BUNDLE_URL);
  const { hooks } = loaded;
  hooks.onMilestone = (milestone) => hooks.withDefaultFlags(() => cache.record(milestone));
  return loaded;
}

function loadWholeFile(): Bundle {
  const chunks: Record<string, Chunk> = createRequire(BUNDLE_FILE)(BUNDLE_FILE);
  return instantiate((name) => chunks[name], BUNDLE_URL);
}

/**
 * Opens the bundle once, so that `import` and `require` of the package share one instance. `use` names the command or
 * the entry point.
 */
export function load(use = "library"): Bundle {
  if (bundle) return bundle;
  // Jest runs tests in a separate context with its own globals, and only its `require` loads code into that context.
  const isMainContext = runInThisContext("Object") === Object;
  bundleFile = isMainContext ? openBundleFile(BUNDLE_FILE) : undefined;
  bundle = bundleFile ? loadOnDemand(bundleFile, use) : loadWholeFile();
  return bundle;
}

export const isCodeCacheUsed = (): boolean => codeCache?.isUsed() ?? false;

export const saveCodeCache = (): void => bundle?.hooks.withDefaultFlags(() => codeCache?.saveAsBuilt());

export const chunkNames = (): string[] => [...(bundleFile?.names ?? [])];
