/** The state of vi, which its commands read and change. */
import { type Regex, RegexError } from "../../../lib/regex/index.js";
import { EditBuffer, type TextPosition, TextTooLong } from "../buffer.js";
import { previousCharIndex } from "../characters.js";
import type { EditorFiles } from "../file.js";
import { VerticalMoves } from "../moves.js";
import type { ViSettings } from "./settings.js";

export interface ViKey {
  readonly name: string;
  /** The pasted text, if the key is `paste`. */
  readonly text?: string | undefined;
}

/** A coroutine that yields whenever it needs the next key. */
export type ViSteps<T> = Generator<undefined, T, ViKey>;

interface ViRegister {
  /** Linewise text has no trailing newline. */
  readonly text: string;
  readonly isLinewise: boolean;
}

/** Aborts a command with a message for the status line. */
export class ViError extends Error {}

export class ViSession {
  buffer = new EditBuffer();
  verticalMoves: VerticalMoves;
  /** The path of the file being edited, or "" if there is none. */
  filePath = "";
  /** The file has CRLF line endings. */
  isDos = false;
  /** The exit code, or undefined while vi is running. */
  exitCode: number | undefined;
  /** The text of the status line. */
  message = "";
  /** The current mode. "" is normal mode. */
  mode: "" | "INSERT" | "REPLACE" | "VISUAL" | "VISUAL LINE" = "";
  /** The `:` command or search typed so far, including its prompt character. Undefined if no prompt is open. */
  promptInput: string | undefined;
  /** The fixed end of the visual selection. */
  visualAnchor: TextPosition | undefined;
  readonly marks = new Map<string, TextPosition>();
  readonly registers = new Map<string, ViRegister>();
  /** The last search, and its direction. */
  lastSearch: { readonly regex: Regex; readonly text: string; readonly isBackward: boolean } | undefined;
  /** The last `f`, `F`, `t` or `T`. */
  lastCharSearch: { readonly key: string; readonly char: string } | undefined;
  /**
   * The position at the top of the screen. A long line wraps into several rows, and `row` is the first of them that is
   * visible.
   */
  top = { line: 0, row: 0 };
  /** The height of the text area, in rows. */
  height = 23;
  /** Earlier commands and searches, by prompt character. */
  readonly history: Record<string, string[]> = { ":": [], "/": [] };

  constructor(
    readonly files: EditorFiles,
    readonly settings: ViSettings,
  ) {
    this.verticalMoves = new VerticalMoves(this.buffer, () => this.settings.tabstop);
  }

  load(text: string): void {
    this.buffer = new EditBuffer(text);
    this.verticalMoves = new VerticalMoves(this.buffer, () => this.settings.tabstop);
    this.marks.clear();
    this.top = { line: 0, row: 0 };
  }

  get cursor(): TextPosition {
    return this.buffer.cursor;
  }

  set cursor(to: TextPosition) {
    this.buffer.cursor = to;
  }

  get lines(): readonly string[] {
    return this.buffer.lines;
  }

  get line(): string {
    return this.buffer.lines[this.cursor.line];
  }

  /** Clamps a position to the line's last character. */
  clampToCharacter({ line, column }: TextPosition): TextPosition {
    const text = this.buffer.lines[line];
    return { line, column: column >= text.length ? previousCharIndex(text, text.length) : column };
  }

  firstNonBlank(line: number): TextPosition {
    const clampedLine = Math.max(0, Math.min(line, this.lines.length - 1));
    const text = this.lines[clampedLine];
    const column = text.search(/[^ \t]/);
    return column < 0
      ? this.clampToCharacter({ line: clampedLine, column: text.length })
      : { line: clampedLine, column };
  }

  /** Records the position before a jump, for `''`. */
  markJump(): void {
    this.marks.set("'", this.cursor);
  }

  /**
   * Reads a register. The default is the unnamed register `"`, which also stands in for the clipboard registers `*` and
   * `+`.
   */
  getRegister(name: string | undefined): ViRegister | undefined {
    return this.registers.get(name === undefined || /[*+]/.test(name) ? '"' : name.toLowerCase());
  }

  /** Writes a register, and also the unnamed register `"`. An uppercase name appends, and `_` discards the text. */
  setRegister(name: string | undefined, register: ViRegister): void {
    if (name === "_") return;
    const shouldAppend = name !== undefined && /[A-Z]/.test(name);
    const old = shouldAppend ? this.registers.get(name.toLowerCase()) : undefined;
    const isLinewise = register.isLinewise || old?.isLinewise === true;
    const contents = old ? { text: `${old.text}${isLinewise ? "\n" : ""}${register.text}`, isLinewise } : register;
    if (name !== undefined) this.registers.set(name.toLowerCase(), contents);
    this.registers.set('"', contents);
  }

  /** Calls `run`, and shows any error in the status line. */
  showErrors<T>(run: () => T): T | undefined {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof ViError || error instanceof RegexError || error instanceof TextTooLong)) throw error;
      this.message = error.message;
      return undefined;
    }
  }
}
