/** Connects the page's terminal to a shell. A local shell has the permissions of the user who started mockube. */
import type { IPty } from "@lydell/node-pty";
import type { WebSocket } from "ws";
import { loadPty } from "../../host/processes/pty.js";
import { describeError } from "../../host/user-error.js";
import { discardPtyInput, InputQueue, type OfferInput, offerToPty } from "../../runtimes/common/terminal-input.js";
import { MAX_INPUT_BYTES, type TerminalMessage, type TerminalProblem } from "../protocol/terminal.js";

/** Learns what a terminal shows. It is not told which keys are typed. */
export interface TerminalObserver {
  onOutput(text: string): void;
  onInput(): void;
  onResize(columns: number, rows: number): void;
}

/** Connects a browser's WebSocket to a new shell. */
export type TerminalSocketHandler = (socket: WebSocket, observer?: TerminalObserver) => void;

/**
 * The shell's output is paused when the browser has not yet acknowledged this many characters. Limiting the backlog
 * lets Ctrl-C take effect quickly in a slow browser.
 */
const MAX_UNACKNOWLEDGED = 128 * 1024;
/** Less input than this cannot fill a terminal. macOS has the smallest buffer (TTYHOG). */
const SMALLEST_INPUT_BUFFER = 1000;
/** Limits the columns and rows, because programs allocate their screens. */
const MAX_SIZE = 1000;
/** How long a shell may take to exit after its hang-up signal. */
const HANG_UP_MS = 2000;
const CTRL_C = "\x03";
const END_OF_PASTE = "\x1b[201~";

/** A shell with a terminal. */
export interface TerminalShell {
  onData(listener: (text: string) => void): unknown;
  onExit(done: () => void): unknown;
  offer: OfferInput;
  /** Discards the input that the terminal has taken, but no program has read. */
  discardInput?(): void;
  resize(columns: number, rows: number): void;
  /** Pauses the shell's output. */
  pause(): void;
  resume(): void;
  /** Ends the shell, as closing its terminal would. */
  kill(): void;
}

/** Returns a function that queues keys for a shell, and returns false if too much is waiting already. */
function createKeyboard(shell: TerminalShell, input: InputQueue): (keys: string) => boolean {
  let sinceInterrupt = 0;
  return (keys) => {
    // Ctrl-C overtakes a long paste that no program reads.
    if (keys === CTRL_C && sinceInterrupt > SMALLEST_INPUT_BUFFER) {
      const isInPaste = input.clear().includes(END_OF_PASTE);
      shell.discardInput?.();
      if (isInPaste) input.push(Buffer.from(END_OF_PASTE));
    }
    const bytes = Buffer.from(keys);
    if (input.length + bytes.length > MAX_INPUT_BYTES) return false;
    sinceInterrupt = keys === CTRL_C ? 0 : sinceInterrupt + bytes.length;
    input.push(bytes);
    return true;
  };
}

/** Relays input and output between a browser's WebSocket and a shell, until either of them closes. */
export function attachShell(socket: WebSocket, shell: TerminalShell, observer?: TerminalObserver): void {
  const input = new InputQueue(shell.offer);
  const type = createKeyboard(shell, input);
  let unacknowledged = 0;
  // The socket's buffer counts too, because a client can acknowledge what it has not read.
  const isBehind = (): boolean => unacknowledged > MAX_UNACKNOWLEDGED || socket.bufferedAmount > MAX_UNACKNOWLEDGED;
  const regulate = (): void => (isBehind() ? shell.pause() : shell.resume());
  shell.onData((text) => {
    socket.send(text, regulate);
    observer?.onOutput(text);
    unacknowledged += text.length;
    if (isBehind()) shell.pause();
  });
  shell.onExit(() => socket.close());
  const handle = (message: TerminalMessage): void => {
    if ("keys" in message) {
      if (typeof message.keys !== "string") throw new TypeError("invalid keys");
      observer?.onInput();
      if (!type(message.keys) && socket.bufferedAmount <= MAX_UNACKNOWLEDGED) socket.send(new Uint8Array());
    } else if ("read" in message) {
      unacknowledged -= message.read;
      regulate();
    } else {
      const [columns, rows] = [message.columns, message.rows].map((size) => Math.min(Math.floor(size), MAX_SIZE));
      if (!(columns > 0 && rows > 0)) throw new RangeError("invalid size");
      shell.resize(columns, rows);
      observer?.onResize(columns, rows);
    }
  };
  socket.on("message", (message) => {
    try {
      handle(JSON.parse(String(message)) as TerminalMessage);
    } catch {
      // Either the message is invalid, or the shell has just ended.
      socket.close();
    }
  });
  // Disconnecting ends the shell, like closing a terminal window.
  socket.on("close", () => {
    input.clear();
    shell.kill();
  });
}

/** Shows why a terminal has no shell, and closes it. */
export function refuseTerminal(socket: WebSocket, error: unknown): void {
  socket.send(`The terminal could not start: ${describeError(error)}\r\n`);
  socket.close();
}

function localShell(pty: IPty): TerminalShell {
  let hasExited = false;
  pty.onExit(() => {
    hasExited = true;
  });
  return {
    onData: pty.onData,
    onExit: pty.onExit,
    offer: (bytes) => offerToPty(pty, bytes),
    discardInput: () => discardPtyInput(pty),
    resize: (columns, rows) => pty.resize(columns, rows),
    pause: () => pty.pause(),
    resume: () => pty.resume(),
    kill() {
      if (hasExited) return;
      pty.kill("SIGHUP");
      // Node does not exit while the shell lives, and a shell can ignore the signal.
      const timer = setTimeout(() => pty.kill("SIGKILL"), HANG_UP_MS);
      pty.onExit(() => clearTimeout(timer));
    },
  };
}

export interface ShellInvocation {
  /** The shell's command and arguments. */
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Returns a handler that opens a local shell for each WebSocket, or the reason why this machine has no
 * terminals. The shells end when the signal is aborted.
 */
export async function createTerminalHandler(
  { argv: [command = "", ...args], env }: ShellInvocation,
  folder: string,
  signal?: AbortSignal,
): Promise<TerminalSocketHandler | TerminalProblem> {
  const library = await loadPty();
  if (typeof library === "string") return library;
  // node-pty would pass an undefined value as the text "undefined".
  const variables = Object.entries({ ...env, MOCKUBE_PAGE_TERMINAL: "1" }).filter(([, value]) => value !== undefined);
  const options = { name: "xterm-256color", cwd: folder, env: Object.fromEntries(variables) };
  const sockets = new Set<WebSocket>();
  signal?.addEventListener("abort", () => {
    for (const socket of sockets) socket.terminate();
  });
  return (socket) => {
    if (signal?.aborted) return socket.terminate();
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    attachShell(socket, localShell(library.spawn(command, args, options)));
  };
}
