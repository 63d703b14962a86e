/**
 * Reads the tokens of a YAML text, by the rules of libyaml (scannerc.go). A "simple key", one without a leading `?`, is
 * recognized only by the colon after it. So the scanner remembers where a key may have started, holds back the tokens
 * from there, and inserts a "?" token at that position if a colon follows.
 */

import { readAnchor, readDirective, readTag } from "./anchors-and-tags.js";
import { BlockScalar } from "./block.js";
import {
  AMPERSAND,
  APOSTROPHE,
  ASTERISK,
  AT_SIGN,
  BACKTICK,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  DASH,
  END,
  EXCLAMATION,
  GREATER_THAN,
  HASH,
  isBlankOrEnd,
  isBreak,
  OPEN_BRACE,
  OPEN_BRACKET,
  PERCENT,
  PIPE,
  QUESTION,
  QUOTE,
  SPACE,
  TAB,
} from "./chars.js";
import { YamlCursor, YamlSyntaxError } from "./cursor.js";
import { PlainScalar } from "./plain.js";
import { QuotedScalar } from "./quoted.js";
import { type SimpleKey, YamlToken, type YamlTokenKind } from "./token.js";

/** The maximum distance between the beginning of a key and its colon. */
const MAX_KEY_LENGTH = 1024;
const MAX_DEPTH = 10_000;
/** Consumed tokens are discarded in batches of this size. */
const DISCARD_BATCH = 1000;

export class YamlScanner extends YamlCursor {
  /** The indentation of each enclosing block collection, outermost first. */
  private readonly indents: number[] = [];
  /** The possible simple key at each level of flow nesting. */
  private readonly keys: SimpleKey[] = [noKey(0)];
  /** The possible key that begins with the next token. */
  private pendingKey: SimpleKey | undefined;
  private error: Error | undefined;

  private tokens: YamlToken[] = [];
  /** The number of consumed tokens that have been removed from the front of `tokens`. */
  private discardedCount = 0;
  /** The index in `tokens` of the token that `peek` returns. */
  private nextIndex = 0;
  /**
   * The number of leading entries in `tokens` that are "settled": they can no longer start a simple key, so the parser
   * may read them.
   */
  private settledCount = 0;

  peek(): YamlToken {
    while (this.nextIndex >= this.settledCount) {
      if (this.error) throw this.error;
      this.advance();
    }
    return this.tokens[this.nextIndex];
  }

  skip(): void {
    this.nextIndex++;
    if (this.nextIndex < DISCARD_BATCH) return;
    this.tokens = this.tokens.slice(this.nextIndex);
    this.discardedCount += this.nextIndex;
    this.settledCount -= this.nextIndex;
    this.nextIndex = 0;
  }

  /** Reads one more token. If that fails, `peek` throws the error only when the parser needs the token. */
  private advance(): void {
    try {
      this.fetchNextToken();
      this.settleTokens();
    } catch (error) {
      this.error = error as Error;
    }
  }

  /**
   * Marks scanned tokens as ready for the parser, up to the first one that may still start a simple key. Source:
   * yaml_parser_fetch_more_tokens.
   */
  private settleTokens(): void {
    while (this.settledCount < this.tokens.length) {
      const { key } = this.tokens[this.settledCount];
      // SimpleKey objects are reused, so the token's key may by now describe a later token.
      const isOwnKey = key !== undefined && key.tokenIndex === this.discardedCount + this.settledCount;
      if (isOwnKey && this.recheckKey(key)) return;
      this.settledCount++;
    }
  }

  /**
   * Returns whether `key` can still be a simple key. Once the scanner has left the key's line or exceeded
   * MAX_KEY_LENGTH, this method marks the key as impossible, or throws if the key was required.
   */
  private recheckKey(key: SimpleKey): boolean {
    if (!key.possible) return false;
    if (key.line === this.line && key.offset + MAX_KEY_LENGTH >= this.offset) return true;
    if (key.required) this.fail("could not find expected ':'");
    key.possible = false;
    return false;
  }

  private addNewToken(type: YamlTokenKind, line = this.line, text = ""): void {
    this.addToken(new YamlToken(type, line, text));
  }

  private addToken(token: YamlToken): void {
    token.key = this.pendingKey;
    this.pendingKey = undefined;
    this.tokens.push(token);
  }

  /**
   * Inserts a token at a position in the stream. If the parser may already have read that position, appends the token
   * instead.
   */
  private insert(tokenIndex: number, token: YamlToken): void {
    const { tokens } = this;
    const index = tokenIndex - this.discardedCount;
    tokens.push(token);
    if (index < this.settledCount) return;
    for (let i = tokens.length - 1; i > index; i--) tokens[i] = tokens[i - 1];
    tokens[index] = token;
  }

  /** Scans a single-character indicator token. */
  private fetchIndicator(type: YamlTokenKind): void {
    this.addNewToken(type);
    this.offset++;
  }

  /** Remembers that the next token may start a simple key. */
  private saveKey(): void {
    if (!this.keyAllowed) return;
    this.removeKey();
    const key = this.keys[this.keys.length - 1];
    key.possible = true;
    key.required = this.flowDepth === 0 && this.indent === this.column;
    key.tokenIndex = this.discardedCount + this.tokens.length;
    key.offset = this.offset;
    key.line = this.line;
    key.column = this.column;
    this.pendingKey = key;
  }

  /** Rules out the possible simple key at the current level. Throws if that key was required. */
  private removeKey(): void {
    const key = this.keys[this.keys.length - 1];
    if (key.possible && key.required) this.fail("could not find expected ':'");
    key.possible = false;
  }

  /** Opens a block collection if `column` is indented further than the enclosing collection. */
  private openBlockIfIndented(column: number, type: YamlTokenKind, line: number, tokenIndex?: number): void {
    if (this.flowDepth > 0 || this.indent >= column) return;
    this.indents.push(this.indent);
    this.indent = column;
    if (this.indents.length > MAX_DEPTH) this.fail(`exceeded max depth of ${MAX_DEPTH}`);
    const token = new YamlToken(type, line, "");
    if (tokenIndex === undefined) this.tokens.push(token);
    else this.insert(tokenIndex, token);
  }

  /** Closes the block collections that are indented further than `column`. */
  private closeBlocksDeeperThan(column: number): void {
    if (this.flowDepth > 0) return;
    while (this.indent > column) {
      this.addNewToken("block end");
      this.indent = this.indents.pop() as number;
    }
  }

  /** Skips blanks, comments and empty lines. */
  private skipToNextToken(): void {
    const { text } = this;
    for (;;) {
      let code = text.charCodeAt(this.offset);
      // Tabs are not allowed as indentation where a key could begin.
      while (code === SPACE || (code === TAB && (this.flowDepth > 0 || !this.keyAllowed)))
        code = text.charCodeAt(++this.offset);
      if (code === HASH) this.skipComment();
      if (!isBreak(text.charCodeAt(this.offset))) return;
      this.skipLineBreak();
      if (this.flowDepth === 0) this.keyAllowed = true;
    }
  }

  /**
   * Scans the next token, after closing any block collections that end before it. Source: yaml_parser_fetch_next_token.
   */
  private fetchNextToken(): void {
    this.skipToNextToken();
    this.closeBlocksDeeperThan(this.column);
    const { text, offset } = this;
    const code = text.charCodeAt(offset);
    if (code === END) this.fetchStreamEnd();
    else if (offset === this.lineStart && code === PERCENT)
      this.fetchDocumentToken(() => this.addToken(readDirective(this)));
    else if (this.atDocumentMark())
      this.fetchDocumentToken(() => {
        this.addNewToken(code === DASH ? "document start" : "document end");
        this.offset += 3;
      });
    else this.fetchContent(code);
  }

  /** Scans the token that starts with this character. */
  private fetchContent(code: number): void {
    const blankFollows = isBlankOrEnd(this.text.charCodeAt(this.offset + 1));
    // In a flow collection, `?` and `:` are indicators even if no blank follows.
    const mayBeKeyIndicator = blankFollows || this.flowDepth > 0;
    if (code === OPEN_BRACKET) this.fetchFlowStart("[");
    else if (code === OPEN_BRACE) this.fetchFlowStart("{");
    else if (code === CLOSE_BRACKET) this.fetchFlowEnd("]");
    else if (code === CLOSE_BRACE) this.fetchFlowEnd("}");
    else if (code === COMMA) this.fetchComma();
    else if (code === DASH && blankFollows) this.fetchBlockEntry();
    else if (code === QUESTION && mayBeKeyIndicator) this.fetchExplicitKey();
    else if (code === COLON && mayBeKeyIndicator) this.fetchColon();
    else this.fetchNodeToken(code);
  }

  /** Scans an alias, an anchor, a tag or a scalar. */
  private fetchNodeToken(code: number): void {
    const inFlow = this.flowDepth > 0;
    const startsBlockScalar = code === PIPE || code === GREATER_THAN;
    if (code === TAB || code === PERCENT || code === AT_SIGN || code === BACKTICK || (inFlow && startsBlockScalar))
      this.fail("found character that cannot start any token");

    if (code === ASTERISK) this.fetchNodeProperty(() => readAnchor(this, "alias"));
    else if (code === AMPERSAND) this.fetchNodeProperty(() => readAnchor(this, "anchor"));
    else if (code === EXCLAMATION) this.fetchNodeProperty(() => readTag(this));
    else if (startsBlockScalar) this.fetchBlockScalar(code === PIPE);
    else this.fetchScalar(code);
  }

  /** Scans a scalar, which may turn out to be a key. */
  private fetchScalar(first: number): void {
    this.saveKey();
    this.keyAllowed = false;
    const isQuoted = first === QUOTE || first === APOSTROPHE;
    const scalar = isQuoted ? new QuotedScalar(this, first) : new PlainScalar(this);
    this.addToken(scalar.read());
  }

  private fetchBlockScalar(literal: boolean): void {
    this.removeKey();
    this.keyAllowed = true;
    this.addToken(new BlockScalar(this, literal).read());
  }

  private fetchComma(): void {
    this.removeKey();
    this.keyAllowed = true;
    this.fetchIndicator(",");
  }

  /** Scans an anchor, a tag or an alias. */
  private fetchNodeProperty(read: () => YamlToken): void {
    this.saveKey();
    this.keyAllowed = false;
    this.addToken(read());
  }

  /** Scans a directive or a document marker. */
  private fetchDocumentToken(read: () => void): void {
    // Close all open block collections.
    this.closeBlocksDeeperThan(-1);
    this.removeKey();
    this.keyAllowed = false;
    read();
  }

  private fetchStreamEnd(): void {
    if (this.encodingError !== undefined) throw new YamlSyntaxError(this.encodingError);
    if (this.column > 0) {
      this.line++;
      this.lineStart = this.offset;
    }
    this.fetchDocumentToken(() => this.addNewToken("end"));
  }

  private fetchFlowStart(type: "[" | "{"): void {
    this.saveKey();
    this.keys.push(noKey(this.discardedCount + this.tokens.length));
    this.flowDepth++;
    if (this.flowDepth > MAX_DEPTH) this.fail(`exceeded max depth of ${MAX_DEPTH}`);
    this.keyAllowed = true;
    this.fetchIndicator(type);
  }

  private fetchFlowEnd(type: "]" | "}"): void {
    this.removeKey();
    if (this.flowDepth > 0) {
      this.flowDepth--;
      // As upstream, empty brackets cannot start a key. So `[]: a` is read as an empty list, and the text after the
      // brackets is ignored.
      const { tokenIndex } = this.keys.pop() as SimpleKey;
      const first = this.tokens[tokenIndex - this.discardedCount];
      if (first) first.key = undefined;
    }
    this.keyAllowed = false;
    this.fetchIndicator(type);
  }

  private fetchBlockEntry(): void {
    if (this.flowDepth === 0) {
      if (!this.keyAllowed) this.fail("block sequence entries are not allowed in this context");
      this.openBlockIfIndented(this.column, "block sequence", this.line);
    }
    this.removeKey();
    this.keyAllowed = true;
    this.fetchIndicator("-");
  }

  private fetchExplicitKey(): void {
    if (this.flowDepth === 0) {
      if (!this.keyAllowed) this.fail("mapping keys are not allowed in this context");
      this.openBlockIfIndented(this.column, "block mapping", this.line);
    }
    this.removeKey();
    this.keyAllowed = this.flowDepth === 0;
    this.fetchIndicator("?");
  }

  private fetchColon(): void {
    const key = this.keys[this.keys.length - 1];
    if (this.recheckKey(key)) {
      this.insert(key.tokenIndex, new YamlToken("?", key.line, ""));
      this.openBlockIfIndented(key.column, "block mapping", key.line, key.tokenIndex);
      key.possible = false;
      this.keyAllowed = false;
    } else {
      if (this.flowDepth === 0) {
        if (!this.keyAllowed) this.fail("mapping values are not allowed in this context");
        this.openBlockIfIndented(this.column, "block mapping", this.line);
      }
      this.keyAllowed = this.flowDepth === 0;
    }
    this.fetchIndicator(":");
  }
}

const noKey = (tokenIndex: number): SimpleKey => ({
  possible: false,
  required: false,
  tokenIndex,
  offset: 0,
  line: 0,
  column: 0,
});
