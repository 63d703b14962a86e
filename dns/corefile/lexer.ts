/** A Corefile token. */
export interface CorefileToken {
  readonly text: string;
  /** The 1-based line on which the token starts. */
  readonly line: number;
}

const SPACE = /^\p{White_Space}$/u;

/**
 * Splits a Corefile into tokens. A token ends at whitespace or, if quoted, at the closing quote. A backslash escapes
 * only a quote. Outside quotes, `#` starts a comment even in the middle of a token. Source: Caddy caddyfile/lexer.go.
 */
export function lex(text: string): CorefileToken[] {
  const tokens: CorefileToken[] = [];
  let line = 1;
  let word: { text: string; readonly line: number } | undefined;
  let quoted = false;
  let escaped = false;
  let inComment = false;
  const endToken = (): void => {
    if (word) tokens.push(word);
    word = undefined;
    quoted = false;
    escaped = false;
    inComment = false;
  };
  for (const char of text.replace(/^\u{feff}/u, "")) {
    if (quoted && word) {
      if (!escaped && char === "\\") {
        escaped = true;
        continue;
      }
      if (!escaped && char === '"') {
        endToken();
        continue;
      }
      if (char === "\n") line++;
      word.text += escaped && char !== '"' ? `\\${char}` : char;
      escaped = false;
    } else if (SPACE.test(char)) {
      // a carriage return does not separate words
      if (char === "\r") continue;
      if (char === "\n") {
        line++;
        inComment = false;
      }
      if (word) endToken();
    } else if (inComment || char === "#") {
      inComment = true;
    } else if (!word) {
      quoted = char === '"';
      word = { text: quoted ? "" : char, line };
    } else {
      word.text += char;
    }
  }
  // An unclosed quote extends to the end of the file. Drop the token if it is empty.
  if (word?.text) endToken();
  return tokens;
}
