/**
 * Lets code in this process give a terminal to the exec and attach sessions of a connection that it relays. kubectl asks
 * for a terminal only if its own stdin is one, and in a lab on Windows its stdin is a pipe.
 */
import type { Socket } from "node:net";
import type { TerminalSize } from "../transport/streaming-runtime.js";

export interface LentTerminal {
  /** Called when a session starts to use the terminal. It must report the current size, and then each change. */
  acquire(onResize: (size: TerminalSize) => void): void;
  release(): void;
}

/** The keys identify open TCP connections, so clusters cannot share an entry. */
const terminals = new Map<string, LentTerminal>();

/** Lends the terminal until `client`, which has connected to an API server of this process, closes. */
export function lendTerminal(client: Socket, terminal: LentTerminal): void {
  const key = [client.localAddress, client.localPort, client.remotePort].join();
  terminals.set(key, terminal);
  client.once("close", () => terminals.delete(key));
}

/** Takes the server's end of a connection. */
export const findLentTerminal = ({ remoteAddress, remotePort, localPort }: Socket): LentTerminal | undefined =>
  terminals.get([remoteAddress, remotePort, localPort].join());
