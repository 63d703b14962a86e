/** Builtins for the shell's settings and arguments: `set`, `shift`, `getopts`, `umask` and `ulimit`. */

import { notSimulatedMessage, unsimulatedOrUnknown, warnOfIgnored } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { applyModeSpec } from "../../lib/text/modes.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { BASH_OPTIONS, isOptionOn, OPTIONS_BY_LETTER } from "../state/options.js";
import { GETOPTS_START, type Shell, type ShellBuiltin } from "../state/shell.js";
import { specialParameter } from "../state/special.js";
import { requireVariableName } from "../state/variables.js";
import { formatVariables } from "./listing.js";
import { splitFlags } from "./usage.js";

const OPTION_NAMES: readonly string[] = [...Object.values(OPTIONS_BY_LETTER), "pipefail", "vi"].sort();
/** Options of dash and ash that are accepted, but have no effect. */
const IGNORED_OPTIONS = /^(?:emacs|nolog|debug|privileged)$/;
/** The settings of bash that are not implemented. */
const UNSIMULATED_SETTINGS = ["+o braceexpand", "-o keyword", "-o onecmd"];
/** Options that `set -o` lists as on, although they do nothing, or not all that they should. */
const OPTIONS_WITHOUT_EFFECT = ["ignoreeof", "monitor", "notify", "posix", "verbose", "vi"];
const BASH_LETTERS: Readonly<Record<string, string>> = { H: "histexpand", P: "physical", T: "functrace" };
/** Options of bash that are not implemented. */
const UNSIMULATED_LETTERS = "BDOkprt";

/**
 * Applies options such as `-eu`, `+x` and `-o NAME`, starting at `args[from]`. In the result, `nextIndex` is the index
 * of the first other argument. `extraFlags` collects the flags that the caller must handle: those listed in
 * `callerFlags`, and an `-o` without a name. Throws ShellError.
 */
export function setOptions(
  shell: Shell,
  args: readonly string[],
  from: number,
  callerFlags = "",
): { readonly nextIndex: number; readonly extraFlags: string } {
  let nextIndex = from;
  let extraFlags = "";
  for (; /^(?:-.|\+)/.test(args[nextIndex] ?? "") && args[nextIndex] !== "--"; nextIndex++) {
    const word = args[nextIndex];
    const isOn = word.startsWith("-");
    if (shell.isBash && word.startsWith("--")) throw new ShellError(unsimulatedOrUnknown(`option ${word}`), 2);
    for (const letter of word.slice(1)) {
      if (callerFlags.includes(letter)) extraFlags += letter;
      else if (letter !== "o") setOptionByLetter(shell, letter, isOn);
      else {
        nextIndex++;
        const name = args[nextIndex];
        if (name !== undefined) setOption(shell, name, isOn);
        else extraFlags += "o";
      }
    }
  }
  return { nextIndex, extraFlags };
}

function setOptionByLetter(shell: Shell, letter: string, isOn: boolean): void {
  if (shell.isBash && Object.hasOwn(BASH_LETTERS, letter)) setOption(shell, BASH_LETTERS[letter], isOn);
  else if (letter === "E" && !shell.isDash) setOption(shell, "errtrace", isOn);
  else if (Object.hasOwn(OPTIONS_BY_LETTER, letter)) setOption(shell, OPTIONS_BY_LETTER[letter], isOn);
  else {
    const flag = `${isOn ? "-" : "+"}${letter}`;
    if (shell.isBash && UNSIMULATED_LETTERS.includes(letter))
      throw new ShellError(notSimulatedMessage(`option ${flag}`), 2);
    throw new ShellError([`Illegal option ${flag}`, `illegal option ${flag}`, `${flag}: invalid option`], 2);
  }
}

/** The names of `set -o`. */
export const optionNames = ({ isBash, isDash }: Shell): readonly string[] =>
  isBash ? BASH_OPTIONS : OPTION_NAMES.filter((name) => name !== "pipefail" || !isDash);

export function setOption(shell: Shell, name: string, isOn: boolean): void {
  const setting = `${isOn ? "-" : "+"}o ${name}`;
  if (!optionNames(shell).includes(name) && !(name === "errtrace" && !shell.isDash)) {
    if (IGNORED_OPTIONS.test(name) && !shell.isBash) return;
    throw new ShellError([`Illegal option ${setting}`, `illegal option ${setting}`, `${name}: invalid option name`], 2);
  }
  if (UNSIMULATED_SETTINGS.includes(setting)) throw unsimulatedError(`option ${setting}`);
  if (isOn && OPTIONS_WITHOUT_EFFECT.includes(name)) shell.warnOfIgnored(setting);
  const options: Set<string> = OPTION_NAMES.includes(name) ? shell.options : shell.shoptOptions;
  if (isOn && (name === "vi" || name === "emacs")) setOption(shell, name === "vi" ? "emacs" : "vi", false);
  if (isOn) options.add(name);
  else options.delete(name);
  updateExportedOptions(shell);
}

/** SHELLOPTS is a variable only while it is exported, which passes the options on to a child bash. */
export function updateExportedOptions(shell: Shell): void {
  const variable = shell.isBash && shell.variables.find("SHELLOPTS");
  if (variable) shell.variables.getWritable("SHELLOPTS").value = specialParameter(shell, "SHELLOPTS");
}

export const set: ShellBuiltin = async (shell, args) => {
  if (args.length === 1) return writeAndReturn(shell.process.stdout, formatVariables(shell));

  let result: ReturnType<typeof setOptions>;
  try {
    // These flags are accepted and ignored.
    result = setOptions(shell, args, 1, shell.isDash ? "Eh" : "h");
  } catch (error) {
    // In ash, an invalid `set -o …` prints an error, but does not end the script.
    const isRecoverable = shell.dialect === "ash" && args.some((arg) => /^[-+]\w*o$/.test(arg));
    if (error instanceof ShellError && isRecoverable) return shell.reportError(error);
    throw error;
  }

  const { nextIndex, extraFlags } = result;
  const format = (name: string): string => formatOption(shell, name, args.at(-1)?.startsWith("+") ? "set" : undefined);
  if (extraFlags.includes("o")) await shell.process.stdout.write(optionNames(shell).map(format).join(""));
  const marker = args[nextIndex];
  // A lone `-` also turns off -x and -v.
  if (marker === "-") setOptions(shell, ["+xv"], 0);
  const operands = args.slice(marker === "-" || marker === "--" ? nextIndex + 1 : nextIndex);
  if (marker !== "--" && operands.length === 0) return 0;
  shell.positional = operands;
  if (!shell.isBash) shell.getoptsPosition = GETOPTS_START;
  return 0;
};

/** Formats an option's state, or with `command` the command that restores it. */
export function formatOption(
  shell: Shell,
  name: string,
  command?: "set" | "shopt",
  isOn = isOptionOn(shell, name),
): string {
  if (command === "set") return `set ${isOn ? "-" : "+"}o ${name}\n`;
  if (command === "shopt") return `shopt ${isOn ? "-s" : "-u"} ${name}\n`;
  return `${name.padEnd(15)}${shell.isBash ? "\t" : " "}${isOn ? "on" : "off"}\n`;
}

export const shift: ShellBuiltin = (shell, args) => {
  const count = Number(args[1] ?? 1);
  if (!Number.isInteger(count) || count < 0) {
    const reason = Number.isInteger(count) ? "shift count out of range" : "numeric argument required";
    throw new ShellError([`Illegal number: ${args[1]}`, `${args[1]}: ${reason}`]);
  }
  if (count > shell.positional.length) {
    if (shell.isDash) throw new ShellError("can't shift that many");
    return 1;
  }
  shell.positional = shell.positional.slice(count);
  if (!shell.isBash) shell.getoptsPosition = GETOPTS_START;
  return 0;
};

/** Returns the 1-based number of the word that `getopts` reads next, and the offset in that word. */
function findGetoptsPosition(shell: Shell): { readonly index: number; readonly offset: number } {
  const { index, offset } = shell.getoptsPosition;
  if (!shell.isBash && !(index >= 0)) throw unsimulatedError("an OPTIND that is no index");
  if (offset === 0 || !(index >= 1)) return { index: 1, offset: 1 };
  return { index: index - Number(offset > 1 && !shell.isBash), offset };
}

type ParsedOption = {
  readonly result: string;
  readonly value?: string;
  readonly usedWords?: number;
  readonly error?: string;
};

/** In the option string, a leading colon silences errors, and a colon after a letter means that it takes a value. */
function parseOption({ isBash, name }: Shell, spec: string, letter: string, rest: string, next?: string): ParsedOption {
  const isKnown = letter !== ":" && spec.includes(letter);
  if (isKnown && !spec.includes(`${letter}:`)) return isBash ? { result: letter } : { result: letter, value: "" };
  if (isKnown && (rest || next !== undefined)) return { result: letter, value: rest || next, usedWords: rest ? 1 : 2 };
  if (spec.startsWith(":")) return { result: isKnown ? ":" : "?", value: letter };
  const bash = `${name}: ${isKnown ? "option requires an argument" : "illegal option"} -- ${letter}\n`;
  const others = isKnown ? `No arg for -${letter} option\n` : `Illegal option -${letter}\n`;
  return { result: "?", error: isBash ? bash : others };
}

/** Parses one option per call. */
export const getopts: ShellBuiltin = async (shell, [, spec, name, ...explicitWords]) => {
  if (name === undefined) throw new ShellError("usage: getopts optstring var [arg]");
  const { variables } = shell;
  const words = explicitWords.length > 0 ? explicitWords : shell.positional;
  const { index, offset } = findGetoptsPosition(shell);
  const word = words[index - 1] ?? "";
  if (shell.isBash && offset > 1 && offset >= word.length) throw unsimulatedError("changing arguments within a word");
  const isOption = word !== "--" && word.startsWith("-") && offset < word.length;
  const option: ParsedOption = isOption
    ? parseOption(shell, spec, word[offset], word.slice(offset + 1), words.at(index))
    : { result: "?", usedWords: Number(word === "--") };
  if (option.error) await shell.printStderr(option.error);

  // In dash and ash, OPTIND passes a word such as `-abc` at its first letter.
  const isInWord = option.usedWords === undefined && offset + 1 < word.length;
  const next = Math.min(index + (isInWord && shell.isBash ? 0 : (option.usedWords ?? 1)), words.length + 1);
  variables.set("OPTIND", String(next));
  shell.getoptsPosition = { index: next, offset: isInWord ? offset + 1 : 1 };
  if (option.value !== undefined) variables.set("OPTARG", option.value);
  else if (isOption || !shell.isDash) variables.unset("OPTARG");
  variables.set(requireVariableName(name), option.result);
  return isOption ? 0 : 1;
};

export const umask: ShellBuiltin = async (shell, args) => {
  const { files, stdout } = shell.process;
  const [word] = args.slice(1).filter((arg) => arg !== "-S");
  if (word === undefined) {
    const rights = ["u", "g", "o"].map((userClass, i) => {
      // The three permission bits that the umask leaves for this class.
      const bits = 7 & ~(files.umask >> (6 - 3 * i));
      return `${userClass}=${bits & 4 ? "r" : ""}${bits & 2 ? "w" : ""}${bits & 1 ? "x" : ""}`;
    });
    return writeAndReturn(
      stdout,
      `${args[1] === "-S" ? rights.join(",") : files.umask.toString(8).padStart(4, "0")}\n`,
    );
  }
  const isPlain = /^(?:\d{1,4}|(?:[ugoa]*[-+=][rwx]*(?:,(?!$)|$))+)$/.test(word);
  if (!isPlain && !shell.isBash && /^$|[-+=]/.test(word)) throw unsimulatedError(`the mode '${word}'`);
  // A symbolic mode names the permissions that the mask leaves.
  const allowed = /^[0-7]+$/.test(word)
    ? ~Number.parseInt(word.slice(-3), 8)
    : applyModeSpec(word, ~files.umask & 0o777);
  if (allowed === undefined || (shell.isBash && !isPlain))
    throw new ShellError([`Illegal number: ${word}`, `illegal mode: ${word}`, `${word}: octal number out of range`]);
  files.umask = ~allowed & 0o777;
  return 0;
};

/** Remembers the limits without enforcing them. */
export const ulimit: ShellBuiltin = async (shell, args) => {
  const { process } = shell;
  const { letters, words } = splitFlags(args);
  const [resource = "f", ...others] = letters.replace(/[-SH]/g, "");
  const limitOf = (kind: string): string =>
    process.limits[kind + resource] ?? (resource === "n" ? "1048576" : "unlimited");
  // Whether a hard limit can be raised again depends on a capability, and few descriptors make redirections fail.
  const value = Number(words[0]);
  const isNoticeable = value > Number(process.limits[`H${resource}`]) || (resource === "n" && value < 16);
  const isList = resource === "a" || (words.length === 0 && others.length > 0);
  // A list that only goes to the log changes no result.
  if (isNoticeable || (isList && !process.descriptors.get(1)?.isUnlimited)) throw unsimulatedError(args.join(" "));
  if (words.length > Number(!isList) && shell.isDash) throw new ShellError("too many arguments");
  if (words.length === 0 && !isList)
    return writeAndReturn(process.stdout, `${limitOf(letters.includes("H") ? "H" : "S")}\n`);
  const limit = words[0] === "hard" ? limitOf("H") : (words[0] ?? limitOf("S"));
  for (const kind of letters.match(/[SH]/g) ?? ["S", "H"])
    process.limits = { ...process.limits, [kind + resource]: limit };
  await warnOfIgnored(process, [args.join(" ")]);
  return 0;
};
