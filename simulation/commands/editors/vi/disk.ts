/** vi's file commands: `:w`, `:e` and `:r`. */
import { SystemError, tryCall } from "../../../errors.js";
import { tryOrFail } from "../../../lib/command-line/complain.js";
import { isDos, toUnixLineEndings } from "../file.js";
import { ViError, type ViSession } from "./session.js";

const formatSize = (text: string, lines: number): string => `${lines}L, ${Buffer.byteLength(text)}B`;

/** Describes the file that was just loaded, as in `[readonly] 3L, 42B`. */
function describeLoadedFile(vi: ViSession, text: string): string {
  const notes = [
    vi.settings.readonly ? "[readonly] " : "",
    text && !text.endsWith("\n") ? "[noeol] " : "",
    vi.isDos ? "[dos] " : "",
  ];
  return notes.join("") + formatSize(text, text === "" ? 0 : vi.lines.length);
}

/** Opens a file, or begins a new one. */
export function openFile(vi: ViSession, path: string): void {
  vi.filePath = path;
  // Source: vim, ftplugin/yaml.vim
  if (/\.ya?ml$/.test(path))
    Object.assign(vi.settings, { autoindent: true, expandtab: true, shiftwidth: 2, softtabstop: 2 });

  try {
    const text = vi.files.read(path);
    const lines = toUnixLineEndings(text ?? "").replace(/\n$/, "");
    vi.load(lines);
    vi.settings.readonly = !vi.files.isWritable(path);
    vi.isDos = isDos(text ?? "");
    vi.message = `"${path}" ${text === undefined ? "[New]" : describeLoadedFile(vi, text)}`;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    vi.load("");
    // Clear the name, so that `:w` cannot overwrite the file with an empty buffer.
    vi.filePath = "";
    vi.message = error.code === "EISDIR" ? `"${path}" is a directory` : `"${path}" [${error.message}]`;
  }
}

interface WritingOptions {
  readonly first: number;
  readonly last: number;
  /** Set by `:w!`. */
  readonly isForced: boolean;
  /** Set by `:w >>`. */
  readonly isAppend: boolean;
}

/** Whether a file does not exist yet. An unreadable file counts as existing. */
function isNewFile(vi: ViSession, path: string): boolean {
  return tryCall(() => vi.files.read(path) === undefined) ?? false;
}

/** Writes the lines from `first` to `last` to a file. Throws ViError if the file cannot be written. */
export function writeFile(vi: ViSession, path: string, { first, last, isForced, isAppend }: WritingOptions): void {
  if (path === "") throw new ViError("E32: No file name");
  const isCurrentFile = path === vi.filePath;
  if (isCurrentFile && vi.settings.readonly && !isForced)
    throw new ViError("E45: 'readonly' option is set (add ! to override)");
  const isNew = isNewFile(vi, path);
  const overwritesOtherFile = !isNew && !isCurrentFile && !isAppend;
  if (overwritesOtherFile && !isForced) throw new ViError("E13: File exists (add ! to override)");

  const isEntireBuffer = first === 0 && last === vi.lines.length - 1;
  // An empty buffer holds a single empty line.
  const isEmpty = isEntireBuffer && vi.lines.length === 1 && vi.lines[0] === "";
  const lines = isEmpty ? [] : vi.lines.slice(first, last + 1);
  const lineEnding = vi.isDos ? "\r\n" : "\n";
  const text = lines.map((line) => line + lineEnding).join("");
  const write = (): void => vi.files.write(path, text, { append: isAppend });
  tryOrFail(`"${path}" E212: Can't open file for writing`, write, ViError);

  if (vi.filePath === "") vi.filePath = path;
  if (path === vi.filePath && isEntireBuffer) vi.buffer.markSaved();
  const verb = isAppend ? "appended" : "written";
  vi.message = `"${path}" ${isNew ? "[New] " : ""}${formatSize(text, lines.length)} ${verb}`;
}

/** Inserts a file's contents after `line`, for `:r`. A negative line means before the first line. */
export function insertFile(vi: ViSession, path: string, line: number): void {
  const text = tryCall(() => vi.files.read(path));
  if (text === undefined) throw new ViError(`E484: Can't open file ${path}`);
  const added = toUnixLineEndings(text).replace(/\n$/, "");
  const position = line < 0 ? { line: 0, column: 0 } : { line, column: vi.lines[line].length };
  vi.buffer.replace(position, position, line < 0 ? `${added}\n` : `\n${added}`);
  vi.cursor = vi.firstNonBlank(line + 1);
}
