/** Bash's history expansion: `!!`, `!$`, `!kubectl`, `^old^new`. Source: readline's histexpand.c */

type ExpandedLine = { readonly text: string; readonly isPrintOnly: boolean } | { readonly error: string };

/**
 * Matches an event, which selects a history line: `!!`, `!N`, `!-N`, `!?substring?`, a bare `!` before a word
 * designator, or `!prefix`.
 */
const EVENT = /!(?:(!)|(-?\d+)|\?([^?\n]*)\??|(?=[$^*:])|([^\s:^$*?!"'|;&()<>=][^\s:^$*'"|;&()<>]*))/y;
/** Matches an optional word designator: `$`, `^`, `*`, `:N`, `:N-M`, `:N-$` or `:N*`. */
const WORD_DESIGNATOR = /(?::?([$^*])|:(\d+)(?:-(\d+|\$)|(\*))?)?/y;
/**
 * Matches `:h` (directory), `:t` (file name), `:r` (without extension), `:e` (extension), `:p` (print only), or
 * `:s/old/new/` and `:gs/old/new/` with any delimiter.
 */
const MODIFIER = /:(?:([hptre])|g?s(.)((?:(?!\2).)*)\2((?:(?!\2).)*)\2?)/y;

/** Splits a line at whitespace that is neither quoted nor escaped. */
const splitWords = (line: string): readonly string[] =>
  line.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\])+/gs) ?? [];

/** Returns the history line that a match of EVENT selects. */
function findEvent(
  history: readonly string[],
  firstNumber: number,
  [, last, number, substring, prefix]: readonly (string | undefined)[],
): string | undefined {
  if (number !== undefined)
    return number.startsWith("-") ? history.at(Number(number)) : history[Number(number) - firstNumber];
  if (substring !== undefined) return history.findLast((line) => line.includes(substring));
  return last === undefined && prefix !== undefined
    ? history.findLast((line) => line.startsWith(prefix))
    : history.at(-1);
}

/** Returns the words of `line` that a match of WORD_DESIGNATOR selects, or undefined if they are out of range. */
function selectWords(line: string, [, sign, from, to, rest]: readonly (string | undefined)[]): string | undefined {
  const words = splitWords(line);
  if (sign === "*") return words.slice(1).join(" ");
  if (sign !== undefined) return sign === "$" ? words.at(-1) : words[1];
  if (from === undefined) return line;
  const end = rest !== undefined || to === "$" ? words.length : Number(to ?? from) + 1;
  return Number(from) < words.length && end <= words.length ? words.slice(Number(from), end).join(" ") : undefined;
}

function applyModifier(text: string, [match, letter, , old = "", replacement = ""]: readonly string[]): string {
  if (letter === "h") return text.replace(/\/[^/]*$/, "");
  if (letter === "t") return text.replace(/^.*\//s, "");
  if (letter === "r") return text.replace(/\.[^./]*$/, "");
  if (letter === "e") return /\.[^./]*$/.exec(text)?.[0] ?? "";
  if (letter === "p") return text;
  return match.startsWith(":g") ? text.replaceAll(old, replacement) : text.replace(old, () => replacement);
}

const match = (pattern: RegExp, text: string, index: number): RegExpExecArray | null => {
  pattern.lastIndex = index;
  return pattern.exec(text);
};

/**
 * Applies history expansion, or returns undefined if there is nothing to expand. `firstNumber` is the number of the oldest
 * history entry.
 */
export function expandEvents(line: string, history: readonly string[], firstNumber = 1): ExpandedLine | undefined {
  // `^old^new` repeats the last line with one substitution.
  const [quickSubstitution, old, replacement] = /^\^([^^\n]+)\^([^^\n]*)\^?$/.exec(line) ?? [];
  if (quickSubstitution !== undefined) {
    const last = history.at(-1);
    return last?.includes(old)
      ? { text: last.replace(old, () => replacement), isPrintOnly: false }
      : { error: `:s${quickSubstitution}: substitution failed` };
  }
  if (!line.includes("!")) return undefined;
  let text = "";
  let quote = "";
  let isExpanded = false;
  let isPrintOnly = false;
  for (let index = 0; index < line.length; ) {
    const char = line[index];
    // `!` is literal in single quotes, after `[`, `$` or `${`, and before a closing double quote.
    const isEvent =
      char === "!" &&
      quote !== "'" &&
      !/(?:[[$]|\$\{)$/.test(line.slice(0, index)) &&
      !(quote === '"' && line[index + 1] === '"');
    const event = isEvent ? match(EVENT, line, index) : undefined;
    if (!event) {
      if ((char === "'" && quote !== '"') || (char === '"' && quote !== "'")) quote = quote === char ? "" : char;
      const length = char === "\\" && quote !== "'" ? 2 : 1;
      text += line.slice(index, index + length);
      index += length;
      continue;
    }
    const words = match(WORD_DESIGNATOR, line, EVENT.lastIndex) ?? [""];
    let end = index + event[0].length + words[0].length;
    const historyLine = findEvent(history, firstNumber, event);
    if (historyLine === undefined) return { error: `${line.slice(index, end)}: event not found` };
    let part = selectWords(historyLine, words);
    if (part === undefined) return { error: `${words[0]}: bad word specifier` };
    for (let modifier = match(MODIFIER, line, end); modifier; modifier = match(MODIFIER, line, end)) {
      part = applyModifier(part, modifier);
      isPrintOnly ||= modifier[1] === "p";
      end += modifier[0].length;
    }
    text += part;
    isExpanded = true;
    index = end;
  }
  return isExpanded ? { text, isPrintOnly } : undefined;
}
