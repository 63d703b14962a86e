/** Wraps lines at word boundaries, because terminals would break them mid-word. */

/** Matches East Asian characters, which are two columns wide. Source: Unicode's East Asian Width, W and F. */
const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6]/gu;

/** Returns a string's width in terminal columns. Backticks do not count, because they are not printed. */
const widthOf = (word: string): number => word.replaceAll("`", "").length + (word.match(WIDE)?.length ?? 0);

/** Wraps a line at `width`. Code spans are never split, so that they can be pasted. List items get a hanging indent. */
export function wrap(line: string, width: number): readonly string[] {
  if (widthOf(line) <= width) return [line];
  const indent = " ".repeat(/^ *(?:[-*]|\d+\.) +|^ */.exec(line)?.[0].length ?? 0);
  const lines: string[] = [];
  let current = line.slice(0, indent.length);
  for (const word of line.slice(indent.length).match(/(?:`[^`]*`|[^\s`])+/g) ?? []) {
    const isFirst = current.length <= indent.length;
    if (!isFirst && widthOf(current) + 1 + widthOf(word) > width) {
      lines.push(current);
      current = indent + word;
    } else current += isFirst ? word : ` ${word}`;
  }
  return [...lines, current];
}
