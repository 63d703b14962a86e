/** Whether the data of a database outlives its container, and whether it has room. */
import { posix } from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { type SystemError, tryCall, WriteError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import type { MountInfo } from "../../files/node.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";

export function isOnVolume({ files }: Process, folder: string): boolean {
  const real = runUnobserved(files, () => tryCall(() => files.real(folder))) ?? folder;
  return files.mounts().some(({ path }) => path !== "/" && isWithin(real, path));
}

/** Lets a fork or a snapshot take the files of a database along if they are on no volume. */
export function reportDataFolder(process: Process, folder: string, hasData: () => boolean): void {
  const reports = process.trace?.supervisor.options.knowledge.servers;
  if (reports && !isOnVolume(process, folder)) reports.hasDataOutsideVolumes = hasData;
}

/** Returns the file system that holds a folder, which need not exist. */
function findFileSystem(files: ProcessFiles, folder: string): MountInfo | undefined {
  const real = runUnobserved(files, () => tryCall(() => files.real(folder))) ?? posix.resolve(files.folder, folder);
  return files
    .mounts()
    .filter((mount) => mount.path === "/" || isWithin(real, mount.path))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);
}

/** A file with any content takes a block of the file system. */
const BLOCK_BYTES = 4096;

/**
 * Whether a file that the real server writes at every start would not fit. The simulated servers do not store those
 * files. The refusal becomes the cause of the exit once the server has logged it.
 */
export function lacksRoomFor({ files, trace }: Process, target: string): boolean {
  const fileSystem = findFileSystem(files, posix.dirname(target));
  if (!fileSystem || fileSystem.readOnly || fileSystem.size - fileSystem.used >= BLOCK_BYTES) return false;
  trace?.onWriteRefused({ target, capacity: fileSystem.size, isCertain: fileSystem.path !== "/" });
  return true;
}

/** Describes a running server's attempt to store its data, for the record of failed operations. */
export function describeSave({ files }: Process, folder: string, failure: SystemError | undefined) {
  const { code, message: error } = failure ?? {};
  const isAtCapacity = failure instanceof WriteError && failure.file.capacity !== undefined;
  const fileSystem = isAtCapacity ? findFileSystem(files, folder) : undefined;
  const room = fileSystem && { capacity: fileSystem.size, freeBytes: fileSystem.size - fileSystem.used };
  return { kind: "save", target: folder, error, code, ...room } as const;
}
