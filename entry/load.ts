/**
 * Loads the bundle with V8's code cache, which scripts/code-cache.mjs records at build time. The cache halves the CPU
 * time of a start. If it is missing or was made by another version of V8, the bundle is compiled as usual.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { runInThisContext, Script } from "node:vm";
import type { Bundle } from "./bundle.js";
import { type BundleFactory, instantiate } from "./instantiate.js";

const BUNDLE_URL = new URL("./mockube.cjs", import.meta.url).href;
const BUNDLE_FILE = fileURLToPath(BUNDLE_URL);
const CACHE_FILE = `${BUNDLE_FILE}.cache`;
/**
 * The bundle's file name in stack traces. V8 stores it in the code cache, so it must not be a path on the build
 * machine.
 */
const NAME_IN_STACKS = "node_modules/mockube/dist/bundle/mockube.cjs";

let script: Script | undefined;
let bundle: Bundle | undefined;

function loadFactory(): BundleFactory {
  // Under Jest, use `require` instead. Jest runs tests in a separate context with its own globals, and only its
  // `require` loads code into that context.
  const isInSeparateContext = runInThisContext("Object") !== Object;
  if (isInSeparateContext) return createRequire(BUNDLE_FILE)(BUNDLE_FILE);

  script = new Script(readFileSync(BUNDLE_FILE).toString(), {
    filename: NAME_IN_STACKS,
    cachedData: existsSync(CACHE_FILE) ? readFileSync(CACHE_FILE) : undefined,
  });
  return script.runInThisContext();
}

/** Evaluates the bundle once, so that `import` and `require` of the package share one instance. */
export function load(): Bundle {
  bundle ??= instantiate(loadFactory(), BUNDLE_URL);
  return bundle;
}

export const isCodeCacheUsed = (): boolean => script?.cachedDataRejected === false;

/** Saves the code of all functions that have run so far. */
export function saveCodeCache(): void {
  if (script) writeFileSync(CACHE_FILE, script.createCachedData());
}
