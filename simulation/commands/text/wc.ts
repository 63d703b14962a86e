import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { isApplet } from "../../lib/command-line/applets.js";
import { printError } from "../../lib/command-line/complain.js";
import { readOptions, refuse } from "../../lib/command-line/options.js";
import { countLines } from "../../lib/io/bytes.js";
import { NEWLINE, openInput, readChunks } from "../../lib/io/streams.js";
import { fileTypeOf } from "../../lib/text/modes.js";
import { usesUtf8 } from "./scanner.js";

/** The counts by option letter, in output order: lines, words, characters, bytes and the longest line's width. */
const COLUMNS = ["l", "w", "m", "c", "L"] as const;
type WordCounts = Record<(typeof COLUMNS)[number], number>;

const TAB = 9;
const FORM_FEED = 12;
const CARRIAGE_RETURN = 13;
const SPACE = 32;
const DELETE = 127;

const zeroCounts = (): WordCounts => ({ l: 0, w: 0, m: 0, c: 0, L: 0 });

/** UTF-8 continuation bytes start with the bits 10. */
const startsCharacter = (byte: number): boolean => (byte & 0xc0) !== 0x80;
const isSpace = (byte: number): boolean => byte === SPACE || (byte >= TAB && byte <= CARRIAGE_RETURN);

function lineWidthAfter(byte: number, width: number): number {
  if (byte === NEWLINE || byte === CARRIAGE_RETURN || byte === FORM_FEED) return 0;
  if (byte === TAB) return width + 8 - (width % 8);
  return startsCharacter(byte) && byte >= SPACE ? width + 1 : width;
}

interface WordMeasurement extends WordCounts {
  /** The columns whose counts depend on how the program reads characters outside ASCII. */
  readonly ambiguousColumns: readonly string[];
}

/** Counts words. Control characters other than whitespace neither start nor end one, nor do bytes above `maxByte`. */
class WordCounter {
  count = 0;
  private isInWord = false;

  constructor(private readonly maxByte: number) {}

  add(byte: number): void {
    if (isSpace(byte)) this.isInWord = false;
    if (this.isInWord || byte <= SPACE || byte > this.maxByte) return;
    this.isInWord = true;
    this.count++;
  }
}

async function measure(input: ProgramInput, needsByteScan: boolean): Promise<WordMeasurement> {
  const counts = zeroCounts();
  const words = new WordCounter(0xff);
  const asciiWords = new WordCounter(DELETE);
  let hasOtherBytes = false;
  let lineWidth = 0;
  const scan = (bytes: Uint8Array): void => {
    for (const byte of bytes) {
      if (startsCharacter(byte)) counts.m++;
      if (byte > DELETE) hasOtherBytes = true;
      words.add(byte);
      asciiWords.add(byte);
      lineWidth = lineWidthAfter(byte, lineWidth);
      if (lineWidth > counts.L) counts.L = lineWidth;
    }
  };
  for await (const bytes of readChunks(input)) {
    counts.c += bytes.length;
    counts.l += countLines(bytes);
    if (needsByteScan) scan(bytes);
  }
  const ambiguousColumns = [...(hasOtherBytes ? "mL" : ""), ...(asciiWords.count === words.count ? "" : "w")];
  return { ...counts, w: words.count, ambiguousColumns };
}

/** Corrects or refuses the counts that depend on the locale. */
function applyLocale(process: Process, counts: WordMeasurement, columns: readonly string[]): WordCounts {
  const isUtf8 = usesUtf8(process);
  const isKnown = (column: string): boolean => (column === "m" ? !isApplet(process) : column === "w" && isUtf8);
  const unknown = columns.find((column) => counts.ambiguousColumns.includes(column) && !isKnown(column));
  if (unknown) refuse(`-${unknown} for characters outside ASCII`);
  return isUtf8 || !isGnu(process.files) ? counts : { ...counts, m: counts.c };
}

function addToTotal(total: WordCounts, counts: WordCounts): void {
  for (const column of COLUMNS)
    total[column] = column === "L" ? Math.max(total.L, counts.L) : total[column] + counts[column];
}

/**
 * Returns the column width. Busybox uses a fixed width. GNU uses the number of digits in the files' total size, or 7 if
 * any input is not a regular file.
 */
function widthOf({ files }: Process, paths: readonly string[], columns: number): number {
  if (columns === 1 && paths.length < 2) return 1;
  if (!isGnu(files)) return 9;
  const existingPaths = paths.filter((path) => path === "-" || files.kind(path));
  const isFirstFileMissing = paths.length > 0 && existingPaths[0] !== paths[0];
  if (isFirstFileMissing) return 1;
  const isSpecial = (path: string) => path === "-" || fileTypeOf(files.stat(path)) !== "f";
  if (paths.length === 0 || existingPaths.some(isSpecial)) return 7;
  return String(existingPaths.reduce((sum, path) => sum + files.stat(path).size, 0)).length;
}

export const wc: Program = async (process) => {
  const options = readOptions(process.args, "l,lines w,words c,bytes m,chars L,max-line-length");
  const chosen = COLUMNS.filter(options.has);
  const columns = chosen.length > 0 ? chosen : (["l", "w", "c"] as const);
  const needsByteScan = columns.some((column) => column !== "l" && column !== "c");
  const total = zeroCounts();
  const width = widthOf(process, options.operands, columns.length);
  const print = (counts: WordCounts, name: string): Promise<void> => {
    const numbers = columns.map((column) => String(counts[column]).padStart(width));
    return process.stdout.write(`${numbers.join(" ")}${name && ` ${name}`}\n`);
  };

  let code = 0;
  for (const path of options.operands.length > 0 ? options.operands : ["-"]) {
    let counts = zeroCounts();
    try {
      counts = applyLocale(process, await measure(openInput(process, path), needsByteScan), columns);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await printError(process, `${path}: ${error.message}`);
      code = 1;
      // A directory still gets a line, with counts of zero.
      if (error.code !== "EISDIR") continue;
    }
    addToTotal(total, counts);
    await print(counts, options.operands.length > 0 ? path : "");
  }
  if (options.operands.length > 1) await print(total, "total");
  return code;
};
