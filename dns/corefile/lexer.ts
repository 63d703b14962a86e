/** A Corefile token. */
export interface CorefileToken {
  readonly text: string;
  /** The 1-based line on which the token starts. */
  readonly line: number;
}

const SPACE = /^\p{White_Space}$/u;

/**
 * Splits a Corefile into words. A word ends at white space; one that starts with a quote ends at the next quote. A
 * backslash is an ordinary character, except before a quote. `#` starts a comment anywhere outside of quotes, but the
 * word before it continues. Source: Caddy caddyfile/lexer.go.
 */
export function lex(text: string): CorefileToken[] {
  const tokens: CorefileToken[] = [];
  let line = 1;
  let word: { text: string; readonly line: number } | undefined;
  let [quoted, escaped, comment] = [false, false, false];
  const end = (): void => {
    if (word) tokens.push(word);
    word = undefined;
    [quoted, escaped, comment] = [false, false, false];
  };
  for (const ch of text.replace(/^\u{feff}/u, "")) {
    if (quoted && word) {
      if (!escaped && ch === "\\") {
        escaped = true;
        continue;
      }
      if (!escaped && ch === '"') {
        end();
        continue;
      }
      if (ch === "\n") line++;
      word.text += escaped && ch !== '"' ? `\\${ch}` : ch;
      escaped = false;
    } else if (SPACE.test(ch)) {
      // a carriage return does not separate words
      if (ch === "\r") continue;
      if (ch === "\n") {
        line++;
        comment = false;
      }
      if (word) end();
    } else if (comment || ch === "#") {
      comment = true;
    } else if (!word) {
      quoted = ch === '"';
      word = { text: quoted ? "" : ch, line };
    } else {
      word.text += ch;
    }
  }
  // an open quote reaches to the end of the file; an empty one is not a word
  if (word?.text) end();
  return tokens;
}
