/**
 * Stops a database whose data directory has lost a file, as a real server stops. The simulated servers create most files
 * at their first use, so only a record tells a lost file from one that is yet to come. A file is recorded after it has
 * been written. A crash, a clone or a directory of an earlier release can therefore only have too short a record.
 */
import { tryCall } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import { replaceFile } from "../../lib/io/write.js";

/** A name on each line. It is not hidden, so that it follows the data through `cp *` and `rm *`. */
const RECORD_FILE = "required-files.mockube";

export function readRequiredFiles({ files }: Process, folder: string): string[] {
  const path = `${folder}/${RECORD_FILE}`;
  return runUnobserved(files, () =>
    files.kind(path) === "file" && files.may(path, "read")
      ? Buffer.from(files.read(path)).toString().split("\n").filter(Boolean)
      : [],
  );
}

/** Records those of the files that exist. If the volume is full or read-only, a later start does it. */
export function requireFiles(process: Process, folder: string, names: readonly string[]): void {
  const { files } = process;
  const recorded = readRequiredFiles(process, folder);
  runUnobserved(files, () => {
    const added = names.filter((name) => !recorded.includes(name) && files.kind(`${folder}/${name}`));
    const text = [...recorded, ...added].map((name) => `${name}\n`).join("");
    if (added.length > 0) tryCall(() => replaceFile(process, `${folder}/${RECORD_FILE}`, text));
  });
}

/**
 * Prints why the server must exit, and returns true, if a recorded file is gone. `knownLosses` are the files that the
 * caller has found to be lost by other evidence.
 */
export async function refusesIncompleteData(
  process: Process,
  folder: string,
  knownLosses: readonly string[] = [],
): Promise<boolean> {
  const { files, stderr, trace } = process;
  const missing = runUnobserved(files, () =>
    readRequiredFiles(process, folder).filter((name) => !files.kind(`${folder}/${name}`)),
  );
  const names = [...new Set([...missing, ...knownLosses])];
  if (names.length === 0) return false;
  // A placeholder must not take over and become ready.
  trace?.supervisor.release();
  await stderr.write(
    `error: the data directory ${folder} has lost ${names.join(", ")}. Like a real server, mockube's simulated one does not start on incomplete data: restore the directory from a backup\n`,
  );
  return true;
}
