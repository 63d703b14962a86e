/** vi's visual modes, `v` and `V`. The user selects text by moving the cursor, and then applies an operator to it. */
import { RegexError } from "../../../lib/regex/index.js";
import { inOrder, isBefore } from "../buffer.js";
import { nextCharIndex, previousCharIndex } from "../characters.js";
import { readCommandLine } from "./command-line.js";
import { readCount } from "./count.js";
import { readMotion } from "./motions.js";
import { findTextObject } from "./objects.js";
import { applyOperator } from "./operate.js";
import { cut, joinLines, linewiseRange, type ViRange, yank } from "./operators.js";
import { ViError, type ViSession, type ViSteps } from "./session.js";

/** The operator that each key runs in visual mode. `D`, `X`, `Y`, `C`, `S` and `R` apply it to whole lines. */
const OPERATORS: Readonly<Record<string, string>> = {
  d: "d",
  x: "d",
  delete: "d",
  D: "d",
  X: "d",
  y: "y",
  Y: "y",
  c: "c",
  s: "c",
  C: "c",
  S: "c",
  R: "c",
  ">": ">",
  "<": "<",
  "~": "g~",
  u: "gu",
  U: "gU",
};

const MODE_BY_KEY: ReadonlyMap<string, "VISUAL" | "VISUAL LINE"> = new Map([
  ["v", "VISUAL"],
  ["V", "VISUAL LINE"],
]);

/** The selected range. After `$`, it includes the line break. */
export function selectedRange(vi: ViSession): ViRange | undefined {
  const { visualAnchor, cursor, lines, mode } = vi;
  if (!visualAnchor) return undefined;
  const [from, end] = inOrder(visualAnchor, cursor);
  if (mode === "VISUAL LINE") return linewiseRange(vi, from.line, end.line);
  const text = lines[end.line];
  const includesLineBreak = end.column >= text.length && end.line + 1 < lines.length;
  return {
    from,
    to: includesLineBreak
      ? { line: end.line + 1, column: 0 }
      : { line: end.line, column: nextCharIndex(text, end.column) },
    isLinewise: false,
  };
}

function replaceEach(vi: ViSession, { from, to }: ViRange, char: string): void {
  const text = vi.buffer.text(from, to);
  vi.buffer.replace(
    from,
    to,
    text.replace(/[^\n]/gu, () => char),
  );
  vi.cursor = from;
}

/** `p`: replaces the selection with a register, and stores the replaced text in the unnamed register. */
function pasteOverSelection(vi: ViSession, range: ViRange, name: string | undefined): void {
  const { from, to, isLinewise } = range;
  const register = vi.getRegister(name);
  if (!register) {
    cut(vi, range, undefined);
    return;
  }
  yank(vi, range, undefined);
  const needsOwnLines = register.isLinewise && !isLinewise;
  const end = vi.buffer.replace(from, to, needsOwnLines ? `\n${register.text}\n` : register.text);
  if (register.isLinewise) vi.cursor = vi.firstNonBlank(from.line + (needsOwnLines ? 1 : 0));
  else if (isLinewise || end.line > from.line) vi.cursor = from;
  else vi.cursor = { line: end.line, column: Math.max(from.column, end.column - 1) };
}

function lastCharacterOf(vi: ViSession, { to }: ViRange): ViRange["to"] {
  return { line: to.line, column: previousCharIndex(vi.lines[to.line], to.column) };
}

/** Returns to normal mode, and records the selection in the marks `<` and `>`. */
function leaveVisualMode(vi: ViSession, range: ViRange): void {
  const from = range.from;
  const to = lastCharacterOf(vi, range);
  vi.marks.set("<", from);
  vi.marks.set(">", to);
  vi.mode = "";
  if (!vi.visualAnchor || !isBefore(vi.cursor, vi.visualAnchor)) vi.cursor = from;
  vi.visualAnchor = undefined;
}

/**
 * Applies a key to the selection, and returns whether the text changed. Returns undefined if the key is not a selection
 * command.
 */
function* applyToSelection(
  vi: ViSession,
  key: string,
  count: number | undefined,
  register: string | undefined,
): ViSteps<boolean | undefined> {
  const range = selectedRange(vi);
  if (!range) return undefined;
  // A selection that includes a line break, as after `$`, ends in column 0 of the next line. Do not count that line.
  const endsWithLineBreak = !range.isLinewise && range.to.column === 0 && range.to.line > range.from.line;
  const lastLine = endsWithLineBreak ? range.to.line - 1 : range.to.line;

  if (Object.hasOwn(OPERATORS, key)) {
    const forcesLinewise = /^[DXYCSR<>]$/.test(key);
    leaveVisualMode(vi, range);
    return yield* applyOperator(
      vi,
      OPERATORS[key],
      forcesLinewise ? linewiseRange(vi, range.from.line, lastLine) : range,
      register,
      count,
    );
  }
  if (key === "J") {
    leaveVisualMode(vi, range);
    return joinLines(vi, range.from.line, Math.max(2, lastLine - range.from.line + 1));
  }
  if (key === "r") {
    const { name } = yield;
    if ([...name].length === 1) replaceEach(vi, range, name);
    leaveVisualMode(vi, range);
    return true;
  }
  if (key === "p" || key === "P") {
    leaveVisualMode(vi, range);
    pasteOverSelection(vi, range, register);
    return true;
  }
  if (key !== ":") return undefined;
  leaveVisualMode(vi, range);
  yield* readCommandLine(vi, "'<,'>");
  return false;
}

/** Reads a motion and shows any error in the status line, so that a failed search does not end visual mode. */
function* readMotionOrShowError(vi: ViSession, key: string, count: number | undefined): ReturnType<typeof readMotion> {
  try {
    return yield* readMotion(vi, key, count);
  } catch (error) {
    if (!(error instanceof ViError || error instanceof RegexError)) throw error;
    vi.message = error.message;
    return undefined;
  }
}

/** Reads a command's key, with its count and a register prefix such as `"a`. Each `yield` waits for a key. */
function* readCommand(): ViSteps<{ readonly key: string; readonly count?: number; readonly register?: string }> {
  const command = yield* readCount(yield);
  if (command.key !== '"') return command;
  const register = (yield).name;
  const { key, count } = yield* readCount(yield);
  return { key, count, register };
}

/** Reads the rest of a text object such as `iw` or `ap`, and selects that object. */
function* selectObject(vi: ViSession, key: "i" | "a"): ViSteps<void> {
  const textObject = findTextObject(vi, key === "a", (yield).name);
  if (!textObject) return;
  vi.visualAnchor = textObject.from;
  vi.cursor = lastCharacterOf(vi, textObject);
  if (textObject.isLinewise) vi.mode = "VISUAL LINE";
}

/** Applies the motion that starts with `key`. Only `$` and End can move the cursor onto the line break. */
function* moveCursor(vi: ViSession, key: string, count: number | undefined): ViSteps<void> {
  const motion = yield* readMotionOrShowError(vi, key, count);
  if (!motion) return;
  const { to } = motion;
  const isToLineEnd = key === "$" || key === "end";
  vi.cursor = isToLineEnd ? { line: to.line, column: vi.lines[to.line].length } : vi.clampToCharacter(to);
}

/** Runs visual mode, and returns whether the text changed. */
export function* runVisualMode(vi: ViSession, mode: "VISUAL" | "VISUAL LINE"): ViSteps<boolean> {
  vi.mode = mode;
  vi.visualAnchor = vi.cursor;
  for (;;) {
    const { key, count, register } = yield* readCommand();
    const requestedMode = MODE_BY_KEY.get(key);
    if (key === "escape" || key === "^C" || requestedMode === vi.mode) break;
    if (requestedMode) vi.mode = requestedMode;
    else if (key === "o") [vi.visualAnchor, vi.cursor] = [vi.cursor, vi.visualAnchor];
    else if (key === "i" || key === "a") yield* selectObject(vi, key);
    else {
      const changed = yield* applyToSelection(vi, key, count, register);
      if (changed !== undefined) return changed;
      yield* moveCursor(vi, key, count);
    }
  }
  vi.mode = "";
  vi.visualAnchor = undefined;
  return false;
}
