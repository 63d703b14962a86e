/** Recognises a `sh -c` script that does nothing but start one program. Pure. */
import {
  type CommandList,
  inlineScriptOf,
  parseScript,
  type WordPart,
} from "../../../simulation/shell/syntax/index.js";

type Variables = Readonly<Record<string, string | undefined>>;

/** Marks where the shell splits a word. No argument can contain it. */
const FIELD_BREAK = "\0";

/** Returns undefined for anything but text and simple variables, because that might run a command. */
function expand(parts: readonly WordPart[], env: Variables, isQuoted = false): string | undefined {
  const texts = parts.map((part) => {
    if (part.kind === "text") return part.text;
    if (part.kind === "quotes") return expand(part.parts, env, true);
    if (part.kind !== "parameter" || part.index || !/^[a-z_]/i.test(part.name)) return undefined;
    if (part.operator !== undefined && part.operator !== ":-") return undefined;
    const value = env[part.name] || expand(part.word?.parts ?? [], env, true);
    return isQuoted ? value : value?.replace(/\s+/g, FIELD_BREAK);
  });
  return texts.includes(undefined) ? undefined : texts.join("");
}

function expandCommand({ first, rest, isBackground }: CommandList[number], env: Variables): string[] | undefined {
  const [command, ...piped] = first.commands;
  if (isBackground || rest.length > 0 || piped.length > 0 || command?.kind !== "simple") return undefined;
  const opensFile = command.redirections.some(
    ({ operator, target }) => operator !== ">&" || !/^\d$/.test(target.plain ?? ""),
  );
  const hasPlainAssignments = command.assignments.every(
    ({ name, index, items, value }) => name !== "PATH" && !index && !items && expand(value.parts, env) !== undefined,
  );
  const words = command.words.map(({ parts }) => expand(parts, env));
  if (opensFile || !hasPlainAssignments || words.includes(undefined)) return undefined;
  return words.join(FIELD_BREAK).split(FIELD_BREAK).filter(Boolean);
}

/** Returns the program and its arguments, or undefined if the shell does more than `set` and `exec`. */
export function findSingleCommand(shell: string, args: readonly string[], env: Variables): string[] | undefined {
  const inline = inlineScriptOf(args);
  const script = (inline && parseScript(inline.text, shell === "bash")) ?? [];
  const [words, ...others] = script.map((line) => expandCommand(line, env)).filter((line) => line?.[0] !== "set");
  if (!words || others.length > 0) return undefined;
  return words[0] === "exec" ? words.slice(1) : words;
}
