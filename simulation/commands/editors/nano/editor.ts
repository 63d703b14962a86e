/** GNU nano's file handling and prompts. Editing is in text.ts. */
import type { WindowSize } from "../../../../containers/contract/index.js";
import { SystemError, tryCall } from "../../../errors.js";
import type { FullScreen, ScreenFrame } from "../../../lib/terminal/full-screen.js";
import { TextTooLong } from "../buffer.js";
import { type EditorFiles, isDos, toUnixLineEndings } from "../file.js";
import { findFrom, plainSearch } from "../find.js";
import { NANO_HELP } from "./help.js";
import { ActivePrompt, type NanoPrompt } from "./prompt.js";
import { renderNano } from "./render.js";
import { replaceFrom } from "./replace.js";
import { type NanoOptions, NanoText } from "./text.js";

const formatLineCount = (lines: number): string => `${lines} ${lines === 1 ? "line" : "lines"}`;
/** Returns the message of a SystemError, and rethrows any other error. */
const errorMessage = (error: unknown): string => {
  if (error instanceof SystemError) return error.message;
  throw error;
};

/** The rows of the title bar, the status line and the two lines of shortcuts. */
const RESERVED_ROWS = 4;

export class NanoEditor implements FullScreen {
  /** The exit code, set once the editor has quit. */
  status: number | undefined;
  private readonly clipboard = { text: "" };
  /** The number of rows that show text. */
  private height = 20;
  private text: NanoText;
  private fileName = "";
  private isDos = false;
  private prompt: ActivePrompt | undefined;
  private searchText = "";
  /** Whether line numbers are shown. */
  private hasNumbers: boolean;
  /** Set while the help screen is shown. */
  private help: NanoText | undefined;
  /** The index of the first visible line. */
  private top = 0;

  constructor(
    private readonly files: EditorFiles,
    private readonly options: NanoOptions,
  ) {
    this.hasNumbers = options.showsLineNumbers;
    this.text = this.createText("");
  }

  open(path: string, line = 1, column = 1): void {
    try {
      const text = this.files.read(path);
      this.fileName = path;
      this.isDos = isDos(text ?? "");
      this.text = this.createText(toUnixLineEndings(text ?? ""));
      const formatNote = this.isDos ? " (converted from DOS format)" : "";
      this.setMessage(text === undefined ? "New File" : `Read ${formatLineCount(this.lineCount)}${formatNote}`);
      if (!this.files.isWritable(path)) this.setMessage(`File '${path}' is unwritable`);
    } catch (error) {
      this.setMessage(
        error instanceof SystemError && error.code === "EISDIR"
          ? `"${path}" is a directory`
          : `Error reading ${path}: ${errorMessage(error)}`,
      );
    }
    this.text.goTo(line, column);
  }

  press(key: string, pasted?: string): void {
    try {
      this.handleKey(key, pasted);
    } catch (error) {
      if (!(error instanceof TextTooLong)) throw error;
      this.prompt = undefined;
      this.setMessage(error.message);
    }
  }

  private handleKey(key: string, pasted: string | undefined): void {
    this.setMessage("");
    if (this.prompt) this.handlePromptKey(this.prompt, key, pasted);
    else if (this.help) {
      const closesHelp = /^(?:\^[XGC]|q)$/.test(key);
      if (closesHelp) this.help = undefined;
      else this.scrollHelp(this.help, key);
    } else {
      const isHandled = this.text.press(key, pasted);
      if (!isHandled && Object.hasOwn(KEYS, key)) KEYS[key](this);
    }
  }

  render(size: WindowSize): ScreenFrame {
    this.height = Math.max(1, size.rows - RESERVED_ROWS);
    const { help, prompt, text } = this;
    const { buffer, selection: marked } = help ?? text;
    const { tabWidth } = this.options;
    const view = {
      buffer,
      name: help ? "Help" : this.fileName,
      message: text.message,
      prompt,
      selection: marked,
      hasNumbers: !help && this.hasNumbers,
      tab: tabWidth,
      top: help ? buffer.cursor.line : this.top,
    };
    // Rendering updates `view.top`, to scroll the cursor into view.
    const frame = renderNano(view, size);
    if (!help) this.top = view.top;
    return frame;
  }

  /** Asks for a file name, and saves the text. */
  save(onSaved = (): void => {}): void {
    const onAnswer = (path: string): void => {
      if (path === "") this.setMessage("Cancelled");
      else if (path === this.fileName || !this.exists(path)) this.write(path, onSaved);
      else this.confirmOverwrite(path, onSaved);
    };
    this.openPrompt({ label: "File Name to Write: ", onAnswer }, this.fileName);
  }

  private confirmOverwrite(path: string, onSaved: () => void): void {
    const onAnswer = (key: string): void => {
      if (key === "Y") this.write(path, onSaved);
    };
    this.openPrompt({ label: `File "${path}" exists; OVERWRITE? `, keys: { Y: "Yes", N: "No" }, onAnswer });
  }

  /** Saves the text without a prompt, if it already has a file name. */
  quickSave(): void {
    if (this.fileName === "") this.save();
    else this.write(this.fileName);
  }

  quit(): void {
    const exit = (): void => {
      this.status = 0;
    };
    const onAnswer = (key: string): void => (key === "Y" ? this.save(exit) : exit());
    if (this.text.buffer.isModified)
      this.openPrompt({ label: "Save modified buffer? ", keys: { Y: "Yes", N: "No" }, onAnswer });
    else exit();
  }

  insertFile(): void {
    const onAnswer = (path: string): void => {
      try {
        const text = this.files.read(path);
        if (text === undefined) this.setMessage(`File "${path}" not found`);
        else this.text.type(toUnixLineEndings(text));
      } catch (error) {
        this.setMessage(`Error reading ${path}: ${errorMessage(error)}`);
      }
    };
    this.openPrompt({ label: "File to insert: ", onAnswer });
  }

  search(): void {
    const onAnswer = (text: string): void => {
      this.searchText = text || this.searchText;
      this.findNext();
    };
    this.openPrompt({ label: `Search${this.searchText === "" ? "" : ` [${this.searchText}]`}: `, onAnswer });
  }

  findNext(): void {
    const { buffer } = this.text;
    const { line, column } = buffer.cursor;
    const found = this.searchText === "" ? undefined : findFrom(buffer, plainSearch(this.searchText), buffer.cursor);
    if (!found) {
      this.setMessage(`"${this.searchText}" not found`);
      return;
    }
    if (found.from.line === line && found.from.column === column) this.setMessage("This is the only occurrence");
    else if (found.isWrapped) this.setMessage("Search Wrapped");
    this.text.moveTo(found.from);
  }

  replace(): void {
    const { buffer } = this.text;
    const context = {
      buffer,
      prompt: (prompt: NanoPrompt) => this.openPrompt(prompt),
      showMessage: (message: string) => this.setMessage(message),
    };
    const askForReplacement = (pattern: string): void => {
      if (pattern !== "")
        this.openPrompt({
          label: "Replace with: ",
          onAnswer: (text) => replaceFrom({ ...context, searchText: pattern, replacement: text }, buffer.cursor),
        });
    };
    this.openPrompt({ label: "Search (to replace): ", onAnswer: askForReplacement });
  }

  goTo(): void {
    const onAnswer = (text: string): void => {
      const [line, column = 1] = text.split(/[,\s]+/).map(Number);
      if (text !== "" && Number.isInteger(line) && Number.isInteger(column)) this.text.goTo(line, column);
      else this.setMessage("Invalid line or column number");
    };
    this.openPrompt({ label: "Enter line number, column number: ", onAnswer });
  }

  showHelp(): void {
    this.help = this.createText(NANO_HELP);
  }

  toggleNumbers(): void {
    this.hasNumbers = !this.hasNumbers;
  }

  private createText(text: string): NanoText {
    return new NanoText(text, this.options, this.clipboard, () => this.height);
  }

  private get lineCount(): number {
    const { lines } = this.text.buffer;
    return lines.length - (lines.at(-1) === "" ? 1 : 0);
  }

  private setMessage(message: string): void {
    this.text.message = message;
  }

  private openPrompt(prompt: NanoPrompt, text = ""): void {
    this.prompt = new ActivePrompt(prompt, text);
  }

  private handlePromptKey(prompt: ActivePrompt, key: string, pasted: string | undefined): void {
    const isFinished = prompt.press(key, pasted);
    if (!isFinished) return;
    // Close the prompt, unless its handler has opened a new one.
    if (this.prompt === prompt) this.prompt = undefined;
    if (key === "^C") this.setMessage("Cancelled");
  }

  /** Scrolls the help screen. The help buffer's cursor is used as the scroll position: its line is shown at the top. */
  private scrollHelp({ buffer }: NanoText, key: string): void {
    const page = this.height - 1;
    const steps: Readonly<Record<string, number>> = {
      up: -1,
      down: 1,
      "^P": -1,
      "^N": 1,
      "page up": -page,
      "page down": page,
      "^Y": -page,
      "^V": page,
    };
    const last = Math.max(0, buffer.lines.length - this.height);
    buffer.cursor = { line: Math.max(0, Math.min(last, buffer.cursor.line + (steps[key] ?? 0))), column: 0 };
  }

  /** Whether a file exists. A path that cannot be read counts as existing. */
  private exists(path: string): boolean {
    return tryCall(() => this.files.read(path) !== undefined) ?? true;
  }

  private write(path: string, onSaved = (): void => {}): void {
    const { buffer } = this.text;
    if (buffer.lines.at(-1) !== "") buffer.replace(buffer.endPosition, buffer.endPosition, "\n");
    try {
      this.files.write(path, buffer.lines.join(this.isDos ? "\r\n" : "\n"));
    } catch (error) {
      this.setMessage(`Error writing ${path}: ${errorMessage(error)}`);
      return;
    }
    this.fileName = path;
    buffer.markSaved();
    this.setMessage(`Wrote ${formatLineCount(this.lineCount)}`);
    onSaved();
  }
}

const KEYS: Readonly<Record<string, (nano: NanoEditor) => void>> = {
  "^G": (nano) => nano.showHelp(),
  "^O": (nano) => nano.save(),
  "^R": (nano) => nano.insertFile(),
  "^S": (nano) => nano.quickSave(),
  "^W": (nano) => nano.search(),
  "^X": (nano) => nano.quit(),
  "^\\": (nano) => nano.replace(),
  "^_": (nano) => nano.goTo(),
  "Alt+#": (nano) => nano.toggleNumbers(),
  "Alt+N": (nano) => nano.toggleNumbers(),
  "Alt+W": (nano) => nano.findNext(),
  "Alt+n": (nano) => nano.toggleNumbers(),
  "Alt+w": (nano) => nano.findNext(),
};
