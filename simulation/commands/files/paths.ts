/** Small commands for paths. */

import { posix } from "node:path";
import { SystemError, tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { isGnu } from "../../files/users.js";
import { resolveExecutablePath } from "../../kernel/find.js";
import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { forEachOperand, printError, printingProgram } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { baseName, join, lstatIfExists, parentOf } from "./copying.js";

/** Removes a suffix, unless it is the whole name. */
function stripSuffix(name: string, suffix: string | undefined): string {
  if (!suffix || name === suffix || !name.endsWith(suffix)) return name;
  return name.slice(0, -suffix.length);
}

export const basename = printingProgram((process) => {
  const options = readOptions(process.args, "+ a,multiple s,suffix:", "operand");
  const [first, suffix, extra] = options.operands;

  const areAllOperandsPaths = options.has("a") || options.has("s");
  if (areAllOperandsPaths)
    return options.operands.map((path) => `${stripSuffix(baseName(path), options.value("s"))}\n`).join("");

  if (extra !== undefined) throw new UsageError(`extra operand '${extra}'`);
  return `${stripSuffix(baseName(first), suffix)}\n`;
});

export const dirname = printingProgram((process) => {
  const { operands } = readOptions(process.args, "", "operand");
  if (operands.length > 1) refuseInApplet(process, "several operands");
  return operands.map((path) => `${parentOf(path)}\n`).join("");
});

/** As many links as Linux follows in one path. */
const MAX_DANGLING_LINKS = 40;

type MissingNames = "none" | "last" | "any";

/** Resolves the symlinks in a path. `missing` says which components need not exist. Throws SystemError. */
export function realPath(
  files: ProcessFiles,
  path: string,
  missing: MissingNames = "last",
  links = { count: 0 },
): string {
  if (files.kind(path) || missing === "none") return files.real(path);

  const isDanglingLink =
    (missing === "any" ? tryCall(() => files.lstat(path)) : lstatIfExists(files, path))?.kind === "link";
  if (isDanglingLink) {
    if (++links.count > MAX_DANGLING_LINKS) throw new SystemError("ELOOP");
    const target = files.readLink(path);
    return realPath(files, target.startsWith("/") ? target : join(parentOf(path), target), missing, links);
  }

  // Busybox fails for a missing file if its path has no directory part.
  if (missing === "last" && !path.includes("/") && !isGnu(files)) throw new SystemError("ENOENT");
  const name = baseName(path);
  const parent = missing === "any" ? realPath(files, parentOf(path), missing, links) : files.real(parentOf(path));
  if (name === "..") return parentOf(parent);
  return name === "." ? parent : join(parent, name);
}

const allowedMissingNames = (options: CommandOptions): MissingNames => {
  if (options.has("e")) return "none";
  return options.has("m") ? "any" : "last";
};

/** Returns the relative path from `folder` to `path`. Both must already have their symlinks resolved. */
export const relativePath = (folder: string, path: string): string => posix.relative(folder, path) || ".";

export const realpath: Program = async (process) => {
  const options = readOptions(
    process.args,
    "e,canonicalize-existing m,canonicalize-missing q,quiet z,zero --relative-to: s",
  );
  if (options.operands.length < process.args.length - 1) refuseInApplet(process, "options");
  const { files } = process;
  const relativeTo = options.value("relative-to");
  const terminator = options.has("z") ? "\0" : "\n";
  if (options.operands.length === 0) throw new UsageError("missing operand");
  return forEachOperand(process, options.operands, async (path) => {
    const missing = allowedMissingNames(options);
    const absolutePath = realPath(files, path, missing);
    if (options.has("s") && (relativeTo !== undefined || absolutePath !== posix.resolve(files.folder, path)))
      refuse("-s with symbolic links or --relative-to");
    const shownPath =
      relativeTo === undefined ? absolutePath : relativePath(realPath(files, relativeTo, missing), absolutePath);
    await process.stdout.write(shownPath + terminator);
  });
};

export const readlink: Program = async (process) => {
  const options = readOptions(
    process.args,
    "f,canonicalize n,no-newline v,verbose e,canonicalize-existing m,canonicalize-missing",
    "operand",
  );
  const { files } = process;
  const canonicalizes = ["f", "e", "m"].some(options.has);
  if (options.operands.length > 1) refuseInApplet(process, "several operands");
  const end = options.has("n") && options.operands.length === 1 ? "" : "\n";

  let code = 0;
  for (const path of options.operands) {
    try {
      const text = canonicalizes ? realPath(files, path, allowedMissingNames(options)) : files.readLink(path);
      await process.stdout.write(text + end);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (options.has("v")) await printError(process, `${path}: ${error.message}`);
      code = 1;
    }
  }
  return code;
};

export const which: Program = async (process) => {
  const options = readOptions(process.args, "a");
  let code = options.operands.length > 0 ? 0 : 1;
  for (const name of options.operands) {
    const path = tryCall(() => resolveExecutablePath(process.files, name, process.env.get("PATH")));
    if (path === undefined) code = 1;
    else await process.stdout.write(`${path.replace(/\/\/+/g, "/")}\n`);
  }
  return code;
};
