/** ^\: search and replace, with a prompt for each match. */
import { type EditBuffer, isBefore, type TextPosition } from "../buffer.js";
import { type FoundText, findFrom, plainSearch } from "../find.js";
import type { NanoPrompt } from "./prompt.js";

interface ReplaceContext {
  readonly buffer: EditBuffer;
  readonly wanted: string;
  readonly text: string;
  ask(question: NanoPrompt): void;
  say(message: string): void;
}

/** A search starts after its position, so step back one column to include it. */
const justBefore = ({ line, column }: TextPosition): TextPosition => ({ line, column: column - 1 });

function findNextMatch({ buffer, wanted }: ReplaceContext, from: TextPosition): FoundText | undefined {
  const found = findFrom(buffer, plainSearch(wanted), justBefore(from));
  return found && !found.isWrapped && !isBefore(found.from, from) ? found : undefined;
}

/** Replaces all remaining matches, a line at a time, and returns their number. */
function replaceRest({ buffer, wanted, text }: ReplaceContext, from: TextPosition): number {
  let count = 0;
  // lines that the new text adds are not searched
  for (let line = from.line; line < buffer.lines.length; ) {
    const old = buffer.lines[line];
    const hits = plainSearch(wanted)(old).filter(([start]) => line > from.line || start >= from.column);
    let newLine = "";
    let end = 0;
    for (const [start, stop] of hits) {
      newLine += old.slice(end, start) + text;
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
  const { buffer, text, wanted } = context;
  const finish = (all: number): void => {
    const hasMatch = all > 0 || findFrom(buffer, plainSearch(wanted), buffer.cursor) !== undefined;
    context.say(hasMatch ? `Replaced ${all} ${all === 1 ? "occurrence" : "occurrences"}` : `"${wanted}" not found`);
  };
  const found = findNextMatch(context, from);
  if (!found) {
    finish(count);
    return;
  }
  buffer.cursor = found.from;
  const answer = (key: string): void => {
    if (key === "N") replaceFrom(context, found.to, count);
    else if (key === "Y") replaceFrom(context, buffer.replace(found.from, found.to, text), count + 1);
    else finish(count + replaceRest(context, found.from));
  };
  context.ask({ label: "Replace this instance? ", keys: { Y: "Yes", N: "No", A: "All" }, answer });
}
