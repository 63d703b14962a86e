/** Reads and writes the file in an editor. */
import { SystemError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { decode, encode } from "../../lib/text/encoding.js";
import { MAX_TEXT_LENGTH } from "./buffer.js";

/** An editor's file operations. All of them can throw SystemError. */
export interface EditorFiles {
  /** Reads a file. Returns undefined if it does not exist. */
  read(path: string): string | undefined;
  write(path: string, text: string, options?: { readonly append?: boolean }): void;
  isWritable(path: string): boolean;
}

export const editorFiles = (files: ProcessFiles): EditorFiles => ({
  read(path) {
    const kind = files.kind(path);
    if (kind === "directory") throw new SystemError("EISDIR");
    if (kind === undefined) return undefined;
    if (files.stat(path).size > MAX_TEXT_LENGTH) throw new SystemError("EFBIG");
    return decode(files.read(path));
  },
  write: (path, text, options) => files.write(path, encode(text), options),
  isWritable: (path) => files.kind(path) === undefined || files.may(path, "write"),
});

/** Whether all line endings are CRLF. The editors convert these to LF while the file is open. */
export const isDos = (text: string): boolean => text.includes("\r\n") && !/(?:^|[^\r])\n/.test(text);
export const toUnixLineEndings = (text: string): string => (isDos(text) ? text.replaceAll("\r\n", "\n") : text);
