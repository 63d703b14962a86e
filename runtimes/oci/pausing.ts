/**
 * Pauses the real containers of a pod while their volumes are copied. A start or an exec that is in progress is
 * suspended with everything else, so a pause waits for none of them.
 */
import { type ProcessRoots, suspendProcesses } from "../common/process-tree.js";

interface Pause {
  readonly suspended: Promise<() => void>;
  readonly ended: PromiseWithResolvers<void>;
  users: number;
}

export class Pauses {
  /** How many pauses have begun. */
  private count = 0;
  private current: Pause | undefined;

  constructor(private readonly listRoots: () => readonly ProcessRoots[]) {}

  get isPaused(): boolean {
    return this.current !== undefined;
  }

  /**
   * Calls `task` outside a pause. A process that the task starts must be among the roots before the task's first
   * `await`.
   */
  async whenUnpaused<T>(task: () => T | Promise<T>): Promise<T> {
    while (this.current) await this.current.ended.promise;
    return task();
  }

  /** Like `whenUnpaused`, and says whether a later pause has overlapped the task. */
  runUnpaused<T>(task: () => Promise<T>): Promise<{ result: T; wasPaused: boolean }> {
    return this.whenUnpaused(async () => {
      const { count } = this;
      const result = await task();
      return { result, wasPaused: this.count !== count };
    });
  }

  /** Suspends all processes, and returns the function that continues them. Pauses may overlap. */
  async begin(): Promise<() => void> {
    this.count++;
    this.current ??= { suspended: suspendProcesses(this.listRoots()), ended: Promise.withResolvers<void>(), users: 0 };
    const pause = this.current;
    pause.users++;
    const leave = (resume?: () => void): void => {
      if (--pause.users > 0) return;
      resume?.();
      this.current = undefined;
      pause.ended.resolve();
    };
    try {
      const resume = await pause.suspended;
      return () => leave(resume);
    } catch (error) {
      leave();
      throw error;
    }
  }
}
