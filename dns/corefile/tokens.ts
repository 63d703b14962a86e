/** The unread tokens of a Corefile, and how the next one is placed relative to the last one that was read. */
import { type CorefileToken, countLineBreaks } from "./lexer.js";

/** How many lines after the end of `previous` the token begins. It can be negative for an imported token. */
export const lineGap = (previous: CorefileToken, token: CorefileToken): number =>
  token.line - previous.line - countLineBreaks(previous.text);

export class CorefileTokens {
  /** The last token that was taken. At first it is a placeholder above line 1. */
  last: CorefileToken = { text: "", line: 0 };
  /** In reverse order, so that changes at the front are cheap. */
  private readonly unread: CorefileToken[];

  constructor(tokens: readonly CorefileToken[]) {
    this.unread = tokens.toReversed();
  }

  peek(ahead = 0): CorefileToken | undefined {
    return this.unread.at(-1 - ahead);
  }

  /** Takes the next token. At the end, it returns the last one again. */
  take(): CorefileToken {
    this.last = this.unread.pop() ?? this.last;
    return this.last;
  }

  /** Takes the next token only if it has this text. */
  accept(text: string): boolean {
    if (this.peek()?.text !== text) return false;
    this.take();
    return true;
  }

  continuesLine(): boolean {
    const token = this.peek();
    return token !== undefined && lineGap(this.last, token) === 0;
  }

  startsLine(): boolean {
    const token = this.peek();
    return token !== undefined && lineGap(this.last, token) > 0;
  }

  /** Replaces the next `count` tokens. */
  substitute(count: number, tokens: readonly CorefileToken[]): void {
    this.unread.length -= count;
    for (const token of tokens.toReversed()) this.unread.push(token);
  }
}
