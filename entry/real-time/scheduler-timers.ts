/**
 * Reimplements the functions of `node:timers` with promises. They are used if a test has faked the real ones before
 * mockube was loaded.
 */
import { performance } from "node:perf_hooks";
import { setImmediate as nextTurn, setTimeout as sleep } from "./promises.js";

type TimerCallback = (...args: unknown[]) => void;

class PromiseTimer {
  /** Cancels the pending wait. Undefined once the timer has fired or was cleared. */
  #pending: AbortController | undefined;
  #due = 0;
  #ref = true;

  constructor(
    private readonly run: () => void,
    private readonly ms: number,
    private readonly repeats: boolean,
  ) {
    this.refresh();
  }

  refresh(): this {
    this.#due = performance.now() + this.ms;
    return this.#arm();
  }

  hasRef(): boolean {
    return this.#ref;
  }

  ref(): this {
    this.#ref = true;
    return this.#pending ? this.#arm() : this;
  }

  unref(): this {
    this.#ref = false;
    return this.#pending ? this.#arm() : this;
  }

  close(): void {
    this.#pending?.abort();
    this.#pending = undefined;
  }

  /**
   * Starts waiting for the due time. Any pending wait is cancelled, because restarting it is the only way to change its
   * `ref` option.
   */
  #arm(): this {
    this.close();
    this.#pending = new AbortController();
    const { signal } = this.#pending;
    const fire = (): void => {
      if (signal.aborted) return;
      this.#pending = undefined;
      if (this.repeats) this.refresh();
      this.run();
    };
    const remainingMs = Math.max(Math.ceil(this.#due - performance.now()), 1);
    sleep(remainingMs, undefined, { signal, ref: this.#ref }).then(fire, () => {});
    return this;
  }
}

export const setTimeout = (run: TimerCallback, ms = 1, ...args: unknown[]): PromiseTimer =>
  new PromiseTimer(() => run(...args), ms, false);

export const setInterval = (run: TimerCallback, ms = 1, ...args: unknown[]): PromiseTimer =>
  new PromiseTimer(() => run(...args), ms, true);

export function setImmediate(run: TimerCallback, ...args: unknown[]) {
  let isCleared = false;
  void nextTurn().then(() => {
    if (!isCleared) run(...args);
  });
  // `ref` and `unref` do nothing, because an immediate keeps the process alive for one turn at most.
  const immediate = {
    ref: () => immediate,
    unref: () => immediate,
    close(): void {
      isCleared = true;
    },
  };
  return immediate;
}

export const clearTimeout = (timer?: { close?(): void } | null): void => timer?.close?.();
export { clearTimeout as clearImmediate, clearTimeout as clearInterval };
