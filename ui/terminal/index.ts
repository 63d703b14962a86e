/** The web UI's terminal. It is loaded only for labs, because xterm.js is larger than the rest of the UI. */
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { Texts } from "../texts/index.js";
import type { TerminalMessage } from "./protocol.js";

export interface TerminalScreen {
  /** Inserts text at the prompt. It replaces previously pasted text, unless the user has typed since then. */
  paste(text: string): void;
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

/** Ctrl-U, which deletes the line at a prompt. */
const DELETE_LINE = "\x15";
/** Leaves the alternate screen, and resets the modes that an editor has set. */
const LEAVE_FULL_SCREEN = "\x1b[?1049l\x1b[!p";

/** Opens a terminal. After its shell has ended, the next key starts another one. */
export function openScreen(element: HTMLElement, { connect, texts, onInput }: ScreenOptions): TerminalScreen {
  const terminal = new Terminal({
    // always dark, because programs choose their colours for a dark terminal
    theme: { background: "#111418", foreground: "#e6e9ed" },
    minimumContrastRatio: 4.5,
    fontFamily: "ui-monospace, monospace",
    fontSize: 13,
    screenReaderMode: true,
    macOptionIsMeta: true,
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.textarea?.setAttribute("aria-label", texts().terminal);
  // Tab goes to the shell, so let Shift+Tab move the focus out of the terminal.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  acceptInsertedText(terminal);
  // Detect user input through DOM events. xterm's `onData` is unsuitable, because it also fires for the terminal's
  // automatic replies to the shell.
  for (const type of ["keydown", "input", "paste"]) element.addEventListener(type, onInput, { capture: true });
  const refit = (): void => {
    if (!element.hidden) fit.fit();
  };
  refit();

  let shellSocket: WebSocket | undefined;
  /**
   * Whether the shell marks its prompt by enabling bracketed paste. Most shells do, and disable it while a command
   * runs.
   */
  let marksPrompt = false;
  /** Whether the last input came from `paste`, and is therefore still at the prompt. */
  let hasPasted = false;
  /** Input that is buffered until the shell connects. */
  let queued: TerminalMessage[] = [];
  function send(message: TerminalMessage): void {
    if (shellSocket?.readyState === WebSocket.OPEN) shellSocket.send(JSON.stringify(message));
    else queued.push(message);
  }
  const sendSize = (): void => send({ columns: terminal.cols, rows: terminal.rows });

  /**
   * Starts a shell, and resolves when its first output is displayed, which is taken to be the prompt. Wait for that
   * before pasting, or the pasted text would run immediately.
   */
  function startShell(): Promise<void> {
    if (terminal.buffer.active.type === "alternate") terminal.write(LEAVE_FULL_SCREEN);
    const socket = connect();
    shellSocket = socket;
    queued = [];
    socket.onopen = () => {
      sendSize();
      for (const message of queued) send(message);
    };
    socket.onclose = () => {
      shellSocket = undefined;
      terminal.write(`\r\n${texts().shellEnded}\r\n`);
    };
    return new Promise((resolve) => {
      socket.onmessage = ({ data }: { data: string }) =>
        terminal.write(data, () => {
          marksPrompt ||= terminal.modes.bracketedPasteMode;
          send({ read: data.length });
          resolve();
        });
    });
  }
  let firstPrompt = startShell();
  terminal.onData((keys) => {
    hasPasted = false;
    if (shellSocket) return send({ keys });
    firstPrompt = startShell();
    // Forward only printable input, because a control key such as Ctrl-D would exit the new shell.
    if (keys >= " ") send({ keys });
  });
  function insert(text: string): void {
    if (hasPasted) send({ keys: DELETE_LINE });
    terminal.paste(text);
    hasPasted = true;
  }
  const isFullScreen = (): boolean => shellSocket !== undefined && terminal.buffer.active.type === "alternate";
  // Ask for confirmation before closing the page while an editor is open. Ctrl-W means search in nano, but closes the
  // browser tab.
  const protectEditor = (event: Event): void => {
    if (isFullScreen()) event.preventDefault();
  };
  addEventListener("beforeunload", protectEditor);
  terminal.onResize(sendSize);
  const resizeObserver = new ResizeObserver(refit);
  resizeObserver.observe(element);
  return {
    paste(text) {
      if (!shellSocket) firstPrompt = startShell();
      if (text) void firstPrompt.then(() => insert(text));
      terminal.focus();
      // On a phone, the terminal may be off screen when the user taps a button that pastes into it.
      element.scrollIntoView({ block: "nearest" });
    },
    isFullScreen,
    isBusy: () => shellSocket !== undefined && marksPrompt && !terminal.modes.bracketedPasteMode,
    focus: () => terminal.focus(),
    close() {
      resizeObserver.disconnect();
      removeEventListener("beforeunload", protectEditor);
      if (shellSocket) {
        shellSocket.onclose = null;
        shellSocket.onmessage = null;
        shellSocket.close();
      }
      terminal.dispose();
    },
  };
}
