import { posix } from "node:path";
import type { Handle, ProcessFiles } from "../../files/files.js";
import { open } from "../../kernel/open.js";
import type { Process, ProgramOutput } from "../../kernel/program.js";

/** Writes a program's final output, and returns the given exit code. */
export async function writeAndReturn(output: ProgramOutput, text: string | Uint8Array, code = 0): Promise<number> {
  await output.write(text);
  return code;
}

/** Adds to a log file, which may be a link to standard output. Throws SystemError. */
export async function appendToLogFile(process: Process, path: string, text: string): Promise<void> {
  const log = open(process, path, { write: true, append: true, create: true });
  log.retain();
  try {
    await process.until(new Promise((resolve) => log.sink?.write(Buffer.from(text), resolve)));
  } finally {
    log.release();
  }
}

/** Lists the paths of a folder's non-hidden entries. Returns an empty list if the folder cannot be read. */
export function listFiles(files: ProcessFiles, folder: string): string[] {
  if (files.kind(folder) !== "directory" || !files.may(folder, "read")) return [];
  const visibleNames = files.names(folder).filter((name) => !name.startsWith("."));
  return visibleNames.map((name) => `${folder}/${name}`);
}

/** Creates a folder and its missing parents, like `mkdir -p`. */
export function makeFolders(files: ProcessFiles, path: string, mode = 0o755): void {
  let currentPath = "";
  for (const name of path.split("/").filter(Boolean)) {
    currentPath += `/${name}`;
    if (files.kind(currentPath) === undefined) files.makeFolder(currentPath, mode);
  }
}

/** Replaces a file atomically. Throws SystemError. */
export function replaceFile(
  { files, pid }: Process,
  path: string,
  content: string | Uint8Array,
  temporary = `${path}.tmp-${pid}`,
): void {
  try {
    files.write(temporary, content, { mode: 0o644 });
    files.flush(temporary);
    files.rename(temporary, path);
    files.flush(posix.dirname(path));
  } catch (error) {
    // Remove the partial temporary file, which would otherwise keep using space on a full disk.
    if (files.kind(temporary)) files.remove(temporary);
    throw error;
  }
}

/**
 * Creates a data directory, and fills it with files and empty folders. If that fails, the new entries are removed, so
 * that the next start begins again. Source: PostgreSQL's initdb.c, cleanup_directories_atexit.
 */
export function initializeFolder(files: ProcessFiles, folder: string, mode: number, fill: () => void): void {
  makeFolders(files, folder, mode);
  const oldNames = new Set(files.names(folder));
  try {
    fill();
  } catch (error) {
    for (const name of files.names(folder).filter((entry) => !oldNames.has(entry))) {
      const path = `${folder}/${name}`;
      if (files.kind(path) === "directory") files.removeFolder(path);
      else files.remove(path);
    }
    throw error;
  }
}

/** Appends all of a record or none of it, because a partial record makes later ones unreadable. Throws SystemError. */
export function appendRecord(log: Handle, record: Uint8Array): void {
  const { size } = log.stat();
  try {
    log.write(record);
  } catch (error) {
    log.truncate(size);
    throw error;
  }
}
