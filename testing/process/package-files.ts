/** Finds files from the helper's own, which is in dist/runners unless the user has bundled it. */
import path from "node:path";
import { fileURLToPath } from "node:url";

/** A bundler that outputs CommonJS leaves `import.meta` empty. */
export const HELPER_FILE = import.meta.url ? fileURLToPath(import.meta.url) : __filename;

/** Avoids `new URL(…, import.meta.url)`, which Vite turns into a web address in an environment such as happy-dom. */
export const threadScript = (name: string): string => path.join(HELPER_FILE, "../../cluster", name);
