/** Applies an operator, which may enter insert mode. */
import { indentOf, insertText } from "./insert.js";
import { cut, recase, shift, type ViRange, yank } from "./operators.js";
import type { ViSession, ViSteps } from "./session.js";

/** Applies the operator `d`, `c`, `y`, `<`, `>`, `g~`, `gu` or `gU`. Returns whether the text changed. */
export function* applyOperator(
  vi: ViSession,
  key: string,
  range: ViRange,
  register: string | undefined,
  count = 1,
): ViSteps<boolean> {
  if (key === "y") {
    yank(vi, range, register);
    const lines = range.to.line - range.from.line + 1;
    if (lines > 2) vi.message = `${lines} lines yanked`;
    return false;
  }
  if (key === "d") cut(vi, range, register);
  else if (key === ">" || key === "<") shift(vi, range, key === ">" ? count : -count);
  else if (key.startsWith("g")) recase(vi, range, key.slice(1));
  else {
    // The operator is `c`, which replaces the range with typed text.
    yank(vi, range, register);
    const indent = range.isLinewise ? indentOf(vi, range.from.line) : "";
    vi.cursor = vi.buffer.replace(range.from, range.to, indent);
    yield* insertText(vi);
  }
  return true;
}
