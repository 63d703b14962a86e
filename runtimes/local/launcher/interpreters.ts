/** Finds out who supplies the code that an interpreter runs. Pure. */
import path from "node:path";

interface Interpreter {
  readonly name: RegExp;
  /** A word that is followed by code, or has it attached. */
  readonly inline?: RegExp;
  /** An option that names code to load in addition to the script. */
  readonly loader?: RegExp;
  /** An option whose value takes the place of the script. */
  readonly main?: RegExp;
  /** A subcommand that runs the project in the working directory, and so needs no script. */
  readonly project?: RegExp;
}

/** The interpreters that mockube recognises. docs/local-programs.md lists them. */
const INTERPRETERS: readonly Interpreter[] = [
  {
    name: /^(node|nodejs|bun|deno|tsx|ts-node)$/,
    inline: /^(-pe|-[ep]|--eval|--print|eval)(=|$)/,
    loader: /^(-r|--require|--import|--preload|--(experimental-)?loader)$/,
  },
  { name: /^(python|pypy)$/, inline: /^-[bBdEiIOPqsSuv]*c/, main: /^-[bBdEiIOPqsSuv]*m/ },
  { name: /^ruby$/, inline: /^-[adlnpsvw\d]*e/, loader: /^-r$/ },
  { name: /^perl$/, inline: /^-[alnpstTwW\d]*[eE]/ },
  { name: /^php$/, inline: /^(-[nq]*[rBRE]|--run)/, main: /^-f$/ },
  { name: /^(lua|luajit|Rscript|julia|elixir)$/, inline: /^(-e|--eval)/ },
  { name: /^(a|ba|da|k|z)?sh$/, inline: /^-[a-z]*c[a-z]*$/ },
  { name: /^java$/, loader: /^(-cp|-classpath|--class-path)$/, main: /^-jar$/ },
  { name: /^go$/ },
  { name: /^dotnet$/, project: /^(run|watch)$/ },
];

const SUBCOMMANDS = ["run", "watch"];
export const SCRIPT_NAME = /\.([cm]?[jt]sx?|py|rb|pl|php|lua|R|jl|exs|sh|java|go|dll)$/;

function findInterpreter(program: string): Interpreter | undefined {
  const unversioned = path.basename(program).replace(/[-\d.]*(\.exe)?$/, "");
  return INTERPRETERS.find(({ name }) => name.test(unversioned));
}

/** The paths in a word from which the interpreter may load code. A class path has several. */
function listCodePaths(word: string, { loader }: Interpreter): string[] {
  if (!word.startsWith("-")) return word.split(":");
  const [option, value] = word.split("=");
  return value && loader?.test(option) ? value.split(":") : [];
}

/** Interpreters have too many options to list which take a value, so a word after an option may be such a value. */
function isScript(word: string, previous: string, { loader, main }: Interpreter): boolean {
  if (word.startsWith("-") || loader?.test(previous)) return false;
  return !/^-[^=]+$/.test(previous) || main?.test(previous) || SCRIPT_NAME.test(word);
}

/** Finds the word of a command that names an interpreter's script, or introduces its inline code. */
export function findCode(words: readonly string[]): { readonly index: number; readonly isInline: boolean } | undefined {
  const interpreters = words.map(findInterpreter);
  const interpreter = interpreters.find(Boolean);
  if (!interpreter) return undefined;
  for (let index = interpreters.indexOf(interpreter) + 1; index < words.length && words[index] !== "-"; index++) {
    const word = words[index];
    if (interpreter.inline?.test(word)) return index < words.length - 1 ? { index, isInline: true } : undefined;
    if (!SUBCOMMANDS.includes(word) && isScript(word, words[index - 1], interpreter)) return { index, isInline: false };
  }
  return undefined;
}

/**
 * Whether the manifest's words, which follow the user's, give an interpreter inline code, a volume's script or code on
 * standard input. Whatever follows the script is that script's own business: `node server.js -p 80` has no code.
 */
export function suppliesCode(
  usersWords: readonly string[],
  manifestWords: readonly string[],
  { isInVolume, hasStdin }: { isInVolume(file: string): boolean; readonly hasStdin: boolean },
): boolean {
  // The interpreter may follow a wrapper, as in `uv run python`.
  const interpreters = usersWords.map(findInterpreter);
  const interpreter = interpreters.find(Boolean);
  if (!interpreter) return false;
  const { inline, project } = interpreter;
  if (usersWords.some((word) => project?.test(word))) return false;
  const words = [...usersWords, ...manifestWords];

  for (let i = interpreters.indexOf(interpreter) + 1; i < words.length; i++) {
    const [previous, word] = [words[i - 1], words[i]];
    const isFromManifest = i >= usersWords.length;
    if (inline?.test(word)) return isFromManifest || i === usersWords.length - 1;
    if (word === "-") break;
    if (SUBCOMMANDS.includes(word)) continue;
    if (isFromManifest && listCodePaths(word, interpreter).some(isInVolume)) return true;
    if (isScript(word, previous, interpreter)) return false;
  }
  return hasStdin;
}
