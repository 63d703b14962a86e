// Checks whether dist/ is newer than its sources. npm runs `prepare` whenever a package is installed in a project that
// uses this clone, and a build takes half a minute.
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";

/**
 * Written at the end of a build, with Node's version and the commit. The code that V8 compiled for dist/ only fits one
 * version of Node, and `mockube version` shows the commit.
 */
const STAMP = "node-version";
/** The sources of dist/. Other files are ignored, because users run examples in a clone and leave files there. */
export const MADE_OF = [
  ...[
    "api",
    "cli",
    "client",
    "cluster",
    "containers",
    "simulation",
    "controllers",
    "diagnosis",
    "dns",
    "entry",
    "kubelet",
    "labs",
    "proto",
    "host",
    "runtimes",
    "scripts",
    "server",
    "storage",
    "testing",
    "ui",
  ],
  ...["package.json", "package-lock.json", "tsconfig.json"],
  // the text of `mockube help`
  "docs/storage-recipes.md",
];

/** The commit that is checked out in `root`, with `-dirty` if tracked files differ from it. Undefined without Git. */
export function commitOf(root) {
  // Git would otherwise find the repository of a project that contains a copy of these sources
  if (!existsSync(path.join(root, ".git"))) return undefined;
  const args = ["describe", "--always", "--dirty", "--abbrev=12", "--exclude=*"];
  const { status, stdout } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

const stampText = (commit = "") => `${process.version} ${commit}`;
export const stamp = (dist, commit) => writeFileSync(path.join(dist, STAMP), stampText(commit));

/** The time of the last change, including that of a folder from which a file was deleted. */
function lastModified(file) {
  // lstat, because editors leave links without a target
  const stats = lstatSync(file);
  const childTimes = stats.isDirectory() ? readdirSync(file).map((name) => lastModified(path.join(file, name))) : [];
  return Math.max(stats.mtimeMs, ...childTimes);
}

function hasCurrentStamp(root, text) {
  const commit = commitOf(root);
  // Git refuses to read another user's repository. The times of the files then have to decide.
  const isCommitUnknown = commit === undefined && existsSync(path.join(root, ".git"));
  return isCommitUnknown ? text.startsWith(stampText()) : text === stampText(commit);
}

export function isCurrent(root) {
  const file = path.join(root, "dist", STAMP);
  try {
    if (!hasCurrentStamp(root, readFileSync(file, "utf8"))) return false;
  } catch {
    return false;
  }
  const { mtimeMs } = statSync(file);
  const sources = MADE_OF.map((name) => path.join(root, name)).filter((source) => existsSync(source));
  return sources.every((source) => lastModified(source) < mtimeMs);
}
