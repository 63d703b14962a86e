// Checks whether dist/ is newer than its sources. npm runs `prepare` whenever a package is installed in a project that
// uses this clone, and a build takes half a minute.
import { lstatSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";

/** Written at the end of a build. The code that V8 compiled for dist/ only fits one version of Node. */
const STAMP = "node-version";
/** The sources of dist/. Other files are ignored, because users run examples in a clone and leave files there. */
export const MADE_OF = [
  ...[
    "api",
    "cli",
    "client",
    "cluster",
    "containers",
    "controllers",
    "dns",
    "entry",
    "kubelet",
    "labs",
    "proto",
    "scripts",
    "server",
    "storage",
    "testing",
    "ui",
  ],
  ...["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"],
];

export const stamp = (dist) => writeFileSync(path.join(dist, STAMP), process.version);

/** The time of the last change, including that of a folder from which a file was deleted. */
function lastModified(file) {
  // lstat, because editors leave links without a target
  const stats = lstatSync(file);
  const childTimes = stats.isDirectory() ? readdirSync(file).map((name) => lastModified(path.join(file, name))) : [];
  return Math.max(stats.mtimeMs, ...childTimes);
}

export function isCurrent(root) {
  const file = path.join(root, "dist", STAMP);
  try {
    if (readFileSync(file, "utf8") !== process.version) return false;
  } catch {
    return false;
  }
  const { mtimeMs } = statSync(file);
  return readdirSync(root).every((name) => !MADE_OF.includes(name) || lastModified(path.join(root, name)) < mtimeMs);
}
