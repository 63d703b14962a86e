/** Handles the line breaks in multi-line scalars. */
import { isBreak, SPACE, TAB } from "./chars.js";
import type { YamlCursor } from "./cursor.js";

/** Collects a scalar's line breaks. Unicode separators are preserved, and other breaks become newlines. */
export class Breaks {
  private newlines = 0;
  private text = "";

  /** Consumes one line break. */
  read(cursor: YamlCursor): void {
    const { text } = cursor;
    const code = text.charCodeAt(cursor.offset);
    cursor.skipLineBreak();
    if (code === 0x2028 || code === 0x2029) {
      this.text += "\n".repeat(this.newlines) + String.fromCharCode(code);
      this.newlines = 0;
    } else this.newlines++;
  }

  flush(): string {
    const text = this.text + "\n".repeat(this.newlines);
    this.text = "";
    this.newlines = 0;
    return text;
  }
}

/**
 * Consumes and folds the whitespace between two words of a scalar. A single line break becomes a space, or nothing if
 * `escaped`. Of several breaks, the first is dropped. Tabs are forbidden before column `indent`, which is undefined
 * inside quotes.
 */
export function readGap(
  cursor: YamlCursor,
  escaped: boolean,
  indent?: number,
): { readonly gap: string; readonly hasLineBreak: boolean } {
  const { text, offset: start } = cursor;
  const firstBreak = new Breaks();
  const laterBreaks = new Breaks();
  let hasLineBreak = escaped;
  for (;;) {
    const code = text.charCodeAt(cursor.offset);
    if (code === SPACE) cursor.offset++;
    else if (code === TAB) {
      if (indent !== undefined && hasLineBreak && cursor.column < indent)
        cursor.fail("found a tab character that violates indentation");
      cursor.offset++;
    } else if (isBreak(code)) {
      (hasLineBreak ? laterBreaks : firstBreak).read(cursor);
      hasLineBreak = true;
    } else break;
  }
  if (!hasLineBreak) return { gap: text.slice(start, cursor.offset), hasLineBreak };
  const head = firstBreak.flush();
  const rest = laterBreaks.flush();
  return { gap: head === "\n" ? rest || " " : head + rest, hasLineBreak };
}
