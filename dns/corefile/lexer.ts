/** A Corefile token. */
export interface CorefileToken {
  readonly text: string;
  /** The 1-based line on which the token starts. */
  readonly line: number;
}

const SPACE = /^\p{White_Space}$/u;
const BYTE_ORDER_MARK = /^\u{feff}/u;

/** A token to which the lexer is still adding characters. */
interface PartialCorefileToken {
  text: string;
  readonly line: number;
}

class CorefileLexer {
  readonly #tokens: CorefileToken[] = [];
  #line = 1;
  #current: PartialCorefileToken | undefined;
  #inQuotes = false;
  #afterBackslash = false;
  #inComment = false;

  read(char: string): void {
    if (this.#inQuotes && this.#current) {
      this.#readQuoted(char, this.#current);
    } else if (SPACE.test(char)) {
      this.#readWhitespace(char);
    } else if (this.#inComment || char === "#") {
      this.#inComment = true;
    } else if (this.#current) {
      this.#current.text += char;
    } else {
      this.#inQuotes = char === '"';
      this.#current = { text: this.#inQuotes ? "" : char, line: this.#line };
    }
  }

  /** Ends the input and returns all tokens. */
  finish(): CorefileToken[] {
    // An unclosed quote extends to the end of the file. Drop the token if it is empty.
    if (this.#current?.text) this.#endToken(this.#current);
    return this.#tokens;
  }

  #readQuoted(char: string, token: PartialCorefileToken): void {
    if (char === "\n") this.#line++;

    if (this.#afterBackslash) {
      token.text += char === '"' ? char : `\\${char}`;
      this.#afterBackslash = false;
    } else if (char === "\\") {
      this.#afterBackslash = true;
    } else if (char === '"') {
      this.#endToken(token);
    } else {
      token.text += char;
    }
  }

  #readWhitespace(char: string): void {
    // A carriage return does not separate tokens.
    if (char === "\r") return;
    if (char === "\n") {
      this.#line++;
      this.#inComment = false;
    }
    if (this.#current) this.#endToken(this.#current);
  }

  #endToken(token: CorefileToken): void {
    this.#tokens.push(token);
    this.#current = undefined;
    this.#inQuotes = false;
    this.#inComment = false;
  }
}

/**
 * Splits a Corefile into tokens. A token ends at whitespace or, if quoted, at the closing quote. A backslash escapes
 * only a quote. Outside quotes, `#` starts a comment even in the middle of a token. Source: Caddy caddyfile/lexer.go.
 */
export function lex(text: string): CorefileToken[] {
  const lexer = new CorefileLexer();
  for (const char of text.replace(BYTE_ORDER_MARK, "")) lexer.read(char);
  return lexer.finish();
}
