/** vi's file commands: `:w`, `:e` and `:r`. */
import { SystemError } from "../../../../errors.js";
import { isDos, withoutReturns } from "../file.js";
import { ViError, type ViSession } from "./session.js";

const formatSize = (text: string, lines: number): string => `${lines}L, ${Buffer.byteLength(text)}B`;

/** Opens a file, or begins a new one. */
export function openFile(vi: ViSession, path: string): void {
  vi.name = path;
  // Source: vim, ftplugin/yaml.vim
  if (/\.ya?ml$/.test(path))
    Object.assign(vi.settings, { autoindent: true, expandtab: true, shiftwidth: 2, softtabstop: 2 });
  try {
    const text = vi.files.read(path);
    const lines = withoutReturns(text ?? "").replace(/\n$/, "");
    vi.load(lines);
    vi.settings.readonly = !vi.files.isWritable(path);
    const notes = [
      vi.settings.readonly ? "[readonly] " : "",
      text && !text.endsWith("\n") ? "[noeol] " : "",
      isDos(text ?? "") ? "[dos] " : "",
    ];
    vi.isDos = isDos(text ?? "");
    vi.message =
      text === undefined
        ? `"${path}" [New]`
        : `"${path}" ${notes.join("")}${formatSize(text, text === "" ? 0 : vi.lines.length)}`;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    vi.load("");
    // clear the name, so that :w cannot overwrite the file with an empty buffer
    vi.name = "";
    vi.message = error.code === "EISDIR" ? `"${path}" is a directory` : `"${path}" [${error.message}]`;
  }
}

interface WritingOptions {
  readonly first: number;
  readonly last: number;
  readonly isForced: boolean;
  readonly isAppended: boolean;
}

/** Writes the lines from `first` to `last` to a file. Throws ViError if the file cannot be written. */
export function writeFile(vi: ViSession, path: string, { first, last, isForced, isAppended }: WritingOptions): void {
  if (path === "") throw new ViError("E32: No file name");
  const isCurrentFile = path === vi.name;
  if (isCurrentFile && vi.settings.readonly && !isForced)
    throw new ViError("E45: 'readonly' option is set (add ! to override)");
  const isEntireBuffer = first === 0 && last === vi.lines.length - 1;
  const lines = vi.lines.slice(first, last + 1);
  // an empty buffer holds a single empty line
  const isEmpty = isEntireBuffer && lines.length === 1 && lines[0] === "";
  const text = isEmpty ? "" : lines.map((line) => `${line}${vi.isDos ? "\r" : ""}\n`).join("");
  let isNew = false;
  try {
    isNew = vi.files.read(path) === undefined;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
  }
  if (!isNew && !isCurrentFile && !isForced && !isAppended) throw new ViError("E13: File exists (add ! to override)");
  try {
    vi.files.write(path, text, { append: isAppended });
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    throw new ViError(`"${path}" E212: Can't open file for writing: ${error.message}`);
  }
  if (vi.name === "") vi.name = path;
  if (path === vi.name && isEntireBuffer) vi.buffer.markSaved();
  vi.message = `"${path}" ${isNew ? "[New] " : ""}${formatSize(text, isEmpty ? 0 : lines.length)} ${isAppended ? "appended" : "written"}`;
}

/** Inserts a file's contents, for `:r`. */
export function insertFile(vi: ViSession, path: string, line: number): void {
  let text: string | undefined;
  try {
    text = vi.files.read(path);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
  }
  if (text === undefined) throw new ViError(`E484: Can't open file ${path}`);
  const added = withoutReturns(text).replace(/\n$/, "");
  const position = line < 0 ? { line: 0, column: 0 } : { line, column: vi.lines[line].length };
  vi.buffer.replace(position, position, line < 0 ? `${added}\n` : `\n${added}`);
  vi.cursor = vi.firstNonBlank(line + 1);
}
