/**
 * Parses JSONPath templates, with client-go's error messages. An action is the part of a template between `{` and `}`.
 * Each `read…` function appends to `nodes`, and returns the text after the part that it has read. Source: client-go
 * util/jsonpath/parser.go.
 */

export interface SliceNode {
  readonly type: "slice";
  readonly from: number;
  /** The exclusive end. Default: the end of the list. */
  readonly to: number | undefined;
  readonly stride: number;
  /** Whether the subscript was a single index rather than a range. */
  readonly isIndex: boolean;
}

export interface FilterNode {
  readonly type: "filter";
  readonly left: readonly JsonPathNode[];
  /** Absent if the filter only requires `left` to exist. */
  readonly comparison?: { readonly operator: string; readonly right: readonly JsonPathNode[] };
}

export type JsonPathNode =
  | { readonly type: "field"; readonly name: string }
  | { readonly type: "constant"; readonly value: string | number | boolean }
  | { readonly type: "wildcard" | "descent" | "keyword" }
  | { readonly type: "union"; readonly paths: readonly JsonPathNode[][] }
  | SliceNode
  | FilterNode;

class JsonPathError extends Error {}

/** The characters that end a field name. */
const TERMINATOR = /[ \t\r\n.,[\]$@{}]/;
const STARTS_WITH_NAME = /^[\p{L}\p{Nd}_]/u;
/** Captures the numbers of an index or a slice, such as `-1` or `1:5:2`. */
const INDEX_OR_SLICE = /^(-?\d*)(?::(-?\d*))?(?::(-?\d*))?$/;
/** Captures the two sides and the operator of a comparison such as `@.name=="web"`. */
const COMPARISON = /^([^!<>=]+)([!<>=]+)(.+?)$/s;
const FILTER_START = "[?(";
const FILTER_END = ")]";

const describeChar = (char: string): string =>
  `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")} '${char}'`;

/** Parses a part of a subscript or filter as an action of its own. */
function parseNested(text: string): JsonPathNode[] {
  const nodes: JsonPathNode[] = [];
  readAction(`${text}}`, nodes);
  return nodes;
}

/** Reads an action, from after its opening brace through its closing brace. */
function readAction(text: string, nodes: JsonPathNode[]): string {
  let rest = text;
  for (;;) {
    const [char] = rest;
    if (char === undefined || char === "\r" || char === "\n") throw new JsonPathError("unclosed action");
    if (char === "}") return rest.slice(1);

    if (rest.startsWith(FILTER_START)) rest = readFilter(rest.slice(FILTER_START.length), nodes);
    else if (char === "[") rest = readSubscript(rest, nodes);
    else rest = readToken(rest, char, nodes);
  }
}

/** Reads any token other than a filter or a subscript. `char` is the first character of `text`. */
function readToken(text: string, char: string, nodes: JsonPathNode[]): string {
  if (text.startsWith("..")) return readRecursiveDescent(text, nodes);
  if (char === " " || char === "@" || char === "$") return text.slice(1);
  if (char === '"' || char === "'") return readQuoted(text, char, nodes);
  if (char === ".") return readField(text.slice(1), nodes);
  if (/[+\-\d]/.test(char)) return readNumber(text, nodes);
  if (/^[\p{L}_]/u.test(text)) return readWord(text, nodes);
  throw new JsonPathError(`unrecognized character in action: ${describeChar(char)}`);
}

/** Reads `..`, and the field name after it if there is one. */
function readRecursiveDescent(text: string, nodes: JsonPathNode[]): string {
  nodes.push({ type: "descent" });
  const rest = text.slice("..".length);
  if (STARTS_WITH_NAME.test(rest)) return readField(rest, nodes);
  // Two descents in a row are an error, even with spaces, `@` or `$` between them.
  if (/^[ @$]*\.\./.test(rest)) throw new JsonPathError("invalid multiple recursive descent");
  return rest;
}

/** Returns the name at the start of `text`. A backslash escapes the next character. */
function leadingName(text: string): string {
  let end = 0;
  while (end < text.length && !TERMINATOR.test(text[end])) end += text[end] === "\\" ? 2 : 1;
  return text.slice(0, end);
}

function readField(text: string, nodes: JsonPathNode[]): string {
  const name = leadingName(text);
  nodes.push(name === "*" ? { type: "wildcard" } : { type: "field", name: name.replaceAll("\\", "") });
  return text.slice(name.length);
}

/** Reads a boolean, or a template keyword such as `range`. */
function readWord(text: string, nodes: JsonPathNode[]): string {
  const word = leadingName(text);
  nodes.push(word === "true" || word === "false" ? { type: "constant", value: word === "true" } : { type: "keyword" });
  return text.slice(word.length);
}

function readNumber(text: string, nodes: JsonPathNode[]): string {
  const number = /^[+-]?[\d.]*/.exec(text)?.[0] ?? "";
  if (!/^[+-]?(?:\d+\.?\d*|\.\d+)$/.test(number)) throw new JsonPathError(`cannot parse number ${number}`);
  nodes.push({ type: "constant", value: Number(number) });
  return text.slice(number.length);
}

const resolveEscapes = (text: string): string =>
  text.replace(/\\(.)/gs, (_, char: string) => ({ n: "\n", t: "\t", r: "\r" })[char] ?? char);

function readQuoted(text: string, quote: string, nodes: JsonPathNode[]): string {
  for (let i = 1; i < text.length && text[i] !== "\n"; i++) {
    if (text[i] !== quote || text[i - 1] === "\\") continue;
    nodes.push({ type: "constant", value: resolveEscapes(text.slice(1, i)) });
    return text.slice(i + 1);
  }
  throw new JsonPathError("unterminated quoted string");
}

/**
 * Reads a subscript such as `[0]`, `[1:3]`, `['name']` or `[0,2]`. A quoted name, and each part of a comma-separated
 * list, is rewritten as an action and parsed recursively.
 */
function readSubscript(text: string, nodes: JsonPathNode[]): string {
  const end = text.search(/[\]\n]/);
  if (end < 0 || text[end] === "\n") throw new JsonPathError("unterminated array");

  const subscript = text.slice(1, end);
  const parts = subscript.split(",");
  if (parts.length > 1) {
    nodes.push({ type: "union", paths: parts.map((part) => parseNested(`[${part.replace(/^ +| +$/g, "")}]`)) });
  } else if (/^'([^']*)'$/.test(subscript)) {
    readAction(`.${subscript.slice(1, -1)}}`, nodes);
  } else {
    nodes.push(parseSlice(subscript === "*" ? ":" : subscript));
  }
  return text.slice(end + 1);
}

function parseSlice(text: string): SliceNode {
  const match = INDEX_OR_SLICE.exec(text);
  if (!match) throw new JsonPathError(`invalid array index ${text}`);
  const [from = 0, to, stride = 1] = match.slice(1).map((part) => (part ? Number(part) : undefined));
  const isIndex = !text.includes(":");
  return { type: "slice", from, to: isIndex ? from + 1 : to, stride, isIndex };
}

/** Returns the index of the `)` that ends a filter. Any `)` does, except inside the filter's first quoted string. */
function findFilterEnd(text: string): number {
  let quote = "";
  let isQuoteClosed = false;
  for (let i = 0; i < text.length && text[i] !== "\n"; i++) {
    const char = text[i];
    const isInQuotes = quote !== "" && !isQuoteClosed;
    if (char === ")" && !isInQuotes) return i;
    if (quote === "" && (char === '"' || char === "'")) quote = char;
    else if (char === quote && text[i - 1] !== "\\") isQuoteClosed = true;
  }
  throw new JsonPathError("unterminated filter");
}

/** Reads a filter, starting after its `[?(`. Each operand is parsed recursively as an action. */
function readFilter(text: string, nodes: JsonPathNode[]): string {
  const end = findFilterEnd(text);
  if (!text.startsWith(FILTER_END, end)) throw new JsonPathError("unclosed array expect ]");

  const condition = text.slice(0, end);
  const [, left = condition, operator, right] = COMPARISON.exec(condition) ?? [];
  nodes.push({
    type: "filter",
    left: parseNested(left),
    comparison: operator ? { operator, right: parseNested(right) } : undefined,
  });
  return text.slice(end + FILTER_END.length);
}

/** Returns the nodes of each action in a template, or the syntax error. */
export function parseJsonPath(template: string): { readonly actions: JsonPathNode[][] } | { readonly error: string } {
  try {
    const actions: JsonPathNode[][] = [];
    let rest = template;
    while (rest.includes("{")) {
      const nodes: JsonPathNode[] = [];
      rest = readAction(rest.slice(rest.indexOf("{") + 1), nodes);
      actions.push(nodes);
    }
    return { actions };
  } catch (error) {
    // A RangeError is a stack overflow.
    if (error instanceof RangeError) return { error: "filters are nested too deeply" };
    if (!(error instanceof JsonPathError)) throw error;
    return { error: error.message };
  }
}

/** Returns an error message if a JSONPath template is malformed. */
export function jsonPathError(template: string): string | undefined {
  const parsed = parseJsonPath(template);
  return "error" in parsed ? parsed.error : undefined;
}
