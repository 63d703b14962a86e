/** Reads the text files that users name. Errors name the file and the cause. */
import { readFile } from "node:fs/promises";
import { textOfFile } from "../../api/kinds/text.js";

/**
 * Makes a read error name its file and operation. Node's EISDIR has no path, and its EACCES does not say whether a read
 * or a write failed.
 */
export function describeReadError(error: NodeJS.ErrnoException, file: string): Error {
  if (error.code === "EISDIR") return Object.assign(error, { path: file });
  if (error.code === "EACCES")
    return Object.assign(new Error(`cannot read ${file}: permission denied`), { code: error.code });
  return error;
}

export const readUserFile = (file: string): Promise<Buffer> =>
  readFile(file).catch((error: NodeJS.ErrnoException) => {
    throw describeReadError(error, file);
  });

/** Reads a UTF-8 or UTF-16 text file, and removes any byte order mark. */
export const readTextFile = async (file: string): Promise<string> => textOfFile(await readUserFile(file), file);
