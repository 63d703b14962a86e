/**
 * Parses the first document of a YAML text into nodes, by the grammar of libyaml (parserc.go). It is a state machine in
 * which each state is a method. "Block" collections are written with indentation, and "flow" collections with `[]` or
 * `{}`. The scanner emits a "?" token before each key, even if the text has none.
 */

import { YamlSyntaxError } from "./cursor.js";
import { YamlNodes } from "./nodes.js";
import type { YamlScanner } from "./scanner.js";
import type { YamlToken, YamlTokenKind } from "./token.js";

const CORE_TAG_PREFIX = "tag:yaml.org,2002:";

/** A parser state, which consumes roughly one node and returns the next state. */
type YamlParserState = (this: YamlParser) => YamlParserState;

/** The context of a node. In "beside key", a sequence may have the same indentation as its key. */
type NodeContext = "flow" | "block" | "beside key";

export class YamlParser {
  readonly nodes = new YamlNodes();
  done = false;
  /**
   * The zero-based line of any text that follows the document without a `---` or `...` separator. go-yaml ignores such
   * text.
   */
  trailingLine: number | undefined;

  private state: YamlParserState = this.documentStart;
  /** The stack of states to continue in after each unfinished node. */
  private readonly states: YamlParserState[] = [];
  /** Whether the document begins with directives. */
  private hasDirectives = false;
  private hasVersionDirective = false;
  private readonly tagPrefixes = new Map<string, string>();
  /** The index in `nodes` of the node that each anchor names. */
  private readonly anchors = new Map<string, number>();

  constructor(private readonly scanner: YamlScanner) {}

  /** Advances the parser by one state. */
  step(): void {
    this.state = this.state();
  }

  private fail(problem: string, { line }: { line: number }): never {
    // Parser errors report a zero-based line number, and omit it if it is 0.
    throw new YamlSyntaxError(line > 0 ? `line ${line}: ${problem}` : problem);
  }

  /** Consumes the current token, and peeks at the following one. */
  private skipAndPeek(): YamlToken {
    this.scanner.skip();
    return this.scanner.peek();
  }

  private popState(): YamlParserState {
    return this.states.pop() as YamlParserState;
  }

  private documentStart(): YamlParserState {
    const token = this.scanner.peek();
    if (token.type === "version" || token.type === "tag prefix") return this.directive(token);
    if (token.type === "end" && !this.hasDirectives) {
      return this.documentEnd();
    }

    if (!this.tagPrefixes.has("!")) this.tagPrefixes.set("!", "!");
    if (!this.tagPrefixes.has("!!")) this.tagPrefixes.set("!!", CORE_TAG_PREFIX);
    this.states.push(this.documentEnd);
    if (token.type !== "document start") {
      if (this.hasDirectives) this.fail("did not find expected <document start>", token);
      return this.blockNode;
    }
    const { type, line } = this.skipAndPeek();
    if (["version", "tag prefix", "document start", "document end", "end"].includes(type))
      return this.addEmptyNode(line);
    return this.blockNode;
  }

  private directive(token: YamlToken): YamlParserState {
    this.hasDirectives = true;
    if (token.type === "version") {
      if (this.hasVersionDirective) this.fail("found duplicate %YAML directive", token);
      if (token.text !== "1.1") this.fail("found incompatible YAML document", token);
      this.hasVersionDirective = true;
    } else {
      if (this.tagPrefixes.has(token.text)) this.fail("found duplicate %TAG directive", token);
      this.tagPrefixes.set(token.text, token.tagSuffix);
    }
    this.scanner.skip();
    return this.documentStart;
  }

  /** The text after the document is not parsed, but its first token must be valid. */
  private documentEnd(): YamlParserState {
    const { type, line } = this.scanner.peek();
    if (type !== "end" && type !== "document start" && type !== "document end") this.trailingLine = line;
    this.done = true;
    return this.documentEnd;
  }

  /** Adds an empty node for an omitted value. */
  private addEmptyNode(line: number): YamlParserState {
    this.nodes.add("plain", line, "");
    return this.popState();
  }

  private blockNode(): YamlParserState {
    return this.parseNode("block");
  }

  private parseNode(context: NodeContext): YamlParserState {
    let token = this.scanner.peek();
    if (token.type === "alias") return this.parseAlias(token);

    const { line } = token;
    let anchor: string | undefined;
    let tagToken: YamlToken | undefined;
    // A node may have one anchor and one tag, in either order.
    while ((token.type === "anchor" && anchor === undefined) || (token.type === "tag" && !tagToken)) {
      if (token.type === "anchor") anchor = token.text;
      else tagToken = token;
      token = this.skipAndPeek();
    }
    const tag = tagToken && this.resolveTag(tagToken);

    if (token.type === "plain" || token.type === "text") {
      this.registerAnchor(anchor, this.addScalar(token.type, line, token.text, tag));
      this.scanner.skip();
      return this.popState();
    }

    const collectionState = this.beginCollection(token.type, context, line, anchor);
    if (collectionState) return collectionState;

    // A node with an anchor or a tag may be empty.
    if (anchor === undefined && tag === undefined) this.fail("did not find expected node content", token);
    this.registerAnchor(anchor, this.addScalar("plain", line, "", tag));
    return this.popState();
  }

  private parseAlias(token: YamlToken): YamlParserState {
    const target = this.anchors.get(token.text);
    if (target === undefined) throw new YamlSyntaxError(`unknown anchor '${token.text}' referenced`);
    this.nodes.add("alias", token.line, target, token.text);
    this.scanner.skip();
    return this.popState();
  }

  private registerAnchor(anchor: string | undefined, node: number): void {
    if (anchor !== undefined) this.anchors.set(anchor, node);
  }

  private addScalar(type: "plain" | "text", line: number, text: string, tag: string | undefined): number {
    return tag === undefined ? this.nodes.add(type, line, text) : this.nodes.add("tagged", line, text, tag);
  }

  /**
   * If the next token starts a collection in this context, begins its node and returns the state for its first entry.
   */
  private beginCollection(
    type: YamlTokenKind,
    context: NodeContext,
    line: number,
    anchor: string | undefined,
  ): YamlParserState | undefined {
    const begin = (kind: "sequence" | "mapping", state: YamlParserState): YamlParserState => {
      // A dash belongs to the first entry, so it is not consumed here.
      if (type !== "-") this.scanner.skip();
      this.registerAnchor(anchor, this.nodes.begin(kind, line));
      return state;
    };
    if (type === "[") return begin("sequence", this.firstFlowEntry);
    if (type === "{") return begin("mapping", this.firstFlowKey);
    if (context === "flow") return undefined;
    if (type === "block sequence") return begin("sequence", this.blockEntry);
    if (type === "block mapping") return begin("mapping", this.blockKey);
    if (type === "-" && context === "beside key") return begin("sequence", this.indentlessSequenceEntry);
    return undefined;
  }

  /** Expands a tag token, whose `text` is the handle, such as `!!`, and whose `tagSuffix` is the suffix. */
  private resolveTag(token: YamlToken): string {
    if (token.text === "") return token.tagSuffix;
    const prefix = this.tagPrefixes.get(token.text);
    if (prefix === undefined) this.fail("found undefined tag handle", token);
    return prefix + token.tagSuffix;
  }

  /** Parses a node, or adds an empty one if the token is one of the `terminators`. Continues in `nextState`. */
  private parseNodeOrEmpty(
    terminators: readonly YamlTokenKind[],
    token: YamlToken,
    line: number,
    nextState: YamlParserState,
    context: NodeContext,
  ): YamlParserState {
    this.states.push(nextState);
    return terminators.includes(token.type) ? this.addEmptyNode(line) : this.parseNode(context);
  }

  private endCollection(): YamlParserState {
    this.nodes.end();
    return this.popState();
  }

  private blockEntry(): YamlParserState {
    const token = this.scanner.peek();
    if (token.type === "-")
      return this.parseNodeOrEmpty(["-", "block end"], this.skipAndPeek(), token.line, this.blockEntry, "block");
    if (token.type !== "block end") this.fail("did not find expected '-' indicator", token);
    this.scanner.skip();
    return this.endCollection();
  }

  /** Parses an entry of a sequence whose dashes have the same indentation as its parent key. */
  private indentlessSequenceEntry(): YamlParserState {
    const token = this.scanner.peek();
    if (token.type !== "-") return this.endCollection();
    return this.parseNodeOrEmpty(
      ["-", "?", ":", "block end"],
      this.skipAndPeek(),
      token.line,
      this.indentlessSequenceEntry,
      "block",
    );
  }

  private blockKey(): YamlParserState {
    const token = this.scanner.peek();
    if (token.type === "?")
      return this.parseNodeOrEmpty(
        ["?", ":", "block end"],
        this.skipAndPeek(),
        token.line,
        this.blockValue,
        "beside key",
      );
    if (token.type !== "block end") this.fail("did not find expected key", token);
    this.scanner.skip();
    return this.endCollection();
  }

  private blockValue(): YamlParserState {
    const token = this.scanner.peek();
    if (token.type === ":")
      return this.parseNodeOrEmpty(
        ["?", ":", "block end"],
        this.skipAndPeek(),
        token.line,
        this.blockKey,
        "beside key",
      );
    this.nodes.add("plain", token.line, "");
    return this.blockKey;
  }

  /** Returns the first token of a flow collection's next entry, or undefined at the closing bracket. */
  private flowToken(first: boolean, end: "]" | "}"): YamlToken | undefined {
    let token = this.scanner.peek();
    if (!first && token.type !== end) {
      if (token.type !== ",") this.fail(`did not find expected ',' or '${end}'`, token);
      token = this.skipAndPeek();
    }
    if (token.type !== end) return token;
    this.scanner.skip();
    return undefined;
  }

  private firstFlowEntry(): YamlParserState {
    return this.flowEntry(true);
  }

  private nextFlowEntry(): YamlParserState {
    return this.flowEntry(false);
  }

  private flowEntry(first: boolean): YamlParserState {
    const token = this.flowToken(first, "]");
    if (!token) return this.endCollection();
    if (token.type !== "?") return this.parseNodeOrEmpty([], token, token.line, this.nextFlowEntry, "flow");
    // A `key: value` pair in a flow sequence is an implicit mapping: `[a: b]` means `[{a: b}]`.
    this.nodes.begin("mapping", token.line);
    this.scanner.skip();
    return this.pairKey;
  }

  private pairKey(): YamlParserState {
    const token = this.scanner.peek();
    if (![":", ",", "]"].includes(token.type))
      return this.parseNodeOrEmpty([], token, token.line, this.pairValue, "flow");
    // The key is empty. As in libyaml, the `:`, `,` or `]` that follows is skipped.
    this.scanner.skip();
    this.nodes.add("plain", token.line, "");
    return this.pairValue;
  }

  private pairValue(): YamlParserState {
    let token = this.scanner.peek();
    if (token.type === ":") {
      token = this.skipAndPeek();
      return this.parseNodeOrEmpty([",", "]"], token, token.line, this.pairEnd, "flow");
    }
    this.nodes.add("plain", token.line, "");
    return this.pairEnd;
  }

  private pairEnd(): YamlParserState {
    // Peeking scans the next token, and throws if it is invalid.
    this.scanner.peek();
    this.nodes.end();
    return this.nextFlowEntry;
  }

  private firstFlowKey(): YamlParserState {
    return this.flowKey(true);
  }

  private nextFlowKey(): YamlParserState {
    return this.flowKey(false);
  }

  private flowKey(first: boolean): YamlParserState {
    const token = this.flowToken(first, "}");
    if (!token) return this.endCollection();
    // A key may have no value: `{a}` means `{a: null}`.
    if (token.type !== "?") return this.parseNodeOrEmpty([], token, token.line, this.noFlowValue, "flow");
    const key = this.skipAndPeek();
    return this.parseNodeOrEmpty([":", ",", "}"], key, key.line, this.flowValue, "flow");
  }

  private noFlowValue(): YamlParserState {
    this.nodes.add("plain", this.scanner.peek().line, "");
    return this.nextFlowKey;
  }

  private flowValue(): YamlParserState {
    let token = this.scanner.peek();
    if (token.type !== ":") return this.noFlowValue();
    token = this.skipAndPeek();
    return this.parseNodeOrEmpty([",", "}"], token, token.line, this.nextFlowKey, "flow");
  }
}
