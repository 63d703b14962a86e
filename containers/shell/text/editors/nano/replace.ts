/** ^\: search and replace, with a prompt for each match. */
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
  // A replacement can add lines. The loop skips those, so that inserted text is not replaced again.
  for (let line = from.line; line < buffer.lines.length; ) {
    const old = buffer.lines[line];
    const hits = plainSearch(searchText)(old).filter(([start]) => line > from.line || start >= from.column);
    let newLine = "";
    let end = 0;
    for (const [start, stop] of hits) {
      newLine += old.slice(end, start) + replacement;
      end = stop;
    }
    if (hits.length > 0)
      buffer.cursor = buffer.replace({ line, column: 0 }, { line, column: old.length }, newLine + old.slice(end));
    count += hits.length;
    line = hits.length > 0 ? buffer.cursor.line + 1 : line + 1;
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
  const answer = (key: string): void => {
    if (key === "N") replaceFrom(context, match.to, count);
    else if (key === "Y") replaceFrom(context, buffer.replace(match.from, match.to, replacement), count + 1);
    else finish(count + replaceRest(context, match.from));
  };
  context.prompt({ label: "Replace this instance? ", keys: { Y: "Yes", N: "No", A: "All" }, answer });
}
