/** File descriptors, which child processes can inherit. */

import type { ByteSink } from "../../../containers/contract/index.js";
import type { Opening } from "../../files/files.js";
import type { OpenedFile } from "./locks.js";

export interface ByteSource {
  /**
   * Calls `done` once, possibly synchronously, with the next bytes, or with undefined at EOF. The returned function
   * cancels the read.
   */
  read(done: (bytes: Uint8Array | undefined) => void): () => void;
  /** Pushes bytes back, to be read again. It ignores an empty chunk, because a read never returns one. */
  unread(bytes: Uint8Array): void;
}

/** How a fork or a snapshot can open a descriptor again. */
type DescriptorOrigin =
  | { readonly kind: "pipe"; readonly pipe: { listUnread(): readonly Uint8Array[] } }
  /** The position is undefined while data would be lost, as in a named pipe that is not empty. */
  | { readonly kind: "path"; readonly path: string; readonly flags: Opening; position(): number | undefined };

export interface Descriptor {
  readonly source?: ByteSource;
  readonly sink?: ByteSink;
  /** Set if the descriptor is a terminal. */
  readonly terminal?: Terminal;
  /** The open file behind the descriptor. */
  readonly file?: OpenedFile;
  /** @internal The path of a device, such as `/dev/null`. */
  readonly device?: string;
  /** @internal */
  readonly origin?: DescriptorOrigin;
  /** @internal Whether the sink takes any amount of output, as the container's log does, and a pipe or file does not. */
  readonly isUnlimited?: boolean;
  /** Increments the reference count. The descriptor is closed when the last process releases it. */
  retain(): void;
  release(): void;
}

export interface Terminal {
  readonly columns: number;
  readonly rows: number;
  /** In raw mode, keys reach the program immediately, without line editing or echo. */
  raw: boolean;
  /** Whether typed characters are displayed. This has no effect in raw mode. */
  echo: boolean;
  /** Called on resize, so that a line editor can redraw. */
  redraw: (() => void) | undefined;
  /** The process group that gets the signals of ^C and ^\. */
  foreground: number;
  /** The process groups that a shell is waiting for, which also receive keyboard signals. */
  readonly groups: Set<number>;
  /** Suspends the foreground job on ^Z. If unset, ^Z only sends its signal. */
  stop: (() => void) | undefined;
}

export const noop = (): void => {};

/** A reference count that calls `close` when it drops to zero. */
export function refCounted(close: () => void): Pick<Descriptor, "retain" | "release"> {
  let holders = 0;
  return {
    retain: () => void holders++,
    release() {
      holders--;
      if (holders === 0) close();
    },
  };
}

export const readableDescriptor = (source: ByteSource, close: () => void = noop): Descriptor => ({
  source,
  ...refCounted(close),
});
export const writableDescriptor = (sink: ByteSink, close: () => void = noop): Descriptor => ({
  sink,
  ...refCounted(close),
});

export const logDescriptor = (sink: ByteSink): Descriptor => ({ ...writableDescriptor(sink), isUnlimited: true });

/** A descriptor that is always at EOF and discards writes. */
export const DEV_NULL: Descriptor = {
  source: {
    read(done) {
      done(undefined);
      return noop;
    },
    unread: noop,
  },
  sink: {
    write(_, done) {
      done(true);
      return noop;
    },
  },
  device: "/dev/null",
  isUnlimited: true,
  retain: noop,
  release: noop,
};
