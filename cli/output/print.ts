/**
 * Prints command output line by line, so that untrusted names, paths and messages cannot inject newlines or terminal
 * escape codes.
 */
import { randomUUID } from "node:crypto";
import { stripVTControlCharacters } from "node:util";
import { escapeControlCharacters, escapeJsonControls } from "../../api/kinds/text.js";

/** Whether the user and the terminal allow colours at all. Windows' terminals and CI's logs show them. */
function allowsColors({ argv, env, platform, stdout }: NodeJS.Process): boolean {
  if (env.NO_COLOR || argv.includes("--no-color")) return false;
  if (env.FORCE_COLOR || argv.includes("--color")) return true;
  return platform === "win32" || Boolean(env.CI) || (stdout.isTTY && env.TERM !== "dumb");
}

/** A pipe gets colours only on request. */
const hasColors = (stream: NodeJS.WriteStream): boolean =>
  allowsColors(process) && (stream.isTTY || !["", "0", "false"].includes(process.env.FORCE_COLOR ?? ""));

/**
 * Marks the start of mockube's own escape codes until a line has been sanitized. The marker is random, so untrusted
 * text cannot contain it.
 */
const ESCAPE_MARKER = hasColors(process.stdout) ? randomUUID() : undefined;

export const usesColors = ESCAPE_MARKER !== undefined;

/** Creates a function that wraps text in the ANSI SGR codes that turn a style on and off. */
const style =
  (on: number, off: number) =>
  (text: string): string =>
    ESCAPE_MARKER ? `${ESCAPE_MARKER}${on}m${text}${ESCAPE_MARKER}${off}m` : text;

export const bold = style(1, 22);
export const dim = style(2, 22);
export const red = style(31, 39);
export const green = style(32, 39);
export const cyan = style(36, 39);

/** Sanitizes a line for the terminal. */
export const sanitizeLine = (line: string): string =>
  ESCAPE_MARKER ? escapeControlCharacters(line).replaceAll(ESCAPE_MARKER, "\x1b[") : escapeControlCharacters(line);

function write(stream: NodeJS.WriteStream, lines: readonly string[]): void {
  const text = lines.map((line) => `${sanitizeLine(line)}\n`).join("");
  stream.write(ESCAPE_MARKER && !hasColors(stream) ? stripVTControlCharacters(text) : text);
}

/** Prints the result of a command on standard output. */
export const print = (...lines: readonly string[]): void => write(process.stdout, lines);
/** Prints diagnostics on standard error. */
export const printStderr = (...lines: readonly string[]): void => write(process.stderr, lines);
export const warn = (...lines: readonly string[]): void => printStderr(...lines.map((line) => `mockube: ${line}`));

/** Like `warn`, for a text of several lines, of which only the first gets the prefix. */
export function warnInLines(text: string | undefined): void {
  if (text) printStderr(...linesOf(`mockube: ${text}`));
}

/** Overwrites the progress line if the output is a terminal. An empty text clears it. */
export function printProgress(text = ""): void {
  if (!process.stderr.isTTY) return;
  const clearLine = "\r\x1b[K";
  process.stderr.write(clearLine + sanitizeLine(text).slice(0, process.stderr.columns - 1));
}

/** Splits multi-line text for `print`, which would otherwise escape the newlines. */
export const linesOf = (text: string): readonly string[] => text.split("\n");

export const printJson = (json: string): void => void process.stdout.write(`${escapeJsonControls(json)}\n`);

/** Prints a file unchanged on standard output. */
export const printFile = (text: string): void => void process.stdout.write(text);
