/** The terminal of the page. It is loaded only for a lab, because the library is larger than the rest of the page. */
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { TerminalMessage } from "./protocol.js";

export interface TerminalScreen {
  /** Puts text at the prompt. */
  type(text: string): void;
  close(): void;
}

interface Spoken {
  readonly label: string;
  readonly ended: string;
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

/** Opens a terminal. `connect` starts a shell. After it has ended, the next key starts another one. */
export function openScreen(place: HTMLElement, connect: () => WebSocket, { label, ended }: Spoken): TerminalScreen {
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
  terminal.textarea?.setAttribute("aria-label", label);
  // the tab key goes to the shell, so Shift+Tab leaves the terminal for keyboard users
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  takeText(terminal);

  let shell: WebSocket | undefined;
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
      terminal.write(`\r\n${ended}\r\n`);
    };
    return new Promise((resolve) => {
      socket.onmessage = ({ data }: { data: string }) =>
        terminal.write(data, () => {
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
  const sizes = new ResizeObserver(() => fit.fit());
  sizes.observe(place);
  return {
    type(text) {
      if (!shell) prompt = begin();
      void prompt.then(() => terminal.paste(text));
      terminal.focus();
    },
    close() {
      sizes.disconnect();
      shell?.close();
      terminal.dispose();
    },
  };
}
