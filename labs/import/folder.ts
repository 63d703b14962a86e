/** Reads a scenario's folder into memory. The rest of the import sees only that, so no path can lead out of it. */
import { readdir, readFile, realpath, stat } from "node:fs/promises";
import path, { posix } from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { isWithin } from "../../api/machinery/paths.js";
import { UserError } from "../../host/user-error.js";
import { isStrayFile } from "../definition/format.js";
import { MAX_FOLDER_MIB } from "../definition/scripts.js";
import type { ImportCause, ImportPhrases } from "./phrases.js";

const MAX_ENTRIES = 2000;

export interface ScenarioFile {
  readonly content: Buffer;
  readonly mode: number;
}

/** The files by their relative paths. */
export type ScenarioFiles = ReadonlyMap<string, ScenarioFile>;

/** Something that the teacher has to replace. */
export interface ImportNote {
  readonly cause: ImportCause;
  /** The command, host, image or file that the summary names. */
  readonly subject?: string;
  readonly file: string;
  readonly line?: number;
  readonly message: string;
}

/** Returns a file's text, without a byte order mark or CRLF. */
export const textIn = (files: ScenarioFiles, name: string): string =>
  decodeText(files.get(name)?.content ?? Buffer.alloc(0)).replaceAll("\r\n", "\n");

/** Follows links. Returns undefined if they are broken or lead out of `root`. */
export async function resolveWithin(root: string, name: string) {
  const file = await realpath(path.join(root, name)).catch(() => undefined);
  return file && (file === root || isWithin(file, root)) ? { file, stats: await stat(file) } : undefined;
}

export async function readScenarioFolder(folder: string, phrases: ImportPhrases) {
  const root = await realpath(folder);
  const files = new Map<string, ScenarioFile>();
  const notes: ImportNote[] = [];
  const names = ["."];
  let bytes = 0;
  for (const name of names) {
    const { file, stats } = (await resolveWithin(root, name)) ?? {};
    bytes += stats?.size ?? 0;
    if (bytes > MAX_FOLDER_MIB * 2 ** 20 || names.length > MAX_ENTRIES)
      throw new UserError(phrases.tooLarge(MAX_FOLDER_MIB, MAX_ENTRIES));

    // A link to a folder is not followed, because it could form a cycle.
    if (stats?.isDirectory() && file === path.join(root, name)) {
      const children = (await readdir(file)).filter((child) => child !== ".git" && !isStrayFile(child));
      for (const child of children.sort()) names.push(posix.join(name, child));
    } else if (file && stats?.isFile()) {
      files.set(name.normalize(), { content: await readFile(file), mode: stats.mode & 0o100 ? 0o755 : 0o644 });
    } else {
      notes.push({ cause: "file", subject: name, file: name, message: phrases.notCopied });
    }
  }
  return { files, notes };
}
