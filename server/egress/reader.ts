import type { Duplex } from "node:stream";

/** Reads exactly the proxy's response, leaving later bytes for the tunnelled connection. */
export class ProxyResponseReader {
  #wake: () => void = () => {};
  #error: Error | undefined;
  readonly #timer: NodeJS.Timeout;
  readonly #onReadable = (): void => this.#wake();
  /**
   * Records why the connection ended, and wakes the pending read. The `close` event passes a boolean instead of an
   * error.
   */
  readonly #end = (error?: Error | boolean): void => {
    this.#error ??= error instanceof Error ? error : new Error("EOF");
    this.#wake();
  };

  constructor(
    private readonly socket: Duplex,
    timeoutMs: number,
  ) {
    socket.on("readable", this.#onReadable).on("error", this.#end).on("end", this.#end).on("close", this.#end);
    this.#timer = setTimeout(() => this.#end(new Error("context deadline exceeded")), timeoutMs);
  }

  /** Reads this many bytes. */
  async readBytes(count: number): Promise<Buffer> {
    for (;;) {
      const bytes = this.socket.read(count) as Buffer | null;
      if (bytes?.length === count) return bytes;
      if (this.#error) throw this.#error;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Reads text up to and including `end`. Throws when it is longer than `maxBytes`. */
  async readUntil(end: string, maxBytes: number): Promise<string> {
    for (let text = ""; text.length < maxBytes;) {
      text += (await this.readBytes(1)).toString("latin1");
      if (text.endsWith(end)) return text;
    }
    throw new Error(`the proxy's answer has more than ${maxBytes} bytes`);
  }

  /** Stops reading, so that other code can use the connection. */
  release(): void {
    clearTimeout(this.#timer);
    this.socket.off("readable", this.#onReadable).off("error", this.#end).off("end", this.#end).off("close", this.#end);
  }
}
