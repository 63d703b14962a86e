/** vi's operators, such as `d`, `c`, `y` and `>`, which act on a range of text. */
import { inOrder, MAX_TEXT_LENGTH, type TextPosition, TextTooLong } from "../buffer.js";
import { nextCharIndex, toScreenColumn } from "../characters.js";
import type { ViMotion } from "./motions.js";
import type { ViSession } from "./session.js";
import { shiftWidthOf } from "./settings.js";

export interface ViRange {
  readonly from: TextPosition;
  /** The exclusive end. For a linewise range, the end of its last line. */
  readonly to: TextPosition;
  readonly isLinewise: boolean;
}

export const linewiseRange = ({ lines }: ViSession, first: number, last: number): ViRange => {
  const end = Math.min(last, lines.length - 1);
  return { from: { line: first, column: 0 }, to: { line: end, column: lines[end].length }, isLinewise: true };
};

const hasOnlyBlanksBefore = ({ lines }: ViSession, { line, column }: TextPosition): boolean =>
  /^[ \t]*$/.test(lines[line].slice(0, column));

/**
 * Returns the range that a motion covers. Set `isWordMotion` for `w` and `W`: if they land on the first word of a later
 * line, the range ends before that line break.
 */
export function motionRange(
  vi: ViSession,
  position: TextPosition,
  { to, kind }: ViMotion,
  isWordMotion = false,
): ViRange {
  const [from, end] = inOrder(position, to);
  if (kind === "lines") return linewiseRange(vi, from.line, end.line);
  // An inclusive motion also covers the character at its end.
  if (kind === "with")
    return { from, to: { line: end.line, column: nextCharIndex(vi.lines[end.line], end.column) }, isLinewise: false };

  const previousLineEnd = { line: end.line - 1, column: vi.lines[end.line - 1]?.length ?? 0 };
  if (isWordMotion && end.line > from.line && hasOnlyBlanksBefore(vi, end))
    return { from, to: previousLineEnd, isLinewise: false };
  if (end.column > 0 || end.line === from.line) return { from, to: end, isLinewise: false };
  // An exclusive motion that ends in column 0 stops at the end of the previous line. It becomes linewise if only blanks
  // precede its start. Source: vim's help, "exclusive-linewise"
  return hasOnlyBlanksBefore(vi, from)
    ? linewiseRange(vi, from.line, previousLineEnd.line)
    : { from, to: previousLineEnd, isLinewise: false };
}

export function yank(vi: ViSession, { from, to, isLinewise }: ViRange, register: string | undefined): void {
  const text = vi.buffer.text(from, to);
  if (text !== "" || isLinewise) vi.setRegister(register, { text, isLinewise });
}

/** Deletes a range and saves its text in a register. The cursor moves to the start of the range. */
export function cut(vi: ViSession, range: ViRange, register: string | undefined): void {
  const { buffer } = vi;
  const { from, to, isLinewise } = range;
  yank(vi, range, register);
  if (!isLinewise) {
    buffer.replace(from, to, "");
    vi.cursor = vi.clampToCharacter(from);
    return;
  }

  const { lines } = buffer;
  // Also delete one line break: the one after the range or, at the end of the buffer, the one before it.
  if (to.line + 1 < lines.length) buffer.replace(from, { line: to.line + 1, column: 0 }, "");
  else if (from.line > 0) buffer.replace({ line: from.line - 1, column: lines[from.line - 1].length }, to, "");
  else buffer.replace(from, to, "");
  vi.cursor = vi.firstNonBlank(from.line);
  const count = to.line - from.line + 1;
  if (count > 2) vi.message = `${count} fewer lines`;
}

/** Indents or outdents lines, for `>` and `<`. */
export function shift(vi: ViSession, { from, to }: ViRange, delta: number): void {
  const { tabstop, expandtab } = vi.settings;
  for (let line = from.line; line <= to.line; line++) {
    const text = vi.lines[line];
    const [blanks] = /^[ \t]*/.exec(text) ?? [""];
    const width = toScreenColumn(text, blanks.length, tabstop);
    const newWidth = Math.max(0, width + delta * shiftWidthOf(vi.settings));
    const indent = expandtab
      ? " ".repeat(newWidth)
      : "\t".repeat(Math.floor(newWidth / tabstop)) + " ".repeat(newWidth % tabstop);
    if (text !== "") vi.buffer.replace({ line, column: 0 }, { line, column: blanks.length }, indent);
  }
  vi.cursor = vi.firstNonBlank(from.line);
  const count = to.line - from.line + 1;
  if (count > 2) vi.message = `${count} lines ${delta > 0 ? ">" : "<"}ed 1 time`;
}

const toggleCase = (text: string): string =>
  text.replace(/\p{L}/gu, (letter) => (letter === letter.toUpperCase() ? letter.toLowerCase() : letter.toUpperCase()));

function applyCaseOperator(text: string, caseOperator: string): string {
  if (caseOperator === "u") return text.toLowerCase();
  return caseOperator === "U" ? text.toUpperCase() : toggleCase(text);
}

/** Changes the case of a range, for `g~`, `gu` and `gU`. */
export function recase(vi: ViSession, { from, to }: ViRange, caseOperator: string): void {
  const text = vi.buffer.text(from, to);
  vi.buffer.replace(from, to, applyCaseOperator(text, caseOperator));
  vi.cursor = vi.clampToCharacter(from);
}

/**
 * Joins lines. `J` replaces each line's indentation with a space. `gJ`, for which `addsSpaces` is false, leaves the
 * whitespace unchanged.
 */
export function joinLines(vi: ViSession, first: number, count: number, addsSpaces = true): boolean {
  if (first + 1 >= vi.lines.length) return false;
  const last = Math.min(first + count, vi.lines.length) - 1;
  const parts = [vi.lines[first]];
  let length = parts[0].length;
  let joinColumn = 0;
  for (let line = first + 1; line <= last; line++) {
    const rest = addsSpaces ? vi.lines[line].trimStart() : vi.lines[line];
    const before = parts[parts.length - 1];
    const allowsSpaceAfter = length > 0 && !/[ \t]$/.test(before);
    const allowsSpaceBefore = rest !== "" && !rest.startsWith(")");
    const space = addsSpaces && allowsSpaceAfter && allowsSpaceBefore ? " " : "";
    joinColumn = length;
    parts.push(space + rest);
    length += space.length + rest.length;
  }
  vi.buffer.replace({ line: first, column: 0 }, { line: last, column: vi.lines[last].length }, parts.join(""));
  vi.cursor = vi.clampToCharacter({ line: first, column: joinColumn });
  return true;
}

/** Pastes a register, for `p` and `P`. */
export function put(vi: ViSession, count: number, isBefore: boolean, name: string | undefined): boolean {
  const register = vi.getRegister(name);
  if (!register) return false;
  if (count * (register.text.length + 1) > MAX_TEXT_LENGTH) throw new TextTooLong();

  const { line, column } = vi.cursor;
  if (register.isLinewise) {
    const text = Array.from({ length: count }, () => register.text).join("\n");
    const position = isBefore ? { line, column: 0 } : { line, column: vi.line.length };
    vi.buffer.replace(position, position, isBefore ? `${text}\n` : `\n${text}`);
    vi.cursor = vi.firstNonBlank(isBefore ? line : line + 1);
    return true;
  }

  const position = { line, column: isBefore ? column : nextCharIndex(vi.line, column) };
  const end = vi.buffer.replace(position, position, register.text.repeat(count));
  vi.cursor =
    end.line > line ? position : vi.clampToCharacter({ line, column: Math.max(position.column, end.column - 1) });
  return true;
}
