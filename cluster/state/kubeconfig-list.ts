/** Remembers the kubeconfigs that a cluster was added to, so that deleting the cluster can remove it from them. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "./atomic-write.js";

export const KUBECONFIG_LIST = "kubeconfig-paths.json";

/** Returns the recorded kubeconfig paths, or an empty array if the list is missing or damaged. */
export async function rememberedKubeconfigs(folder: string): Promise<readonly string[]> {
  try {
    const files: unknown[] = JSON.parse(await readFile(path.join(folder, KUBECONFIG_LIST), "utf8"));
    return files.filter((file) => typeof file === "string");
  } catch {
    return [];
  }
}

/** Adds files to the list. The state folder's own kubeconfig needs no entry. */
export async function rememberKubeconfigs(folder: string, files: readonly string[]): Promise<void> {
  const externalFiles = files.filter((file) => file !== path.join(folder, "kubeconfig"));
  if (externalFiles.length === 0) return;
  const recorded = await rememberedKubeconfigs(folder);
  const added = externalFiles.filter((file) => !recorded.includes(file));
  if (added.length > 0)
    await writeFileAtomic(path.join(folder, KUBECONFIG_LIST), `${JSON.stringify([...recorded, ...added])}\n`);
}
