/** Builtins for the shell's settings and arguments: `set`, `shift`, `getopts`, `umask` and `ulimit`. */
import { warnOfIgnored } from "../../../kernel/unsimulated.js";
import { ShellError } from "../errors.js";
import type { Option, Shell } from "../shell.js";
import type { ShellBuiltin } from "./index.js";

export const LETTERS: Readonly<Record<string, Option>> = {
  a: "allexport",
  b: "notify",
  C: "noclobber",
  e: "errexit",
  f: "noglob",
  I: "ignoreeof",
  m: "monitor",
  n: "noexec",
  u: "nounset",
  v: "verbose",
  x: "xtrace",
};
const OPTION_NAMES: readonly Option[] = [...Object.values(LETTERS), "pipefail", "vi"].sort() as Option[];

/**
 * Applies options such as `-eu`, `+x` and `-o NAME`, starting at `args[from]`. In the result, `next` is the index of
 * the first other argument. `extraFlags` collects the flags that the caller must handle: those listed in `callerFlags`,
 * and an `-o` without a name. Throws ShellError.
 */
export function setOptions(
  shell: Shell,
  args: readonly string[],
  from: number,
  callerFlags = "",
): { readonly next: number; readonly extraFlags: string } {
  let next = from;
  let extraFlags = "";
  for (; /^[-+]./.test(args[next] ?? "") && args[next] !== "--"; next++) {
    const word = args[next];
    const isOn = word.startsWith("-");
    for (const letter of word.slice(1)) {
      if (callerFlags.includes(letter)) extraFlags += letter;
      else if (letter === "o") {
        const name = args[++next];
        if (name !== undefined) setOption(shell, name, isOn);
        else extraFlags += "o";
      } else if (letter === "H" && shell.isBash) setOption(shell, "histexpand", isOn);
      else if (Object.hasOwn(LETTERS, letter)) toggleOption(shell, LETTERS[letter], isOn);
      else
        throw new ShellError(
          [
            `Illegal option ${word[0]}${letter}`,
            `illegal option ${word[0]}${letter}`,
            `${word[0]}${letter}: invalid option`,
          ],
          2,
        );
    }
  }
  return { next, extraFlags };
}

function setOption(shell: Shell, name: string, isOn: boolean): void {
  const option = OPTION_NAMES.find((candidate) => candidate === name);
  if (name === "histexpand" && shell.isBash) {
    if (isOn) shell.extras.add(name);
    else shell.extras.delete(name);
    return;
  }
  // Accept these options, but ignore them.
  if (
    !option &&
    /^(?:posix|emacs|nolog|debug|hashall|errtrace|functrace|braceexpand|interactive-comments|histexpand|history|physical|privileged)$/.test(
      name,
    )
  )
    return;
  const sign = isOn ? "-" : "+";
  if (!option || (option === "pipefail" && shell.isDash))
    throw new ShellError(
      [`Illegal option ${sign}o ${name}`, `illegal option ${sign}o ${name}`, `${name}: invalid option name`],
      2,
    );
  toggleOption(shell, option, isOn);
}

function toggleOption(shell: Shell, option: Option, isOn: boolean): void {
  if (isOn) shell.options.add(option);
  else shell.options.delete(option);
}

export const set: ShellBuiltin = async (shell, args) => {
  if (args.length === 1) {
    const variables = shell.variables
      .names()
      .map((name) => `${name}='${(shell.get(name) ?? "").replaceAll("'", "'\"'\"'")}'\n`);
    await shell.process.stdout.write(variables.join(""));
    return 0;
  }
  let result: ReturnType<typeof setOptions>;
  try {
    // `-E` and `-h` are accepted and ignored.
    result = setOptions(shell, args, 1, "Eh");
  } catch (error) {
    // In ash, an invalid `set -o …` prints an error, but does not end the script.
    if (!(error instanceof ShellError) || shell.dialect !== "ash" || !args.some((arg) => /^[-+]\w*o$/.test(arg)))
      throw error;
    return shell.reportError(error);
  }
  const { next, extraFlags } = result;
  if (extraFlags.includes("o"))
    await shell.process.stdout.write(
      OPTION_NAMES.map((name) => `${name.padEnd(16)}${shell.options.has(name) ? "on" : "off"}\n`).join(""),
    );
  if (args[next] === "--") shell.positional = args.slice(next + 1);
  else if (next < args.length) shell.positional = args.slice(args[next] === "-" ? next + 1 : next);
  return 0;
};

export const shift: ShellBuiltin = (shell, args) => {
  const count = Number(args[1] ?? 1);
  if (!Number.isInteger(count) || count < 0) {
    const text = `Illegal number: ${args[1]}`;
    throw new ShellError([
      text,
      text,
      `${args[1]}: ${Number.isInteger(count) ? "shift count out of range" : "numeric argument required"}`,
    ]);
  }
  if (count > shell.positional.length) {
    if (shell.isDash) throw new ShellError("can't shift that many");
    return 1;
  }
  shell.positional = shell.positional.slice(count);
  return 0;
};

/**
 * Parses one option per call. `index` is OPTIND, the 1-based number of the current argument. `offset` is the position
 * of the next letter in that argument, for bundled options such as `-abc`.
 */
export const getopts: ShellBuiltin = async (shell, args) => {
  const [, optionSpec, name, ...explicitArgs] = args;
  if (name === undefined) throw new ShellError("usage: getopts optstring var [arg]");
  const words = explicitArgs.length > 0 ? explicitArgs : shell.positional;
  let index = Number(shell.get("OPTIND") ?? 1);
  const scanPosition = shell.getoptsPosition;
  let offset = scanPosition.index === index ? scanPosition.offset : 1;
  const finish = (letter: string, code: number): number => {
    shell.variables.set(name, letter);
    shell.variables.set("OPTIND", String(index));
    shell.getoptsPosition = { index, offset };
    return code;
  };
  let word = words[index - 1];
  if (offset >= (word?.length ?? 0) && offset > 1) {
    offset = 1;
    word = words[index++];
  }
  if (word === undefined || !/^-./.test(word) || word === "--") {
    if (word === "--") index++;
    shell.variables.unset("OPTARG");
    offset = 1;
    return finish("?", 1);
  }
  const letter = word[offset++];
  const specIndex = letter === ":" ? -1 : optionSpec.indexOf(letter);
  const isQuiet = optionSpec.startsWith(":");
  const advanceIfWordDone = (): void => {
    if (offset < word.length) return;
    index++;
    offset = 1;
  };
  if (specIndex < 0) {
    advanceIfWordDone();
    if (isQuiet) shell.variables.set("OPTARG", letter);
    else
      await shell.print(shell.isBash ? `${shell.name}: illegal option -- ${letter}\n` : `Illegal option -${letter}\n`);
    return finish("?", 0);
  }
  if (optionSpec[specIndex + 1] !== ":") {
    advanceIfWordDone();
    shell.variables.unset("OPTARG");
    return finish(letter, 0);
  }
  // The option's value is the rest of this argument, or else the next argument.
  const value = offset < word.length ? word.slice(offset) : words[index++];
  index++;
  offset = 1;
  if (value !== undefined) {
    shell.variables.set("OPTARG", value);
    return finish(letter, 0);
  }
  if (isQuiet) shell.variables.set("OPTARG", letter);
  else
    await shell.print(
      shell.isBash ? `${shell.name}: option requires an argument -- ${letter}\n` : `No arg for -${letter} option\n`,
    );
  return finish(isQuiet ? ":" : "?", 0);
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
    await stdout.write(args[1] === "-S" ? `${rights.join(",")}\n` : `${files.umask.toString(8).padStart(4, "0")}\n`);
    return 0;
  }
  if (!/^[0-7]{1,4}$/.test(word))
    throw new ShellError([`Illegal number: ${word}`, `illegal mode: ${word}`, `${word}: octal number out of range`]);
  files.umask = Number.parseInt(word, 8) & 0o777;
  return 0;
};

/** Accepts `ulimit` settings without enforcing them. */
export const ulimit: ShellBuiltin = async (shell, args) => {
  const words = args.slice(1);
  if (words.some((word) => !word.startsWith("-") || word === "-a"))
    await warnOfIgnored(shell.process, [args.join(" ")]);
  else await shell.process.stdout.write(words.some((word) => word.includes("n")) ? "1048576\n" : "unlimited\n");
  return 0;
};
