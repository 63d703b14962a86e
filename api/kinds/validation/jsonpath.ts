/**
 * Checks the syntax of JSONPath templates, with client-go's error messages. An action is the part of a template between
 * `{` and `}`. The parsing functions return the text after the part that they have read. Source: client-go
 * util/jsonpath/parser.go.
 */

class JsonPathError extends Error {}

const TERMINATOR = /[ \t\r\n.,[\]$@{}]/;
const describeChar = (char: string): string =>
  `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")} '${char}'`;

/**
 * Checks the rest of an action, and returns the text after its closing brace. `text` must start after the opening
 * brace.
 */
function parseAction(text: string): string {
  let rest = text;
  // Whether the previous token was `..` without a field name. Two in a row are an error.
  let isAfterDescent: boolean = false;
  const consume = (length: number): void => {
    rest = rest.slice(length);
  };
  const skipField = (start: number): void => {
    let i = start;
    while (i < rest.length && !TERMINATOR.test(rest[i])) i += rest[i] === "\\" ? 2 : 1;
    consume(i);
  };
  for (;;) {
    const [char] = rest;
    if (char === undefined || char === "\r" || char === "\n") throw new JsonPathError("unclosed action");
    if (char === "}") return rest.slice(1);
    const wasAfterDescent: boolean = isAfterDescent;
    isAfterDescent = false;
    if (rest.startsWith("[?(")) rest = skipFilter(rest.slice(3));
    else if (rest.startsWith("..")) {
      if (wasAfterDescent) throw new JsonPathError("invalid multiple recursive descent");
      consume(2);
      if (/^[\p{L}\p{Nd}_]/u.test(rest)) skipField(0);
      else isAfterDescent = true;
    } else if (char === " " || char === "@" || char === "$") {
      consume(1);
      isAfterDescent = wasAfterDescent;
    } else if (char === "[") rest = skipSubscript(rest);
    else if (char === '"' || char === "'") rest = skipQuoted(rest, char);
    else if (char === ".") skipField(1);
    else if (/[+\-\d]/.test(char)) {
      const number = /^[+-]?[\d.]*/.exec(rest)?.[0] ?? "";
      if (!/^[+-]?(?:\d+\.?\d*|\.\d+)$/.test(number)) throw new JsonPathError(`cannot parse number ${number}`);
      consume(number.length);
    } else if (/^[\p{L}_]/u.test(rest)) skipField(0);
    else
      throw new JsonPathError(
        `unrecognized character in action: ${describeChar(String.fromCodePoint(rest.codePointAt(0) ?? 0))}`,
      );
  }
}

function skipQuoted(text: string, quote: string): string {
  for (let i = 1; i < text.length && text[i] !== "\n"; i++)
    if (text[i] === quote && text[i - 1] !== "\\") return text.slice(i + 1);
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
  if (parts.length > 1) for (const part of parts) parseAction(`[${part.replace(/^ +| +$/g, "")}]}`);
  else if (/^'([^']*)'$/.test(subscript)) parseAction(`.${subscript.slice(1, -1)}}`);
  else if (subscript !== "*" && !/^-?\d*(?::-?\d*)?(?::-?\d*)?$/.test(subscript))
    throw new JsonPathError(`invalid array index ${subscript}`);
  return text.slice(end + 1);
}

/** Skips a filter, starting after its `[?(`. A `)` ends it, except inside the filter's first quoted string. */
function skipFilter(text: string): string {
  let quote = "";
  let isQuoteClosed = false;
  for (let i = 0; i < text.length && text[i] !== "\n"; i++) {
    const char = text[i];
    if (char === '"' || char === "'") {
      if (quote === "") quote = char;
      else if (text[i - 1] !== "\\" && char === quote) isQuoteClosed = true;
    } else if (char === ")" && (quote === "" || isQuoteClosed)) {
      if (text[i + 1] !== "]") throw new JsonPathError("unclosed array expect ]");
      const inner = text.slice(0, i);
      const sides = /^([^!<>=]+)[!<>=]+(.+?)$/s.exec(inner);
      for (const side of sides ? [sides[1], sides[2]] : [inner]) parseAction(`${side}}`);
      return text.slice(i + 2);
    }
  }
  throw new JsonPathError("unterminated filter");
}

/** Returns an error message if a JSONPath template is malformed. */
export function jsonPathError(template: string): string | undefined {
  try {
    for (let brace = template.indexOf("{"), rest = template; brace >= 0; brace = rest.indexOf("{"))
      rest = parseAction(rest.slice(brace + 1));
    return undefined;
  } catch (error) {
    if (error instanceof RangeError) return "filters are nested too deeply";
    if (!(error instanceof JsonPathError)) throw error;
    return error.message;
  }
}
