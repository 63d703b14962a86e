/** Writes a string as a YAML scalar: plain, quoted or as a literal block. Source: the output of go.yaml.in/yaml/v2. */
import { needsQuoting } from "./yaml-scalar.js";

type YamlStringStyle = "plain" | "single" | "double" | "literal";

/** Where a scalar stands. */
interface ScalarPlacement {
  readonly column: number;
  /** The indentation of its further lines, which is 0 only for the root. */
  readonly indent: number;
}

const WRAP_COLUMN = 80;
const UNPRINTABLE = /[^\n -~\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/;
/** Matches what double quotes must escape. */
const ESCAPED = new RegExp(`${UNPRINTABLE.source}|["\\\\\\n\\u2028\\u2029]`, "gu");

/** The first row that fits decides. A string that fits none is plain. */
const STYLE_RULES: readonly (readonly [{ test(text: string): boolean }, YamlStringStyle])[] = [
  [UNPRINTABLE, "double"],
  [/ [\n\u2028\u2029]/, "double"],
  [{ test: (text) => text.endsWith(" ") && text.includes("\n") }, "double"],
  [/\n/, "literal"],
  [{ test: needsQuoting }, "double"],
  [/[\u2028\u2029] /, "double"],
  // These would read as syntax at the start of a scalar.
  [/^(?:[ #,[\]{}&*!|>'"%@`]|---|\.\.\.|[?-](?: |$))/, "single"],
  // These would end a plain scalar early.
  [/[\u2028\u2029]|: | #|[: ]$/, "single"],
];

const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  "\0": "0",
  "\x07": "a",
  "\b": "b",
  "\t": "t",
  "\n": "n",
  "\v": "v",
  "\f": "f",
  "\r": "r",
  "\x1b": "e",
  '"': '"',
  "\\": "\\",
  "\x85": "N",
  "\xa0": "_",
  "\u2028": "L",
  "\u2029": "P",
};

/** Whether text ends in one of the line breaks that are written unescaped. */
export const endsInBreak = (text: string): boolean => /[\n\u2028\u2029]/.test(text.slice(-1));

/** Formats a string. Without a placement it is not wrapped, and must have no line breaks. */
export function formatYamlString(text: string, placement?: ScalarPlacement): string {
  const style = STYLE_RULES.find(([condition]) => condition.test(text))?.[1] ?? "plain";
  switch (style) {
    case "literal":
      return literalBlock(text, placement?.indent ?? 0);
    case "double":
      return wrap(text.replace(text.startsWith("\ufeff") ? /./gsu : ESCAPED, escapeCharacter), '"', placement);
    case "single":
      return wrap(text.replaceAll("'", "''"), "'", placement);
    case "plain":
      return wrap(text, "", placement);
  }
}

function escapeCharacter(character: string): string {
  if (character in SHORT_ESCAPES) return `\\${SHORT_ESCAPES[character]}`;
  const hex = (character.codePointAt(0) as number).toString(16).toUpperCase();
  if (hex.length <= 2) return `\\x${hex.padStart(2, "0")}`;
  return hex.length <= 4 ? `\\u${hex.padStart(4, "0")}` : `\\U${hex.padStart(8, "0")}`;
}

function literalBlock(text: string, indent: number): string {
  let header = /^[ \n\u2028\u2029]/.test(text) ? "|2" : "|";
  if (!endsInBreak(text)) header += "-";
  else if (text.length === 1 || endsInBreak(text.slice(0, -1))) header += "+";
  return `${header}\n${text.replace(/.+/g, `${" ".repeat(indent)}$&`)}`;
}

/** Wraps and quotes escaped text. Only single quotes can still hold line breaks: U+2028 and U+2029. */
function wrap(text: string, mark: string, placement: ScalarPlacement | undefined): string {
  if (!placement || (mark !== "'" && placement.column + text.length <= WRAP_COLUMN)) return mark + text + mark;
  const margin = " ".repeat(placement.indent);
  let hasLineFeed = false;
  const wrapped = text.replace(/.+/g, (line: string, offset: number) => {
    const column = offset === 0 ? placement.column + mark.length : margin.length;
    const rows = splitIntoRows(line, { column, indent: margin.length }, mark === '"');
    // As upstream, a root scalar gets an extra LF after a break, unless it already has one.
    if (offset > 0 && margin === "" && !hasLineFeed) rows.unshift("");
    hasLineFeed ||= rows.length > 1;
    return (offset > 0 ? margin : "") + rows.join(`\n${margin}`);
  });
  return mark + wrapped + mark;
}

const LONE_SPACE = /(?<=[^ ]) (?=[^ ])/g;
const FIRST_OF_SPACES = /(?<=[^ ]) (?=.)/g;

/** Cuts a line at the first suitable space past the limit, repeatedly. A row can start with a space only if escaped. */
function splitIntoRows(line: string, { column, indent }: ScalarPlacement, canEscape: boolean): string[] {
  const separator = canEscape ? FIRST_OF_SPACES : LONE_SPACE;
  const rows: string[] = [];
  for (let start = 0; start < line.length;) {
    const prefix = start > 0 && line[start] === " " ? "\\" : "";
    const occupied = start === 0 ? column : indent + prefix.length;
    separator.lastIndex = start + Math.max(WRAP_COLUMN + 1 - occupied, 0);
    const end = separator.exec(line)?.index ?? line.length;
    rows.push(prefix + line.slice(start, end));
    start = end + 1;
  }
  return rows;
}
