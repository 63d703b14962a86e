import { createRequire } from "node:module";
import type { Bundle } from "./bundle.js";

/**
 * The export of dist/bundle/mockube.cjs: scripts/build.mjs wraps the bundled code in this function. The code takes its
 * environment as arguments because a `vm.Script` has no `import()`, and a user's ESM bundle has no `require`.
 */
export type BundleFactory = (
  module: { exports: object },
  require: NodeJS.Require,
  moduleUrl: string,
  importModule: (url: string) => Promise<unknown>,
) => void;

/** Evaluates the bundle. `url` becomes its `import.meta.url`. */
export function instantiate(factory: BundleFactory, url: string): Bundle {
  const module = { exports: {} };
  factory(module, createRequire(url), url, (specifier) => import(specifier));
  return module.exports as Bundle;
}
