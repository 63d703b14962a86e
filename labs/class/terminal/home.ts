/** The home folder of a learner: the files of the lab, and a kubeconfig. */
import { cp, mkdir, rename, rm, stat } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "../../../cluster/state/atomic-write.js";

interface NewHome {
  /** The folder on this machine. */
  readonly folder: string;
  /** The folder with the files of the lab. */
  readonly files: string;
  readonly kubeconfig: string;
}

/** Makes the folder once: what the learner has changed or removed there stays so. */
export async function makeHome({ folder, files, kubeconfig }: NewHome): Promise<void> {
  if (await stat(folder).catch(() => undefined)) return;
  // under its name only when it is complete
  const begun = `${folder}.new`;
  await rm(begun, { recursive: true, force: true });
  await mkdir(path.dirname(begun), { recursive: true });
  if (await stat(files).catch(() => undefined)) await cp(files, begun, { recursive: true });
  await mkdir(path.join(begun, ".kube", "tmp"), { recursive: true });
  await writeFileAtomic(path.join(begun, ".kube", "config"), kubeconfig);
  await rename(begun, folder);
}
