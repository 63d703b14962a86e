/** Handles the line breaks in multi-line scalars. */
import { isBlank, isBreak, TAB } from "./chars.js";
import type { YamlCursor } from "./cursor.js";

const LINE_SEPARATOR = 0x2028;
const PARAGRAPH_SEPARATOR = 0x2029;

/** Collects a scalar's line breaks. Unicode separators are preserved, and other breaks become newlines. */
export class LineBreakBuffer {
  /** The number of newlines that follow `text`. */
  private newlines = 0;
  private text = "";

  /** Consumes one line break. */
  read(cursor: YamlCursor): void {
    const { text } = cursor;
    const code = text.charCodeAt(cursor.offset);
    cursor.skipLineBreak();
    if (code === LINE_SEPARATOR || code === PARAGRAPH_SEPARATOR) {
      this.text += "\n".repeat(this.newlines) + String.fromCharCode(code);
      this.newlines = 0;
    } else this.newlines++;
  }

  /** Returns the collected line breaks, and starts over. */
  flush(): string {
    const text = this.text + "\n".repeat(this.newlines);
    this.text = "";
    this.newlines = 0;
    return text;
  }
}

/** Skips spaces and tabs. Fails on a tab before the column `indent`, if that is given. */
function skipBlanks(cursor: YamlCursor, indent: number | undefined): void {
  for (;;) {
    const code = cursor.text.charCodeAt(cursor.offset);
    if (!isBlank(code)) return;
    if (code === TAB && indent !== undefined && cursor.column < indent)
      cursor.fail("found a tab character that violates indentation");
    cursor.offset++;
  }
}

/**
 * Consumes and folds the whitespace between two words of a scalar. A single line break becomes a space, or nothing if
 * `escaped`. Of several breaks, the first is dropped. Tabs are forbidden before column `indent`, which is undefined
 * inside quotes.
 */
export function readFoldedWhitespace(
  cursor: YamlCursor,
  escaped: boolean,
  indent?: number,
): { readonly gap: string; readonly hasLineBreak: boolean } {
  const { text, offset: start } = cursor;
  const firstBreak = new LineBreakBuffer();
  const laterBreaks = new LineBreakBuffer();
  let hasLineBreak = escaped;
  for (;;) {
    skipBlanks(cursor, hasLineBreak ? indent : undefined);
    if (!isBreak(text.charCodeAt(cursor.offset))) break;
    if (hasLineBreak) laterBreaks.read(cursor);
    else firstBreak.read(cursor);
    hasLineBreak = true;
  }

  if (!hasLineBreak) return { gap: text.slice(start, cursor.offset), hasLineBreak };
  const head = firstBreak.flush();
  const rest = laterBreaks.flush();
  return { gap: head === "\n" ? rest || " " : head + rest, hasLineBreak };
}
