/** Finds the default state folder of a lab. Each folder records which lab it belongs to, and none is ever moved. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { ConfigMap } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { mockubeHome } from "../../host/named-clusters.js";
import { findByReference, isBuiltIn, type Lab, LESSONS } from "../definition/format.js";
import { identityOf, isAtSamePlace, type LabIdentity, resembles } from "../definition/identity.js";
import { PROGRESS_KEY, stepProgressOf } from "./progress.js";

const OWNER_FILE = "lab.json";
/** A copy of the progress that the cluster stores, for the list of labs. */
export const PROGRESS_FILE = "progress.json";

export const labsFolder = (): string => path.join(mockubeHome(), "labs");

const allFolders = (): string[] =>
  existsSync(labsFolder())
    ? readdirSync(labsFolder())
        .sort()
        .map((name) => path.join(labsFolder(), name))
    : [];

function ownerOf(folder: string): LabIdentity | undefined {
  const owner: LabIdentity | undefined = unlessThrows(() =>
    JSON.parse(readFileSync(path.join(folder, OWNER_FILE), "utf8")),
  );
  return typeof owner?.reference === "string" ? owner : undefined;
}

export async function saveOwner(folder: string, owner: LabIdentity): Promise<void> {
  const text = JSON.stringify(owner);
  if (text !== JSON.stringify(ownerOf(folder))) await writeFileAtomic(path.join(folder, OWNER_FILE), text);
}

/** Returns the folder with the lab's work, or else the first free one of NAME, NAME.2 and so on. */
export function stateFolder(lab: Lab): string {
  const hasBuiltInName = !isBuiltIn(lab) && existsSync(path.join(LESSONS, lab.name));
  const first = path.join(labsFolder(), hasBuiltInName ? `${lab.name}.own` : lab.name);
  const candidates = [first, ...allFolders().filter((folder) => path.basename(folder).startsWith(lab.name))];
  const owned = candidates.flatMap((folder) => {
    const owner = ownerOf(folder);
    return owner ? { folder, owner } : [];
  });
  const found =
    owned.find(({ owner }) => isAtSamePlace(owner, lab)) ??
    // A copy is another lab for as long as its original exists.
    owned.find(({ owner }) => resembles(owner, lab) && !existsSync(path.join(owner.reference, "lab.yaml")));
  if (found) return found.folder;
  let free = first;
  for (let number = 2; ownerOf(free); number++) free = `${first}.${number}`;
  return free;
}

async function copyFromStore(folder: string): Promise<void> {
  const { openStore } = await import("../../storage/index.js");
  const store = openStore({ file: path.join(folder, "store.db") });
  try {
    const progress: Pick<ConfigMap, "data"> = JSON.parse(store.get(PROGRESS_KEY)?.bytes.toString() ?? "{}");
    const reference = progress.data?.lab;
    if (reference === undefined) return;
    await writeFileAtomic(path.join(folder, PROGRESS_FILE), JSON.stringify(stepProgressOf(progress)));
    if (!ownerOf(folder))
      await saveOwner(folder, await findByReference(reference).then(identityOf, () => ({ reference })));
  } finally {
    await store.close();
  }
}

/** Writes the owner and the progress to each folder that has either of them only in its cluster. */
export async function recordMissingOwners(): Promise<void> {
  for (const folder of allFolders()) {
    const isComplete = ownerOf(folder) !== undefined && existsSync(path.join(folder, PROGRESS_FILE));
    // A store that is locked or damaged is reported when its lab starts.
    if (!isComplete && existsSync(path.join(folder, "store.db"))) await copyFromStore(folder).catch(() => {});
  }
}
