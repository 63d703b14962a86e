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

const matchAt = (pattern: RegExp, text: string, index: number): RegExpExecArray | null => {
  pattern.lastIndex = index;
  return pattern.exec(text);
};

/** Expands `^old^new`, which repeats the last line with one substitution. Returns undefined for any other line. */
function expandQuickSubstitution(line: string, history: readonly string[]): ExpandedLine | undefined {
  const [quickSubstitution, old, replacement] = /^\^([^^\n]+)\^([^^\n]*)\^?$/.exec(line) ?? [];
  if (quickSubstitution === undefined) return undefined;
  const last = history.at(-1);
  return last?.includes(old)
    ? { text: last.replace(old, () => replacement), isPrintOnly: false }
    : { error: `:s${quickSubstitution}: substitution failed` };
}

/** Matches the event at `index`, if there is one. `quote` is the open quote, or "". */
function matchEvent(line: string, index: number, quote: string): RegExpExecArray | null {
  if (line[index] !== "!") return null;
  // `!` is literal in single quotes, after `[`, `$` or `${`, and before a closing double quote.
  const isLiteral =
    quote === "'" || /(?:[[$]|\$\{)$/.test(line.slice(0, index)) || (quote === '"' && line[index + 1] === '"');
  return isLiteral ? null : matchAt(EVENT, line, index);
}

/** Returns the quote that is open after `char`, or "" if none is. */
function quoteAfter(char: string, openQuote: string): string {
  if (openQuote !== "") return char === openQuote ? "" : openQuote;
  return char === "'" || char === '"' ? char : "";
}

/** Returns the length of the comment, escape or single character at `index`. */
function literalLength(line: string, index: number, quote: string): number {
  const startsComment = quote === "" && line[index] === "#" && /[\s;&|]/.test(line[index - 1] ?? " ");
  if (startsComment) return line.length - index;
  return line[index] === "\\" && quote !== "'" ? 2 : 1;
}

/** Expands an event with its word designator and modifiers. `end` is the index in `line` that follows them. */
function expandReference(
  line: string,
  event: RegExpExecArray,
  history: readonly string[],
  firstNumber: number,
): { text: string; isPrintOnly: boolean; end: number } | { error: string } {
  const eventEnd = event.index + event[0].length;
  const designator = matchAt(WORD_DESIGNATOR, line, eventEnd) ?? [""];
  let end = eventEnd + designator[0].length;
  const historyLine = findEvent(history, firstNumber, event);
  if (historyLine === undefined) return { error: `${line.slice(event.index, end)}: event not found` };
  let text = selectWords(historyLine, designator);
  if (text === undefined) return { error: `${designator[0]}: bad word specifier` };

  let isPrintOnly = false;
  for (let modifier = matchAt(MODIFIER, line, end); modifier; modifier = matchAt(MODIFIER, line, end)) {
    text = applyModifier(text, modifier);
    isPrintOnly ||= modifier[1] === "p";
    end += modifier[0].length;
  }
  return { text, isPrintOnly, end };
}

/**
 * Applies history expansion, or returns undefined if there is nothing to expand. `firstNumber` is the number of the
 * oldest history entry, and `openQuote` is the quote that an earlier line has left open.
 */
export function expandHistoryEvents(
  line: string,
  history: readonly string[],
  firstNumber = 1,
  openQuote = "",
): ExpandedLine | undefined {
  const substituted = openQuote !== "'" && expandQuickSubstitution(line, history);
  if (substituted) return substituted;
  if (!line.includes("!")) return undefined;

  let text = "";
  let quote = openQuote;
  let isExpanded = false;
  let isPrintOnly = false;
  for (let index = 0; index < line.length;) {
    const event = matchEvent(line, index, quote);
    if (!event) {
      const char = line[index];
      quote = quoteAfter(char, quote);
      const length = literalLength(line, index, quote);
      text += line.slice(index, index + length);
      index += length;
      continue;
    }

    const expansion = expandReference(line, event, history, firstNumber);
    if ("error" in expansion) return expansion;
    text += expansion.text;
    isPrintOnly ||= expansion.isPrintOnly;
    isExpanded = true;
    index = expansion.end;
  }
  return isExpanded ? { text, isPrintOnly } : undefined;
}
