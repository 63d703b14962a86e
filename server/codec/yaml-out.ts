/**
 * Writes JSON values as YAML text, as sigs.k8s.io/yaml does: block style, keys in natural order, lists at their key's
 * indentation, lines folded after column 80. Source: go.yaml.in/yaml/v2 encode.go, sorter.go, emitterc.go.
 */
import { ExactEntries, NumberText } from "../../api/machinery/exact.js";
import { formatGoFloat, needsQuoting, parseYamlInteger } from "./yaml-scalar.js";

const WIDTH = 80;
/** Longer keys are written in YAML's explicit `? key` syntax. */
const MAX_SIMPLE_KEY = 128;

const isBreak = (char: string | undefined): boolean =>
  char === "\n" || char === "\r" || char === "\u0085" || char === "\u2028" || char === "\u2029";
const isBlankOrEnd = (char: string | undefined): boolean =>
  char === undefined || char === " " || char === "\t" || char === "\0" || isBreak(char);

/** Whether a character can be written without escaping. Characters above U+FFFF are always escaped. */
function isPrintable(char: string): boolean {
  const code = char.codePointAt(0) as number;
  return (
    code === 0x0a ||
    (code >= 0x20 && code <= 0x7e) ||
    (code >= 0xa0 && code <= 0xd7ff) ||
    (code >= 0xe000 && code <= 0xfffd && code !== 0xfeff)
  );
}

/** The styles in which a string can be written. */
interface AllowedStyles {
  /** Whether the string contains a line break. */
  readonly multiline: boolean;
  readonly plain: boolean;
  readonly single: boolean;
  readonly block: boolean;
}

/** Whether YAML would read the character at `index` as syntax in an unquoted string. */
function isIndicator(char: string, index: number, chars: readonly string[]): boolean {
  const blankAfter = index + 1 >= chars.length || chars[index + 1] === " " || chars[index + 1] === "\t";
  if (char === ":") return blankAfter;
  if (index > 0) return char === "#" && isBlankOrEnd(chars[index - 1]);
  if (char === "?" || char === "-") return blankAfter;
  return "#,[]{}&*!|>'\"%@`".includes(char);
}

/** Finds the styles that can represent a string. */
function findAllowedStyles(chars: readonly string[]): AllowedStyles {
  if (chars.length === 0) return { multiline: false, plain: true, single: true, block: false };
  const start = chars.slice(0, 3).join("");
  const hasIndicator = start === "---" || start === "..." || chars.some(isIndicator);
  const multiline = chars.some(isBreak);
  const hasSpaceAfterBreak = multiline && chars.some((char, i) => isBreak(char) && chars[i + 1] === " ");
  const hasSpaceBeforeBreak = multiline && chars.some((char, i) => char === " " && isBreak(chars[i + 1]));
  const hasOuterSpace = chars[0] === " " || chars.at(-1) === " ";
  const needsDoubleQuotes = !chars.every(isPrintable) || hasSpaceBeforeBreak;
  return {
    multiline,
    plain: !(needsDoubleQuotes || multiline || hasIndicator || hasOuterSpace),
    single: !(needsDoubleQuotes || hasSpaceAfterBreak),
    block: !(needsDoubleQuotes || chars.at(-1) === " "),
  };
}

const ESCAPES: Readonly<Record<string, string>> = {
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
  "\u0085": "N",
  "\u00a0": "_",
  "\u2028": "L",
  "\u2029": "P",
};

const needsEscape = (char: string): boolean => !isPrintable(char) || isBreak(char) || char === '"' || char === "\\";

function escapeCharacter(char: string): string {
  const shortEscape = ESCAPES[char];
  if (shortEscape) return `\\${shortEscape}`;
  const code = char.codePointAt(0) as number;
  const hex = code.toString(16).toUpperCase();
  if (code <= 0xff) return `\\x${hex.padStart(2, "0")}`;
  return code <= 0xffff ? `\\u${hex.padStart(4, "0")}` : `\\U${hex.padStart(8, "0")}`;
}

type Style = "plain" | "single" | "double" | "literal";

/** Returns the preferred style if it can represent the string, and otherwise falls back to a quoted style. */
function chooseStyle(chars: readonly string[], preferredStyle: Style, isKey: boolean): Style {
  const allowed = findAllowedStyles(chars);
  let style = isKey && allowed.multiline ? "double" : preferredStyle;
  if (style === "plain" && (!allowed.plain || (chars.length === 0 && isKey))) style = "single";
  if (style === "single" && !allowed.single) style = "double";
  if (style === "literal" && (!allowed.block || isKey)) style = "double";
  return style;
}

/** Whether a key is short enough, and free of line breaks, to be written without `?`. */
const isSimpleKey = (key: string): boolean =>
  !/[\n\r\u0085\u2028\u2029]/.test(key) && Buffer.byteLength(key) <= MAX_SIMPLE_KEY;

/** Where a node is written within its parent. */
interface YamlPosition {
  /**
   * The indentation of the enclosing collection. It is -2 at the root, so that the root's children start at column 0.
   */
  readonly indent: number;
  readonly inMapping?: boolean;
  /** Whether the node is a simple key, which must stay on one line. */
  readonly key?: boolean;
}

/** Writes YAML nodes, tracking the column and the state of the current line. */
class Emitter {
  private readonly parts: string[] = [];
  private column = 0;
  /** Whether the last character written was whitespace. */
  private isAfterWhitespace = true;
  /** Whether the current line has only indentation and the indicators `-`, `?` and `:` so far. */
  private isInIndentation = true;

  text(): string {
    return this.parts.join("");
  }

  /** Writes one character. */
  private put(text: string): void {
    this.parts.push(text);
    this.column++;
  }

  private newline(text = "\n"): void {
    this.parts.push(text);
    this.column = 0;
  }

  /** Moves to the column `indent`, on a new line unless the current line can still be padded to that column. */
  indentTo(indent: number): void {
    if (!this.isInIndentation || this.column > indent || (this.column === indent && !this.isAfterWhitespace))
      this.newline();
    if (this.column < indent) this.parts.push(" ".repeat(indent - this.column));
    this.column = Math.max(this.column, indent);
    this.isAfterWhitespace = true;
    this.isInIndentation = true;
  }

  /** Writes a syntax character. With `keepsIndentation`, it counts as part of the line's indentation. */
  writeIndicator(text: string, { needSpace = false, keepsIndentation = false } = {}): void {
    if (needSpace && !this.isAfterWhitespace) this.put(" ");
    for (const char of text) this.put(char);
    this.isAfterWhitespace = false;
    this.isInIndentation = this.isInIndentation && keepsIndentation;
  }

  writeNode(value: unknown, position: YamlPosition): void {
    if (Array.isArray(value)) this.writeSequence(value, position);
    else if (value !== null && typeof value === "object" && !(value instanceof NumberText))
      this.writeMapping(entriesOf(value), position);
    else if (typeof value === "string") this.writeString(value, position);
    else this.writeScalar([...plainText(value)], "plain", position);
  }

  private writeSequence(items: readonly unknown[], { indent, inMapping }: YamlPosition): void {
    if (items.length === 0) {
      this.writeIndicator("[", { needSpace: true });
      this.writeIndicator("]");
      return;
    }
    // A list that follows its key is not indented further.
    const childIndent = inMapping && !this.isInIndentation ? indent : indent + 2;
    for (const item of items) {
      this.indentTo(childIndent);
      this.writeIndicator("-", { needSpace: true, keepsIndentation: true });
      this.writeNode(item, { indent: childIndent });
    }
  }

  private writeMapping(entries: ReadonlyMap<string, unknown>, { indent }: YamlPosition): void {
    const keys = [...entries.keys()].sort(compareNaturally);
    if (keys.length === 0) {
      this.writeIndicator("{", { needSpace: true });
      this.writeIndicator("}");
      return;
    }
    const childIndent = indent + 2;
    for (const key of keys) {
      this.indentTo(childIndent);
      if (isSimpleKey(key)) {
        this.writeString(key, { indent: childIndent, key: true });
        this.writeIndicator(":");
      } else {
        this.writeIndicator("?", { needSpace: true, keepsIndentation: true });
        this.writeString(key, { indent: childIndent, inMapping: true });
        this.indentTo(childIndent);
        this.writeIndicator(":", { needSpace: true, keepsIndentation: true });
      }
      this.writeNode(entries.get(key), { indent: childIndent, inMapping: true });
    }
  }

  private writeString(text: string, position: YamlPosition): void {
    const chars = [...text];
    let preferredStyle: Style = "plain";
    if (text.includes("\n")) preferredStyle = "literal";
    else if (needsQuoting(text)) preferredStyle = "double";
    this.writeScalar(chars, preferredStyle, position);
  }

  private writeScalar(chars: readonly string[], preferredStyle: Style, { indent, key = false }: YamlPosition): void {
    const style = chooseStyle(chars, preferredStyle, key);
    const childIndent = indent + 2;
    const mayBreak = !key;
    if (style === "literal") this.writeLiteral(chars, childIndent);
    else if (style === "double") this.writeDoubleQuoted(chars, childIndent, mayBreak);
    else this.writeFolded(chars, childIndent, mayBreak, style === "single");
  }

  /** Whether the line is full, and the character at `index` starts a run of spaces in the middle of the string. */
  private isFoldPoint(chars: readonly string[], index: number): boolean {
    if (this.column <= WIDTH || index === 0 || index === chars.length - 1) return false;
    return chars[index] === " " && chars[index - 1] !== " ";
  }

  /**
   * Writes a line break of folded text. The first newline of a run is doubled, because a single one reads as a space.
   */
  private writeFoldedBreak(char: string, afterBreak: boolean): void {
    if (!afterBreak && char === "\n") this.newline();
    this.newline(char);
    this.isInIndentation = true;
  }

  /** Writes plain and single-quoted text, which is folded at single spaces after the maximum width. */
  private writeFolded(chars: readonly string[], indent: number, mayBreak: boolean, quoted: boolean): void {
    if (quoted) this.writeIndicator("'", { needSpace: true });
    else if (!this.isAfterWhitespace) this.put(" ");

    let afterBreak = false;
    for (const [i, char] of chars.entries()) {
      if (mayBreak && this.isFoldPoint(chars, i) && chars[i + 1] !== " ") {
        this.indentTo(indent);
      } else if (isBreak(char)) {
        this.writeFoldedBreak(char, afterBreak);
        afterBreak = true;
      } else {
        if (afterBreak) this.indentTo(indent);
        if (quoted && char === "'") this.put("'");
        this.put(char);
        this.isInIndentation = false;
        afterBreak = false;
      }
    }

    if (quoted) this.writeIndicator("'");
    this.isAfterWhitespace = false;
    this.isInIndentation = false;
  }

  private writeDoubleQuoted(chars: readonly string[], indent: number, mayBreak: boolean): void {
    this.writeIndicator('"', { needSpace: true });
    // If a string starts with a byte order mark, every character in it is escaped.
    const hasBom = chars[0] === "\ufeff";
    for (const [i, char] of chars.entries()) {
      if (hasBom || needsEscape(char)) {
        for (const escaped of escapeCharacter(char)) this.put(escaped);
      } else if (mayBreak && this.isFoldPoint(chars, i)) {
        this.indentTo(indent);
        // Escape a following space, which would otherwise be read as indentation.
        if (chars[i + 1] === " ") this.put("\\");
      } else {
        this.put(char);
      }
    }
    this.writeIndicator('"');
  }

  /**
   * Writes a `|` block. In its header, `2` states the indentation, `-` strips the final line break, and `+` keeps
   * trailing empty lines.
   */
  private writeLiteral(chars: readonly string[], indent: number): void {
    this.writeIndicator("|", { needSpace: true });
    if (chars[0] === " " || isBreak(chars[0])) this.writeIndicator("2");
    const last = chars.at(-1);
    if (!isBreak(last)) this.writeIndicator("-");
    else if (chars.length === 1 || isBreak(chars.at(-2))) this.writeIndicator("+");
    this.newline();
    this.isInIndentation = true;
    this.isAfterWhitespace = true;

    let afterBreak = true;
    for (const char of chars) {
      if (isBreak(char)) {
        this.newline(char);
        this.isInIndentation = true;
        afterBreak = true;
      } else {
        if (afterBreak) this.indentTo(indent);
        this.put(char);
        this.isInIndentation = false;
        afterBreak = false;
      }
    }
  }
}

const entriesOf = (object: object): ReadonlyMap<string, unknown> =>
  new Map(object instanceof ExactEntries ? object.list : Object.entries(object));

function plainText(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (typeof value !== "number" && !(value instanceof NumberText)) return String(value);
  // Upstream converts JSON by first parsing it as YAML. So a number is an integer only if it is written as one.
  const integer = parseYamlInteger(value instanceof NumberText ? value.text : String(value));
  return integer === undefined
    ? formatGoFloat(Number(value instanceof NumberText ? value.text : value))
    : String(integer);
}

const isLetter = (char: string): boolean => /\p{L}/u.test(char);
const isDigit = (char: string | undefined): boolean => char !== undefined && /\p{Nd}/u.test(char);

/** Compares keys in natural order: digit runs compare numerically, and letters sort after other characters. */
export function compareNaturally(a: string, b: string): number {
  const left = [...a];
  const right = [...b];
  for (let i = 0; i < left.length && i < right.length; i++) {
    if (left[i] !== right[i]) return compareAtFirstDifference(left, right, i);
  }
  return left.length - right.length;
}

function compareAtFirstDifference(left: readonly string[], right: readonly string[], i: number): number {
  if (isLetter(left[i]) !== isLetter(right[i])) return isLetter(left[i]) ? 1 : -1;
  const codePointOrder = (left[i].codePointAt(0) ?? 0) - (right[i].codePointAt(0) ?? 0);
  if (isLetter(left[i])) return codePointOrder;

  // The strings may differ in the middle of a number, as in 100 and 11. A zero there is not a leading zero if a
  // non-zero digit precedes it. In that case, prepend 1 to both remainders so that the zero counts.
  const hasSignificantZero = (left[i] === "0" || right[i] === "0") && followsNonZeroDigit(left, i);
  const leadingDigit = hasSignificantZero ? 1n : 0n;
  const leftRun = readDigitRun(left, i, leadingDigit);
  const rightRun = readDigitRun(right, i, leadingDigit);
  if (leftRun.value !== rightRun.value) return leftRun.value < rightRun.value ? -1 : 1;
  return leftRun.end - rightRun.end || codePointOrder;
}

/** Whether the run of digits that ends just before `index` contains a digit other than 0. */
function followsNonZeroDigit(chars: readonly string[], index: number): boolean {
  for (let i = index - 1; i >= 0 && isDigit(chars[i]); i--) {
    if (chars[i] !== "0") return true;
  }
  return false;
}

function readDigitRun(chars: readonly string[], start: number, leadingDigit: bigint): { value: bigint; end: number } {
  let value = leadingDigit;
  let end = start;
  for (; isDigit(chars[end]); end++) value = value * 10n + BigInt(chars[end].charCodeAt(0) - "0".charCodeAt(0));
  return { value, end };
}

/** Serializes a parsed JSON value as a YAML document. */
export function emitYaml(value: unknown): string {
  const emitter = new Emitter();
  emitter.writeNode(value, { indent: -2 });
  emitter.indentTo(0);
  const text = emitter.text();
  return text.endsWith("\n") ? text : `${text}\n`;
}
