/**
 * Predicts how a shell script ends without running it: pipes, `&&`, `||`, loops, `exit`. Other parts count as unknown.
 */

/** How a command or script ends. */
export interface ScriptOutcome {
  readonly exitCode: number;
  /** How long it takes; infinite where it never ends by itself. */
  readonly seconds: number;
  /** Some of it could not be read. That part counts as an immediate success. */
  readonly unknown?: true;
  /** It ends the script. */
  readonly exits?: true;
  /** It runs until it gets SIGTERM, and then succeeds. */
  readonly isServer?: true;
}

export const DONE: ScriptOutcome = { exitCode: 0, seconds: 0 };
export const UNKNOWN: ScriptOutcome = { exitCode: 0, seconds: 0, unknown: true };

type ScriptToken = { readonly word: string; readonly isQuoted?: true } | { readonly operator: string };
const operatorOf = (token: ScriptToken | undefined): string | undefined =>
  token && "operator" in token ? token.operator : undefined;
const wordOf = (token: ScriptToken | undefined): string | undefined =>
  token && "word" in token && !token.isQuoted ? token.word : undefined;

/** Matches a redirection with its target, a comment, blanks, an operator, or a word. */
const TOKENS =
  /(?:\d*(?:>>|>&|<&|>|<)|&>>?)\s*(?:[^\s;&|()'"]|'[^']*'|"[^"]*")+|(?<=^|\s)#[^\n]*|[^\S\n]+|\\\n|(&&|\|\||;;|[;&|()\n])|((?:[^\s;&|()'"\\<>]|\\[^\n]|'[^']*'|"(?:[^"\\]|\\[\s\S])*")+)/gy;

/** Undefined where the script has syntax that is not supported, such as a here-document. */
function tokensOf(script: string): ScriptToken[] | undefined {
  const tokens: ScriptToken[] = [];
  let end = 0;
  for (const [whole, operator, word] of script.matchAll(TOKENS)) {
    end += whole.length;
    if (operator !== undefined) tokens.push({ operator: operator === "\n" ? ";" : operator });
    else if (word !== undefined)
      tokens.push({ word: word.replace(/\\([\s\S])|["']/g, "$1"), ...(/^["']/.test(word) ? { isQuoted: true } : {}) });
  }
  return end === script.length ? tokens : undefined;
}

const OPENS = new Set(["while", "until", "for", "if", "case", "{"]);
const CLOSES = new Set(["done", "fi", "esac", "}"]);
/** Words after which a new command begins. */
const LEADS = new Set(["do", "then", "else", "elif", "!", "{", "while", "until", "if"]);

interface ScriptPart {
  readonly tokens: readonly ScriptToken[];
  /** The operator after the command. */
  readonly operator: string;
}

/** Splits a list into its commands. A loop or a group counts as one command. */
function partsOf(tokens: readonly ScriptToken[]): ScriptPart[] {
  const parts: ScriptPart[] = [];
  let depth = 0;
  let from = 0;
  tokens.forEach((token, i) => {
    const operator = operatorOf(token);
    const word = wordOf(token);
    const leads = i === 0 || operatorOf(tokens[i - 1]) !== undefined || LEADS.has(wordOf(tokens[i - 1]) ?? "");
    if (operator === "(" || (leads && word !== undefined && OPENS.has(word))) depth++;
    else if (operator === ")" || (leads && word !== undefined && CLOSES.has(word))) depth--;
    else if (operator !== undefined && depth === 0) {
      if (i > from) parts.push({ tokens: tokens.slice(from, i), operator });
      from = i + 1;
    }
  });
  if (from < tokens.length) parts.push({ tokens: tokens.slice(from), operator: ";" });
  return parts;
}

/** Predicts one simple command. */
type ReadWords = (words: readonly string[]) => ScriptOutcome;

/** The tokens between `do` and the last `done`. */
const bodyOf = (tokens: readonly ScriptToken[]): readonly ScriptToken[] => {
  const start = tokens.findIndex((token) => wordOf(token) === "do");
  return start < 0 ? [] : tokens.slice(start + 1, -1);
};

const ALWAYS_TRUE = /^(?:true|:|\[ 1 \]|\[ true \])$/;
/** Commands that can leave a loop. */
const LEAVES = new Set(["break", "exit", "return", "exec"]);

function compound(tokens: readonly ScriptToken[], read: ReadWords): ScriptOutcome {
  const first = wordOf(tokens[0]);
  if (first === "{") return list(tokens.slice(1, -1), read, false);
  if (operatorOf(tokens[0]) === "(") {
    const { exits: _, ...ending } = list(tokens.slice(1, -1), read, false);
    return ending;
  }
  if (first === "while") {
    const end = tokens.findIndex((token) => operatorOf(token) !== undefined);
    const condition = tokens.slice(1, end).map((token) => ("word" in token ? token.word : ""));
    const isLeft = bodyOf(tokens).some((token) => LEAVES.has(wordOf(token) ?? ""));
    return ALWAYS_TRUE.test(condition.join(" ")) && !isLeft
      ? { exitCode: 0, seconds: Number.POSITIVE_INFINITY }
      : UNKNOWN;
  }
  if (first === "for" && wordOf(tokens[2]) === "in") {
    const end = tokens.findIndex((token) => operatorOf(token) !== undefined);
    const items = tokens.slice(3, end);
    if (items.some((token) => "word" in token && /[$`*?{]/.test(token.word))) return UNKNOWN;
    const once = list(bodyOf(tokens), read, false);
    return items.length === 0 ? DONE : { ...once, seconds: once.exits ? once.seconds : once.seconds * items.length };
  }
  return UNKNOWN;
}

/** A pipeline takes as long as its slowest command, and has the exit code of the last one. */
function pipeline(commands: readonly (readonly ScriptToken[])[], read: ReadWords): ScriptOutcome {
  const endings = commands.map((tokens) => {
    const first = wordOf(tokens[0]);
    if (first === "!") return { ...UNKNOWN, seconds: pipeline([tokens.slice(1)], read).seconds };
    if (operatorOf(tokens[0]) === "(" || (first !== undefined && OPENS.has(first))) return compound(tokens, read);
    return tokens.every((token) => "word" in token)
      ? read(tokens.map((token) => ("word" in token ? token.word : "")))
      : UNKNOWN;
  });
  const last = endings.at(-1) ?? DONE;
  if (endings.length < 2) return last;
  const unknown = endings.some((ending) => ending.unknown);
  return {
    exitCode: last.exitCode,
    seconds: Math.max(...endings.map((ending) => ending.seconds)),
    ...(unknown ? { unknown } : {}),
  };
}

function list(tokens: readonly ScriptToken[], read: ReadWords, isStrict: boolean): ScriptOutcome {
  let stopsAtFailure = isStrict;
  let { exitCode, seconds } = DONE;
  let unknown = false;
  let isServer = false;
  /** When the last background command ends. */
  let background = 0;
  let joined = ";";
  let pipe: (readonly ScriptToken[])[] = [];
  const result = (exits: boolean): ScriptOutcome => ({
    exitCode,
    seconds,
    ...(unknown ? { unknown } : {}),
    ...(exits ? { exits } : {}),
    ...(isServer ? { isServer } : {}),
  });
  for (const part of partsOf(tokens)) {
    pipe.push(part.tokens);
    if (part.operator === "|") continue;
    const commands = pipe;
    pipe = [];
    const isSkipped = (joined === "&&" && exitCode !== 0) || (joined === "||" && exitCode === 0);
    joined = part.operator;
    if (isSkipped) continue;
    if (wordOf(commands[0]?.[0]) === "wait") {
      seconds = Math.max(seconds, background);
      continue;
    }
    if (wordOf(commands[0]?.[0]) === "set" && /^-[a-z]*e/.test(wordOf(commands[0]?.[1]) ?? "")) stopsAtFailure = true;
    const ending = pipeline(commands, read);
    unknown ||= ending.unknown === true;
    if (part.operator === "&") {
      background = Math.max(background, seconds + ending.seconds);
      continue;
    }
    seconds += ending.seconds;
    exitCode = ending.exitCode;
    isServer = ending.isServer === true;
    if (
      ending.exits ||
      seconds === Number.POSITIVE_INFINITY ||
      (stopsAtFailure && exitCode !== 0 && part.operator === ";")
    )
      return result(true);
  }
  return result(false);
}

/** Deeper nesting is not read, as it would take too long. No real script has so many loops and groups. */
const MOST_NESTED = 100;

/** `read` predicts a single command. With `isStrict` (`sh -e`) the first failure ends the script. */
export function readScript(script: string, read: ReadWords, isStrict: boolean): ScriptOutcome {
  const tokens = tokensOf(script) ?? [];
  const opened = tokens.filter((token) => operatorOf(token) === "(" || OPENS.has(wordOf(token) ?? "")).length;
  return (tokens.length === 0 && script.trim() !== "") || opened > MOST_NESTED ? UNKNOWN : list(tokens, read, isStrict);
}
