/** Finds syntax errors in a PostgreSQL configuration file. Pure. Source: guc-file.l. */

const WORD = /^[A-Za-z_\x80-\uffff][\w\x80-\uffff.:/-]*/;
const NUMBER = /^[+-]?(?:\d*\.\d*(?:[Ee][+-]?\d+)?|(?:0x[\dA-Fa-f]+|\d+)[A-Za-z]*)/;
const NAME = /^[A-Za-z_\x80-\uffff][\w\x80-\uffff]*(?:\.[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?$/;
/** Matches a quoted string, in which a backslash escapes the next character and `''` is a quote. */
const STRING = /^'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'/;

const valueAtStart = (text: string): string | undefined =>
  (WORD.exec(text) ?? NUMBER.exec(text) ?? STRING.exec(text))?.[0];

/** Returns the first tokens of a line, enough to see that it is too long. Any other character is a token by itself. */
function tokenize(line: string): string[] {
  const tokens: string[] = [];
  let rest = line;
  while (tokens.length < 4) {
    rest = rest.replace(/^[ \t\r]+/, "");
    if (rest === "" || rest.startsWith("#")) break;
    const token = valueAtStart(rest) ?? rest[0];
    tokens.push(token);
    rest = rest.slice(token.length);
  }
  return tokens;
}

/** A line is empty, or has a name, an optional `=` and one value. */
function findErrorInLine(line: string): string | undefined {
  const [name, ...others] = tokenize(line);
  if (name === undefined) return undefined;
  if (!NAME.test(name)) return `token "${name}"`;
  const [value, extra] = others[0] === "=" ? others.slice(1) : others;
  if (value === undefined) return "end of line";
  // The lexer takes `a.b` for a qualified name, which is not a value.
  if (valueAtStart(value) === undefined || (value.includes(".") && NAME.test(value))) return `token "${value}"`;
  return extra === undefined ? undefined : `token "${extra}"`;
}

/** Returns the server's log for the first syntax error, if there is one. */
export function findSyntaxError(path: string, text: string): string | undefined {
  for (const [i, line] of text.split("\n").entries()) {
    const place = findErrorInLine(line);
    if (place)
      return `LOG:  syntax error in file "${path}" line ${i + 1}, near ${place}\nFATAL:  configuration file "${path}" contains errors`;
  }
  return undefined;
}
