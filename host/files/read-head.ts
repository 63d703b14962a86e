import { closeSync, openSync, readSync, statSync } from "node:fs";

function readPart(file: string, maxBytes: number, part: "head" | "tail"): string {
  let fd: number | undefined;
  try {
    const stats = statSync(file);
    if (!stats.isFile()) return "";
    fd = openSync(file, "r");
    const buffer = Buffer.alloc(maxBytes);
    const position = part === "tail" ? Math.max(0, stats.size - maxBytes) : null;
    return buffer.toString("utf8", 0, readSync(fd, buffer, { position }));
  } catch {
    return "";
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Returns the beginning of a file, or "" if it is not a readable regular file. */
export const readHead = (file: string, maxBytes: number): string => readPart(file, maxBytes, "head");
/** Like `readHead`, but returns the end. */
export const readTail = (file: string, maxBytes: number): string => readPart(file, maxBytes, "tail");
