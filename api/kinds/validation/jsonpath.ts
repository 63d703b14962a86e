/**
 * Parses JSONPath templates, with client-go's error messages. An action is the part of a template between `{` and `}`.
 * Source: client-go util/jsonpath.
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

class JsonPathSyntaxError extends Error {}

function reject(message: string): never {
  throw new JsonPathSyntaxError(message);
}

/** A run of characters up to a delimiter. A backslash escapes any character. */
const NAME = String.raw`(?:[^ \t\r\n.,[\]$@{}\\]|\\.?)*`;
/** A string on one line, up to the first matching quote that does not follow a backslash. */
const STRING = ['"', "'"].map((mark) => String.raw`${mark}(?:[^${mark}\n]|(?<=\\)${mark})*(?<!\\)${mark}`).join("|");
/** A filter without its closing bracket. Only its first string may contain a parenthesis. */
const FILTER = String.raw`\[\?\(([^\n)"']*(?:(?:${STRING})[^\n)]*)?)\)`;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

const sticky = (source: string): RegExp => new RegExp(source, "suy");

/**
 * The grammar of an action. The first pattern that matches wins, so malformed elements follow their well-formed
 * counterparts. `toNodes` gets the pattern's first group, or else the whole match.
 */
const ELEMENTS: readonly [pattern: RegExp, toNodes: (text: string) => JsonPathNode[]][] = [
  [/[ @$]+/y, () => []],
  [/[\r\n]|$/y, () => reject("unclosed action")],
  [/\.\.[ @$]*\.\./y, () => reject("invalid multiple recursive descent")],
  [sticky(String.raw`\.\.([\p{L}\p{Nd}_]${NAME})`), (name) => [{ type: "descent" }, memberNode(name)]],
  [/\.\./y, () => [{ type: "descent" }]],
  [sticky(String.raw`\.(${NAME})`), (name) => [memberNode(name)]],
  [sticky(String.raw`[\p{L}_]${NAME}`), (word) => [wordNode(word)]],
  [/[-+\d][\d.]*/y, (text) => [numberNode(text)]],
  [sticky(STRING), (text) => [stringNode(text)]],
  [/["']/y, () => reject("unterminated quoted string")],
  [sticky(String.raw`${FILTER}\]`), (body) => [filterNode(body)]],
  [sticky(FILTER), () => reject("unclosed array expect ]")],
  [/\[\?\(/y, () => reject("unterminated filter")],
  [/\[([^\]\n]*)\]/y, subscriptNodes],
  [/\[/y, () => reject("unterminated array")],
];

const memberNode = (name: string): JsonPathNode =>
  name === "*" ? { type: "wildcard" } : { type: "field", name: name.replaceAll("\\", "") };

const wordNode = (word: string): JsonPathNode =>
  word === "true" || word === "false" ? { type: "constant", value: word === "true" } : { type: "keyword" };

function numberNode(text: string): JsonPathNode {
  const value = Number(text);
  return Number.isNaN(value) ? reject(`cannot parse number ${text}`) : { type: "constant", value };
}

function stringNode(quoted: string): JsonPathNode {
  const value = quoted.slice(1, -1).replace(/\\(.)/gs, (_, char: string) => ESCAPES[char] ?? char);
  return { type: "constant", value };
}

function filterNode(body: string): FilterNode {
  const [, left = body, operator, right] = /^([^!<>=]+)([!<>=]+)(.+)$/s.exec(body) ?? [];
  return {
    type: "filter",
    left: nodesOf(left),
    comparison: operator ? { operator, right: nodesOf(right) } : undefined,
  };
}

/** The lookbehind keeps the time linear for a long run of inner spaces. */
const trimSpaces = (text: string): string => text.replace(/^ +|(?<! ) +$/g, "");

function subscriptNodes(body: string): JsonPathNode[] {
  if (body.includes(","))
    return [{ type: "union", paths: body.split(",").map((part) => nodesOf(`[${trimSpaces(part)}]`)) }];
  if (/^'[^']*'$/.test(body)) return nodesOf(`.${body.slice(1, -1)}`);
  return [sliceNode(body === "*" ? ":" : body)];
}

function sliceNode(body: string): SliceNode {
  const parts = body.split(":");
  if (parts.length > 3 || !parts.every((part) => /^-?\d*$/.test(part))) reject(`invalid array index ${body}`);
  const [from = 0, to, stride = 1] = parts.map((part) => (part ? Number(part) : undefined));
  const isIndex = parts.length === 1;
  return { type: "slice", from, to: isIndex ? from + 1 : to, stride, isIndex };
}

/** Appends the nodes of the element at `start`, and returns the position after it. */
function readElement(text: string, start: number, nodes: JsonPathNode[]): number {
  for (const [pattern, toNodes] of ELEMENTS) {
    pattern.lastIndex = start;
    const match = pattern.exec(text);
    if (!match) continue;
    for (const node of toNodes(match[1] ?? match[0])) nodes.push(node);
    return start + match[0].length;
  }
  const code = text.codePointAt(start) as number;
  const hex = code.toString(16).toUpperCase().padStart(4, "0");
  return reject(`unrecognized character in action: U+${hex} '${String.fromCodePoint(code)}'`);
}

/** Reads from `start` to the closing brace, whose position is `end`. */
function readAction(text: string, start: number): { nodes: JsonPathNode[]; end: number } {
  const nodes: JsonPathNode[] = [];
  let end = start;
  while (text[end] !== "}") end = readElement(text, end, nodes);
  return { nodes, end };
}

const nodesOf = (expression: string): JsonPathNode[] => readAction(`${expression}}`, 0).nodes;

/** Returns the nodes of each action in a template, or its leftmost error. Text between actions is ignored. */
export function parseJsonPath(template: string): { readonly actions: JsonPathNode[][] } | { readonly error: string } {
  const actions: JsonPathNode[][] = [];
  try {
    let brace = template.indexOf("{");
    while (brace >= 0) {
      const { nodes, end } = readAction(template, brace + 1);
      actions.push(nodes);
      brace = template.indexOf("{", end);
    }
    return { actions };
  } catch (error) {
    if (error instanceof JsonPathSyntaxError) return { error: error.message };
    // V8 reports a stack overflow as a SyntaxError if it happens while a regular expression is compiled.
    if (error instanceof RangeError || error instanceof SyntaxError) return { error: "filters are nested too deeply" };
    throw error;
  }
}

/** Returns an error message if a JSONPath template is malformed. */
export function jsonPathError(template: string): string | undefined {
  const parsed = parseJsonPath(template);
  return "error" in parsed ? parsed.error : undefined;
}
