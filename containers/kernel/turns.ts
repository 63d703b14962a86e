/** How long programs may block this process, in milliseconds of real time. */
const SLICE = 8;
/** After this many slices in a row, other work gets as much time, if it needs it. */
const PATIENCE = 25;
/** A turn of the event loop without other work takes less than this, in milliseconds. */
const QUIET = 0.2;

/** Calls back after a turn without other work, or after one slice for it. */
function afterOthers(done: () => void, since = performance.now(), last = since): void {
  setImmediate(() => {
    const now = performance.now();
    if (now - last < QUIET || now - since >= SLICE) done();
    else afterOthers(done, since, now);
  });
}

/**
 * Programs share one thread with the whole cluster, so a program that works for long must let other work run. All
 * containers of a cluster share one object.
 */
export class ProgramTurns {
  private from = 0;
  private streak = 0;
  private pause: Promise<void> | undefined;

  /** Undefined while the program has time left. */
  next(): Promise<void> | undefined {
    if (this.pause) return this.pause;
    const now = performance.now();
    const past = now - this.from;
    if (past < SLICE) return undefined;
    this.streak = past < 3 * SLICE ? this.streak + 1 : 0;
    this.pause = new Promise((resolve) => {
      const over = (): void => {
        this.pause = undefined;
        this.from = performance.now();
        resolve();
      };
      if (this.streak > PATIENCE) afterOthers(over);
      else setImmediate(over);
    });
    return this.pause;
  }
}
