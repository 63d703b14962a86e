import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { checkedWidth, parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, refuse } from "../../lib/command-line/options.js";
import { filterText } from "../../lib/io/bytes.js";

const isBlank = (char: string): boolean => char === " " || char === "\t";

/** The column in which the next character is printed. */
export function columnAfter(column: number, char: string, tabWidth: number): number {
  if (char === "\t") return column + tabWidth - (column % tabWidth);
  return char === "\b" ? Math.max(0, column - 1) : column + 1;
}

function readTabWidth(options: CommandOptions): number {
  const text = options.value("t") ?? "8";
  if (options.values("t").length > 1 || /[ ,]/.test(text)) refuse("a list of tab stops");
  return checkedWidth(parseCount(text)) || refuse("a tab size of 0");
}

/** Replaces tabs with spaces. */
export const expand: Program = (process) => {
  const options = readOptions(process.args, "i,initial t,tabs:");
  const tabWidth = readTabWidth(options);
  const isBusybox = !isGnu(process.files);
  let column = 0;
  let isConverting = true;
  const convert = (char: string): string => {
    if (char === "\b" && isBusybox) refuse("a backspace");
    const from = column;
    column = columnAfter(column, char, tabWidth);
    if (options.has("i") && !isBlank(char)) isConverting = false;
    return char === "\t" && isConverting ? " ".repeat(column - from) : char;
  };
  return filterText(process, options.operands, {
    add: (text) => Array.from(text, convert).join(""),
    endLine(newline) {
      column = 0;
      isConverting = true;
      return newline;
    },
  });
};

/** Replaces spaces with tabs: at the beginning of a line, or at every tab stop. */
export const unexpand: Program = (process) => {
  const options = readOptions(process.args, "a,all f,first-only t,tabs:");
  const tabWidth = readTabWidth(options);
  const convertsAll = (options.has("a") || options.has("t")) && !options.has("f");
  // BusyBox takes the first blanks of a line, even after a word.
  const skipsFirstWord = !isGnu(process.files);
  let column = 0;
  let pendingBlanks = 0;
  let hasSeenBlank = false;
  let isConverting = true;
  // A single space before a tab stop becomes a tab only if another blank follows it.
  let hasSingleSpace = false;
  const takeBlanks = (): string => {
    const blanks = " ".repeat(pendingBlanks + Number(hasSingleSpace));
    pendingBlanks = 0;
    hasSingleSpace = false;
    return blanks;
  };
  const convert = (char: string): string => {
    if (!isConverting) return char;
    const from = column;
    column = columnAfter(column, char, tabWidth);
    if (!isBlank(char)) {
      isConverting = convertsAll || (skipsFirstWord && !hasSeenBlank);
      return takeBlanks() + char;
    }
    hasSeenBlank = true;
    const earlierTab = hasSingleSpace ? "\t" : "";
    const isAtStop = column % tabWidth === 0;
    hasSingleSpace = isAtStop && char === " " && pendingBlanks === 0;
    pendingBlanks = isAtStop ? 0 : pendingBlanks + column - from;
    return earlierTab + (isAtStop && !hasSingleSpace ? "\t" : "");
  };
  return filterText(process, options.operands, {
    add: (text) => Array.from(text, convert).join(""),
    endLine(newline) {
      if (newline === "") refuseInApplet(process, "a last line without a newline");
      column = 0;
      hasSeenBlank = false;
      isConverting = true;
      return takeBlanks() + newline;
    },
  });
};
