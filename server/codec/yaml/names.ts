/** Reads anchors, aliases, tags and directives. Source: the syntax and errors of go.yaml.in/yaml/v2. */
import { isUtf8Continuation, utf8SequenceLength } from "./chars.js";
import { BLANKS, type YamlLexeme, type YamlText } from "./text.js";

const NAME = /[\w-]*/y;
const HANDLE = /!(?:[\w-]*!)?/y;
const URI = /[\w\-;/?:@&=+$,.!~*'()[\]%]*/y;
const NOT_SEPARATED = "did not find expected whitespace or line break";

/** Reads `&name` or `*name`. */
export function readAnchorName(text: YamlText, start: number): YamlLexeme {
  const problem = "did not find expected alphabetic or numeric character";
  const end = text.expect(NAME, start + 1, problem);
  if (!text.isSeparator(end) && !"?:,]}%@`".includes(text.chars[end])) text.fail(end, problem);
  return { end, value: text.chars.slice(start + 1, end) };
}

export function readTag(text: YamlText, start: number): YamlLexeme {
  if (text.chars.startsWith("!<", start)) {
    const { end, value } = readUri(text, start + 2);
    return separated(text, { end: text.expect(/>/y, end, "did not find the expected '>'"), value });
  }
  if (text.skip(URI, start) === start + 1) return separated(text, { end: start + 1, value: "!" });
  const handleEnd = text.skip(HANDLE, start);
  return separated(text, readUri(text, handleEnd, text.chars.slice(start, handleEnd)));
}

const separated = (text: YamlText, lexeme: YamlLexeme): YamlLexeme =>
  text.isSeparator(lexeme.end) ? lexeme : text.fail(lexeme.end, NOT_SEPARATED);

function readUri(text: YamlText, start: number, handle?: string): YamlLexeme {
  const end = text.expect(URI, start, "did not find expected tag URI");
  const raw = text.chars.slice(start, end);
  if (!raw.includes("%")) return { end, value: raw, handle };
  for (let index = raw.indexOf("%"); index >= 0;)
    index = raw.indexOf("%", skipEscapedCharacter(text, start + index) - start);
  const bytes = raw.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return { end, value: Buffer.from(bytes, "latin1").toString(), handle };
}

/** Checks the percent-escaped UTF-8 sequence of one character, and returns its end. */
function skipEscapedCharacter(text: YamlText, start: number): number {
  let end = start;
  const nextOctet = (): number => {
    end = text.expect(/%[\da-f]{2}/iy, end, "did not find URI escaped octet");
    return Number.parseInt(text.chars.slice(end - 2, end), 16);
  };
  const length = utf8SequenceLength(nextOctet());
  if (length === 0) text.fail(end, "found an incorrect leading UTF-8 octet");
  for (let count = 1; count < length; count++) {
    if (!isUtf8Continuation(nextOctet())) text.fail(end, "found an incorrect trailing UTF-8 octet");
  }
  return end;
}

const DIRECTIVES = new Map([
  ["YAML", readVersion],
  ["TAG", readTagPrefix],
]);

/** Reads a directive's line. %YAML gives its version, and %TAG a handle with its prefix. */
export function readDirective(text: YamlText, start: number): YamlLexeme {
  const nameEnd = text.expect(NAME, start + 1, "could not find expected directive name");
  if (!text.isSeparator(nameEnd)) text.fail(nameEnd, "found unexpected non-alphabetical character");
  const readArguments =
    DIRECTIVES.get(text.chars.slice(start + 1, nameEnd)) ?? text.fail(nameEnd, "found unknown directive name");
  const lexeme = readArguments(text, text.skip(BLANKS, nameEnd));
  return { ...lexeme, end: text.finishLine(lexeme.end) };
}

function readVersion(text: YamlText, start: number): YamlLexeme {
  const end = text.skip(/\d{3}|\d\d?(?:\.\d{0,3})?/y, start);
  const numbers = text.chars.slice(start, end).split(".");
  if (numbers.includes("")) text.fail(end, "did not find expected version number");
  if (numbers.some(({ length }) => length > 2)) text.fail(end, "found extremely long version number");
  if (numbers.length < 2) text.fail(end, "did not find expected digit or '.' character");
  return { end, value: numbers.map(Number).join(".") };
}

function readTagPrefix(text: YamlText, start: number): YamlLexeme {
  const handleEnd = text.skip(/![\w-]*!?/y, start);
  const handle = text.chars.slice(start, handleEnd);
  if (!handle.endsWith("!")) text.fail(handleEnd, "did not find expected '!'");
  return separated(text, readUri(text, text.expect(BLANKS, handleEnd, "did not find expected whitespace"), handle));
}
