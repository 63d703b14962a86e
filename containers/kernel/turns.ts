import { isMatchPauseDue, takeMatchPauseMs } from "../../api/regexp/limit.js";

/** How long programs may block the event loop, in real milliseconds. */
const SLICE_MS = 8;
/** After this many consecutive slices, other work gets an equal share of the time. */
const MAX_CONSECUTIVE_SLICES = 25;
/** An event loop iteration shorter than this is considered idle. */
const IDLE_TURN_MS = 0.2;

/** Calls `done` once the event loop is idle, or after other work has had one time slice. */
function afterOtherWork(done: () => void, waitStart = performance.now(), iterationStart = waitStart): void {
  setImmediate(() => {
    const now = performance.now();
    const isIdle = now - iterationStart < IDLE_TURN_MS;
    if (isIdle || now - waitStart >= SLICE_MS) done();
    else afterOtherWork(done, waitStart, now);
  });
}

/**
 * Time slicing for all containers of a cluster. Programs share the cluster's thread, so a long-running one must yield.
 */
export class TimeSlicer {
  private sliceStart = 0;
  private consecutiveSlices = 0;
  private pause: Promise<void> | undefined;
  /** The turn of the last program that waits after a slow match. */
  private lastInQueue: Promise<void> | undefined;

  /** Returns a promise to await if the time slice is used up, and otherwise undefined. */
  yieldIfDue(): Promise<void> | undefined {
    if (isMatchPauseDue()) return this.joinQueue();
    if (this.pause) return this.pause;
    const now = performance.now();
    const elapsed = now - this.sliceStart;
    if (elapsed < SLICE_MS) return undefined;
    if (this.lastInQueue) return this.joinQueue();

    const followsPreviousSlice = elapsed < 3 * SLICE_MS;
    this.consecutiveSlices = followsPreviousSlice ? this.consecutiveSlices + 1 : 0;
    this.pause = new Promise((resolve) => {
      const resume = (): void => {
        this.pause = undefined;
        this.sliceStart = performance.now();
        resolve();
      };
      if (this.consecutiveSlices > MAX_CONSECUTIVE_SLICES) afterOtherWork(resume);
      else setImmediate(resume);
    });
    return this.pause;
  }

  /**
   * A match cannot yield, and may take many slices. So programs then resume one at a time, and other work gets as much
   * time as the match took, because a client's request needs several turns of the event loop.
   */
  private joinQueue(): Promise<void> {
    const waitAfter = async (previous: Promise<void> | undefined): Promise<void> => {
      await previous;
      await new Promise((resolve) => setImmediate(resolve));
      const pauseMs = takeMatchPauseMs();
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      if (this.lastInQueue === turn) this.lastInQueue = undefined;
      this.sliceStart = performance.now();
    };
    const turn = waitAfter(this.lastInQueue);
    this.lastInQueue = turn;
    return turn;
  }
}
