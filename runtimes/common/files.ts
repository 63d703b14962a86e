/** Creates and reads the files in the temporary folder that each start of a process gets. */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { MAX_TERMINATION_MESSAGE_BYTES } from "../../containers/contract/index.js";
import { describeCrlfScript } from "../../host/files/crlf.js";
import { readHead, readTail } from "../../host/files/read-head.js";
import { UserError } from "../../host/user-error.js";
import type { GeneratedFile } from "./description.js";

/** Linux reads at most this much of a script's `#!` line. */
const MAX_SHEBANG_BYTES = 256;

/** The kernel takes a carriage return as part of the interpreter's name, and then reports the script as missing. */
export function refuseCrlfScript(file: string, name = file): void {
  if (process.platform === "win32") return;
  const [interpreter = ""] = /^#! *\S+\r?\n/.exec(readHead(file, MAX_SHEBANG_BYTES)) ?? [];
  const problem = describeCrlfScript(name, interpreter);
  if (problem) throw new UserError(problem, 127);
}

export const terminationLogIn = (folder: string): string => path.join(folder, "termination-log");
export const readTerminationMessage = (folder: string): string =>
  readTail(terminationLogIn(folder), MAX_TERMINATION_MESSAGE_BYTES);

export function createFiles(files: readonly GeneratedFile[]): void {
  for (const { path: file, text, linkTo, mode } of files) {
    mkdirSync(path.dirname(file), { recursive: true });
    if (text !== undefined) writeFileSync(file, text);
    else if (linkTo !== undefined) symlinkSync(linkTo, file);
    else mkdirSync(file, { recursive: true });
    if (mode !== undefined) chmodSync(file, mode);
  }
}
