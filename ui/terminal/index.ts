/** The web UI's terminal. It is loaded only for labs, because xterm.js is larger than the rest of the UI. */
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import { MAX_INPUT_BYTES, type TerminalMessage } from "../protocol/terminal.js";
import { type Texts, textsFor } from "../texts/index.js";
import { PromptWatcher } from "./prompt.js";
import { limitRepeats } from "./repeats.js";

export interface TerminalScreen {
  /** Inserts text at the prompt. It replaces previously pasted text, unless the user has typed since then. */
  paste(text: string): void;
  /** Runs commands. Call it only in a new terminal, or if `canRun` allows it. */
  run(commands: string): void;
  /** Whether commands can run now. With `isForAnyShell`, a shell in a pod will do. */
  canRun(isForAnyShell: boolean): boolean;
  /** Whether a program such as an editor has taken over the screen. */
  isFullScreen(): boolean;
  /**
   * Whether the shell has left its prompt to run a command. Always false for shells that do not use bracketed paste.
   */
  isBusy(): boolean;
  focus(): void;
  close(): void;
}

interface ScreenOptions {
  /** Starts a shell. */
  connect(): WebSocket;
  texts(): Texts;
  language(): string;
  /** Called when the user types or pastes. */
  onInput(): void;
}

/**
 * Accepts text that is not typed with a key, for example from an emoji menu. In screen reader mode, xterm.js ignores
 * such text (CoreBrowserTerminal _inputEvent).
 */
function acceptInsertedText(terminal: Terminal): void {
  let isKeyDown = false;
  const textarea = terminal.textarea as HTMLTextAreaElement;
  textarea.addEventListener("keydown", () => {
    isKeyDown = true;
  });
  textarea.addEventListener("keyup", () => {
    isKeyDown = false;
  });
  textarea.addEventListener("input", (event) => {
    const { inputType, data } = event as InputEvent;
    if (inputType === "insertText" && data && !isKeyDown) terminal.input(data);
  });
}

/** How long to wait for a prompt, which may be empty, after other output. */
const EMPTY_PROMPT_MS = 5000;
/** Ctrl-U, which deletes the line at a prompt. */
const DELETE_LINE = "\x15";
/** Leaves the alternate screen, and resets the modes that an editor has set. */
const LEAVE_FULL_SCREEN = "\x1b[?1049l\x1b[!p";

/** Connects a terminal to a shell. After the shell has ended, the next input starts another one. */
class TerminalShellLink {
  /** Undefined once the shell has ended. */
  private socket: WebSocket | undefined;
  /**
   * Whether the shell marks its prompt by enabling bracketed paste. Most shells do, and disable it while a command
   * runs.
   */
  private marksPrompt = false;
  /** Whether the last input came from `paste`, and is therefore still at the prompt. */
  private hasPasted = false;
  /** Input that is buffered until the shell connects. */
  private queued: TerminalMessage[] = [];
  private firstPrompt: Promise<void>;
  private prompt!: PromptWatcher;

  constructor(
    private readonly terminal: Terminal,
    private readonly options: ScreenOptions,
  ) {
    this.firstPrompt = this.startShell();
    terminal.onData((keys) => this.sendKeys(keys));
    terminal.onResize(() => this.sendSize());
  }

  isFullScreen(): boolean {
    return this.socket !== undefined && this.terminal.buffer.active.type === "alternate";
  }

  isBusy(): boolean {
    return this.socket !== undefined && this.marksPrompt && !this.terminal.modes.bracketedPasteMode;
  }

  paste(text: string): void {
    if (!this.socket) this.firstPrompt = this.startShell();
    if (!text) return;
    void this.firstPrompt.then(() => {
      if (this.hasPasted) this.send({ keys: DELETE_LINE });
      this.terminal.paste(text);
      this.hasPasted = true;
    });
  }

  canRun(isForAnyShell: boolean): boolean {
    return !this.socket || (!this.isFullScreen() && this.prompt.isAtPrompt(this.isBusy(), isForAnyShell));
  }

  run(commands: string): void {
    if (!this.socket) this.firstPrompt = this.startShell();
    this.prompt.noteInput("\r");
    void this.firstPrompt.then(() => {
      // Without bracketed paste, the later lines would be typed into whatever the first one starts.
      const needsGroup = commands.includes("\n") && !this.terminal.modes.bracketedPasteMode;
      this.terminal.paste(needsGroup ? `{ ${commands}\n}` : commands);
      this.terminal.input("\r");
    });
  }

  close(): void {
    if (!this.socket) return;
    this.socket.onclose = null;
    this.socket.onmessage = null;
    this.socket.close();
  }

  /**
   * Starts a shell, and resolves when its output ends in the middle of a line, which is taken to be the prompt. Wait
   * for that before pasting, or the pasted text would run immediately.
   */
  private startShell(): Promise<void> {
    const { terminal } = this;
    const { connect, texts } = this.options;
    if (terminal.buffer.active.type === "alternate") terminal.write(LEAVE_FULL_SCREEN);
    const socket = connect();
    this.socket = socket;
    this.queued = [];
    this.prompt = new PromptWatcher(terminal);

    socket.onopen = () => {
      this.sendSize();
      for (const message of this.queued) this.send(message);
    };
    socket.onclose = () => {
      this.socket = undefined;
      terminal.write(`\r\n${texts().shellEnded}\r\n`);
    };
    return new Promise((resolve) => {
      socket.addEventListener("message", () => setTimeout(resolve, EMPTY_PROMPT_MS), { once: true });
      socket.onmessage = ({ data }: { data: string | Blob }) => {
        if (typeof data !== "string") return this.showRefusal();
        terminal.write(data, () => {
          this.marksPrompt ||= terminal.modes.bracketedPasteMode;
          // Tell the server how much output has been displayed.
          this.send({ read: data.length });
          this.prompt.noteOutput();
          if (terminal.buffer.active.cursorX > 0) resolve();
        });
      };
    });
  }

  private sendKeys(keys: string): void {
    this.hasPasted = false;
    if (!this.socket) {
      this.firstPrompt = this.startShell();
      // Forward only printable input, because a control key such as Ctrl-D would exit the new shell.
      if (keys < " ") return;
    }
    this.prompt.noteInput(keys);
    if (new Blob([keys]).size > MAX_INPUT_BYTES) this.showRefusal();
    else this.send({ keys });
  }

  private showRefusal(): void {
    this.terminal.write(`\r\n${textsFor(this.options.language()).inputRefused}\r\n`);
  }

  private sendSize(): void {
    this.send({ columns: this.terminal.cols, rows: this.terminal.rows });
  }

  private send(message: TerminalMessage): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
    else this.queued.push(message);
  }
}

const TERMINAL_OPTIONS = {
  // The theme is always dark, because programs choose their colours for a dark terminal.
  theme: { background: "#111418", foreground: "#e6e9ed" },
  minimumContrastRatio: 4.5,
  fontFamily: "ui-monospace, monospace",
  fontSize: 13,
  screenReaderMode: true,
  // Most Mac keyboards need Option to type characters such as | and {.
  macOptionIsMeta: false,
};

/** `keyCode` names these keys also in layouts without Latin letters. */
const C_KEY_CODE = 67;
const V_KEY_CODE = 86;

const isWindows = (): boolean => navigator.platform.startsWith("Win");

/** Whether the browser handles a key, instead of the shell. */
function isBrowserKey({ key, keyCode, shiftKey, ctrlKey, altKey }: KeyboardEvent, hasSelection: boolean): boolean {
  // Tab goes to the shell, so let Shift+Tab move the focus out of the terminal.
  if (key === "Tab") return shiftKey;
  // As in Windows Terminal, Ctrl-C copies a selection, and the next Ctrl-C interrupts.
  if (keyCode === C_KEY_CODE) return ctrlKey && !altKey && hasSelection && isWindows();
  // Ctrl-V pastes, except on a Mac, which has Cmd-V for that.
  return keyCode === V_KEY_CODE && ctrlKey && !altKey && !navigator.platform.startsWith("Mac");
}

/** Opens a terminal in `element`, and starts a shell in it. */
export function openTerminalScreen(element: HTMLElement, options: ScreenOptions): TerminalScreen {
  const { texts, onInput } = options;
  const terminal = new Terminal(TERMINAL_OPTIONS);
  limitRepeats(terminal);
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.textarea?.setAttribute("aria-label", texts().terminal);

  terminal.attachCustomKeyEventHandler((event) => !isBrowserKey(event, terminal.hasSelection()));
  element.addEventListener("copy", () => isWindows() && terminal.clearSelection());
  acceptInsertedText(terminal);
  // Detect user input through DOM events. xterm's `onData` is unsuitable, because it also fires for the terminal's
  // automatic replies to the shell.
  for (const type of ["keydown", "input", "paste"]) element.addEventListener(type, onInput, { capture: true });

  const refit = (): void => {
    if (element.clientWidth > 0) fit.fit();
  };
  refit();
  const shell = new TerminalShellLink(terminal, options);

  // Ask for confirmation before closing the page while an editor is open. Ctrl-W means search in nano, but closes the
  // browser tab.
  const protectEditor = (event: Event): void => {
    if (shell.isFullScreen()) event.preventDefault();
  };
  addEventListener("beforeunload", protectEditor);
  const resizeObserver = new ResizeObserver(refit);
  resizeObserver.observe(element);

  const enter = (action: "paste" | "run") => (text: string) => {
    shell[action](text);
    terminal.focus();
    // On a phone, the terminal may be off screen when the user taps a button that pastes into it.
    element.scrollIntoView({ block: "nearest" });
  };
  return {
    paste: enter("paste"),
    run: enter("run"),
    canRun: (isForAnyShell) => shell.canRun(isForAnyShell),
    isFullScreen: () => shell.isFullScreen(),
    isBusy: () => shell.isBusy(),
    focus: () => terminal.focus(),
    close() {
      resizeObserver.disconnect();
      removeEventListener("beforeunload", protectEditor);
      shell.close();
      terminal.dispose();
    },
  };
}
