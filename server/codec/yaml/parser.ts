/**
 * The grammar of YAML, as a recursive descent in which each block collection knows its column. Collections are
 * generators that yield their nested collections instead of calling them, so depth costs no call stack. Source: the
 * syntax and errors of go.yaml.in/yaml/v2.
 */
import { ROOT_COLUMN, type YamlElement, type YamlElementKind, YamlElements } from "./elements.js";
import { YamlNodes } from "./nodes.js";
import type { YamlSource } from "./source.js";
import { YamlText, yamlError } from "./text.js";

/** What an element means to a block collection. An implicit key looks like `?`. */
type YamlSight = YamlElementKind | "outdented" | "nested sequence" | "nested mapping";

/** Reads the entries of a collection, and yields the reading of each nested collection. */
interface EntriesReading extends Generator<EntriesReading, void, void> {}

/** A place for a node in the grammar. */
interface YamlPlace {
  /** The block collections that can start here. */
  readonly blocks: readonly YamlSight[];
  /** What shows that the node was left out. */
  readonly emptyBefore: readonly YamlSight[];
}

const NESTED: readonly YamlSight[] = ["nested sequence", "nested mapping"];
const DOCUMENT_ENDS: readonly YamlSight[] = ["---", "...", "end"];

const PLACES = {
  bareRoot: { blocks: NESTED, emptyBefore: [] },
  markedRoot: { blocks: NESTED, emptyBefore: ["directive", ...DOCUMENT_ENDS] },
  item: { blocks: NESTED, emptyBefore: ["-", "outdented"] },
  itemInMappingColumn: { blocks: NESTED, emptyBefore: ["-", "?", ":", "outdented"] },
  keyOrValue: { blocks: [...NESTED, "-"], emptyBefore: ["?", ":", "outdented"] },
  flow: { blocks: [], emptyBefore: [] },
} satisfies Record<string, YamlPlace>;

const DEFAULT_TAG_PREFIXES = new Map([
  ["!", "!"],
  ["!!", "tag:yaml.org,2002:"],
]);

/** Parses the first document. `trailingLine` is the line of ignored text after it, counted from 0. */
export function parseDocument(source: YamlSource): { nodes: YamlNodes; trailingLine: number | undefined } {
  const grammar = new YamlGrammar(new YamlElements(new YamlText(source)));
  const { nodes } = grammar;
  const root = grammar.document();
  const unfinished = root ? [root] : [];
  while (unfinished.length > 0) {
    const step = unfinished[unfinished.length - 1].next();
    if (step.done) {
      unfinished.pop();
      nodes.end();
    } else unfinished.push(step.value);
  }
  return { nodes, trailingLine: grammar.trailingLine() };
}

/** In all methods, `column` is that of the innermost block collection. */
class YamlGrammar {
  readonly nodes = new YamlNodes();
  private readonly anchors = new Map<string, number>();
  private readonly tagPrefixes = new Map<string, string>();

  constructor(private readonly elements: YamlElements) {}

  document(): EntriesReading | undefined {
    const first = this.elements.current.kind;
    if (first === "end") return undefined;
    if (first !== "directive" && first !== "---") return this.node(ROOT_COLUMN, PLACES.bareRoot);

    const declared = new Set<string | undefined>();
    while (this.elements.current.kind === "directive") {
      const { handle, value } = this.elements.current.lexeme;
      if (declared.has(handle)) this.fail(ROOT_COLUMN, `found duplicate ${handle ? "%TAG" : "%YAML"} directive`);
      declared.add(handle);
      if (handle) this.tagPrefixes.set(handle, value);
      else if (value !== "1.1") this.fail(ROOT_COLUMN, "found incompatible YAML document");
      this.elements.take();
    }
    if (this.see(ROOT_COLUMN) !== "---") this.fail(ROOT_COLUMN, "did not find expected <document start>");
    return this.afterIndicator(ROOT_COLUMN, PLACES.markedRoot);
  }

  trailingLine(): number | undefined {
    return DOCUMENT_ENDS.includes(this.see(ROOT_COLUMN)) ? undefined : this.elements.current.line;
  }

  private see(column: number): YamlSight {
    const element = this.elements.current;
    // A collection ends before the search for a key can find errors further on.
    if (!element.inFlow && element.column < column) return "outdented";
    const kind = this.elements.impliesKey() ? "?" : element.kind;
    if (element.inFlow || element.column === column) return kind;
    // A key that its own `:` introduces comes too late to start a mapping.
    if (kind === "?") return element.kind === ":" ? kind : "nested mapping";
    if (kind === ":") return "nested mapping";
    return kind === "-" ? "nested sequence" : kind;
  }

  private accept(column: number, expected: YamlSight): YamlElement | undefined {
    return this.see(column) === expected ? this.elements.take() : undefined;
  }

  private fail(column: number, problem: string): never {
    throw yamlError(problem, this.elements.lineSeenFrom(column));
  }

  private empty(line = this.elements.current.line): undefined {
    this.nodes.add("plain", line, "");
  }

  /** Takes an indicator, and reads the optional node after it. */
  private afterIndicator(column: number, place: YamlPlace): EntriesReading | undefined {
    const { line } = this.elements.take();
    return place.emptyBefore.includes(this.see(column)) ? this.empty(line) : this.node(column, place);
  }

  /** Adds a node. For a collection, returns the reading of its entries, which the caller must yield. */
  private node(column: number, place: YamlPlace): EntriesReading | undefined {
    let sight = this.see(column);
    if (sight === "alias") return this.alias(this.elements.take());
    const first = this.elements.current;
    let tag: string | undefined;
    if (sight === "anchor" || sight === "tag") {
      tag = this.properties(column);
      sight = this.see(column);
    }

    const isScalar = sight === "plain" || sight === "quoted" || sight === "block";
    const entries = isScalar ? undefined : this.collection(column, sight, place);
    if (entries) {
      this.nodes.begin(sight === "{" || sight === "nested mapping" ? "mapping" : "sequence", first.line);
      return entries;
    }

    if (!isScalar && this.elements.current === first) this.fail(column, "did not find expected node content");
    const untaggedKind = isScalar && sight !== "plain" ? "text" : "plain";
    this.nodes.add(
      tag === undefined ? untaggedKind : "tagged",
      first.line,
      isScalar ? this.elements.take().lexeme.value : "",
      tag,
    );
    return undefined;
  }

  private alias({ line, lexeme: { value: name } }: YamlElement): undefined {
    const target = this.anchors.get(name);
    if (target === undefined) throw yamlError(`unknown anchor '${name}' referenced`);
    this.nodes.add("alias", line, target, name);
  }

  /** Registers the anchor of the next node, and returns its expanded tag. */
  private properties(column: number): string | undefined {
    const found: { anchor?: YamlElement; tag?: YamlElement } = {};
    let sight = this.see(column);
    while ((sight === "anchor" || sight === "tag") && !found[sight]) {
      found[sight] = this.elements.take();
      sight = this.see(column);
    }
    if (found.anchor) this.anchors.set(found.anchor.lexeme.value, this.nodes.kinds.length);
    if (!found.tag) return undefined;

    const { handle, value } = found.tag.lexeme;
    const prefix = handle ? (this.tagPrefixes.get(handle) ?? DEFAULT_TAG_PREFIXES.get(handle)) : "";
    if (prefix === undefined) throw yamlError("found undefined tag handle", found.tag.line);
    return prefix + value;
  }

  private collection(column: number, sight: YamlSight, place: YamlPlace): EntriesReading | undefined {
    if (sight === "[" || sight === "{") return this.flowEntries(column, sight === "[" ? "]" : "}");
    if (!place.blocks.includes(sight)) return undefined;
    if (sight === "nested mapping") return this.blockPairs(this.elements.current.column);
    return this.blockItems(this.elements.current.column, sight === "-" ? PLACES.itemInMappingColumn : PLACES.item);
  }

  private *blockItems(column: number, place: YamlPlace): EntriesReading {
    while (this.see(column) === "-") {
      const item = this.afterIndicator(column, place);
      if (item) yield item;
    }
    if (place === PLACES.item && this.see(column) !== "outdented")
      this.fail(column, "did not find expected '-' indicator");
  }

  private *blockPairs(column: number): EntriesReading {
    while (this.see(column) === "?") {
      const key = this.afterIndicator(column, PLACES.keyOrValue);
      if (key) yield key;
      const value =
        this.see(column) === ":"
          ? this.afterIndicator(column, PLACES.keyOrValue)
          : this.empty(this.elements.lineSeenFrom(column));
      if (value) yield value;
    }
    if (this.see(column) !== "outdented") this.fail(column, "did not find expected key");
  }

  private *flowEntries(column: number, closer: "]" | "}"): EntriesReading {
    this.elements.take();
    for (let sight = this.see(column); sight !== closer; sight = this.see(column)) {
      if (sight === "?") yield* this.flowPair(column, closer);
      else {
        const entry = this.node(column, PLACES.flow);
        if (entry) yield entry;
        if (closer === "}") this.empty();
      }
      if (!this.accept(column, ",")) break;
    }
    if (!this.accept(column, closer)) this.fail(column, `did not find expected ',' or '${closer}'`);
  }

  /** Reads a key and its value. In a sequence they are a mapping of their own. */
  private *flowPair(column: number, closer: "]" | "}"): EntriesReading {
    const inSequence = closer === "]";
    const { line } = this.elements.take();
    if (inSequence) this.nodes.begin("mapping", line);

    const hasKey = !this.endsFlowEntry(column, closer) && this.see(column) !== ":";
    const key = hasKey ? this.node(column, PLACES.flow) : this.empty();
    if (key) yield key;
    // As upstream, an empty key in a sequence swallows the indicator after it.
    if (inSequence && !hasKey) this.elements.take();

    const hasValue = this.accept(column, ":") && !this.endsFlowEntry(column, closer);
    const value = hasValue ? this.node(column, PLACES.flow) : this.empty();
    if (value) yield value;
    if (inSequence) this.nodes.end();
  }

  private endsFlowEntry(column: number, closer: "]" | "}"): boolean {
    const sight = this.see(column);
    return sight === "," || sight === closer;
  }
}
