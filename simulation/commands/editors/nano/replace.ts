/** nano's search and replace command (Ctrl+\), which prompts for each match. */
import { type EditBuffer, isBefore, type TextPosition } from "../buffer.js";
import { type FoundText, findFrom, plainSearch } from "../find.js";
import type { NanoPrompt } from "./prompt.js";

interface ReplaceContext {
  readonly buffer: EditBuffer;
  readonly searchText: string;
  readonly replacement: string;
  prompt(question: NanoPrompt): void;
  showMessage(message: string): void;
}

/**
 * Returns the position one column earlier. `findFrom` skips a match exactly at its starting position, so starting here
 * includes that match.
 */
const justBefore = ({ line, column }: TextPosition): TextPosition => ({ line, column: column - 1 });

function findNextMatch({ buffer, searchText }: ReplaceContext, from: TextPosition): FoundText | undefined {
  const match = findFrom(buffer, plainSearch(searchText), justBefore(from));
  return match && !match.isWrapped && !isBefore(match.from, from) ? match : undefined;
}

/** Replaces all remaining matches, a line at a time, and returns their number. */
function replaceRest({ buffer, searchText, replacement }: ReplaceContext, from: TextPosition): number {
  let count = 0;
  for (let line = from.line; line < buffer.lines.length; line++) {
    const old = buffer.lines[line];
    const hits = plainSearch(searchText)(old).filter(([start]) => line > from.line || start >= from.column);
    if (hits.length === 0) continue;

    let newLine = "";
    let end = 0;
    for (const [start, stop] of hits) {
      newLine += old.slice(end, start) + replacement;
      end = stop;
    }
    buffer.cursor = buffer.replace({ line, column: 0 }, { line, column: old.length }, newLine + old.slice(end));
    count += hits.length;
    // A replacement can add lines. Skip them, so that inserted text is not replaced again.
    line = buffer.cursor.line;
  }
  return count;
}

/** Prompts for each match up to the end of the buffer. `count` is the number of replacements so far. */
export function replaceFrom(context: ReplaceContext, from: TextPosition, count = 0): void {
  const { buffer, replacement, searchText } = context;
  const finish = (total: number): void => {
    const hasMatch = total > 0 || findFrom(buffer, plainSearch(searchText), buffer.cursor) !== undefined;
    context.showMessage(
      hasMatch ? `Replaced ${total} ${total === 1 ? "occurrence" : "occurrences"}` : `"${searchText}" not found`,
    );
  };
  const match = findNextMatch(context, from);
  if (!match) {
    finish(count);
    return;
  }
  buffer.cursor = match.from;
  const onAnswer = (key: string): void => {
    if (key === "N") replaceFrom(context, match.to, count);
    else if (key === "Y") {
      const replacementEnd = buffer.replace(match.from, match.to, replacement);
      replaceFrom(context, replacementEnd, count + 1);
    } else finish(count + replaceRest(context, match.from));
  };
  context.prompt({ label: "Replace this instance? ", keys: { Y: "Yes", N: "No", A: "All" }, onAnswer });
}
