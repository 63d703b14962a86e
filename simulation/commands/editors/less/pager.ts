/**
 * The pager of `less`. It can display its input before the input has ended. Each input line wraps into one or more
 * screen rows.
 */
import type { WindowSize } from "../../../../containers/contract/index.js";
import { Regex, RegexError, withRegexLimit } from "../../../lib/regex/index.js";
import type { FullScreen, ScreenFrame } from "../../../lib/terminal/full-screen.js";
import { bindKeys } from "../../../lib/terminal/keys.js";
import { suffixWithin, textWidth } from "../../../lib/terminal/width.js";
import { renderRow } from "../characters.js";
import { type LineSearch, regexSearch, toRegexText } from "../find.js";
import { isAbove, type TextRow, TextRows } from "../rows.js";

const TAB_WIDTH = 8;
/** The width of a line number, without the space after it. */
const LINE_NUMBER_WIDTH = 7;
/** How many lines are read ahead. */
const READ_AHEAD_LINES = 1000;

interface LessOptions {
  /** The file name that the first prompt shows, or an empty string for none. */
  readonly name: string;
  readonly showsLineNumbers: boolean;
  /** Whether long lines are truncated instead of wrapped. */
  readonly truncatesLines: boolean;
  readonly ignoreCase: boolean;
}

export class LessPager implements FullScreen {
  /** The exit code, set when the user quits. */
  status: number | undefined;
  readonly lines: string[] = [];
  private isComplete = false;
  /** The first visible row. */
  private top: TextRow = { line: 0, row: 0 };
  private message = "";
  /** What the user has typed at the prompt so far: a search, a `:` command or a repeat count. */
  private promptText = "";
  private search: { readonly find: LineSearch; readonly text: string; readonly isBackward: boolean } | undefined;
  private size: WindowSize = { columns: 80, rows: 24 };
  /** An action deferred until the end of the input. */
  private pendingAction: (() => void) | undefined;
  private resumeReading = (): void => {};
  private markContentReady = (): void => {};
  /** Resolves when there is something to show. */
  readonly contentReady = new Promise<void>((resolve) => {
    this.markContentReady = resolve;
  });
  private redraw = (): void => {};

  constructor(private readonly options: LessOptions) {
    // The escape sequences turn reverse video on and off.
    this.message = options.name === "" ? "" : `\x1b[7m${options.name}\x1b[27m`;
  }

  attach(redraw: () => void): void {
    this.redraw = redraw;
    // More input may have arrived since the first frame.
    redraw();
  }

  /** Appends input lines. If enough lines are buffered, returns a promise that resolves when the pager needs more. */
  add(lines: readonly string[]): Promise<void> | undefined {
    const isScreenUnfilled = this.lines.length < this.top.line + this.height;
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours
    for (const line of lines) this.lines.push(line.replace(/\x1b\[[\d;]*[mK]|\r$/g, ""));
    this.markContentReady();
    if (isScreenUnfilled) this.redraw();
    if (this.needsMore) return undefined;
    return new Promise((resolve) => {
      this.resumeReading = resolve;
    });
  }

  /** Marks the end of the input. */
  finish(): void {
    this.isComplete = true;
    const { pendingAction } = this;
    this.pendingAction = undefined;
    pendingAction?.();
    this.markContentReady();
    this.redraw();
  }

  press(key: string): void {
    this.message = "";
    if (this.promptText !== "" && this.handlePromptKey(key)) return;
    const count = this.promptText === "" ? undefined : Number(this.promptText);
    this.promptText = "";
    if (/^[/?:\d]$/.test(key)) this.promptText = key;
    else if (key === "^C") this.pendingAction = undefined;
    else if (Object.hasOwn(KEYS, key)) KEYS[key](this, count);
    if (this.needsMore) this.resumeReading();
  }

  render(size: WindowSize): ScreenFrame {
    return this.trySearch(() => this.renderFrame(size)) ?? this.renderFrame(size);
  }

  /** At the limit, shows the error and forgets the pattern, because every new frame would search for it again. */
  private trySearch<T>(run: () => T): T | undefined {
    try {
      return withRegexLimit(run);
    } catch (error) {
      if (!(error instanceof RegexError)) throw error;
      this.search = undefined;
      this.message = error.message;
      return undefined;
    }
  }

  private renderFrame(size: WindowSize): ScreenFrame {
    this.size = size;
    const { height, prompt } = this;
    const text: string[] = [];
    for (let line = this.top.line; text.length < height && line < this.lines.length; line++) {
      const firstRow = line === this.top.line ? this.top.row : 0;
      for (const row of this.renderLine(line, firstRow, height - text.length)) text.push(row);
    }
    while (text.length < height) text.push("~");

    // biome-ignore lint/suspicious/noControlCharactersInRegex: the colours of the prompt take no room
    const width = textWidth(prompt.replace(/\x1b\[\d+m/g, ""));
    return {
      rows: [...text, width < size.columns ? prompt : suffixWithin(prompt, size.columns - 1)],
      cursor: [height, Math.min(size.columns - 1, width)],
    };
  }

  /** Renders the screen rows of one input line, with its search matches highlighted. */
  private renderLine(line: number, firstRow: number, maxRows: number): string[] {
    const { rows } = this;
    const rowStarts = rows.rowStarts(line).slice(0, this.options.truncatesLines ? 1 : undefined);
    const hits = this.search?.find(this.lines[line]) ?? [];
    const isMarked = (column: number): boolean => hits.some(([from, to]) => column >= from && column < to);
    const highlighting = hits.length > 0 ? { isMarked } : {};

    const text: string[] = [];
    for (let i = firstRow; i < rowStarts.length && text.length < maxRows; i++) {
      const firstColumn = rowStarts[i].column;
      const width = (rowStarts[i + 1]?.column ?? firstColumn + rows.width) - firstColumn;
      const content = renderRow(this.lines[line], {
        firstColumn,
        width,
        tabWidth: TAB_WIDTH,
        scanStart: rowStarts[i],
        ...highlighting,
      });
      text.push(this.margin(line, i) + content);
    }
    return text;
  }

  /** Only the first row of a line shows the line number. */
  private margin(line: number, row: number): string {
    if (!this.options.showsLineNumbers) return "";
    const number = row === 0 ? String(line + 1) : "";
    return `${number.padStart(LINE_NUMBER_WIDTH)} `;
  }

  /** The text of the bottom row. */
  private get prompt(): string {
    if (this.promptText) return this.promptText;
    if (this.message) return this.message;
    if (this.pendingAction) return "Waiting for data... (^C to abort)";
    return this.isAtEnd ? "\x1b[7m(END)\x1b[27m" : ":";
  }

  setMessage(message: string): void {
    this.message = message;
  }

  quit(): void {
    this.status = 0;
  }

  /** The number of rows for text, without the prompt. */
  get height(): number {
    return Math.max(1, this.size.rows - 1);
  }

  /** Scrolls by a number of rows, stopping at the last page. */
  move(delta: number): void {
    if (this.lines.length === 0) return;
    const { rows } = this;
    const to = delta < 0 ? rows.up(this.top, -delta) : rows.down(this.top, delta);
    const lastPageTop = rows.up(rows.end, this.height - 1);
    if (!isAbove(lastPageTop, to) || delta < 0) this.top = to;
    // A search or jump can leave the view beyond the last page. Scrolling down then does nothing.
    else if (isAbove(this.top, lastPageTop)) this.top = lastPageTop;
  }

  /** Scrolls to a one-based line number. */
  goTo(line: number): void {
    this.top = { line: Math.max(0, Math.min(line, this.lines.length) - 1), row: 0 };
  }

  goToEnd(): void {
    this.whenComplete(() => {
      if (this.lines.length > 0) this.top = this.rows.up(this.rows.end, this.height - 1);
    });
  }

  findNext(isReversed = false): void {
    this.trySearch(() => this.goToMatch(isReversed));
  }

  private goToMatch(isReversed: boolean): void {
    const { search, lines } = this;
    if (!search) {
      this.message = "No previous regular expression";
      return;
    }
    const goesBackward = isReversed ? !search.isBackward : search.isBackward;
    const delta = goesBackward ? -1 : 1;
    for (let line = this.top.line + delta; line >= 0 && line < lines.length; line += delta) {
      if (search.find(lines[line]).length > 0) {
        this.top = { line, row: 0 };
        return;
      }
    }
    if (delta > 0 && !this.isComplete) this.whenComplete(() => this.findNext(isReversed));
    else this.message = "Pattern not found";
  }

  private get needsMore(): boolean {
    return this.pendingAction !== undefined || this.lines.length < this.top.line + READ_AHEAD_LINES;
  }

  private get rows(): TextRows {
    const marginWidth = this.options.showsLineNumbers ? LINE_NUMBER_WIDTH + 1 : 0;
    return new TextRows(this.lines, Math.max(1, this.size.columns - marginWidth), TAB_WIDTH);
  }

  private get isAtEnd(): boolean {
    if (!this.isComplete) return false;
    return this.lines.length === 0 || !isAbove(this.top, this.rows.up(this.rows.end, this.height - 1));
  }

  private whenComplete(run: () => void): void {
    if (this.isComplete) run();
    else this.pendingAction = run;
  }

  /**
   * Edits the prompt, and returns true if it consumed the key. A command key that follows a number is left for the
   * caller, which uses the number as the command's count.
   */
  private handlePromptKey(key: string): boolean {
    const isNumber = /^\d/.test(this.promptText);
    const extendsPrompt = isNumber ? /^\d$/.test(key) : [...key].length === 1;
    if (key === "backspace") this.promptText = this.promptText.slice(0, -1);
    else if (key === "^C" || key === "^G") this.promptText = "";
    else if (extendsPrompt) this.promptText += key;
    else if (isNumber) return false;
    else if (key === "enter") this.submitPrompt();
    return true;
  }

  private submitPrompt(): void {
    const promptChar = this.promptText[0];
    const text = this.promptText.slice(1);
    this.promptText = "";
    if (promptChar === ":") {
      if (text === "q") this.status = 0;
      else this.goTo(Number(text) || 1);
      return;
    }
    try {
      const pattern = text || this.search?.text;
      const isBackward = promptChar === "?";
      const { ignoreCase } = this.options;
      if (pattern)
        this.search = {
          find: regexSearch(new Regex(toRegexText(pattern), { extended: true, ignoreCase })),
          text: pattern,
          isBackward,
        };
      this.trySearch(() => {
        // `goToMatch` starts below the top line, so check the top line first. If it matches, stay there.
        if (isBackward || !this.search?.find(this.lines[this.top.line] ?? "").length) this.goToMatch(false);
      });
    } catch (error) {
      if (!(error instanceof RegexError)) throw error;
      this.message = error.message;
    }
  }
}

const pageHeight = (pager: LessPager): number => pager.height;
const halfPageHeight = (pager: LessPager): number => Math.ceil(pager.height / 2);
const HELP = "q: leave  Space, b: next page, last page  /: search, n: go on  g, G: begin, end";

/** `count` is the number that the user typed before the key. */
type LessAction = (pager: LessPager, count: number | undefined) => void;

const KEYS = bindKeys<LessAction>([
  ["q Q", (pager) => pager.quit()],
  ["j e enter down ^N ^E ^J", (pager, count = 1) => pager.move(count)],
  ["k y up ^P ^Y ^K", (pager, count = 1) => pager.move(-count)],
  ["space f z ^F ^V page-down", (pager, count) => pager.move(count ?? pageHeight(pager))],
  ["b w ^B page-up", (pager, count) => pager.move(-(count ?? pageHeight(pager)))],
  ["d ^D", (pager, count) => pager.move(count ?? halfPageHeight(pager))],
  ["u ^U", (pager, count) => pager.move(-(count ?? halfPageHeight(pager)))],
  ["g < home first-line", (pager, count = 1) => pager.goTo(count)],
  ["G > end last-line", (pager, count) => (count === undefined ? pager.goToEnd() : pager.goTo(count))],
  ["n", (pager) => pager.findNext()],
  ["N", (pager) => pager.findNext(true)],
  ["h H", (pager) => pager.setMessage(HELP)],
]);
