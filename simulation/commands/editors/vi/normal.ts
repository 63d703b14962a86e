/** The commands of vi's normal mode. Commands are generators, in which `yield` waits for the next key. */
import { inOrder, type TextPosition } from "../buffer.js";
import { nextCharIndex } from "../characters.js";
import { readCommandLine, runCommandLine } from "./command-line.js";
import { readCount } from "./count.js";
import { indentOf, insertText, runReplaceMode } from "./insert.js";
import { readMotion } from "./motions.js";
import { findTextObject } from "./objects.js";
import { applyOperator } from "./operate.js";
import { joinLines, linewiseRange, motionRange, put, recase, type ViRange } from "./operators.js";
import { scrollBy, scrollTo } from "./scroll.js";
import type { ViSession, ViSteps } from "./session.js";
import { runVisualMode } from "./visual.js";

/** The part of a command typed so far. */
interface ViCommand {
  readonly key: string;
  readonly count: number | undefined;
  readonly register: string | undefined;
}

/** Returns true if the command changed the text, so that `.` can repeat it. */
type CommandRun = (vi: ViSession, command: ViCommand) => ViSteps<boolean>;

interface ViOperand {
  readonly range: ViRange;
  /** The start of the motion or text object. The cursor goes here after a yank or a change of case. */
  readonly start: TextPosition;
}

function wholeLinesOperand(vi: ViSession, from: TextPosition, count = 1): ViOperand | undefined {
  const isOnLastLine = from.line + 1 === vi.lines.length;
  if (isOnLastLine && count > 1) return undefined;
  return { range: linewiseRange(vi, from.line, from.line + count - 1), start: from };
}

/** Reads an operator's motion or text object: `w` in `dw`, `y` in `yy`, `i"` in `ci"`. */
function* readOperand(vi: ViSession, key: string, count: number | undefined): ViSteps<ViOperand | undefined> {
  const from = vi.cursor;
  const next = yield* readCount(yield);
  // The counts before and after the operator multiply: `2d3w` deletes six words.
  const totalCount = count === undefined && next.count === undefined ? undefined : (count ?? 1) * (next.count ?? 1);

  // A doubled operator, such as `dd` or `guu`, acts on whole lines.
  if (next.key === key || next.key === key.slice(-1)) return wholeLinesOperand(vi, from, totalCount);
  if (next.key === "i" || next.key === "a") {
    const range = findTextObject(vi, next.key === "a", (yield).name);
    return range && { range, start: range.from };
  }

  const isWordMotion = /^[wW]$/.test(next.key);
  // Unlike `dw`, `cw` does not include the space after the word.
  const stopsAtWordEnd = key === "c" && isWordMotion && /\S/.test(vi.line[from.column] ?? "");
  const motionKey = stopsAtWordEnd ? changeWordMotionKey(vi, next.key, totalCount) : next.key;
  const motion = yield* readMotion(vi, motionKey, totalCount);
  if (!motion) return undefined;
  const [start] = inOrder(from, motion.to);
  return { range: motionRange(vi, from, motion, isWordMotion), start };
}

/**
 * Returns the motion key that `cw` uses instead of `w`, which is normally `e` (end of word). On a word's last
 * character, `e` would jump to the end of the next word, so `l` is used there.
 */
function changeWordMotionKey({ line, cursor }: ViSession, key: string, count = 1): string {
  const next = line[nextCharIndex(line, cursor.column)] ?? " ";
  const isAtWordEnd = /\s/.test(next) || (key === "w" && /\w/.test(line[cursor.column]) !== /\w/.test(next));
  if (isAtWordEnd && count === 1) return "l";
  return key === "w" ? "e" : "E";
}

function* runOperator(vi: ViSession, { key, count, register }: ViCommand): ViSteps<boolean> {
  const from = vi.cursor;
  const target = yield* readOperand(vi, key, count);
  vi.cursor = from;
  if (!target) return false;
  const changed = yield* applyOperator(vi, key, target.range, register);
  if (key === "y" || key.startsWith("g")) vi.cursor = target.start;
  return changed;
}

/** Defines a shorthand: `x` is `dl`, and `S` is `cc`. */
const shorthand = (key: string, motion: string): CommandRun =>
  function* (vi, { count, register }) {
    const { cursor } = vi;
    if (motion === key)
      return yield* applyOperator(vi, key, linewiseRange(vi, cursor.line, cursor.line + (count ?? 1) - 1), register);
    const movement = vi.line === "" ? undefined : yield* readMotion(vi, motion, count);
    // An empty line allows no motion, but `s` and `C` still enter insert mode there.
    const insertsOnEmptyLine = key === "c" && vi.line === "";
    if (!movement && !insertsOnEmptyLine) return false;
    const range = movement ? motionRange(vi, cursor, movement) : { from: cursor, to: cursor, isLinewise: false };
    return yield* applyOperator(vi, key, range, register);
  };

function* replaceCharacters(vi: ViSession, { count = 1 }: ViCommand): ViSteps<boolean> {
  const { name } = yield;
  const { line, column } = vi.cursor;
  const char = name === "tab" ? "\t" : name;
  let end = column;
  for (let i = 0; i < count; i++) {
    if (end >= vi.line.length) return false;
    end = nextCharIndex(vi.line, end);
  }
  if (name !== "enter" && [...char].length !== 1) return false;
  vi.buffer.replace(vi.cursor, { line, column: end }, name === "enter" ? "\n" : char.repeat(count));
  vi.cursor = name === "enter" ? { line: line + 1, column: 0 } : { line, column: column + char.length * (count - 1) };
  return true;
}

const insertAt = (getColumn: (vi: ViSession) => number): CommandRun =>
  function* (vi, { count }) {
    vi.cursor = { line: vi.cursor.line, column: getColumn(vi) };
    yield* insertText(vi, count);
    return true;
  };

const openLine = ({ isAbove }: { isAbove: boolean }): CommandRun =>
  function* (vi, { count }) {
    const { line } = vi.cursor;
    const indent = indentOf(vi, line);
    const position = { line, column: isAbove ? 0 : vi.line.length };
    vi.buffer.replace(position, position, isAbove ? `${indent}\n` : `\n${indent}`);
    vi.cursor = { line: isAbove ? line : line + 1, column: indent.length };
    yield* insertText(vi, count, "\n");
    return true;
  };

/** Defines a command that reads no further keys. */
const singleKey = (run: (vi: ViSession, command: ViCommand) => unknown): CommandRun =>
  // biome-ignore lint/correctness/useYield: all commands are generators, even those that read no key
  function* (vi, command) {
    return run(vi, command) === true;
  };

function moveInHistory(vi: ViSession, step: () => boolean, limitName: string, count = 1): void {
  let hasMoved = false;
  for (let i = 0; i < count && step(); i++) hasMoved = true;
  if (!hasMoved) vi.message = `Already at ${limitName} change`;
}

function switchCase(vi: ViSession, count = 1): boolean {
  const { line, column } = vi.cursor;
  const to = { line, column: Math.min(vi.line.length, column + count) };
  if (vi.line === "") return false;
  recase(vi, { from: vi.cursor, to, isLinewise: false }, "~");
  vi.cursor = to;
  return true;
}

/** Returns the range that a count before `:` puts on the command line: that many lines, starting at the cursor. */
function rangeForCount(count: number | undefined): string {
  if (count === undefined) return "";
  return count === 1 ? "." : `.,.+${count - 1}`;
}

const pageHeight = ({ height }: ViSession): number => Math.max(1, height - 2);
const halfPageHeight = ({ height }: ViSession): number => Math.ceil(height / 2);

const COMMANDS: Readonly<Record<string, CommandRun>> = {
  i: insertAt(({ cursor }) => cursor.column),
  insert: insertAt(({ cursor }) => cursor.column),
  a: insertAt(({ line, cursor }) => nextCharIndex(line, cursor.column)),
  I: insertAt(({ line }) => Math.max(0, line.search(/[^ \t]|$/))),
  A: insertAt(({ line }) => line.length),
  o: openLine({ isAbove: false }),
  O: openLine({ isAbove: true }),
  x: shorthand("d", "l"),
  delete: shorthand("d", "l"),
  X: shorthand("d", "h"),
  D: shorthand("d", "$"),
  C: shorthand("c", "$"),
  s: shorthand("c", "l"),
  S: shorthand("c", "c"),
  Y: shorthand("y", "y"),
  r: replaceCharacters,
  *R(vi) {
    yield* runReplaceMode(vi);
    return true;
  },
  J: singleKey((vi, { count = 2 }) => joinLines(vi, vi.cursor.line, Math.max(2, count))),
  p: singleKey((vi, { count = 1, register }) => put(vi, count, false, register)),
  P: singleKey((vi, { count = 1, register }) => put(vi, count, true, register)),
  "~": singleKey((vi, { count }) => switchCase(vi, count)),
  u: singleKey((vi, { count }) => moveInHistory(vi, () => vi.buffer.undo(), "oldest", count)),
  "^R": singleKey((vi, { count }) => moveInHistory(vi, () => vi.buffer.redo(), "newest", count)),
  "^F": singleKey((vi, { count = 1 }) => scrollBy(vi, count * pageHeight(vi))),
  "page down": singleKey((vi, { count = 1 }) => scrollBy(vi, count * pageHeight(vi))),
  "^B": singleKey((vi, { count = 1 }) => scrollBy(vi, -count * pageHeight(vi))),
  "page up": singleKey((vi, { count = 1 }) => scrollBy(vi, -count * pageHeight(vi))),
  "^D": singleKey((vi, { count }) => scrollBy(vi, count ?? halfPageHeight(vi))),
  "^U": singleKey((vi, { count }) => scrollBy(vi, -(count ?? halfPageHeight(vi)))),
  "^E": singleKey((vi, { count = 1 }) => scrollBy(vi, count, true)),
  "^Y": singleKey((vi, { count = 1 }) => scrollBy(vi, -count, true)),
  *"^G"(vi) {
    yield* runCommandLine(vi, "file");
    return false;
  },
  *z(vi) {
    scrollTo(vi, (yield).name);
    return false;
  },
  *m(vi) {
    vi.marks.set((yield).name, vi.cursor);
    return false;
  },
  *Z(vi) {
    const { name } = yield;
    if (name === "Z" || name === "Q") yield* runCommandLine(vi, name === "Z" ? "x" : "q!");
    return false;
  },
  *":"(vi, { count }) {
    yield* readCommandLine(vi, rangeForCount(count));
    return false;
  },
  *"&"(vi) {
    yield* runCommandLine(vi, "s");
    return true;
  },
  v: (vi) => runVisualMode(vi, "VISUAL"),
  V: (vi) => runVisualMode(vi, "VISUAL LINE"),
};

/** Runs a motion command. `typed` holds any of its keys that were already read. */
function* move(vi: ViSession, { key, count }: ViCommand, typed: string[] = []): ViSteps<void> {
  const steps = readMotion(vi, key, count);
  let step = steps.next();
  while (!step.done) {
    const name = typed.shift();
    step = steps.next(name === undefined ? yield : { name });
  }
  if (!step.value) return;
  vi.cursor = vi.clampToCharacter(step.value.to);
  if (key === "$" || key === "end") vi.verticalMoves.stayAtEnd();
}

/**
 * Runs the command that starts with this key. Returns true if it changed the text, so that `.` can repeat it. Throws
 * ViError or RegexError.
 */
export function* runCommand(vi: ViSession, command: ViCommand): ViSteps<boolean> {
  const { key, count } = command;
  if (Object.hasOwn(COMMANDS, key)) return yield* COMMANDS[key](vi, command);
  if (/^[dcy<>]$/.test(key)) return yield* runOperator(vi, command);
  if (key === "g") {
    const { name } = yield;
    if (/^[~uU]$/.test(name)) return yield* runOperator(vi, { ...command, key: `g${name}` });
    if (name === "J") return joinLines(vi, vi.cursor.line, Math.max(2, count ?? 2), false);
    yield* move(vi, command, [name]);
  } else yield* move(vi, command);
  return false;
}
