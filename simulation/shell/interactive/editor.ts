/** Reads lines from a terminal, with history and completion, as readline does. */

import type { ByteSink } from "../../../containers/contract/index.js";
import type { Process } from "../../kernel/program.js";
import type { Descriptor, Terminal } from "../../kernel/streams/descriptor.js";
import { BRACKETED_PASTE } from "../../lib/terminal/keys.js";
import { LineEditor } from "../../lib/terminal/line.js";
import { KeyReader } from "../../lib/terminal/reader.js";
import { prefixWithin } from "../../lib/terminal/width.js";
import { encode } from "../../lib/text/encoding.js";
import { CommandHistory } from "../state/command-history.js";

const BELL = "\x07";
/** Each step holds a copy of the line. */
const MAX_UNDO_STEPS = 100;
/** The result of reading a line that the user cancels with ^C. */
export const INTERRUPTED = Symbol("interrupted");

// The directions of `LineEditor.wordLength`.
const FORWARD = true;
const BACKWARD = false;

/**
 * Handlers for the keys that move the cursor or edit the line. Each returns the text to write to the terminal. A
 * negative length counts backwards from the cursor.
 */
const KEYS: Readonly<Record<string, (line: LineEditor) => string>> = {
  left: (line) => line.moveBy(-1),
  "^B": (line) => line.moveBy(-1),
  right: (line) => line.moveBy(1),
  "^F": (line) => line.moveBy(1),
  "word left": (line) => line.moveBy(-line.distanceToWordBoundary(BACKWARD)),
  "Alt+b": (line) => line.moveBy(-line.distanceToWordBoundary(BACKWARD)),
  "word right": (line) => line.moveBy(line.distanceToWordBoundary(FORWARD)),
  "Alt+f": (line) => line.moveBy(line.distanceToWordBoundary(FORWARD)),
  home: (line) => line.move(0),
  "^A": (line) => line.move(0),
  end: (line) => line.moveToEnd(),
  "^E": (line) => line.moveToEnd(),
  backspace: (line) => line.replace(-1),
  delete: (line) => line.replace(1),
  "^D": (line) => line.replace(1),
  "^T": (line) => line.transposeChars(),
  "^L": (line) => `\x1b[H\x1b[J${line.draw()}`,
  "Alt+u": (line) => changeWordCase(line, (word) => word.toUpperCase()),
  "Alt+l": (line) => changeWordCase(line, (word) => word.toLowerCase()),
  "Alt+c": (line) =>
    changeWordCase(line, (word) => word.toLowerCase().replace(/\p{L}/u, (letter) => letter.toUpperCase())),
};
/**
 * Handlers for the keys that cut ("kill") text, which ^Y can paste again. Each returns the number of characters to cut:
 * positive for text after the cursor, negative for text before it.
 */
const KILL_KEYS: Readonly<Record<string, (line: LineEditor) => number>> = {
  "^K": () => Number.MAX_SAFE_INTEGER,
  "^U": () => -Number.MAX_SAFE_INTEGER,
  // For ^W, only whitespace separates words.
  "^W": (line) => -line.distanceToWordBoundary(BACKWARD, true),
  "Alt+backspace": (line) => -line.distanceToWordBoundary(BACKWARD),
  "Alt+d": (line) => line.distanceToWordBoundary(FORWARD),
};

function changeWordCase(line: LineEditor, change: (word: string) => string): string {
  const length = line.distanceToWordBoundary(FORWARD);
  return line.replace(length, change(line.textNearCursor(length)));
}

/** The terminal state and prompts available to a completion handler. */
export interface CompletionUi {
  readonly columns: number;
  /** Whether the previous key was also a TAB, and left the line unchanged. */
  readonly isRepeatedTab: boolean;
  /** Asks a yes/no question, and resolves to true for yes. */
  confirm(question: string): Promise<boolean>;
  /** Resolves to undefined if the user interrupts the wait. */
  interruptible<T>(promise: Promise<T>): Promise<T | undefined>;
}

interface LineEditorOptions {
  readonly history?: CommandHistory;
  /** Handles TAB by editing the line. Returns the terminal output. */
  complete?(line: LineEditor, ui: CompletionUi): Promise<string>;
  /** Handles ^X^E by opening the line in an editor. Returns the edited line. */
  editExternally?(text: string): Promise<string>;
  /** Whether to enable bracketed paste, in which newlines do not end the line. */
  usesBracketedPaste?(): boolean;
}

/** The state of the line being edited. */
interface LineEditState {
  readonly line: LineEditor;
  readonly keys: KeyReader;
  /** An editable copy of the history, with the new line at the end. */
  readonly entries: string[];
  entryIndex: number;
  /** The name of the previous key. It is empty if that key was a TAB that changed the line. */
  lastKey: string;
  /** The undo stack, for ^_. */
  readonly undoStack: string[];
  /**
   * The state of Alt+. (insert last argument): how many history entries it has gone back, and the length of the
   * inserted text.
   */
  argument: { readonly back: number; readonly length: number };
}

const isCharacterKey = ({ name }: { readonly name: string }): boolean => [...name].length === 1;

/** Consumes the character keys that have already arrived, and returns their text. */
function takeBufferedCharacters(keys: KeyReader): string {
  let text = "";
  for (let next = keys.bufferedKey; next && isCharacterKey(next); next = keys.bufferedKey) {
    text += next.name;
    keys.consume(next);
  }
  return text;
}

function undo({ line, undoStack }: LineEditState): string {
  const previousText = undoStack.pop();
  return previousText === undefined ? BELL : line.set(previousText);
}

export class Editor {
  private readonly history: CommandHistory;
  private killBuffer = "";

  constructor(
    private readonly process: Process,
    private readonly stream: Descriptor & { readonly terminal: Terminal },
    private readonly options: LineEditorOptions = {},
  ) {
    this.history = options.history ?? new CommandHistory();
  }

  addToHistory(text: string): void {
    this.history.add(text);
  }

  /** Reads a line. Returns INTERRUPTED after ^C, and undefined at EOF. */
  async read(prompt: string): Promise<string | typeof INTERRUPTED | undefined> {
    const { terminal } = this.stream;
    const usesBracketedPaste = this.options.usesBracketedPaste?.() === true;
    terminal.raw = true;
    try {
      if (usesBracketedPaste) await this.show(BRACKETED_PASTE.on);
      return await this.edit(prompt);
    } finally {
      terminal.redraw = undefined;
      if (usesBracketedPaste) this.stream.sink?.write(encode(`${BRACKETED_PASTE.off}\r`), () => {});
      terminal.raw = false;
    }
  }

  private async edit(prompt: string): Promise<string | typeof INTERRUPTED | undefined> {
    const { terminal, source, sink } = this.stream;
    if (!source) return undefined;
    const line = new LineEditor(prompt, () => terminal.columns);
    const entries = [...this.history.lines, ""];
    const keys = new KeyReader(this.process, source);
    const state: LineEditState = {
      line,
      keys,
      entries,
      entryIndex: entries.length - 1,
      lastKey: "",
      undoStack: [],
      argument: { back: 0, length: 0 },
    };

    await this.show(line.draw());
    // kubectl attach resizes the terminal on connecting, to make the shell redraw its prompt. Source: kubectl attach
    terminal.redraw = () => (sink as ByteSink).write(encode(line.redraw()), () => {});

    for (;;) {
      const key = await keys.next();
      if (!key) return undefined;
      const endsLine = key.name === "enter" || key.name === "^C" || (key.name === "^D" && line.isEmpty);
      if (endsLine) return this.endLine(state, key.name);
      const outcome = await this.applyKey(state, key.name, key.text);
      if (outcome === "submit") return line.text;
    }
  }

  /** Handles Enter, ^C, or ^D on an empty line. Returns the result for `read`. */
  private async endLine({ line, keys }: LineEditState, name: string): Promise<string | typeof INTERRUPTED | undefined> {
    keys.unreadBuffered();
    if (name === "^D") return undefined;
    await this.show(`${line.isAtEnd ? "" : line.moveToEnd()}${name === "^C" ? "^C" : ""}\n`);
    return name === "^C" ? INTERRUPTED : line.text;
  }

  /** Applies a key or pasted text to the line, shows the change, and records it for undo. */
  private async applyKey(
    state: LineEditState,
    name: string,
    pastedText: string | undefined,
  ): Promise<"submit" | "continue"> {
    const { line } = state;
    // A run of typed characters is undone as a whole, so save the line only before the run's first character.
    const continuesTyping = isCharacterKey({ name }) && isCharacterKey({ name: state.lastKey });
    const undoText = continuesTyping || name === "^_" ? undefined : line.text;

    if (name === "^_") await this.show(undo(state));
    else if (name === "^X") {
      if (await this.compose(state)) return "submit";
    } else if (name === "^R") await this.searchHistory(state);
    else if (pastedText !== undefined) await this.show(line.insert(pastedText));
    else await this.show(await this.handleEditingKey(state, name));

    if (undoText !== undefined && undoText !== line.text) state.undoStack.push(undoText);
    if (state.undoStack.length > MAX_UNDO_STEPS) state.undoStack.shift();
    state.lastKey = name === "tab" && undoText !== line.text ? "" : name;
    return "continue";
  }

  /** Handles a key press, and returns the terminal output. */
  private async handleEditingKey(state: LineEditState, name: string): Promise<string> {
    const { line, keys, entryIndex } = state;
    if (name === "up" || name === "^P") return this.showHistoryEntry(state, entryIndex - 1);
    if (name === "down" || name === "^N") return this.showHistoryEntry(state, entryIndex + 1);
    if (name === "Alt+<") return this.showHistoryEntry(state, 0);
    if (name === "Alt+>") return this.showHistoryEntry(state, state.entries.length - 1);
    if (name === "Alt+." || name === "Alt+_") return this.insertLastArgument(state);
    if (name === "^Y") return line.insert(this.killBuffer);
    if (name === "tab") return this.complete(state);
    if (Object.hasOwn(KILL_KEYS, name)) return this.kill(state, KILL_KEYS[name](line));
    if (Object.hasOwn(KEYS, name)) return KEYS[name](line);
    if (!isCharacterKey({ name })) return "";
    // Also take any characters that have already arrived, so that they are echoed in a single write.
    return line.insert(name + takeBufferedCharacters(keys));
  }

  /** Cuts `count` characters into the kill buffer. A negative count cuts text before the cursor. */
  private kill({ line, lastKey }: LineEditState, count: number): string {
    const killed = line.textNearCursor(count);
    const followsKill = Object.hasOwn(KILL_KEYS, lastKey);
    // Consecutive kills accumulate, in the order that the text had in the line.
    if (!followsKill) this.killBuffer = killed;
    else if (count < 0) this.killBuffer = killed + this.killBuffer;
    else this.killBuffer += killed;
    return line.replace(count);
  }

  private showHistoryEntry(state: LineEditState, to: number): string {
    const { line, entries, entryIndex } = state;
    if (to < 0 || to >= entries.length) return "";
    entries[entryIndex] = line.text;
    state.entryIndex = to;
    return line.set(entries[to]);
  }

  /** Alt+.: inserts the last word of the previous line. Repeating it goes further back. */
  private insertLastArgument(state: LineEditState): string {
    const { line, lastKey, argument } = state;
    const isAgain = lastKey === "Alt+." || lastKey === "Alt+_";
    const stepsBack = isAgain ? argument.back + 1 : 1;
    const historyLine = this.history.lines.at(-stepsBack);
    if (historyLine === undefined) return BELL;
    // The last word, which may contain quoted or escaped spaces.
    const word = /(?:"[^"]*"|'[^']*'|\\.|[^\s"'\\])+(?=\s*$)/s.exec(historyLine)?.[0] ?? "";
    state.argument = { back: stepsBack, length: [...word].length };
    return line.replace(isAgain ? -argument.length : 0, word);
  }

  private async complete({ line, keys, lastKey }: LineEditState): Promise<string> {
    const ui: CompletionUi = {
      columns: this.stream.terminal.columns,
      isRepeatedTab: lastKey === "tab",
      confirm: async (question) => {
        await this.show(`\n${question}`);
        for (let key = await keys.next(); key; key = await keys.next()) {
          if (/^(?:[yY ]|tab)$/.test(key.name)) return true;
          if (/^(?:[nN]|backspace|\^[CG])$/.test(key.name)) return false;
        }
        return false;
      },
      interruptible: (promise) => keys.waitUnlessInterrupted(promise),
    };
    return (await this.options.complete?.(line, ui)) ?? "";
  }

  /**
   * Handles the key after ^X. If it is ^E, opens the line in an external editor. Returns true if the caller should run
   * the edited line.
   */
  private async compose({ line, keys }: LineEditState): Promise<boolean> {
    const key = await keys.next();
    if (key?.name !== "^E" || !this.options.editExternally) return false;
    const { terminal } = this.stream;
    keys.unreadBuffered();
    terminal.raw = false;
    const text = await this.options.editExternally(line.text);
    terminal.raw = true;
    await this.show(`${line.set(text)}\n`);
    return true;
  }

  /** ^R: reverse history search. The key that ends the search is then processed normally. */
  private async searchHistory({ line, keys }: LineEditState): Promise<void> {
    const originalText = line.text;
    let query = "";
    let stepsBack = 0;
    await this.show(line.set(""));
    for (;;) {
      const hit = this.findInHistory(query, stepsBack);
      await this.showSearchPrompt(query, hit);
      const key = await keys.peek();
      if (!key) return;
      if (key.name === "^G") {
        keys.consume(key);
        return this.show(line.set(originalText));
      }

      if (key.name === "^R") stepsBack++;
      else if (key.name === "backspace") query = query.slice(0, -1);
      else if (isCharacterKey(key)) query += key.name;
      else return this.show(line.set(hit ?? originalText));
      keys.consume(key);
    }
  }

  /** Returns the match that is `stepsBack` before the newest one, or the oldest match if there are too few. */
  private findInHistory(query: string, stepsBack: number): string | undefined {
    const hits = query === "" ? [] : this.history.lines.filter((text) => text.includes(query)).reverse();
    return hits[Math.min(stepsBack, hits.length - 1)];
  }

  private showSearchPrompt(query: string, hit: string | undefined): Promise<void> {
    const label = query !== "" && hit === undefined ? "failed reverse-i-search" : "reverse-i-search";
    const text = `(${label})\`${query}': ${hit?.replaceAll("\n", " ") ?? ""}`;
    return this.show(`\r\x1b[J${prefixWithin(text, Math.max(20, this.stream.terminal.columns - 1))}`);
  }

  private async show(text: string): Promise<void> {
    if (text === "") return;
    const { sink } = this.stream;
    await this.process.until(new Promise<boolean>((resolve) => sink?.write(encode(text), resolve)));
  }
}
