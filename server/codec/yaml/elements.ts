/**
 * Divides YAML text into elements: indicators, scalars, properties, markers and directives. An element is exactly what
 * stands in the text, and carries the context from which the next one is derived. Elements are read on demand,
 * because an error counts only if the grammar looks that far. Source: the syntax and errors of go.yaml.in/yaml/v2.
 */
import { AT_SIGN, BACKTICK, END, HASH, isBlankOrEnd, SPACE, TAB } from "./chars.js";
import { readAnchorName, readDirective, readTag } from "./names.js";
import { readBlockScalar, readPlain, readQuoted } from "./scalars.js";
import { REST_OF_LINE, type YamlLexeme, type YamlText, yamlError } from "./text.js";

type YamlIndicator = "-" | "?" | ":" | "," | "[" | "]" | "{" | "}" | "---" | "...";
export type YamlElementKind =
  YamlIndicator | "plain" | "quoted" | "block" | "anchor" | "alias" | "tag" | "directive" | "end";

interface YamlElementSyntax {
  readonly kind: YamlElementKind;
  /** A "node" element can be part of an implicit key. A "boundary" stands outside all block collections. */
  readonly role: "node" | "separator" | "boundary";
  /** Whether an implicit key may always follow it. */
  readonly precedesKey?: true;
  /** For the indicators of block entries: what the error calls them where they cannot stand. */
  readonly entries?: string;
  /** Absent for indicators, which are spelled like their kind. */
  readonly read?: (text: YamlText, start: number, parentColumn: number, inFlow: boolean) => YamlLexeme;
}

/** Gives all rows the same shape, which V8 reads faster. */
function syntaxOf(
  kind: YamlElementKind,
  role: YamlElementSyntax["role"],
  { precedesKey, entries, read }: Partial<YamlElementSyntax> = {},
): YamlElementSyntax {
  return { kind, role, precedesKey, entries, read };
}

const PLAIN = syntaxOf("plain", "node", { read: readPlain });
const END_OF_TEXT = syntaxOf("end", "boundary", { read: (_, end) => ({ end, value: "" }) });
const SYNTAX = new Map<string, YamlElementSyntax>([
  ["-", syntaxOf("-", "separator", { entries: "block sequence entries", precedesKey: true })],
  ["?", syntaxOf("?", "separator", { entries: "mapping keys" })],
  [":", syntaxOf(":", "separator", { entries: "mapping values" })],
  [",", syntaxOf(",", "separator", { precedesKey: true })],
  ["[", syntaxOf("[", "node", { precedesKey: true })],
  ["{", syntaxOf("{", "node", { precedesKey: true })],
  ["]", syntaxOf("]", "separator")],
  ["}", syntaxOf("}", "separator")],
  ["'", syntaxOf("quoted", "node", { read: readQuoted })],
  ['"', syntaxOf("quoted", "node", { read: readQuoted })],
  ["|", syntaxOf("block", "separator", { read: readBlockScalar })],
  [">", syntaxOf("block", "separator", { read: readBlockScalar })],
  ["&", syntaxOf("anchor", "node", { read: readAnchorName })],
  ["*", syntaxOf("alias", "node", { read: readAnchorName })],
  ["!", syntaxOf("tag", "node", { read: readTag })],
  ["%", syntaxOf("directive", "boundary", { read: readDirective })],
  ["---", syntaxOf("---", "boundary")],
  ["...", syntaxOf("...", "boundary")],
  ["\0", END_OF_TEXT],
]);
const SYNTAX_BY_CODE = Array.from({ length: 128 }, (_, code) => SYNTAX.get(String.fromCharCode(code)));

interface BlockScope {
  readonly column: number;
  readonly depth: number;
  readonly outer?: BlockScope;
}

interface FlowScope {
  readonly depth: number;
  readonly outer: FlowScope | undefined;
  /** The offset of the opening bracket. */
  readonly start: number;
  /** The candidate of which the collection is a part. */
  readonly partOf: KeyCandidate | undefined;
  hasCandidates: boolean;
}

/** A run of elements that is an implicit key if a `:` follows soon enough. */
interface KeyCandidate {
  readonly start: number;
  readonly line: number;
  readonly column: number;
  /** Whether it lines up with the entries of its block collection, where it can only be a key. */
  readonly isInBlockColumn: boolean;
  /**
   * As upstream, the verdict on a collection without candidates inside, such as `[]`, is "not awaited". Once the grammar
   * has "passed" it, a `:` introduces the key too late, so `[]: a` is `[]` with trailing text.
   */
  verdict: "open" | "key" | "no key" | "not awaited" | "passed";
}

export const ROOT_COLUMN = -1;
const ROOT_SCOPE: BlockScope = { column: ROOT_COLUMN, depth: 0 };
const MAX_DEPTH = 10_000;
const MAX_KEY_LENGTH = 1024;

const isInReach = (key: KeyCandidate, line: number, offset: number): boolean =>
  line === key.line && offset - key.start <= MAX_KEY_LENGTH;

/** Skips whitespace and comments. Outside flow collections it stops at a tab that would indent a key. */
function findElementStart(text: YamlText, from: number, inFlow: boolean, isKeyPosition: boolean): number {
  let allowsTabs = inFlow || !isKeyPosition;
  for (let offset = from; ; offset++) {
    const code = text.chars.charCodeAt(offset);
    if (code === SPACE || (code === TAB && allowsTabs)) continue;
    if (code === HASH) offset = text.skip(REST_OF_LINE, offset) - 1;
    else if (code === TAB || code === END || !isBlankOrEnd(code)) return offset;
    allowsTabs = inFlow;
  }
}

function syntaxAt(text: YamlText, start: number, column: number, inFlow: boolean): YamlElementSyntax {
  if (column === 0 && text.isMarker(start)) return SYNTAX.get(text.chars.slice(start, start + 3)) ?? PLAIN;
  const lead = text.chars.charCodeAt(start);
  const syntax = SYNTAX_BY_CODE[lead] ?? PLAIN;
  if (syntax === END_OF_TEXT && text.encodingError) throw yamlError(text.encodingError);
  const isReserved = lead === TAB || lead === AT_SIGN || lead === BACKTICK;
  if (isReserved || (syntax.kind === "directive" && column > 0) || (syntax.kind === "block" && inFlow))
    text.fail(start, "found character that cannot start any token");
  const needsSeparator = inFlow ? syntax.kind === "-" : syntax.entries !== undefined;
  return needsSeparator && !text.isSeparator(start + 1) ? PLAIN : syntax;
}

/** What the text up to some point means for the next element. */
interface YamlContext {
  lexeme: YamlLexeme;
  block: BlockScope;
  flow: FlowScope | undefined;
  /** The candidate that a `:` would complete. */
  candidate: KeyCandidate | undefined;
  /** Whether a candidate or a block entry can start here. */
  isKeyPosition: boolean;
}

export interface YamlElement extends YamlContext {
  readonly kind: YamlElementKind;
  readonly start: number;
  readonly line: number;
  readonly inFlow: boolean;
  /** The column that places it among block collections. For the `:` of an implicit key, it is that of the key. */
  column: number;
  /** The candidate that this element introduces to the grammar. */
  introduces: KeyCandidate | undefined;
  /** Set if the following element was read ahead. */
  next: YamlElement | undefined;
}

const START_OF_TEXT: YamlContext = {
  lexeme: { end: 0, value: "" },
  block: ROOT_SCOPE,
  flow: undefined,
  candidate: undefined,
  isKeyPosition: true,
};

/** Reads the element that follows a context. It inherits that context, and each step updates one part of it. */
function readElement(text: YamlText, { lexeme, block, flow, candidate, isKeyPosition }: YamlContext): YamlElement {
  const inFlow = flow !== undefined;
  const start = findElementStart(text, lexeme.end, inFlow, isKeyPosition);
  const column = text.columnAt(start);
  const syntax = syntaxAt(text, start, column, inFlow);
  const followsBreak = start - column > lexeme.end;
  const element: YamlElement = {
    kind: syntax.kind,
    start,
    line: text.lineAt(start) + (syntax === END_OF_TEXT && column > 0 ? 1 : 0),
    column: syntax.role === "boundary" ? ROOT_COLUMN : column,
    inFlow,
    introduces: undefined,
    next: undefined,
    lexeme,
    block,
    flow,
    candidate,
    isKeyPosition: isKeyPosition || (followsBreak && !inFlow),
  };

  const hasKey = element.kind === ":" && completeKey(text, element);
  if (!inFlow) placeInBlock(text, element, syntax, hasKey);
  if (syntax.role !== "node" || element.isKeyPosition) replaceCandidate(text, element, syntax);
  followBrackets(text, element);

  element.lexeme = syntax.read?.(text, start, element.block.column, inFlow) ?? {
    end: start + syntax.kind.length,
    value: "",
  };
  const startsBlockEntry = syntax.entries !== undefined && !inFlow && !hasKey;
  element.isKeyPosition = syntax.precedesKey ?? element.lexeme.endsLine ?? startsBlockEntry;
  return element;
}

/** Joins a `:` with the candidate before it, and returns whether that makes a key. */
function completeKey(text: YamlText, colon: YamlElement): boolean {
  const { candidate } = colon;
  if (!candidate) return false;
  colon.candidate = undefined;
  if (!isInReach(candidate, colon.line, colon.start)) {
    rejectCandidate(text, candidate, colon.start, colon.line);
    return false;
  }
  colon.column = candidate.column;
  if (candidate.verdict === "passed") colon.introduces = candidate;
  candidate.verdict = "key";
  return true;
}

function rejectCandidate(text: YamlText, candidate: KeyCandidate, offset: number, line: number): void {
  if (candidate.isInBlockColumn) text.fail(offset, "could not find expected ':'", line);
  candidate.verdict = "no key";
}

/** Ends the run of the current candidate. A node starts the next one. */
function replaceCandidate(text: YamlText, element: YamlElement, { role }: YamlElementSyntax): void {
  const { start, line, column, flow, block, candidate } = element;
  if (candidate) rejectCandidate(text, candidate, start, line);
  element.candidate = undefined;
  if (role !== "node") return;
  element.candidate = { start, line, column, isInBlockColumn: !flow && column === block.column, verdict: "open" };
  element.introduces = element.candidate;
  if (flow) flow.hasCandidates = true;
}

/** Finds the block collection that holds an element. The indicator of an entry may start one. */
function placeInBlock(text: YamlText, element: YamlElement, { entries }: YamlElementSyntax, hasKey: boolean): void {
  const { start, column } = element;
  if (entries && !hasKey && !element.isKeyPosition) text.fail(start, `${entries} are not allowed in this context`);
  let outer = element.block;
  while (outer.outer && outer.column > column) outer = outer.outer;
  element.block = entries && column > outer.column ? { column, outer, depth: deeper(text, start, outer.depth) } : outer;
}

/** A flow collection hides the candidate that it is part of until it ends. */
function followBrackets(text: YamlText, element: YamlElement): void {
  const { kind, start, flow, candidate } = element;
  if (kind === "[" || kind === "{") {
    element.flow = {
      start,
      outer: flow,
      depth: deeper(text, start, flow?.depth ?? 0),
      partOf: candidate,
      hasCandidates: false,
    };
    element.candidate = undefined;
  } else if (flow && (kind === "]" || kind === "}")) {
    const { outer, partOf } = flow;
    element.flow = outer;
    element.candidate = partOf;
    if (partOf?.start === flow.start && partOf.verdict === "open" && !flow.hasCandidates)
      partOf.verdict = "not awaited";
  }
}

const deeper = (text: YamlText, offset: number, depth: number): number =>
  depth < MAX_DEPTH ? depth + 1 : text.fail(offset, `exceeded max depth of ${MAX_DEPTH}`);

/** Walks through the elements, and reads ahead only to tell whether one starts an implicit key. */
export class YamlElements {
  private upcoming: YamlElement | undefined;
  private furthest: YamlElement | undefined;

  constructor(private readonly text: YamlText) {}

  get current(): YamlElement {
    this.upcoming ??= this.extend();
    return this.upcoming;
  }

  /** Whether a `?` is implied before the current element. */
  impliesKey(): boolean {
    const candidate = this.current.introduces;
    if (candidate === undefined) return false;
    if (candidate.verdict === "open") this.awaitVerdict(candidate);
    return candidate.verdict === "key";
  }

  private awaitVerdict(candidate: KeyCandidate): void {
    while (this.furthest && candidate.verdict === "open") {
      const last = this.furthest;
      const { end } = last.lexeme;
      const endLine = Math.max(last.line, this.text.lineAt(end));
      if (isInReach(candidate, endLine, end)) last.next = this.extend();
      else rejectCandidate(this.text, candidate, end, endLine);
    }
  }

  /** Moves past the current element, or only past the `?` that it implies. */
  take(): YamlElement {
    const element = this.current;
    if (this.impliesKey()) element.introduces = undefined;
    else this.upcoming = element.next;
    if (element.introduces?.verdict === "not awaited") element.introduces.verdict = "passed";
    return element;
  }

  /**
   * Returns the current element's line. The end of an unfinished last line counts as the next line, except for a block
   * collection whose `column` that line does not reach.
   */
  lineSeenFrom(column: number): number {
    const { kind, start, line, inFlow } = this.current;
    return kind === "end" && !inFlow && this.text.columnAt(start) < column ? this.text.lineAt(start) : line;
  }

  private extend(): YamlElement {
    this.furthest = readElement(this.text, this.furthest ?? START_OF_TEXT);
    return this.furthest;
  }
}
