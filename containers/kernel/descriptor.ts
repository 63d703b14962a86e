/** Open streams of processes, which children can inherit. */

import type { OpenedFile } from "./locks.js";

export interface ByteSource {
  /**
   * Calls back once, perhaps at once, with the next bytes, or undefined at the end. The returned function cancels the
   * call.
   */
  take(done: (bytes: Uint8Array | undefined) => void): () => void;
  /** Puts bytes back to the front. */
  untake(bytes: Uint8Array): void;
}

export interface ByteSink {
  /**
   * Calls back once, perhaps at once: true when there is room for more, false when the reader has gone. The returned
   * function cancels the call.
   */
  put(bytes: Uint8Array, done: (isRead: boolean) => void): () => void;
}

export interface Descriptor {
  readonly source?: ByteSource;
  readonly sink?: ByteSink;
  /** Both directions belong to this terminal. */
  readonly terminal?: Terminal;
  /** The file that it reads or writes. */
  readonly file?: OpenedFile;
  /** A process holds its descriptors from start to end. A descriptor that no process holds is closed. */
  hold(): void;
  release(): void;
}

export interface Terminal {
  readonly columns: number;
  readonly rows: number;
  /** The program gets each key at once, and edits lines and echoes them itself. */
  raw: boolean;
  /** Shows what the user types, unless the terminal is raw. */
  echo: boolean;
  /** A line editor draws its line again when the size has changed. */
  redraw: (() => void) | undefined;
  /** The process group that gets the signals of ^C and ^\. */
  foreground: number;
  /** Further groups that get them: the programs that a shell waits for. */
  readonly groups: Set<number>;
  /** ^Z: stops what runs in the foreground. Without it, the key only sends its signal. */
  stop: (() => void) | undefined;
}

const nothing = (): void => {};

/** Counts the holders, and closes after the last one. */
export function held(close: () => void): Pick<Descriptor, "hold" | "release"> {
  let holders = 0;
  return {
    hold: () => void holders++,
    release() {
      if (--holders === 0) close();
    },
  };
}

export const reading = (source: ByteSource, close: () => void = nothing): Descriptor => ({ source, ...held(close) });
export const writing = (sink: ByteSink, close: () => void = nothing): Descriptor => ({ sink, ...held(close) });

/** `/dev/null`. */
export const NULL: Descriptor = {
  source: {
    take(done) {
      done(undefined);
      return nothing;
    },
    untake: nothing,
  },
  sink: {
    put(_, done) {
      done(true);
      return nothing;
    },
  },
  hold: nothing,
  release: nothing,
};
