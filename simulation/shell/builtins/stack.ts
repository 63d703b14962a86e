/** Bash's directory stack. */
import { isWithin } from "../../../api/machinery/paths.js";
import { ShellError } from "../errors.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { cd, logicalWorkingDir } from "./folders.js";

async function enter(shell: Shell, path: string): Promise<void> {
  await cd(shell, ["cd", "--", path]);
}

export const dirs: ShellBuiltin = async (shell, args) => {
  if (args.includes("-c")) {
    shell.directoryStack = [];
    return 0;
  }
  const home = shell.get("HOME") ?? "";
  const abbreviate = (path: string): string => {
    const isInHome = home !== "" && isWithin(path, home);
    return isInHome && !args.includes("-l") ? `~${path.slice(home.length)}` : path;
  };
  const directories = [logicalWorkingDir(shell), ...shell.directoryStack].map(abbreviate);
  await shell.process.stdout.write(`${directories.join(args.includes("-p") ? "\n" : " ")}\n`);
  return 0;
};

export const pushd: ShellBuiltin = async (shell, args) => {
  const here = logicalWorkingDir(shell);
  const [path] = args.slice(1).filter((arg) => arg !== "--");
  if (path === undefined) {
    // Without an operand, swap the working directory with the top of the stack.
    const [top, ...rest] = shell.directoryStack;
    if (top === undefined) throw new ShellError("no other directory");
    await enter(shell, top);
    shell.directoryStack = [here, ...rest];
  } else {
    await enter(shell, path);
    shell.directoryStack = [here, ...shell.directoryStack];
  }
  return dirs(shell, ["dirs"]);
};

export const popd: ShellBuiltin = async (shell) => {
  const [top, ...rest] = shell.directoryStack;
  if (top === undefined) throw new ShellError("directory stack empty");
  await enter(shell, top);
  shell.directoryStack = rest;
  return dirs(shell, ["dirs"]);
};
