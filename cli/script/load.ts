import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { runInThisContext, Script } from "node:vm";
import { compiled, withUsualInlining } from "./inlining.js";
import { FOLDER } from "./name.js";
import type { ScriptParts } from "./parts.js";

/** The script is a CommonJS module that also gets `import()` for the user's modules, because scripts have none. */
type ScriptFunction = (
  ...given: [
    exports: object,
    require: NodeJS.Require,
    module: { readonly exports: object },
    file: string,
    folder: string,
    load: (url: string) => Promise<unknown>,
  ]
) => void;

/**
 * The built script, with the code that V8 compiled at build time (`FILE.cache`): compiling is a third of a start otherwise. Another version of V8 rejects the
 * cache (`cachedDataRejected`) and compiles. The script is ASCII, as esbuild writes it.
 */
export function compileScript(file: string): Script {
  let cachedData: Buffer | undefined;
  try {
    cachedData = readFileSync(`${file}.cache`);
  } catch {
    // without the cache, a start only takes longer
  }
  const text = readFileSync(file, "latin1");
  const source = `(function(exports,require,module,__filename,__dirname,__import){${text}\n})`;
  return withUsualInlining(() => new Script(source, { filename: FOLDER + path.basename(file), cachedData }));
}

/** Runs a script of the package, and returns what it exports. */
export function run<Exports>(file: string): Exports {
  const require = createRequire(file);
  // Test runners may give their tests other globals. Their `require` runs modules with those.
  if (runInThisContext("Object") !== Object) return require(file);
  const script = compileScript(file);
  compiled.mockubeScripts?.set(file, script);
  const module = { exports: {} };
  (script.runInThisContext() as ScriptFunction)(module.exports, require, module, file, path.dirname(file), (url) => import(url));
  return module.exports as Exports;
}

const beside = (url: string, name: string): string => fileURLToPath(new URL(`../cli/${name}`, url));

/** Runs the command from the small script, which contains no cluster. */
export const runLight = (url: string): object => run(beside(url, "light.cjs"));

let loaded: ScriptParts | undefined;

/** Runs the script of the package once. `url`: of a file in a folder next to the script's. */
export function load(url: string): ScriptParts {
  loaded ??= run<ScriptParts>(beside(url, "mockube.cjs"));
  return loaded;
}
