/**
 * Prints the output of all commands, line by line: names, paths and messages from outside can neither begin a line nor
 * contain codes for the terminal.
 */
import { randomUUID } from "node:crypto";
import pc from "picocolors";
import { oneLine, quietJson } from "../api/kinds/text.js";

/**
 * Replaces the beginning of mockube's own terminal codes until a line is written. It is random for each process, so no
 * text from outside can contain it.
 */
const CODE = pc.isColorSupported ? randomUUID() : undefined;

const style =
  (on: number, off: number) =>
  (text: string): string =>
    CODE ? `${CODE}${on}m${text}${CODE}${off}m` : text;

export const bold = style(1, 22);
export const dim = style(2, 22);
export const red = style(31, 39);
export const green = style(32, 39);
export const cyan = style(36, 39);

/** A line as it is sent to a terminal, without its end. */
export const written = (line: string): string => (CODE ? oneLine(line).replaceAll(CODE, "\x1b[") : oneLine(line));

const write = (stream: NodeJS.WriteStream, lines: readonly string[]): void =>
  void stream.write(lines.map((line) => `${written(line)}\n`).join(""));

/** Prints the result of a command on standard output. */
export const print = (...lines: readonly string[]): void => write(process.stdout, lines);
/** Prints messages beside the result on standard error. */
export const tell = (...lines: readonly string[]): void => write(process.stderr, lines);
export const warn = (...lines: readonly string[]): void => tell(...lines.map((line) => `mockube: ${line}`));

/** Shows one line in place of the last one on a terminal, and nothing elsewhere. Without a text, the line goes. */
export const progress = (text = ""): void =>
  void (process.stderr.isTTY && process.stderr.write(`\r\x1b[K${written(text).slice(0, process.stderr.columns - 1)}`));

/** Splits a text that is meant to have several lines, such as that of a lab. */
export const linesOf = (text: string): readonly string[] => text.split("\n");

export const printJson = (json: string): void => void process.stdout.write(`${quietJson(json)}\n`);

/** Prints a file unchanged on standard output. */
export const printFile = (text: string): void => void process.stdout.write(text);
