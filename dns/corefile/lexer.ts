/** Splits the text of a Corefile into words and quoted strings. */

/** A Corefile token. */
export interface CorefileToken {
  readonly text: string;
  /** The 1-based line on which the token starts. */
  readonly line: number;
}

const NOT_WHITESPACE = /\P{White_Space}/gu;
const LINE_END = /\n/g;
/** A carriage return is ignored, so it does not end a word. */
const WORD_END = /(?!\r)\p{White_Space}/gu;

export const countLineBreaks = (text: string): number => text.split("\n").length - 1;

function searchFrom(text: string, start: number, pattern: RegExp): number {
  pattern.lastIndex = start;
  return pattern.exec(text)?.index ?? text.length;
}

/** Reads the whitespace, comment, word or quoted string at `start`. Only the last two give a token. */
function readSpan(text: string, start: number): { readonly end: number; readonly token?: string | undefined } {
  const visible = searchFrom(text, start, NOT_WHITESPACE);
  if (visible > start) return { end: visible };
  if (text[start] === "#") return { end: searchFrom(text, start, LINE_END) };
  if (text[start] !== '"') {
    const end = searchFrom(text, start, WORD_END);
    return { end, token: text.slice(start, end).replace(/\r|#.*/gs, "") };
  }

  let close = start + 1;
  while (close < text.length && text[close] !== '"') close += text[close] === "\\" ? 2 : 1;
  const token = text
    .slice(start + 1, close)
    .replace(/\\(.?)/gs, (pair, char: string) => (char === '"' || char === "" ? char : pair));
  return { end: close + 1, token: token === "" && close >= text.length ? undefined : token };
}

/**
 * Splits a Corefile into tokens. A token ends at whitespace or, if quoted, at the closing quote. A backslash escapes
 * only a quote. Outside quotes, `#` starts a comment, or drops the rest of a word. Source: Caddy caddyfile/lexer.go.
 */
export function lex(text: string): CorefileToken[] {
  const tokens: CorefileToken[] = [];
  let line = 1;
  let start = text.startsWith("\uFEFF") ? 1 : 0;
  while (start < text.length) {
    const { end, token } = readSpan(text, start);
    if (token !== undefined) tokens.push({ text: token, line });
    line += countLineBreaks(text.slice(start, end));
    start = end;
  }
  return tokens;
}
