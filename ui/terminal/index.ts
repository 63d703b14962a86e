/** The terminal of the page. It is loaded only for a lab, because the library is larger than the rest of the page. */
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { Words } from "../words/index.js";
import type { TerminalMessage } from "./protocol.js";

export interface TerminalScreen {
  /** Puts text at the prompt. */
  paste(text: string): void;
  /** Whether a program such as an editor has taken over the screen. */
  isFullScreen(): boolean;
  /** Whether the shell has left its prompt to run a command. Always false for shells that do not tell. */
  isBusy(): boolean;
  focus(): void;
  close(): void;
}

interface ScreenOptions {
  /** Starts a shell. */
  connect(): WebSocket;
  words(): Words;
  /** Called when the user types or pastes. */
  onInput(): void;
}

/**
 * Accepts text that is not typed with a key, for example from an emoji menu. In screen reader mode, the library ignores
 * such text (CoreBrowserTerminal _inputEvent).
 */
function takeText(terminal: Terminal): void {
  let isTyped = false;
  const field = terminal.textarea as HTMLTextAreaElement;
  field.addEventListener("keydown", () => {
    isTyped = true;
  });
  field.addEventListener("keyup", () => {
    isTyped = false;
  });
  field.addEventListener("input", (event) => {
    const { inputType, data } = event as InputEvent;
    if (inputType === "insertText" && data && !isTyped) terminal.input(data);
  });
}

/** Opens a terminal. After its shell has ended, the next key starts another one. */
export function openScreen(place: HTMLElement, { connect, words, onInput }: ScreenOptions): TerminalScreen {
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
  terminal.open(place);
  terminal.textarea?.setAttribute("aria-label", words().terminal);
  // the tab key goes to the shell, so Shift+Tab leaves the terminal for keyboard users
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  takeText(terminal);
  // not onData, which also reports the terminal's own answers to the shell
  for (const type of ["keydown", "input", "paste"]) place.addEventListener(type, onInput, { capture: true });
  const refit = (): void => {
    if (!place.hidden) fit.fit();
  };
  refit();

  let shell: WebSocket | undefined;
  /** Most shells turn on bracketed paste at their prompt, and turn it off while a command runs. */
  let marksPrompt = false;
  /** The input before the shell is connected. */
  let early: TerminalMessage[] = [];
  function say(said: TerminalMessage): void {
    if (shell?.readyState === WebSocket.OPEN) shell.send(JSON.stringify(said));
    else early.push(said);
  }
  const saySize = (): void => say({ columns: terminal.cols, rows: terminal.rows });

  /** Resolves with the first prompt: if text were inserted earlier, the shell would run it at once. */
  function begin(): Promise<void> {
    const socket = connect();
    shell = socket;
    early = [];
    socket.onopen = () => {
      saySize();
      for (const said of early) say(said);
    };
    socket.onclose = () => {
      shell = undefined;
      terminal.write(`\r\n${words().shellEnded}\r\n`);
    };
    return new Promise((resolve) => {
      socket.onmessage = ({ data }: { data: string }) =>
        terminal.write(data, () => {
          marksPrompt ||= terminal.modes.bracketedPasteMode;
          say({ read: data.length });
          resolve();
        });
    });
  }
  let prompt = begin();
  terminal.onData((keys) => {
    if (shell) say({ keys });
    else prompt = begin();
  });
  terminal.onResize(saySize);
  const sizes = new ResizeObserver(refit);
  sizes.observe(place);
  return {
    paste(text) {
      if (!shell) prompt = begin();
      if (text) void prompt.then(() => terminal.paste(text));
      terminal.focus();
      // on a phone, the terminal may be far from the button
      place.scrollIntoView({ block: "nearest" });
    },
    isFullScreen: () => shell !== undefined && terminal.buffer.active.type === "alternate",
    isBusy: () => shell !== undefined && marksPrompt && !terminal.modes.bracketedPasteMode,
    focus: () => terminal.focus(),
    close() {
      sizes.disconnect();
      if (shell) {
        shell.onclose = null;
        shell.onmessage = null;
        shell.close();
      }
      terminal.dispose();
    },
  };
}
