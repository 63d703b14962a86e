/** The parameters that the shell itself sets. */

import { readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { unsimulatedError } from "../errors.js";
import type { Dialect } from "../syntax/dialect.js";
import { BASH_OPTIONS, isOptionOn, OPTIONS_BY_LETTER, type ShellOption } from "./options.js";

/** A running function or sourced file: the file that has its text, unless that is the script, and the line of its call. */
export type CallSite = { readonly file?: string | undefined; readonly line: number };

/** The parts of a shell's state that these parameters show. */
interface ShellFacts {
  readonly process: Process;
  readonly dialect: Dialect;
  readonly options: ReadonlySet<ShellOption>;
  readonly shoptOptions: ReadonlySet<string>;
  readonly pipeStatus: readonly number[];
  readonly callers: readonly CallSite[];
  readonly functionDepth: number;
  readonly jobs: { readonly lastPid: number | undefined };
  readonly name: string;
  readonly positional: readonly string[];
  readonly callStack: readonly string[];
  readonly hasScriptName: boolean;
  readonly isInInteractiveSession: boolean;
  readonly hasInlineScript: boolean;
  readonly lastArgument: string;
  readonly status: number;
  readonly pid: number;
  readonly line: number;
  readonly startedAt: number;
}

type SpecialParameters = Readonly<Record<string, (shell: ShellFacts) => string | number | undefined>>;

const COMMON: SpecialParameters = {
  "?": ({ status }) => status,
  $: ({ pid }) => pid,
  "#": ({ positional }) => positional.length,
  "!": ({ jobs }) => jobs.lastPid,
  // `$-` lists the letters of the enabled options.
  "-": ({ options, isInInteractiveSession }) =>
    [..."aefuvx"].filter((letter) => options.has(OPTIONS_BY_LETTER[letter])).join("") +
    (isInInteractiveSession ? "i" : ""),
  // A shell from a snapshot of 2.0.0 has no variables PPID, UID and EUID.
  PPID: ({ process }) => process.parent,
  PS4: () => "+ ",
};
const ASH_PARAMETERS: SpecialParameters = {
  ...COMMON,
  LINENO: ({ line }) => line,
  RANDOM: ({ process }) => process.random.below(32768),
  EPOCHSECONDS: ({ process }) => Math.floor(process.dateNow() / 1000),
  HOSTNAME: ({ process }) => process.machine.hostname,
};
const BASH_PARAMETERS: SpecialParameters = {
  ...ASH_PARAMETERS,
  "-": ({ options, isInInteractiveSession, hasInlineScript, hasScriptName }) => {
    const isOn = (letter: string): boolean =>
      "hB".includes(letter) || (letter === "i" ? isInInteractiveSession : options.has(OPTIONS_BY_LETTER[letter]));
    return [..."aefhiuvxBC"].filter(isOn).join("") + (hasInlineScript ? "c" : "s".repeat(Number(!hasScriptName)));
  },
  _: ({ lastArgument }) => lastArgument,
  BASH: () => "/bin/bash",
  BASHPID: ({ process }) => process.pid,
  BASH_VERSION: () => "5.2.15(1)-release",
  EPOCHREALTIME: ({ process }) => (process.dateNow() / 1000).toFixed(6),
  EUID: ({ process }) => process.files.user.uid,
  HOSTTYPE: () => "x86_64",
  OSTYPE: () => "linux-gnu",
  SECONDS: ({ process, startedAt }) => Math.floor((process.dateNow() - startedAt) / 1000),
  SHELL: ({ process: { files } }) => readUsers(files).find(({ id }) => id === files.user.uid)?.fields[6] ?? "/bin/sh",
  SHELLOPTS: (shell) => BASH_OPTIONS.filter((name) => isOptionOn(shell, name)).join(":"),
  SRANDOM: ({ process }) => process.random.below(2 ** 32),
  UID: ({ process }) => process.files.user.uid,
};
/** A script file is at the bottom of the call stack. */
function framesOf({ callers, hasScriptName, hasInlineScript, name }: ShellFacts): { file: string; line: number }[] {
  const isFile = hasScriptName && !hasInlineScript;
  const input = hasInlineScript ? "environment" : "main";
  return (isFile ? [...callers, { line: 0 }] : callers).map(({ file = isFile ? name : input, line }: CallSite) => ({
    file,
    line,
  }));
}
const BASH_ARRAYS: Readonly<Record<string, (shell: ShellFacts) => readonly (string | number)[]>> = {
  BASH_LINENO: (shell) => framesOf(shell).map(({ line }) => line),
  BASH_SOURCE: (shell) => framesOf(shell).map(({ file }) => file),
  BASH_VERSINFO: () => [5, 2, 15, 1, "release", "x86_64-pc-linux-gnu"],
  FUNCNAME: ({ callStack, functionDepth }) => (functionDepth > 0 ? callStack : []),
  PIPESTATUS: ({ pipeStatus }) => pipeStatus,
};
const PARAMETERS_BY_DIALECT: Readonly<Record<Dialect, SpecialParameters>> = {
  dash: COMMON,
  ash: ASH_PARAMETERS,
  bash: BASH_PARAMETERS,
};

export function specialArray(shell: ShellFacts, name: string): readonly string[] | undefined {
  if (shell.dialect !== "bash") return undefined;
  if (/^(?:BASHOPTS|BASH_ARG[CV]|BASH_SUBSHELL|DIRSTACK|GROUPS)$/.test(name)) throw unsimulatedError(`$${name}`);
  return Object.hasOwn(BASH_ARRAYS, name) ? BASH_ARRAYS[name](shell).map(String) : undefined;
}

export function specialParameter(shell: ShellFacts, name: string): string | undefined {
  const parameters = PARAMETERS_BY_DIALECT[shell.dialect];
  const value = Object.hasOwn(parameters, name) ? parameters[name](shell) : specialArray(shell, name)?.[0];
  return value === undefined ? undefined : String(value);
}
