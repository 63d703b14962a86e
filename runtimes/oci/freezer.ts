/** Freezes one real container with SIGSTOP, which needs no cgroup. A freeze outlasts the pauses for copies. */
import { createLimiter } from "../../client/helpers/limiter.js";
import type { Pauses } from "./pausing.js";

export class Freezer {
  private readonly inOrder = createLimiter();
  private readonly resumes: (() => void)[] = [];

  /**
   * `suspend` stops the running processes, and returns a function that continues only the processes that it has
   * stopped. A pause follows the same rule.
   */
  constructor(
    private readonly pauses: Pauses,
    private readonly suspend: () => Promise<() => void>,
  ) {}

  get isFrozen(): boolean {
    return this.resumes.length > 0;
  }

  freeze(): Promise<void> {
    return this.inOrder(async () => {
      // Repeat if a pause has begun meanwhile. That pause has stopped some of the processes itself, and will continue
      // them.
      for (;;) {
        const { result: resume, wasPaused } = await this.pauses.runUnpaused(this.suspend);
        this.resumes.unshift(resume);
        if (!wasPaused) return;
      }
    });
  }

  /**
   * Ends the freeze. It first waits for any pause to end, because the processes would write to the files that are being
   * copied.
   */
  thaw(): Promise<void> {
    return this.inOrder(() =>
      this.pauses.whenUnpaused(() => {
        for (const resume of this.resumes.splice(0)) resume();
      }),
    );
  }
}
