/** Reads keys from a raw terminal. */

import type { Process } from "../../kernel/program.js";
import type { ByteSource } from "../../kernel/streams/descriptor.js";
import { readNextChunk } from "../io/streams.js";
import { parseKey } from "./keys.js";

const CTRL_C = 3;
/** Further keys stay in the terminal, which then blocks the client. */
const MAX_TYPED_AHEAD_BYTES = 4096;

export class KeyReader {
  /** Input that has been read from the terminal but not yet consumed. */
  private buffered: Uint8Array = new Uint8Array();

  constructor(
    private readonly process: Process,
    private readonly source: ByteSource,
    /** Whether ESC followed by a key is read as Alt with that key. */
    private readonly hasAlt = true,
  ) {}

  /** The next key, if it has been typed already. */
  get bufferedKey(): ReturnType<typeof parseKey> {
    return this.buffered.length > 0 ? parseKey(this.buffered, this.hasAlt) : undefined;
  }

  /** Waits for the next key without consuming it. Resolves to undefined at EOF. */
  async peek(): Promise<ReturnType<typeof parseKey>> {
    for (;;) {
      const key = this.bufferedKey;
      if (key) return key;
      const bytes = await readNextChunk(this.process, this.source);
      if (!bytes) return undefined;
      this.buffered = this.buffered.length > 0 ? Buffer.concat([this.buffered, bytes]) : bytes;
    }
  }

  consume({ length }: { readonly length: number }): void {
    this.buffered = this.buffered.subarray(length);
  }

  async next(): Promise<ReturnType<typeof parseKey>> {
    const key = await this.peek();
    if (key) this.consume(key);
    return key;
  }

  /** Pushes unread input back for the next program. */
  unreadBuffered(): void {
    this.source.unread(this.buffered);
    this.buffered = new Uint8Array();
  }

  /**
   * Waits for `promise` while watching the keyboard. Resolves to undefined if the user types ^C or the input ends. Keys
   * typed meanwhile are buffered for later, but ^C discards the keys before it.
   */
  async waitUnlessInterrupted<T>(promise: Promise<T>): Promise<T | undefined> {
    const cancels: (() => void)[] = [];
    const interrupted = new Promise<undefined>((resolve) => {
      const onInput = (bytes: Uint8Array | undefined): void => {
        if (!bytes) {
          resolve(undefined);
        } else if (bytes.includes(CTRL_C)) {
          this.buffered = bytes.subarray(bytes.indexOf(CTRL_C) + 1);
          resolve(undefined);
        } else {
          this.buffered = Buffer.concat([this.buffered, bytes]);
          if (this.buffered.length < MAX_TYPED_AHEAD_BYTES) cancels.push(this.source.read(onInput));
        }
      };
      cancels.push(this.source.read(onInput));
    });
    // After ^C nothing awaits `promise`, so keep a late rejection from being reported as unhandled.
    promise.catch(() => {});
    try {
      return await this.process.until(Promise.race([promise, interrupted]));
    } finally {
      for (const cancel of cancels) cancel();
    }
  }
}
