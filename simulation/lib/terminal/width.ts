/** How many columns characters take on a terminal. Source: Unicode, EastAsianWidth.txt and emoji-data.txt */

const COMBINING = /^[\p{Mn}\p{Me}\u1160-\u11ff\u200b-\u200f]/u;
const WIDE =
  /^[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97f\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}\p{Emoji_Presentation}]/u;

/** Returns a character's width in columns: 0, 1 or 2. A control character takes 2, because it is shown as in `^A`. */
export function charWidth(char: string): number {
  // No character before U+0300 is combining or wide.
  if (char < "\u0300") return char < " " || char === "\x7f" ? 2 : 1;
  if (COMBINING.test(char)) return 0;
  return WIDE.test(char) ? 2 : 1;
}

export function textWidth(text: string): number {
  let width = 0;
  for (const char of text) width += charWidth(char);
  return width;
}

/** The longest prefix that fits into the given width. */
export function prefixWithin(text: string, columns: number): string {
  let width = 0;
  let length = 0;
  for (const char of text) {
    width += charWidth(char);
    if (width > columns) break;
    length += char.length;
  }
  return text.slice(0, length);
}

/** The longest suffix that fits into the given width. */
export function suffixWithin(text: string, columns: number): string {
  const chars = [...text];
  let width = 0;
  let from = chars.length;
  while (from > 0) {
    width += charWidth(chars[from - 1]);
    if (width > columns) break;
    from--;
  }
  return chars.slice(from).join("");
}

const DEFAULT_TAB_WIDTH = 8;

/** Renders a character for the terminal. `column` determines the width of a tab. */
export function renderChar(char: string, column: number, tabWidth = DEFAULT_TAB_WIDTH): string {
  if (char === "\t") return " ".repeat(tabWidth - (column % tabWidth));
  if (char === "\x7f") return "^?";
  // Lone surrogates in this range stand for bytes that are not valid UTF-8 (see `decode` in ../text/encoding.ts).
  if (char >= "\udc80" && char <= "\udcff") return "?";
  // Show a control character in caret notation. For example, code 1 becomes `^A`.
  return char < " " ? `^${String.fromCharCode(char.charCodeAt(0) + 64)}` : char;
}
