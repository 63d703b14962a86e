import { fsync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { promisify } from "node:util";
import { removeFileSync } from "./remove-tree.js";
import { renameWithRetries } from "./rename.js";

interface ReplaceFileOptions {
  readonly mode?: number;
  /** Whether to flush the content first. Without it, a power failure can leave the file empty. */
  readonly flush?: boolean;
  /** A path in the same folder. Set it if several processes write the file, or if `FILE.new` could be a user's. */
  readonly temporary?: string;
}

/** Replaces a file or link, so that a reader sees either the old or the new content. A failure leaves the old one. */
export function replaceFileSync(
  file: string,
  content: string | Uint8Array,
  { mode = 0o666, flush = false, temporary = `${file}.new` }: ReplaceFileOptions = {},
): void {
  // A crash may have left the temporary file, and `mode` applies only to a new one.
  removeFileSync(temporary);
  try {
    writeFileSync(temporary, content, { mode, flush });
    renameWithRetries(temporary, file);
  } catch (error) {
    removeFileSync(temporary);
    throw error;
  }
}

/** Like `FileHandle.sync`, which Yarn Plug'n'Play does not implement. */
export const syncFile = (file: FileHandle): Promise<void> => promisify(fsync)(file.fd);

/** Like `replaceFileSync` with `flush`, but the thread keeps serving while it waits for the disk. */
export async function replaceFile(
  file: string,
  text: string,
  { mode, temporary }: Required<Omit<ReplaceFileOptions, "flush">>,
): Promise<void> {
  try {
    const handle = await open(temporary, "w", mode);
    try {
      await handle.writeFile(text);
      await syncFile(handle);
    } finally {
      await handle.close();
    }
    renameWithRetries(temporary, file);
  } catch (error) {
    removeFileSync(temporary);
    throw error;
  }
}
