import { PendingDecision } from "../../objects/pending.js";

/** A watcher with more data than this waiting for conversion is disconnected, and must list again. */
const MAX_BUFFERED_BYTES = 16 * 1024 * 1024;
/** The backoff for retrying a failed conversion. */
const INITIAL_BACKOFF_MS = 200;
const MAX_BACKOFF_MS = 1000;

interface WatchStep {
  readonly bytes: number;
  /** Delivers the events. If they still need conversion, throws PendingDecision without any side effect. */
  run(): void;
}

/** Callbacks that the watch's connection provides to the queue. */
export interface WatchReader {
  /** Resolves after this many milliseconds of real time. */
  sleep(ms: number): Promise<void>;
  /** Ends the watch. */
  disconnect(): void;
}

/**
 * Serializes the delivery of watch events that need a conversion webhook. Events stay in order, and none is lost while
 * the webhook fails. Source: apiserver pkg/storage/cacher, whose cache waits and retries.
 */
export class WatchConversionQueue {
  readonly #steps: WatchStep[] = [];
  #bytes = 0;
  #busy = false;
  #stopped = false;

  constructor(private readonly reader: WatchReader) {}

  add(step: WatchStep): void {
    if (this.#stopped) return;
    this.#steps.push(step);
    this.#bytes += step.bytes;
    if (this.#bytes > MAX_BUFFERED_BYTES) {
      this.stop();
      this.reader.disconnect();
    } else if (!this.#busy) void this.#work();
  }

  stop(): void {
    this.#stopped = true;
    this.#steps.length = 0;
  }

  /**
   * Runs the queued steps in order, and retries a step until its conversion succeeds. Stays synchronous until a step
   * has to wait.
   */
  async #work(): Promise<void> {
    this.#busy = true;
    let backoffMs = INITIAL_BACKOFF_MS;
    for (let step = this.#steps[0]; step; step = this.#steps[0]) {
      try {
        step.run();
        this.#steps.shift();
        this.#bytes -= step.bytes;
        backoffMs = INITIAL_BACKOFF_MS;
      } catch (error) {
        const converted = error instanceof PendingDecision && (await succeeds(error.waitUntilReady()));
        if (converted || this.#stopped) continue;
        await this.reader.sleep(backoffMs);
        backoffMs = Math.min(backoffMs * 2, MAX_BACKOFF_MS);
      }
    }
    this.#busy = false;
  }
}

const succeeds = (promise: Promise<unknown>): Promise<boolean> =>
  promise.then(
    () => true,
    () => false,
  );
