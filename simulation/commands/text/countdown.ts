import { NEWLINE } from "../../lib/io/streams.js";

/** Counts down a number of bytes or lines across the chunks of an input. */
export class InputCountdown {
  constructor(
    public remaining: number,
    private readonly inBytes: boolean,
  ) {}

  /** Consumes the chunk from `from` until the count reaches zero or the chunk ends. Returns the index reached. */
  consume(chunk: Uint8Array, from = 0): number {
    if (this.inBytes) {
      const end = Math.min(chunk.length, from + this.remaining);
      this.remaining -= end - from;
      return end;
    }

    let end = from;
    while (this.remaining > 0 && end < chunk.length) {
      const newlineIndex = chunk.indexOf(NEWLINE, end);
      if (newlineIndex < 0) return chunk.length;
      this.remaining--;
      end = newlineIndex + 1;
    }
    return end;
  }
}
