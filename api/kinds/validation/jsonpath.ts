/**
 * Checks the syntax of JSONPath templates, with client-go's error messages. An action is the part of a template between
 * `{` and `}`. The parsing functions return the text after the part that they have read. Source: client-go
 * util/jsonpath/parser.go.
 */

class JsonPathError extends Error {}

/** The characters that end a field name. */
const TERMINATOR = /[ \t\r\n.,[\]$@{}]/;
const STARTS_WITH_NAME = /^[\p{L}\p{Nd}_]/u;
/** Matches an index or a slice, such as `-1` or `1:5:2`. */
const INDEX_OR_SLICE = /^-?\d*(?::-?\d*)?(?::-?\d*)?$/;
/** Captures the two sides of a comparison such as `@.name=="web"`. */
const COMPARISON = /^([^!<>=]+)[!<>=]+(.+?)$/s;
const FILTER_START = "[?(";
const FILTER_END = ")]";

const describeChar = (char: string): string =>
  `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")} '${char}'`;

/**
 * Checks the rest of an action, and returns the text after its closing brace. `text` must start after the opening
 * brace.
 */
function parseAction(text: string): string {
  let rest = text;
  for (;;) {
    const [char] = rest;
    if (char === undefined || char === "\r" || char === "\n") throw new JsonPathError("unclosed action");
    if (char === "}") return rest.slice(1);

    if (rest.startsWith(FILTER_START)) rest = skipFilter(rest.slice(FILTER_START.length));
    else if (char === "[") rest = skipSubscript(rest);
    else rest = skipToken(rest, char);
  }
}

/** Skips any token other than a filter or a subscript. `char` is the first character of `text`. */
function skipToken(text: string, char: string): string {
  if (text.startsWith("..")) return skipRecursiveDescent(text);
  if (char === " " || char === "@" || char === "$") return text.slice(1);
  if (char === '"' || char === "'") return skipQuoted(text, char);
  if (char === ".") return skipName(text.slice(1));
  if (/[+\-\d]/.test(char)) return skipNumber(text);
  if (/^[\p{L}_]/u.test(text)) return skipName(text);
  throw new JsonPathError(`unrecognized character in action: ${describeChar(char)}`);
}

/** Skips `..`, and the field name after it if there is one. */
function skipRecursiveDescent(text: string): string {
  const rest = text.slice("..".length);
  if (STARTS_WITH_NAME.test(rest)) return skipName(rest);
  // Two descents in a row are an error, even with spaces, `@` or `$` between them.
  if (/^[ @$]*\.\./.test(rest)) throw new JsonPathError("invalid multiple recursive descent");
  return rest;
}

/** Skips a name, in which a backslash escapes the next character. */
function skipName(text: string): string {
  let end = 0;
  while (end < text.length && !TERMINATOR.test(text[end])) end += text[end] === "\\" ? 2 : 1;
  return text.slice(end);
}

function skipNumber(text: string): string {
  const number = /^[+-]?[\d.]*/.exec(text)?.[0] ?? "";
  if (!/^[+-]?(?:\d+\.?\d*|\.\d+)$/.test(number)) throw new JsonPathError(`cannot parse number ${number}`);
  return text.slice(number.length);
}

function skipQuoted(text: string, quote: string): string {
  for (let i = 1; i < text.length && text[i] !== "\n"; i++) {
    if (text[i] === quote && text[i - 1] !== "\\") return text.slice(i + 1);
  }
  throw new JsonPathError("unterminated quoted string");
}

/**
 * Skips a subscript such as `[0]`, `[1:3]`, `['name']` or `[0,2]`. A quoted name, and each part of a comma-separated
 * list, is rewritten as an action and checked recursively.
 */
function skipSubscript(text: string): string {
  const end = text.search(/[\]\n]/);
  if (end < 0 || text[end] === "\n") throw new JsonPathError("unterminated array");

  const subscript = text.slice(1, end);
  const parts = subscript.split(",");
  if (parts.length > 1) {
    for (const part of parts) {
      const trimmed = part.replace(/^ +| +$/g, "");
      parseAction(`[${trimmed}]}`);
    }
  } else if (/^'([^']*)'$/.test(subscript)) {
    const unquotedName = subscript.slice(1, -1);
    parseAction(`.${unquotedName}}`);
  } else if (subscript !== "*" && !INDEX_OR_SLICE.test(subscript)) {
    throw new JsonPathError(`invalid array index ${subscript}`);
  }
  return text.slice(end + 1);
}

/** Returns the index of the `)` that ends a filter. Any `)` does, except inside the filter's first quoted string. */
export function findFilterEnd(text: string): number {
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

/** Skips a filter, starting after its `[?(`. Each operand is checked recursively as an action. */
function skipFilter(text: string): string {
  const end = findFilterEnd(text);
  if (!text.startsWith(FILTER_END, end)) throw new JsonPathError("unclosed array expect ]");

  const condition = text.slice(0, end);
  const operands = COMPARISON.exec(condition)?.slice(1) ?? [condition];
  for (const operand of operands) parseAction(`${operand}}`);
  return text.slice(end + FILTER_END.length);
}

/** Returns an error message if a JSONPath template is malformed. */
export function jsonPathError(template: string): string | undefined {
  try {
    let rest = template;
    while (rest.includes("{")) rest = parseAction(rest.slice(rest.indexOf("{") + 1));
    return undefined;
  } catch (error) {
    // A RangeError is a stack overflow.
    if (error instanceof RangeError) return "filters are nested too deeply";
    if (!(error instanceof JsonPathError)) throw error;
    return error.message;
  }
}
