/** Connects the page's terminal to a shell. A local shell has the permissions of the user who started mockube. */
import type { WebSocket } from "ws";
import type { TerminalMessage } from "../terminal/protocol.js";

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

/** A shell with a terminal. */
export interface TerminalShell {
  onData(listener: (text: string) => void): unknown;
  onExit(done: () => void): unknown;
  write(keys: string): void;
  resize(columns: number, rows: number): void;
  /** Pauses the shell's output. */
  pause(): void;
  resume(): void;
  /** Ends the shell, as closing its terminal would. */
  kill(): void;
}

/** Relays input and output between a browser's WebSocket and a shell, until either of them closes. */
export function attachShell(socket: WebSocket, shell: TerminalShell, observer?: TerminalObserver): void {
  let unacknowledged = 0;
  shell.onData((text) => {
    socket.send(text);
    observer?.onOutput(text);
    unacknowledged += text.length;
    if (unacknowledged > MAX_UNACKNOWLEDGED) shell.pause();
  });
  shell.onExit(() => socket.close());
  const handle = (message: TerminalMessage): void => {
    if ("keys" in message) {
      observer?.onInput();
      shell.write(message.keys);
    } else if ("read" in message) {
      unacknowledged -= message.read;
      if (unacknowledged <= MAX_UNACKNOWLEDGED) shell.resume();
    } else {
      shell.resize(message.columns, message.rows);
      observer?.onResize(message.columns, message.rows);
    }
  };
  socket.on("error", () => {});
  socket.on("message", (message) => {
    try {
      handle(JSON.parse(String(message)) as TerminalMessage);
    } catch {
      // Either the message is invalid, or the shell has just ended.
      socket.close();
    }
  });
  // Disconnecting ends the shell, like closing a terminal window.
  socket.on("close", () => shell.kill());
}

export interface ShellInvocation {
  /** The shell's command and arguments. */
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Returns a handler that opens a local shell for each WebSocket, or undefined if node-pty does not support this
 * platform. The shells end when the signal is aborted.
 */
export async function createTerminalHandler(
  { argv: [command = "", ...args], env }: ShellInvocation,
  folder: string,
  signal?: AbortSignal,
): Promise<TerminalSocketHandler | undefined> {
  const library = await import("@lydell/node-pty").catch(() => undefined);
  if (!library) return undefined;
  const sockets = new Set<WebSocket>();
  signal?.addEventListener("abort", () => {
    for (const socket of sockets) socket.terminate();
  });
  return (socket) => {
    if (signal?.aborted) return socket.terminate();
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    attachShell(socket, library.spawn(command, args, { name: "xterm-256color", cwd: folder, env }));
  };
}
