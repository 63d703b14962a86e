import type { StreamClock } from "../transport/stream-clock.js";
import type { TerminalSize } from "../transport/streaming-runtime.js";

/** How long to wait for the initial terminal size, which clients send right after connecting. */
const INITIAL_SIZE_TIMEOUT_MS = 100;
const DEFAULT_SIZE: TerminalSize = { columns: 80, rows: 24 };

/** Forwards a client's terminal sizes to its session, and buffers those that arrive before the session exists. */
export class TerminalSizes {
  /** The first size, or the default when the client sends none. */
  readonly firstSize: Promise<TerminalSize>;
  private readonly pendingSizes: TerminalSize[] = [];
  private session: { resize(size: TerminalSize): void } | undefined;
  private resolveFirst: (size: TerminalSize) => void = () => {};

  constructor(clock: StreamClock) {
    this.firstSize = new Promise((resolve) => {
      const timer = clock.setTimeout(() => resolve(DEFAULT_SIZE), INITIAL_SIZE_TIMEOUT_MS);
      this.resolveFirst = (size) => {
        clock.clearTimeout(timer);
        resolve(size);
      };
    });
  }

  readonly onResize = (size: TerminalSize): void => {
    this.resolveFirst(size);
    if (this.session) this.session.resize(size);
    else {
      // Keep the last two sizes, because clients force a redraw by sending a wrong size followed by the real one.
      this.pendingSizes.push(size);
      if (this.pendingSizes.length > 2) this.pendingSizes.shift();
    }
  };

  attach(session: { resize(size: TerminalSize): void }): void {
    this.session = session;
    for (const size of this.pendingSizes.splice(0)) session.resize(size);
  }
}
