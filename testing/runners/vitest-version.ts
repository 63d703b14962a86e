/**
 * Checks the version of Vitest. package.json accepts any, because npm enforces the range of an optional peer even in a
 * project that only wants the command, and because no other range than `*` matches every prerelease.
 */
import { createRequire } from "node:module";
import { HELPER_FILE } from "../process/package-files.js";

/** The first version with fixtures for a whole file or worker. */
const OLDEST = { major: 3, minor: 2 };

function readVersion(importer: string): string | undefined {
  try {
    return createRequire(importer)("vitest/package.json").version;
  } catch {
    // A bundled helper may be far from the package.
    return undefined;
  }
}

/** Throws if the Vitest that this file imports is too old. */
export function requireSupportedVitest(importer = HELPER_FILE): void {
  const version = readVersion(importer);
  if (version === undefined) return;
  const [major, minor] = version.split(".").map(Number);
  if (major < OLDEST.major || (major === OLDEST.major && minor < OLDEST.minor))
    throw new Error(
      `mockube/vitest needs Vitest ${OLDEST.major}.${OLDEST.minor} or later, but found ${version}. Update Vitest, or call startCluster from "mockube" in your own hooks`,
    );
}
