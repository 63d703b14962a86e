/** A state folder remembers its version of Kubernetes. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { findRelease, KUBERNETES_VERSIONS, type KubernetesVersion, releaseOf } from "../../api/kinds/releases/index.js";

/** The version of a folder without the file. It must not change when a newer version is added. */
const UNRECORDED_VERSION = "1.36";

const versionFilePath = (folder: string): string => path.join(folder, "kubernetes-version");

/**
 * Returns the Kubernetes version to start with. Throws on a downgrade, because stored objects may have newer fields.
 */
export function resolveKubernetesVersion(folder: string | undefined, requested: string | undefined): KubernetesVersion {
  const { version } = releaseOf(requested);
  if (folder === undefined || !existsSync(path.join(folder, "store.db"))) return version;
  const stored = readVersionFile(folder);
  if (requested === undefined) return stored;
  if (KUBERNETES_VERSIONS.indexOf(version) >= KUBERNETES_VERSIONS.indexOf(stored)) return version;
  throw new Error(
    `the cluster in ${folder} is Kubernetes ${stored} and cannot be downgraded to ${version}. For a new cluster, use another folder (--state)`,
  );
}

/**
 * Reads the recorded version. Throws if it is unsupported, because falling back would upgrade or downgrade the cluster.
 */
function readVersionFile(folder: string): KubernetesVersion {
  const file = versionFilePath(folder);
  // a power cut may have left the file empty, or full of zeros
  const text = (existsSync(file) && readFileSync(file, "utf8").replaceAll("\0", "").trim()) || UNRECORDED_VERSION;
  const release = findRelease(text);
  if (release) return release.version;
  throw new Error(
    `the cluster in ${folder} is Kubernetes ${text}, which this mockube does not support. Use the mockube that wrote it, or another folder (--state)`,
  );
}

export function writeVersionFile(folder: string, version: KubernetesVersion): void {
  if (version === UNRECORDED_VERSION) rmSync(versionFilePath(folder), { force: true });
  else {
    writeFileSync(`${versionFilePath(folder)}.new`, `${version}\n`);
    renameSync(`${versionFilePath(folder)}.new`, versionFilePath(folder));
  }
}
