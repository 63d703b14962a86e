/** Passes input to a terminal as fast as the terminal takes it, and never blocks the event loop. */
import { closeSync, constants, openSync, readSync, writeSync } from "node:fs";
import type { IPty } from "../../host/processes/pty.js";

/** Gives a terminal as many of the bytes as it has room for. Returns their number. */
export type OfferInput = (bytes: Uint8Array) => number;

/** How soon a full terminal is tried again. Node cannot wait for a pseudoterminal to become writable. */
const RETRY_MS = 10;

export class InputQueue {
  private bytes = Buffer.alloc(0);
  private isScheduled = false;
  private waiters: (() => void)[] = [];

  constructor(private readonly offer: OfferInput) {}

  get length(): number {
    return this.bytes.length;
  }

  push(bytes: Uint8Array): void {
    this.bytes = Buffer.concat([this.bytes, bytes]);
    if (!this.isScheduled) this.flush();
  }

  /** Removes the waiting input, and returns it. */
  clear(): Buffer {
    const { bytes } = this;
    this.bytes = Buffer.alloc(0);
    return bytes;
  }

  drained(): Promise<void> {
    return new Promise((resolve) => (this.length === 0 ? resolve() : this.waiters.push(resolve)));
  }

  private flush(): void {
    const taken = this.length > 0 ? this.offer(this.bytes) : 0;
    this.bytes = this.bytes.subarray(taken);
    this.isScheduled = this.length > 0;
    if (!this.isScheduled) for (const resolve of this.waiters.splice(0)) resolve();
    else if (taken > 0) setImmediate(() => this.flush());
    else setTimeout(() => this.flush(), RETRY_MS);
  }
}

/** What node-pty's UnixTerminal has, although its types leave it out. */
type UnixPty = IPty & { readonly fd: number; readonly ptsName: string; readonly _socket: { destroyed: boolean } };

/** node-pty closes the descriptor before it reports the exit. Its number may then already belong to another file. */
export const isPtyOpen = (pty: IPty): boolean => !(pty as UnixPty)._socket.destroyed;

/**
 * Writes to a pseudoterminal's non-blocking descriptor. node-pty's own `write` retries without a pause while the
 * terminal is full, reports no progress, and cannot discard what is waiting.
 */
export function offerToPty(pty: IPty, bytes: Uint8Array): number {
  if (!isPtyOpen(pty)) return bytes.length;
  try {
    return writeSync((pty as UnixPty).fd, bytes);
  } catch (error) {
    // Any other error means that the terminal is closing.
    return (error as NodeJS.ErrnoException).code === "EAGAIN" ? 0 : bytes.length;
  }
}

/**
 * Empties a pseudoterminal's input buffer, like tcflush(3). While that buffer is full, the kernel does not notice
 * Ctrl-C.
 */
export function discardPtyInput(pty: IPty): void {
  if (!isPtyOpen(pty)) return;
  const { ptsName } = pty as UnixPty;
  let fd: number | undefined;
  try {
    fd = openSync(ptsName, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    const buffer = Buffer.alloc(4096);
    while (readSync(fd, buffer) > 0);
  } catch {
    // EAGAIN: the buffer is empty.
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
