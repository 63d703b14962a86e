import { posix } from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { SystemError, tryCall } from "../../errors.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { ShellError, unsimulatedError } from "../errors.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";

/** The logical working directory, with symlinks unresolved. */
export function logicalWorkingDir({ process, variables }: Shell): string {
  const { files } = process;
  const pwdValue = variables.find("PWD")?.value;
  if (!pwdValue?.startsWith("/")) return files.folder;
  const leadsToWorkingDir = tryCall(() => files.real(pwdValue)) === files.folder;
  return leadsToWorkingDir ? pwdValue : files.folder;
}

/** Shortens the home directory at the start of a path to `~`. */
export function abbreviateHome(shell: Shell, path: string): string {
  const home = shell.get("HOME") ?? "";
  return home.length > 1 && isWithin(path, home) ? `~${path.slice(home.length)}` : path;
}

function findTarget(shell: Shell, operand: string | undefined): string {
  if (operand !== undefined && operand !== "-") return operand;
  const name = operand ? "OLDPWD" : "HOME";
  if (shell.isBash && shell.get(name) === undefined) throw new ShellError(`${name} not set`);
  return shell.get(name) ?? ".";
}

export const cd: ShellBuiltin = async (shell, args) => {
  const operand = args.slice(1).find((arg) => !/^-[LPe]+$/.test(arg) && arg !== "--");
  const isPhysical = args.includes("-P") || shell.shoptOptions.has("physical");
  const previousDir = logicalWorkingDir(shell);
  const target = findTarget(shell, operand);
  if (target === "") return 0;

  if (/[^.:]/.test(shell.get("CDPATH") ?? "") && !/^\.{0,2}(?:\/|$)/.test(target)) throw unsimulatedError("CDPATH");
  const path = posix.resolve(previousDir, target);
  try {
    if (shell.isBash && target.includes("..")) shell.process.files.real(target.replace(/(^|\/)\.\.(?:\/.*)?$/, "$1."));
    shell.process.files.enter(isPhysical ? target : path);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    // The messages of dash, ash and bash, in that order.
    throw new ShellError([
      `can't cd to ${target}`,
      `can't cd to ${target}: ${error.message}`,
      `${target}: ${error.message}`,
    ]);
  }

  shell.variables.set("OLDPWD", previousDir);
  shell.variables.export("OLDPWD");
  shell.variables.set("PWD", isPhysical ? shell.process.files.folder : path);
  if (operand === "-") await shell.process.stdout.write(`${path}\n`);
  return 0;
};

export const pwd: ShellBuiltin = (shell, args) =>
  writeAndReturn(shell.process.stdout, `${args[1] === "-P" ? shell.process.files.folder : logicalWorkingDir(shell)}\n`);
