/** Commands that run inside the shell. */
import { formatColumns } from "../../lib/text/columns.js";
import { decode } from "../../lib/text/encoding.js";
import { unsimulatedError } from "../errors.js";
import { variableHasValue } from "../interpreter/tests.js";
import type { ShellBuiltin } from "../state/shell.js";
import type { Dialect } from "../syntax/dialect.js";
import { complete } from "./complete.js";
import { formatEcho } from "./echo.js";
import { breakBuiltin, continueBuiltin, evalBuiltin, exit, returnBuiltin, source, times, trap } from "./flow.js";
import { cd, pwd } from "./folders.js";
import { history } from "./history.js";
import { background, disown, foreground, jobs, kill, wait } from "./jobs.js";
import { mapfile } from "./mapfile.js";
import { alias, builtin, command, execBuiltin, hash, type, unalias } from "./names.js";
import { formatPrintf, printf } from "./printf.js";
import { read } from "./read.js";
import { getopts, set, shift, ulimit, umask } from "./settings.js";
import { shopt } from "./shopt.js";
import { dirs, popd, pushd } from "./stack.js";
import { test } from "./test.js";
import { declare, exportBuiltin, letBuiltin, readonly, setElement, unset } from "./variables.js";

const echo: ShellBuiltin = async ({ process, dialect }, args) => {
  await process.stdout.write(formatEcho(args, dialect));
  return 0;
};
const testBuiltin: ShellBuiltin = (shell, args) => {
  const isVariableSet = shell.isBash ? (name: string): boolean => variableHasValue(shell, name) : undefined;
  const statusOrError = test(shell.process, args, shell.dialect, isVariableSet);
  if (typeof statusOrError === "number") return statusOrError;
  return shell.printAppletError(statusOrError.messages).then(() => 2);
};
const printfBuiltin: ShellBuiltin = async (shell, args) => {
  if (args[1] === "-v" && shell.isBash) {
    // `printf -v NAME FORMAT …` assigns the result to a variable.
    const [variableName, format = "", ...values] = args.slice(2);
    return formatPrintf(format, values, "bash", shell.process).then(({ bytes }) => {
      setElement(shell, variableName, decode(bytes));
      return 0;
    });
  }
  return printf(shell.process, args, (words) => shell.printAppletError(words), shell.dialect);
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
  await process.stdout.write(`The shell itself has these commands. Tab lists all others.\n\n${list}`);
  return 0;
};
const unsimulatedBuiltin: ShellBuiltin = (_, [name]) => {
  throw unsimulatedError(name);
};
/** Interactive builtins that have no effect here. */
const noopBuiltin: ShellBuiltin = () => 0;

const BUILTINS: Readonly<Record<string, ShellBuiltin>> = {
  ":": () => 0,
  ".": source,
  "[": testBuiltin,
  alias,
  bg: background,
  bind: noopBuiltin,
  break: breakBuiltin,
  builtin,
  caller: unsimulatedBuiltin,
  cd,
  chdir: cd,
  command,
  compgen: unsimulatedBuiltin,
  complete,
  compopt: noopBuiltin,
  continue: continueBuiltin,
  declare,
  dirs,
  disown,
  echo,
  enable: unsimulatedBuiltin,
  eval: evalBuiltin,
  exec: execBuiltin,
  exit,
  export: exportBuiltin,
  false: () => 1,
  fc: unsimulatedBuiltin,
  fg: foreground,
  getopts,
  hash,
  help,
  history,
  jobs,
  kill,
  let: letBuiltin,
  local: declare,
  mapfile,
  popd,
  printf: printfBuiltin,
  pushd,
  pwd,
  read,
  readarray: mapfile,
  readonly,
  return: returnBuiltin,
  set,
  shift,
  shopt,
  source,
  suspend: unsimulatedBuiltin,
  test: testBuiltin,
  times,
  trap,
  true: () => 0,
  type,
  typeset: declare,
  ulimit,
  umask,
  unalias,
  unset,
  wait,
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
