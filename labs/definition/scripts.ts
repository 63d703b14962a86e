/** A lab's private scripts, for setup and checks. They stay in its `scripts` folder, which learners do not get. */
import { readdir, readFile, stat } from "node:fs/promises";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import type { VolumeFile } from "../../containers/contract/index.js";
import { describeCrlfScript } from "../../host/files/crlf.js";
import { UserError } from "../../host/user-error.js";
import { quoteForSh } from "../commands/run.js";

export const MAX_FOLDER_MIB = 32;

export interface LabScript {
  /** The lab's `scripts` folder. */
  readonly folder: string;
  /** The path within that folder. */
  readonly name: string;
  readonly text: string;
}

export const withSlashes = (file: string): string => file.replaceAll(path.sep, "/");

/** Reads a script that lab.yaml names. Problems are added to `mistakes`. */
export async function readScript(labFolder: string, name: string, mistakes: string[]): Promise<LabScript> {
  const folder = path.resolve(labFolder, "scripts");
  const file = path.resolve(folder, name);
  const text = isWithin(withSlashes(file), withSlashes(folder))
    ? await readFile(file, "utf8").catch(() => undefined)
    : undefined;
  if (text === undefined) mistakes.push(`the folder scripts has no file ${name}`);
  else if (text.startsWith("\uFEFF")) mistakes.push(`scripts/${name} has a byte order mark, which shells cannot read`);
  const problem = describeCrlfScript(`scripts/${name}`, text ?? "");
  if (problem) mistakes.push(problem);
  return { folder, name: withSlashes(path.relative(folder, file)), text: text ?? "" };
}

/** Returns the command that runs a script with the interpreter of its `#!` line, or bash. It need not be executable. */
export function commandOf(script: LabScript, folder = script.folder): string {
  const [, interpreter = "bash", argument] = /^#![ \t]*(\S+)(.*)/.exec(script.text) ?? [];
  const words = [interpreter, argument?.trim(), path.posix.join(folder, script.name)];
  return words.flatMap((word) => (word ? quoteForSh(word) : [])).join(" ");
}

/** Reads all files of the folder, because a script may use its neighbours. */
export async function readScriptsFolder(folder: string): Promise<VolumeFile[]> {
  const files: VolumeFile[] = [];
  let bytes = 0;
  for (const name of await readdir(folder, { recursive: true })) {
    const stats = await stat(path.join(folder, name)).catch(() => undefined);
    if (!stats?.isFile()) continue;
    bytes += stats.size;
    if (bytes > MAX_FOLDER_MIB * 2 ** 20)
      throw new UserError(`the lab's scripts folder is larger than ${MAX_FOLDER_MIB} MiB`);
    files.push({ path: withSlashes(name), content: await readFile(path.join(folder, name)), mode: stats.mode & 0o777 });
  }
  return files;
}
