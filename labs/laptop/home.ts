/** The home folder of a learner: the files of the lab, and a kubeconfig. */
import { cp, mkdir, rm, stat } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { renameWithRetries } from "../../host/files/rename.js";
import { isStrayFile } from "../definition/format.js";

interface NewHome {
  /** The folder on this machine. */
  readonly folder: string;
  /** The folder with the files of the lab. */
  readonly labFilesFolder: string;
  readonly kubeconfig: string;
}

/** Creates a learner's home folder. An existing folder is left alone, to keep the learner's changes. */
export async function makeHome({ folder, labFilesFolder, kubeconfig }: NewHome): Promise<void> {
  if (await stat(folder).catch(() => undefined)) return;
  // Build the folder under another name and then rename it, so that a partial home is never visible.
  const staging = `${folder}.new`;
  await rm(staging, { recursive: true, force: true });
  await mkdir(path.dirname(staging), { recursive: true });
  if (await stat(labFilesFolder).catch(() => undefined))
    await cp(labFilesFolder, staging, { recursive: true, filter: (file) => !isStrayFile(file) });
  await mkdir(path.join(staging, ".kube", "tmp"), { recursive: true });
  await writeFileAtomic(path.join(staging, ".kube", "config"), kubeconfig);
  renameWithRetries(staging, folder);
}
