import { SystemError, unlessFailsWith } from "../../errors.js";
import type { Stat } from "../../files/node.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { forEachOperand, printErrorAndReturn } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { confirm } from "./confirm.js";
import { baseName, copy, join, lstatIfExists, remove, trimTrailingSlashes } from "./copying.js";
import { sourcesAndTarget } from "./targets.js";

async function copyAndRemove(process: Process, from: string, to: string): Promise<number> {
  const code = await copy(process, from, to, { recursive: true, preserve: () => true, force: true });
  return code === 0 ? remove(process, from, { recursive: true, force: true }) : code;
}

/** Returns the error message if only one of the two files is a directory. */
function describeKindMismatch(source: Stat, target: Stat): string | undefined {
  if (source.kind === target.kind) return undefined;
  if (target.kind === "directory") return "can't overwrite directory with non-directory";
  if (source.kind === "directory") return "can't overwrite non-directory with directory";
  return undefined;
}

const keepsTarget = (options: CommandOptions, source: Stat, target: Stat): boolean =>
  options.has("n") || (options.has("u") && target.modified >= source.modified);

/** Moves one path, and returns an exit code. Throws SystemError. */
async function movePath(process: Process, from: string, to: string, options: CommandOptions): Promise<number> {
  const { files } = process;
  const withGnu = isGnu(files);
  const source = files.lstat(from);
  const target = lstatIfExists(files, to);
  if (withGnu && target?.inode === source.inode && files.real(from) === files.real(to))
    return printErrorAndReturn(process, `'${from}' and '${to}' are the same file`, 1);
  if (target && keepsTarget(options, source, target)) return 0;
  if (target && options.has("i") && !(await confirm(process, `overwrite '${to}'? `))) return 0;

  let code = 0;
  // Between two file systems, the file has to be copied.
  const isRenamed = unlessFailsWith("EXDEV", () => {
    files.rename(from, to);
    return true;
  });
  if (!isRenamed) {
    const mismatch = target && describeKindMismatch(source, target);
    if (mismatch) return printErrorAndReturn(process, mismatch, 1);
    code = await copyAndRemove(process, from, to);
  }
  if (options.has("v")) await process.stdout.write(`${withGnu ? "renamed " : ""}'${from}' -> '${to}'\n`);
  return code;
}

export const mv: Program = async (process) => {
  const options = readOptions(
    process.args,
    "f,force i,interactive n,no-clobber T,no-target-directory t,target-directory: u,update v,verbose",
  );
  const { files } = process;
  const { sources, destination, isFolder } = sourcesAndTarget(process, options);
  const withGnu = isGnu(files);
  const targetOf = (from: string): string => (isFolder ? join(destination, baseName(from)) : destination);

  let failureCode = 0;
  const move = async (from: string): Promise<void> => {
    const moveCode = await movePath(process, from, targetOf(from), options);
    failureCode ||= moveCode;
  };
  const code = await forEachOperand(process, sources, move, (from, text) => {
    if (!withGnu) return `can't rename '${trimTrailingSlashes(from)}': ${text}`;
    if (!lstatIfExists(files, from)) return `cannot stat '${from}': ${text}`;
    const isIntoItself = text === new SystemError("EINVAL").message;
    return isIntoItself
      ? `cannot move '${from}' to a subdirectory of itself, '${targetOf(from)}'`
      : `cannot move '${from}' to '${targetOf(from)}': ${text}`;
  });
  return Math.max(code, failureCode);
};
