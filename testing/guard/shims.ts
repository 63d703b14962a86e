/**
 * Writes the shims. They outlast the run, because a link or a script can record the path that `command -v kubectl`
 * prints. A shim holds nothing of a run, whose checks it finds through the variables and the PATH.
 */
import { createHash, randomUUID } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { singleQuote } from "../../api/machinery/single-quote.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { SHIMS_FOLDER_NAME } from "../../client/kubeconfig/guards.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { isProgram, SHIMMED_PROGRAMS } from "./environment.js";
import SHIM from "./scripts/shim.sh" with { type: "text" };

const WRITABLE_BY_OTHERS = 0o022;
/** A shim names its folder at its beginning, and so does a short script that starts one. */
const HEAD_BYTES = 4096;

export const formatSettings = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([name, value]) => `_mockube_${name}=${singleQuote(value)}`)
    .join(" ");

function isPrivate(folder: string): boolean {
  const { uid, mode } = fs.statSync(folder);
  return uid === process.geteuid?.() && !(mode & WRITABLE_BY_OTHERS);
}

function leadsToShim(file: string): boolean {
  const head = Buffer.alloc(HEAD_BYTES);
  // A program need not be readable.
  const descriptor = unlessThrows(() => fs.openSync(file, "r"));
  if (descriptor === undefined) return false;
  try {
    fs.readSync(descriptor, head);
  } finally {
    fs.closeSync(descriptor);
  }
  return head.includes(`/${SHIMS_FOLDER_NAME}/`);
}

/** Returns an empty text if the program is not installed. A profile can still put it on the PATH. */
function findReal(program: string, searchPath: string): string {
  const files = searchPath.split(":").map((folder) => path.resolve(folder, program));
  return files.find((file) => isProgram(file) && !leadsToShim(file)) ?? "";
}

/** Each shim has a folder of its own, so that it can be on the PATH without the others. */
function writeShim(parent: string, program: string, real: string): string {
  // dash drops variables such as TF_VAR_a-b. With -p, bash reads no startup file.
  const interpreter = fs.existsSync("/bin/bash") ? "/bin/bash -p" : "/bin/sh";
  const hash = createHash("sha256").update([interpreter, real, SHIM].join("\n")).digest("hex");
  const folder = path.join(parent, `${program}-${hash.slice(0, 12)}`);
  const file = path.join(folder, program);
  const text = [`#!${interpreter}`, formatSettings({ own_folder: folder, program, real }), SHIM].join("\n");
  if (unlessThrows(() => fs.readFileSync(file, "utf8")) !== text) {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    // Another run may be using the file.
    const temporary = `${file}.${randomUUID()}`;
    try {
      fs.writeFileSync(temporary, text, { mode: 0o700 });
      fs.renameSync(temporary, file);
    } finally {
      removeFileSync(temporary);
    }
  }
  // A shell would skip the shim in silence if the folder is mounted with `noexec`.
  fs.accessSync(file, fs.constants.X_OK);
  return file;
}

/** Returns the shims' paths, or undefined if `parent` cannot hold programs that only this user can change. */
function writeShimsIn(parent: string, searchPath: string): string[] | undefined {
  const folder = path.join(parent, SHIMS_FOLDER_NAME);
  try {
    if (folder.includes(":") || !isPrivate(parent)) return undefined;
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (!isPrivate(folder)) return undefined;
    return SHIMMED_PROGRAMS.map((program) => writeShim(folder, program, findReal(program, searchPath)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  }
}

/** If the home folder cannot hold the shims, they are in the run's folder, and end with it. */
export function writeShims(home: string, runFolder: string, searchPath: string): string[] {
  const shims = writeShimsIn(home, searchPath) ?? writeShimsIn(runFolder, searchPath);
  if (shims) return shims;
  throw new Error(
    `mockube cannot guard your own cluster, because it cannot write and run its shims in ${home} or ${runFolder}. Set TMPDIR to a folder in which programs can run`,
  );
}
