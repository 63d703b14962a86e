/** Whether the data of a database outlives its container. */
import { isWithin } from "../../api/machinery/paths.js";
import { runUnobserved } from "../files/observer.js";
import type { Process } from "../program.js";
import { tryCall } from "../shell/complain.js";

export function isOnVolume({ files }: Process, folder: string): boolean {
  const real = runUnobserved(files, () => tryCall(() => files.real(folder))) ?? folder;
  return files.mounts().some(({ path }) => path !== "/" && isWithin(real, path));
}

/** Lets a fork or a snapshot name the database if it leaves data behind. */
export function reportDataFolder(process: Process, folder: string, hasData: () => boolean): void {
  const reports = process.trace?.supervisor.options.knowledge.servers;
  if (reports && !isOnVolume(process, folder)) reports.hasDataOutsideVolumes = hasData;
}
