// Reads the packages with native code, in the versions of the lock file, from node_modules or from the registry.
// Their files are pairs of a path and its content, with paths that begin with node_modules/.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { unpackTar } from "modern-tar";
import { UnusableRuntime } from "./platform.mjs";

const readJson = (file) => JSON.parse(readFileSync(file, "utf8"));

/** The lock file's entries, with their names, for what a Node for this platform loads. */
export function lockedPackages(root, { platform }) {
  const { packages } = readJson(path.join(root, "package-lock.json"));
  // The dependency of better-sqlite3 is needed only to compile it.
  return ["@lydell/node-pty", `@lydell/node-pty-${platform}`, "better-sqlite3"].map((name) => {
    const folder = `node_modules/${name}`;
    if (!packages[folder]?.integrity) throw new UnusableRuntime(`package-lock.json has no checksum of ${name}.`);
    return { ...packages[folder], name, folder };
  });
}

/** Reads packages that `npm ci` has verified and installed. This needs no network. */
export function readInstalled(root, packages) {
  return packages.flatMap(({ name, version, folder }) => {
    const at = (file) => path.join(root, folder, file);
    if (!existsSync(at("package.json")) || readJson(at("package.json")).version !== version)
      throw new UnusableRuntime(
        `${name} ${version} is not installed. Run \`npm ci\` with this Node, ${process.version}.`,
      );
    return readdirSync(at("."), { recursive: true })
      .filter((file) => !file.startsWith("node_modules/") && statSync(at(file)).isFile())
      .map((file) => [`node_modules/${name}/${file}`, readFileSync(at(file))]);
  });
}

/** Returns the packages' tarballs. npm downloads them, so that the user's registry, proxy and cache apply. */
function downloadWithNpm(root, packages) {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-native-"));
  try {
    const specs = packages.map(({ name, version }) => `${name}@${version}`);
    const args = ["pack", "--ignore-scripts", "--loglevel=error", "--pack-destination", folder, ...specs];
    const { status, stderr, error } = spawnSync("npm", args, { cwd: root, encoding: "utf8" });
    if (status !== 0)
      throw new UnusableRuntime(`npm cannot download ${specs.join(", ")}:\n${error?.message ?? stderr.trim()}`);
    const fileName = ({ name, version }) => `${name.replace("@", "").replace("/", "-")}-${version}.tgz`;
    return packages.map((entry) => readFileSync(path.join(folder, fileName(entry))));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Downloads packages for any platform, and verifies them against the lock file. */
export async function readFromRegistry(root, packages, download = downloadWithNpm) {
  const files = [];
  for (const [index, tarball] of download(root, packages).entries()) {
    const { name, version, integrity } = packages[index];
    const actual = `sha512-${createHash("sha512").update(tarball).digest("base64")}`;
    if (actual !== integrity)
      throw new UnusableRuntime(
        `the download of ${name}@${version} has the checksum ${actual}, but package-lock.json has ${integrity}.`,
      );
    for (const { header, data } of await unpackTar(gunzipSync(tarball), { strip: 1 }))
      if (header.type === "file") files.push([`node_modules/${name}/${header.name}`, Buffer.from(data ?? [])]);
  }
  return files;
}
