/** vi's ex commands, which are typed after `:`. */
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import { regexSearch } from "../find.js";
import { readAddresses, type ViAddresses } from "./address.js";
import { insertFile, openFile, writeFile } from "./disk.js";
import { cut, joinLines, linewiseRange, put, shift, yank } from "./operators.js";
import { readLine, viRegex } from "./search.js";
import { ViError, type ViSession, type ViSteps } from "./session.js";
import { setOption } from "./settings.js";
import { substitute } from "./substitute.js";

interface ExCommand {
  /** The first and last lines of the range, zero-based. */
  readonly first: number;
  readonly last: number;
  /** The command has an explicit range. */
  readonly hasRange: boolean;
  /** Whether the command's name is followed by `!`. */
  readonly isForced: boolean;
  /** The command's arguments. */
  readonly text: string;
}

const expandName = (vi: ViSession, text: string): string => (text === "%" ? vi.filePath : text);

function write(vi: ViSession, { first, last, hasRange, isForced, text }: ExCommand): void {
  const [, operator, path] = /^(>>|!)?\s*(.*)$/s.exec(text) ?? [];
  if (operator === "!") throw new ViError(notSimulatedMessage("running commands in vi"));
  const [from, to] = hasRange ? [first, last] : [0, vi.lines.length - 1];
  writeFile(vi, expandName(vi, path) || vi.filePath, { first: from, last: to, isForced, isAppend: operator === ">>" });
}

function quit(vi: ViSession, isForced: boolean, status = 0): void {
  if (vi.buffer.isModified && !isForced) throw new ViError("E37: No write since last change (add ! to override)");
  vi.exitCode = status;
}

function edit(vi: ViSession, { text, isForced }: ExCommand): void {
  if (vi.buffer.isModified && !isForced) throw new ViError("E37: No write since last change (add ! to override)");
  if ((text || vi.filePath) === "") throw new ViError("E32: No file name");
  const { line } = vi.cursor;
  const isSameFile = text === "" || text === vi.filePath;
  openFile(vi, expandName(vi, text) || vi.filePath);
  if (isSameFile) vi.cursor = vi.firstNonBlank(line);
}

/** `:copy` and `:move`: inserts the lines after the target line, which is -1 for the top of the buffer. */
function copyOrMove(vi: ViSession, { first, last, text }: ExCommand, isMove: boolean): void {
  const to = text === "0" ? -1 : (readAddresses(vi, text).first ?? vi.cursor.line);
  if (isMove && to >= first && to < last) throw new ViError("E134: Cannot move a range of lines into itself");

  const range = linewiseRange(vi, first, last);
  const copiedText = vi.buffer.text(range.from, range.to);
  const position = to < 0 ? { line: 0, column: 0 } : { line: to, column: vi.lines[to].length };
  const count = last - first + 1;
  const savedRegister = vi.registers.get('"');
  vi.buffer.replace(position, position, to < 0 ? `${copiedText}\n` : `\n${copiedText}`);
  if (isMove) {
    // If the copy went above the original lines, they have moved down by `count`.
    const lineShift = to < first ? count : 0;
    cut(vi, linewiseRange(vi, first + lineShift, last + lineShift), undefined);
    // `cut` has overwritten the unnamed register, so restore it.
    if (savedRegister) vi.registers.set('"', savedRegister);
  }
  vi.cursor = vi.firstNonBlank(isMove && to >= last ? to : to + count);
}

const lineNumbers = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Deletes `matchingLines`, which lie between the lines `from` and `to`, in a single edit. */
function deleteLines(vi: ViSession, from: number, to: number, matchingLines: readonly number[]): void {
  const range = linewiseRange(vi, from, to);
  const deletedLines = new Set(matchingLines);
  const kept = vi.lines.slice(from, to + 1).filter((_, i) => !deletedLines.has(from + i));
  if (kept.length === 0) cut(vi, range, undefined);
  else vi.buffer.replace(range.from, range.to, kept.join("\n"));

  const count = matchingLines.length;
  const lineAfterLastDeleted = matchingLines[count - 1] + 1 - count;
  vi.cursor = vi.firstNonBlank(Math.min(lineAfterLastDeleted, vi.lines.length - 1));
  if (count > 2) vi.message = `${count} fewer lines`;
}

/** Runs a command on every matching line, as in `:g/web/d`. */
function* runGlobal(
  vi: ViSession,
  { first, last, hasRange, text, isForced }: ExCommand,
  isInverted: boolean,
): ViSteps<void> {
  // Parse `/pattern/command`, where any punctuation character can be the delimiter.
  const [, delimiter, pattern = "", command = "p"] = /^([^\w\s])((?:\\.|(?!\1)[^\\])*)(?:\1(.*))?$/s.exec(text) ?? [];
  if (delimiter === undefined) throw new ViError("E148: Regular expression missing from :global");
  const search = regexSearch(viRegex(vi, pattern));
  const [from, to] = hasRange ? [first, last] : [0, vi.lines.length - 1];
  // `:v` and `:g!` select the lines that do not match.
  const wantsNonMatching = isInverted || isForced;
  const isWanted = (line: string): boolean => {
    const hasMatch = search(line).length > 0;
    return wantsNonMatching ? !hasMatch : hasMatch;
  };
  const matchingLines = lineNumbers(from, to).filter((line) => isWanted(vi.lines[line]));
  if (matchingLines.length === 0) throw new ViError(`E486: Pattern not found: ${pattern}`);

  const name = command.trim();
  if (/^d(?:elete)?$/.test(name)) deleteLines(vi, from, to, matchingLines);
  else if (/^s[^\w\s]/.test(name)) yield* substitute(vi, name.slice("s".length), matchingLines);
  else if (name === "p")
    vi.message = `${matchingLines.length} matching lines: ${matchingLines.slice(0, 9).map((line) => line + 1)}`;
  else throw new ViError(notSimulatedMessage(`:g with ${name}`));
}

function sortLines(vi: ViSession, { first, last, hasRange, text, isForced }: ExCommand): void {
  const range = hasRange ? linewiseRange(vi, first, last) : linewiseRange(vi, 0, vi.lines.length - 1);
  const sorted = vi.lines.slice(range.from.line, range.to.line + 1).sort();
  const kept = text.includes("u") ? [...new Set(sorted)] : sorted;
  vi.buffer.replace(range.from, range.to, (isForced ? kept.reverse() : kept).join("\n"));
  vi.cursor = vi.firstNonBlank(range.from.line);
}

function setMessage(vi: ViSession, message: string): void {
  vi.message = message;
}

type RunEx = (vi: ViSession, command: ExCommand) => void | ViSteps<void>;
const COMMANDS: readonly (readonly [names: RegExp, run: RunEx])[] = [
  [/^(?:w|wr|write|wa|wall)$/, write],
  [/^(?:q|quit|qa|qall|quita|quitall|clo|close)$/, (vi, { isForced }) => quit(vi, isForced)],
  [/^(?:cq|cquit)$/, (vi) => quit(vi, true, 1)],
  [
    /^(?:wq|wqa|wqall)$/,
    (vi, command) => {
      write(vi, command);
      quit(vi, command.isForced);
    },
  ],
  [
    /^(?:x|xit|exi|exit|xa|xall)$/,
    (vi, command) => {
      if (vi.buffer.isModified) write(vi, command);
      quit(vi, command.isForced);
    },
  ],
  [/^(?:e|edit)$/, edit],
  [/^(?:r|read)$/, (vi, { last, text }) => insertFile(vi, text, last)],
  [
    /^(?:se|set|setl|setlocal)$/,
    (vi, { text }) => {
      for (const word of text.split(/\s+/).filter((part) => part !== ""))
        vi.message = setOption(vi.settings, word) || vi.message;
    },
  ],
  [/^s(?:ubstitute)?$|^&$/, (vi, { first, last, text }) => substitute(vi, text, lineNumbers(first, last))],
  [/^g(?:lobal)?$/, (vi, command) => runGlobal(vi, command, false)],
  [/^v(?:global)?$/, (vi, command) => runGlobal(vi, command, true)],
  [/^(?:d|delete)$/, (vi, { first, last }) => cut(vi, linewiseRange(vi, first, last), undefined)],
  [/^(?:y|yank)$/, (vi, { first, last }) => yank(vi, linewiseRange(vi, first, last), undefined)],
  [/^(?:pu|put)$/, (vi, { isForced }) => void put(vi, 1, isForced, undefined)],
  [
    /^(?:j|join)$/,
    (vi, { first, last }) => {
      joinLines(vi, first, Math.max(2, last - first + 1));
      vi.cursor = vi.firstNonBlank(first);
    },
  ],
  [/^(?:m|move)$/, (vi, command) => copyOrMove(vi, command, true)],
  [/^(?:t|co|copy)$/, (vi, command) => copyOrMove(vi, command, false)],
  [/^sor(?:t)?$/, sortLines],
  [/^>+$/, (vi, { first, last }) => shift(vi, linewiseRange(vi, first, last), 1)],
  [/^<+$/, (vi, { first, last }) => shift(vi, linewiseRange(vi, first, last), -1)],
  [/^u(?:ndo)?$/, (vi) => void vi.buffer.undo()],
  [/^red(?:o)?$/, (vi) => void vi.buffer.redo()],
  [/^(?:f|file)$/, (vi) => setMessage(vi, `"${vi.filePath}" line ${vi.cursor.line + 1} of ${vi.lines.length}`)],
  [/^(?:h|help)$/, (vi) => setMessage(vi, "i: type, Esc: stop typing, :w saves, :q leaves, :q! leaves without saving")],
  // These commands are accepted and ignored.
  [
    /^(?:noh|nohlsearch|sy|syntax|colo|colorscheme|filetype|let|au|autocmd|hi|highlight|map|nmap|nnoremap|inoremap|imap|vnoremap|mode|redr|redraw)$/,
    () => {},
  ],
];

/** Runs a command line. Throws ViError or RegexError. */
export function* runCommandLine(vi: ViSession, typed: string): ViSteps<void> {
  const { first, last, rest }: ViAddresses = readAddresses(vi, typed);
  // Without a command, as in `:12`, jump to the line. A `"` starts a comment.
  if (rest === "" || rest.startsWith('"')) {
    if (last !== undefined) {
      vi.markJump();
      vi.cursor = vi.firstNonBlank(last);
    }
    return;
  }

  // Split the command into its name, an optional `!` and its arguments.
  const [, name = "", force = "", text = ""] =
    /^(s(?=[^\w\s!])|[gv](?=[/#|])|[a-zA-Z]+|[&<>!=]+)(!?)(.*)$/s.exec(rest) ?? [];
  const found = COMMANDS.find(([names]) => names.test(name));
  if (name.startsWith("!")) throw new ViError(notSimulatedMessage("running commands in vi"));
  if (!found) throw new ViError(`E492: Not an editor command: ${typed}`);

  const { line } = vi.cursor;
  const lines = { first: Math.max(0, first ?? line), last: last ?? line, hasRange: first !== undefined };
  const [, run] = found;
  const steps = run(vi, { ...lines, isForced: force === "!", text: /^[sgv&]$/.test(name) ? text : text.trim() });
  if (steps) yield* steps;
}

/** Prompts for a `:` command, prefilled with `start`. Throws ViError or RegexError. */
export function* readCommandLine(vi: ViSession, start = ""): ViSteps<void> {
  const typed = yield* readLine(vi, ":", start);
  if (typed !== undefined) yield* runCommandLine(vi, typed);
}
