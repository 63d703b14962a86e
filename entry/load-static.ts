/**
 * Replaces load.ts when a user bundles mockube into their own program. Bundlers select it through the "module"
 * condition in package.json. They can follow its static import, but not the file read in load.ts.
 */

import { pathToFileURL } from "node:url";
import { type Bundle, instantiate } from "./instantiate.js";
// @ts-expect-error the build resolves this import to dist/bundle/mockube.cjs
import chunks from "./mockube.cjs";

// Fall back to `__filename`, because a bundler that outputs CommonJS leaves `import.meta` empty.
export const load = (): Bundle =>
  instantiate((name) => chunks[name], import.meta.url ?? pathToFileURL(__filename).href);
