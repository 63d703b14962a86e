/** Reads the statements and commands that a client gets from a file, a pipe or a terminal. */
import type { Process, ProgramInput } from "../../kernel/program.js";
import { CommandError } from "../../lib/command-line/options.js";
import { readTextLines } from "../../lib/io/bytes.js";
import { readLine } from "../../lib/io/streams.js";
import { findTerminal } from "../../lib/terminal/full-screen.js";
import { Editor, INTERRUPTED } from "../../shell/interactive/editor.js";
import { MAX_STATEMENT_LENGTH } from "./connection.js";
import { type SqlToken, tokenize } from "./tokens.js";

export interface SqlInput {
  /** The SQL statement, or an empty string if the input is only a client command. */
  readonly sql: string;
  /** The client command that follows the statement, such as `\G`, `\dt` or `use shop`. */
  readonly command?: string;
  /** Set if the script ends before the statement's delimiter. */
  readonly isLast?: true;
  /** The statement's first and last line numbers. */
  readonly lineRange: readonly [number, number];
}

const MYSQL_COMMAND = /^\s*((?:exit|quit|status|help|use|source|delimiter)\b[^;]*|delimiter\s+\S+);?\s*$/i;
const PSQL_COMMAND = /^\s*(exit|quit)\s*$/;
// These two match the words of a statement, in which a comment leaves no trace.
const COPY_FROM_STDIN = /^\\?copy\b.*\bfrom\s+std(?:in|out)\b/is;
const CREATES_ROUTINE = /^create (?:or replace )?(?:function|procedure) /i;
/** The commands of psql that send the pending statement, or discard it. It outlasts any other. */
const ENDS_STATEMENT = /\\(?:g|gx|gset|gexec|gdesc|crosstabview|watch|parse|sendpipeline|r|reset)\b/;
const MAX_WORDS_LENGTH = 100_000;

/** Collects input lines, and splits them into statements at delimiters and backslash commands. */
class StatementSplitter {
  /** The start of a statement that has not ended yet. */
  pending = "";
  /** The quote or comment left open at the end of the pending statement. */
  openQuote = "";
  private delimiter = ";";
  private firstLine = 0;
  private lineNumber = 0;
  /**
   * Whether the current lines are the data rows of a COPY, which end at `\.`. COPY is not simulated, so they are
   * discarded instead of run as statements.
   */
  private isInCopyData = false;
  /** The start of the pending statement's words. */
  private words = "";
  /** In psql, a semicolon does not end a statement inside parentheses, or in a routine's BEGIN … END. */
  private depth = 0;

  constructor(
    private readonly isPostgres: boolean,
    private readonly isScript = false,
  ) {}

  /** Ends the pending statement and returns it. Throws if it is too long. */
  flush(command?: string): SqlInput {
    const sql = this.pending.trim();
    this.pending = "";
    this.openQuote = "";
    if (sql.length > MAX_STATEMENT_LENGTH)
      throw new CommandError(`mockube limits a statement to ${MAX_STATEMENT_LENGTH / 2 ** 20} MiB`);
    this.isInCopyData = this.isPostgres && this.isScript && COPY_FROM_STDIN.test(command ?? this.words);
    [this.words, this.depth] = ["", 0];
    return { sql, command, lineRange: [sql ? this.firstLine : this.lineNumber, this.lineNumber] };
  }

  /** Processes one input line, and yields the statements and commands that it completes. */
  *feed(raw: string): Generator<SqlInput> {
    // Remove a byte order mark and a trailing carriage return.
    const line = raw.replace(/^\uFEFF|\r$/g, "");
    this.lineNumber++;
    if (this.isInCopyData) {
      this.isInCopyData = line !== "\\.";
      return;
    }

    const clientCommand = this.matchClientCommand(line);
    if (!clientCommand) {
      // Unlike mysql, psql keeps a carriage return, which may be part of a string.
      const carriageReturn = this.isPostgres && raw.endsWith("\r") ? "\r" : "";
      yield* this.splitLine(line, carriageReturn);
    } else if (/^delimiter\b/i.test(clientCommand)) {
      this.delimiter = line.trim().split(/\s+/)[1] ?? ";";
    } else {
      yield this.flush(clientCommand.trim());
    }
  }

  /** Recognizes a command without a backslash, such as `quit`. These are valid only between statements. */
  private matchClientCommand(line: string): string | undefined {
    if (this.pending !== "") return undefined;
    return (this.isPostgres ? PSQL_COMMAND : MYSQL_COMMAND).exec(line)?.[1];
  }

  private *splitLine(line: string, carriageReturn: string): Generator<SqlInput> {
    // If a quote or comment is still open, prepend its opening mark. The tokenizer then continues inside it, without
    // rescanning earlier lines.
    const text = this.openQuote + line;
    // The offset in `text` up to which the input has been consumed.
    let consumedEnd = this.openQuote.length;
    this.openQuote = "";

    for (const token of tokenize(text, this.isPostgres)) {
      const { offset } = token;
      if (token.kind === "open") this.openQuote = token.text;
      if (offset < consumedEnd) continue;
      if (this.pending === "") {
        this.firstLine = this.lineNumber;
        consumedEnd = offset;
      }

      if (this.isDroppedComment(token)) {
        consumedEnd += token.text.length;
      } else if (this.endsStatement(text, token)) {
        const command = this.backslashCommandAt(text, token);
        this.pending += text.slice(consumedEnd, offset);
        consumedEnd = offset + (command ?? this.delimiter).length;
        yield this.endAt(command?.trim());
      } else {
        if (this.isPostgres) this.trackNesting(token);
        this.pending += text.slice(consumedEnd, offset + token.text.length);
        consumedEnd = offset + token.text.length;
      }
      this.rejectOversizedStatement();
    }

    if (this.pending !== "") this.pending += `${text.slice(consumedEnd)}${this.openQuote ? carriageReturn : ""}\n`;
    this.rejectOversizedStatement();
  }

  /** Comments before a statement are dropped, except MySQL's executable comments. */
  private isDroppedComment({ kind, text }: SqlToken): boolean {
    return kind === "comment" && this.pending === "" && !text.startsWith("/*!");
  }

  private endAt(command: string | undefined): SqlInput {
    if (!this.isPostgres || !this.pending || !command || ENDS_STATEMENT.test(command)) return this.flush(command);
    // A statement with conditional parts keeps a backslash, so that the server refuses it.
    if (/^\\(?:if|else|elif)\b/.test(command)) this.pending += "\\ ";
    return { sql: "", command, lineRange: [this.lineNumber, this.lineNumber] };
  }

  private trackNesting({ kind, text }: SqlToken): void {
    if (kind === "word" && this.words.length < MAX_WORDS_LENGTH) this.words += `${text} `;
    const isInRoutine = /^(?:begin|case|end)$/i.test(text) && CREATES_ROUTINE.test(this.words);
    if (text === ")" || (isInRoutine && /^end$/i.test(text))) this.depth = Math.max(0, this.depth - 1);
    else if (text === "(" || isInRoutine) this.depth++;
  }

  private endsStatement(line: string, { kind, text, offset }: SqlToken): boolean {
    // psql's `\;` joins two statements, which the server refuses as one.
    if (this.isPostgres && line.startsWith("\\;", text === ";" ? offset - 1 : offset)) return false;
    return text === "\\" || (kind === "symbol" && this.depth === 0 && line.startsWith(this.delimiter, offset));
  }

  /** A backslash command takes the rest of the line in psql, and one letter in mysql. */
  private backslashCommandAt(line: string, { text, offset }: SqlToken): string | undefined {
    if (text !== "\\") return undefined;
    return line.slice(offset, this.isPostgres ? line.length : offset + 2);
  }

  private rejectOversizedStatement(): void {
    // `flush` throws for an oversized statement. Call it now, instead of buffering until a delimiter arrives.
    if (this.pending.length > 2 * MAX_STATEMENT_LENGTH) this.flush();
  }
}

export async function* readScript(
  process: Process,
  script: string | ProgramInput,
  isPostgres: boolean,
): AsyncGenerator<SqlInput> {
  const splitter = new StatementSplitter(isPostgres, true);
  if (typeof script === "string") {
    for (const line of script.split("\n")) yield* splitter.feed(line);
  } else {
    for await (const line of readTextLines(process, script)) yield* splitter.feed(line);
  }
  yield { ...splitter.flush(), isLast: true };
}

/** Whether stdin and stdout are both terminals. */
export const isInteractive = ({ descriptors }: Process): boolean =>
  [0, 1].every((fd) => descriptors.get(fd)?.terminal !== undefined);

export async function* readTerminal(
  process: Process,
  isPostgres: boolean,
  prompt: (pending: string, openQuote: string) => string,
): AsyncGenerator<SqlInput> {
  const splitter = new StatementSplitter(isPostgres);
  const editor = new Editor(process, findTerminal(process)!);
  const read = () => editor.read(prompt(splitter.pending, splitter.openQuote));
  for (let line = await read(); line !== undefined; line = await read()) {
    // An interrupt discards the pending statement.
    if (line === INTERRUPTED) splitter.flush();
    else {
      editor.addToHistory(line);
      yield* splitter.feed(line);
    }
  }
}

export async function askPassword(process: Process, prompt: string): Promise<string> {
  const terminal = process.descriptors.get(0)?.terminal;
  await process.stderr.write(prompt);
  if (terminal) terminal.echo = false;
  const line = await readLine(process, process.stdin, 1000).finally(() => {
    if (terminal) terminal.echo = true;
  });
  await process.stderr.write("\n");
  return String(line ?? "").replace(/\r?\n$/, "");
}
