/** Whether the data of a database outlives its container, and whether it has room. */
import { isWithin } from "../../api/machinery/paths.js";
import type { SystemError } from "../errors.js";
import { runUnobserved } from "../files/observer.js";
import { findFileSystem } from "../files/space.js";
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

/** A file with any content takes a block of the file system. */
const BLOCK_BYTES = 4096;

/**
 * Whether a file that the real server writes at every start would not fit. The simulated servers do not store those
 * files. The refusal becomes the cause of the exit once the server has logged it.
 */
export function lacksRoomFor({ files, trace }: Process, target: string): boolean {
  const fileSystem = findFileSystem(files, target);
  if (!fileSystem || fileSystem.readOnly || fileSystem.size - fileSystem.used >= BLOCK_BYTES) return false;
  trace?.onWriteRefused({ target, isCertain: fileSystem.path !== "/" });
  return true;
}

/** Describes a running server's attempt to store its data, for the record of failed operations. */
export function describeSave({ files }: Process, folder: string, failure: SystemError | undefined) {
  const { code, message: error } = failure ?? {};
  const fileSystem = code === "ENOSPC" ? findFileSystem(files, folder) : undefined;
  const room = fileSystem && { capacity: fileSystem.size, freeBytes: fileSystem.size - fileSystem.used };
  return { kind: "save", target: folder, error, code, ...room } as const;
}
