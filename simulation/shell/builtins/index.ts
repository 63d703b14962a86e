import { writeAndReturn } from "../../lib/io/write.js";
import { formatColumns } from "../../lib/text/columns.js";
import { decode } from "../../lib/text/encoding.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { variableHasValue } from "../interpreter/tests.js";
import type { ShellBuiltin } from "../state/shell.js";
import type { Dialect, PerDialect } from "../syntax/dialect.js";
import { complete } from "./complete.js";
import { formatEcho } from "./echo.js";
import { breakBuiltin, continueBuiltin, evalBuiltin, exit, returnBuiltin, source, times, trap } from "./flow.js";
import { cd, pwd } from "./folders.js";
import { history } from "./history.js";
import { background, disown, foreground, jobs, kill, wait } from "./jobs.js";
import { mapfile } from "./mapfile.js";
import { alias, builtin, command, hash, type, unalias } from "./names.js";
import { printf } from "./printf.js";
import { read } from "./read.js";
import { getopts, set, shift, ulimit, umask } from "./settings.js";
import { shopt } from "./shopt.js";
import { dirs, popd, pushd } from "./stack.js";
import { test } from "./test.js";
import { withUsage } from "./usage.js";
import { declare, exportBuiltin, letBuiltin, readonly, setElement, unset } from "./variables.js";

const echo: ShellBuiltin = ({ process, dialect }, args) => writeAndReturn(process.stdout, formatEcho(args, dialect));
const testBuiltin: ShellBuiltin = (shell, args) => {
  const isVariableSet = shell.isBash ? (name: string): boolean => variableHasValue(shell, name) : undefined;
  const statusOrError = test(shell.process, args, shell.dialect, isVariableSet);
  if (typeof statusOrError === "number") return statusOrError;
  return shell.printAppletError(statusOrError.messages).then(() => 2);
};
const printfBuiltin: ShellBuiltin = async (shell, args) => {
  const printError = (words: PerDialect<string>): Promise<void> => shell.printAppletError(words);
  const context = { process: shell.process, dialect: shell.dialect, env: shell.variables.environment(), printError };
  // `printf -v NAME FORMAT …` assigns the result to a variable.
  if (args[1] === "-v" && shell.isBash)
    return printf(context, args.slice(2), (bytes) => setElement(shell, args[2], decode(bytes)));
  // Only busybox takes an unknown option for the format.
  if (/^-[^-]/.test(args[1] ?? "") && shell.dialect !== "ash")
    throw new ShellError([`Illegal option -${args[1][1]}`, "", `-${args[1][1]}: invalid option`], 2);
  return printf(context, args);
};

const help: ShellBuiltin = async ({ process, dialect }, args) => {
  if (args.length > 1) throw unsimulatedError("help for single commands");
  const names = builtinNames(dialect).sort();
  const width = process.descriptors.get(1)?.terminal?.columns ?? 80;
  const list = formatColumns(
    names,
    names.map((name) => name.length),
    { width: Math.max(width, 20), isByRow: false, isGnu: false },
  );
  return writeAndReturn(process.stdout, `The shell itself has these commands. Tab lists all others.\n\n${list}`);
};
const unsimulatedBuiltin: ShellBuiltin = (_, [name]) => {
  throw unsimulatedError(name);
};
/** Interactive builtins that have no effect here. A script may only change their settings. */
const noopBuiltin: ShellBuiltin = (shell, args) => {
  if (shell.isInInteractiveSession || /^(?:history -c|bind [^-].*)$/.test(args.join(" "))) return 0;
  throw unsimulatedError(`${args.join(" ")} in a script`);
};

/** For a command that has options, and takes `--`, only in bash. */
const withBashUsage =
  (run: ShellBuiltin): ShellBuiltin =>
  (shell, args) => {
    if (!shell.isBash) return run(shell, args);
    return args[1] === "--" ? run(shell, args.toSpliced(1, 1)) : withUsage(run, "")(shell, args);
  };

const BUILTINS: Readonly<Record<string, ShellBuiltin>> = {
  ":": () => 0,
  ".": source,
  "[": testBuiltin,
  alias: withBashUsage(alias),
  bg: background,
  bind: noopBuiltin,
  break: withUsage(breakBuiltin, "", 1),
  builtin: withBashUsage(builtin),
  caller: unsimulatedBuiltin,
  cd: withUsage(cd, "LPe", 1),
  chdir: cd,
  command: withUsage(command, "pvV"),
  compgen: unsimulatedBuiltin,
  complete,
  compopt: noopBuiltin,
  continue: withUsage(continueBuiltin, "", 1),
  declare,
  dirs: withUsage(dirs, "clp", 0),
  disown,
  echo,
  enable: unsimulatedBuiltin,
  eval: withBashUsage(evalBuiltin),
  // The interpreter runs `exec` itself, unless it follows `command` or `builtin`.
  exec: unsimulatedBuiltin,
  exit: withUsage(exit, "", 1),
  export: withUsage(exportBuiltin, ["p", "np", "fnp"]),
  false: () => 1,
  fc: unsimulatedBuiltin,
  fg: foreground,
  getopts,
  hash: withUsage(hash, ["rv", "r", "r"]),
  help,
  history: (shell, args) => (shell.history || args.length === 1 ? history : noopBuiltin)(shell, args),
  jobs,
  kill,
  let: letBuiltin,
  local: declare,
  mapfile,
  popd: withUsage(popd, "", 0),
  printf: printfBuiltin,
  pushd: withUsage(pushd, "", 1),
  pwd,
  read,
  readarray: mapfile,
  readonly: withUsage(readonly, ["p", "aAp"]),
  return: withUsage(returnBuiltin, "", 1),
  set,
  shift: withUsage(shift, "", 1),
  shopt,
  source,
  suspend: unsimulatedBuiltin,
  test: testBuiltin,
  times,
  trap: withUsage(trap, ["", "p", "p"]),
  true: () => 0,
  type,
  typeset: declare,
  ulimit,
  umask: withUsage(umask, "S", 1),
  unalias,
  unset: withUsage(unset, "fv"),
  wait: withUsage(wait, ["", "n", "n"]),
};

const BASH_ONLY =
  "bind builtin caller compgen complete compopt declare dirs disown enable help mapfile popd pushd readarray shopt suspend typeset".split(
    " ",
  );
const MISSING_BY_DIALECT: Readonly<Record<Dialect, ReadonlySet<string>>> = {
  dash: new Set([...BASH_ONLY, "fc", "history", "let", "source"]),
  ash: new Set([...BASH_ONLY, "fc"]),
  bash: new Set(["chdir"]),
};

export const findBuiltin = (dialect: Dialect, name: string): ShellBuiltin | undefined =>
  Object.hasOwn(BUILTINS, name) && !MISSING_BY_DIALECT[dialect].has(name) ? BUILTINS[name] : undefined;

/** Whether any shell has this built-in command. */
export const isBuiltin = (name: string): boolean => Object.hasOwn(BUILTINS, name);

export const builtinNames = (dialect: Dialect): string[] =>
  Object.keys(BUILTINS).filter((name) => !MISSING_BY_DIALECT[dialect].has(name));
