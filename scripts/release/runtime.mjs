// Collects what mockube needs on a machine without Node: a Node, its licence, and the native packages for its platform.
import { readFileSync } from "node:fs";
import path from "node:path";
import { lockedPackages, readFromRegistry, readInstalled } from "./native-packages.mjs";
import { readDistribution, readOwnNode } from "./node.mjs";
import { checkBinary, UnusableRuntime, wheelPlatform } from "./platform.mjs";

export const NODE = "runtime/node";
const BETTER_SQLITE = "node_modules/better-sqlite3/";

/** The binaries that a package must have. On macOS, node-pty runs a helper. */
function binariesOf(packageName, platform) {
  if (packageName === "better-sqlite3") return [`prebuilds/${platform}.node`];
  if (!packageName.startsWith("@lydell/node-pty-")) return [];
  const names = platform.startsWith("darwin") ? ["pty.node", "spawn-helper"] : ["pty.node"];
  return names.map((name) => `prebuilds/${platform}/${name}`);
}

const isSource = (name) => /^node_modules\/(@[^/]+\/)?[^/]+\/(deps|src|build)\//.test(name);

function assemble(node, packages, packageFiles) {
  const { platform } = node;
  const binaries = packages.flatMap(({ name }) =>
    binariesOf(name, platform).map((file) => `node_modules/${name}/${file}`),
  );
  // without the binaries for other platforms
  const needed = packageFiles.filter(([name]) => (name.endsWith(".node") ? binaries.includes(name) : !isSource(name)));
  const files = new Map([["runtime/LICENSE", node.license], [NODE, node.content], ...needed]);

  const requiredBuilds = [node.build];
  for (const name of binaries) {
    if (!files.has(name)) throw new UnusableRuntime(`${name} is not in its package.`);
    const build = checkBinary(name, files.get(name), platform);
    // Where glibc is too old for better-sqlite3, storage/sqlite/driver.ts falls back to this Node's own SQLite.
    if (!name.startsWith(BETTER_SQLITE)) requiredBuilds.push(build);
  }
  return { files, programs: new Set([NODE, ...binaries]), platform, wheelPlatform: wheelPlatform(requiredBuilds) };
}

/**
 * The runtime with the Node that runs this script. `files`: content by path in the package; `programs`: the paths of
 * the executable ones. Throws UnusableRuntime.
 */
export function readOwnRuntime(root) {
  const node = readOwnNode();
  const packages = lockedPackages(root, node);
  return assemble(node, packages, readInstalled(root, packages));
}

/** A runtime for each distribution of Node (see node.mjs). Tests replace `download`. Rejects with UnusableRuntime. */
export async function readRuntimes(root, distributions, download) {
  const { engines } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
  const nodes = distributions.map((distribution) => readDistribution(distribution, engines.node));
  const repeated = nodes.map((node) => node.platform).find((platform, index, all) => all.indexOf(platform) < index);
  if (repeated) throw new UnusableRuntime(`more than one --node is for ${repeated}.`);
  const runtimes = [];
  for (const node of nodes) {
    const packages = lockedPackages(root, node);
    runtimes.push(assemble(node, packages, await readFromRegistry(root, packages, download)));
  }
  return runtimes;
}
