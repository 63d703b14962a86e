import { SystemError } from "../../errors.js";
import type { Process, Program, ProgramInput } from "../../program.js";
import { printError } from "../complain.js";
import { readOptions } from "../options.js";
import { openInput } from "../streams.js";
import { isGnu } from "../users.js";
import { countLines } from "./bytes.js";

/** The counts by option letter, in output order: lines, words, characters, bytes and the longest line's width. */
const COLUMNS = ["l", "w", "m", "c", "L"] as const;
type WordCounts = Record<(typeof COLUMNS)[number], number>;

const TAB = 9;
const NEWLINE = 10;
const FORM_FEED = 12;
const CARRIAGE_RETURN = 13;
const SPACE = 32;

const zeroCounts = (): WordCounts => ({ l: 0, w: 0, m: 0, c: 0, L: 0 });

async function measure(input: ProgramInput, needsByteScan: boolean): Promise<WordCounts> {
  const counts = zeroCounts();
  let isInWord = false;
  let width = 0;
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    counts.c += bytes.length;
    if (!needsByteScan) {
      counts.l += countLines(bytes);
      continue;
    }
    for (const byte of bytes) {
      // UTF-8 continuation bytes start with the bits 10
      const startsCharacter = (byte & 0xc0) !== 0x80;
      if (startsCharacter) counts.m++;
      const isSpace = byte === SPACE || (byte >= TAB && byte <= CARRIAGE_RETURN);
      // Other bytes below SPACE neither start nor end a word.
      if (!isSpace && byte > SPACE && !isInWord) counts.w++;
      isInWord = !isSpace && (isInWord || byte > SPACE);
      if (byte === NEWLINE) counts.l++;
      if (byte === NEWLINE || byte === CARRIAGE_RETURN || byte === FORM_FEED) width = 0;
      else if (byte === TAB) width += 8 - (width % 8);
      else if (startsCharacter && byte >= SPACE) width++;
      if (width > counts.L) counts.L = width;
    }
  }
  return counts;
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
  if (
    paths.length === 0 ||
    existingPaths.some((path) => path === "-" || files.kind(path) !== "file" || files.stat(path).isDevice)
  )
    return 7;
  return String(existingPaths.reduce((sum, path) => sum + files.stat(path).size, 0)).length;
}

export const wc: Program = async (process) => {
  const options = readOptions(process.args, "l,lines w,words c,bytes m,chars L,max-line-length");
  const chosen = COLUMNS.filter(options.has);
  const columns = chosen.length > 0 ? chosen : (["l", "w", "c"] as const);
  const needsByteScan = columns.some((column) => column !== "l" && column !== "c");
  const total = zeroCounts();
  const width = widthOf(process, options.rest, columns.length);
  const print = (counts: WordCounts, name: string): Promise<void> => {
    const numbers = columns.map((column) => String(counts[column]).padStart(width));
    return process.stdout.write(`${numbers.join(" ")}${name && ` ${name}`}\n`);
  };
  let code = 0;
  for (const path of options.rest.length > 0 ? options.rest : ["-"]) {
    let counts = zeroCounts();
    try {
      counts = await measure(openInput(process, path), needsByteScan);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await printError(process, `${path}: ${error.message}`);
      code = 1;
      if (error.code !== "EISDIR") continue;
    }
    for (const column of COLUMNS)
      total[column] = column === "L" ? Math.max(total.L, counts.L) : total[column] + counts[column];
    await print(counts, options.rest.length > 0 ? path : "");
  }
  if (options.rest.length > 1) await print(total, "total");
  return code;
};
