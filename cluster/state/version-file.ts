/** A state folder remembers its version of Kubernetes. A folder without this file has the newest one. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { KUBERNETES_VERSIONS, type KubernetesVersion, NEWEST, releaseOf } from "../../api/kinds/releases/index.js";

const versionFilePath = (folder: string): string => path.join(folder, "kubernetes-version");

/**
 * The version that a cluster starts with. Throws if that would be older than the one in its folder: objects may have
 * fields that it does not know.
 */
export function resolveKubernetesVersion(folder: string | undefined, wanted: string | undefined): KubernetesVersion {
  const { version } = releaseOf(wanted);
  if (folder === undefined || !existsSync(path.join(folder, "store.db"))) return version;
  const kept = releaseOf(
    existsSync(versionFilePath(folder)) ? readFileSync(versionFilePath(folder), "utf8").trim() : undefined,
  ).version;
  if (wanted === undefined) return kept;
  if (KUBERNETES_VERSIONS.indexOf(version) >= KUBERNETES_VERSIONS.indexOf(kept)) return version;
  throw new Error(
    `the cluster in ${folder} is Kubernetes ${kept} and cannot be downgraded to ${version}. For a new cluster, use another folder (--state)`,
  );
}

export function writeVersionFile(folder: string, version: KubernetesVersion): void {
  if (version === NEWEST.version) rmSync(versionFilePath(folder), { force: true });
  else {
    writeFileSync(`${versionFilePath(folder)}.new`, `${version}\n`);
    renameSync(`${versionFilePath(folder)}.new`, versionFilePath(folder));
  }
}
