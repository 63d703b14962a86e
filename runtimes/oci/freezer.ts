/** Freezes one real container with SIGSTOP, which needs no cgroup. A freeze outlasts the pauses for copies. */
import { createLimiter } from "../../client/limiter.js";
import type { Pauses } from "./pausing.js";

export class Freezer {
  private readonly inOrder = createLimiter();
  private readonly resumes: (() => void)[] = [];

  /** `suspend` stops the processes that run, and returns the function that continues just those. A pause does the same. */
  constructor(
    private readonly pauses: Pauses,
    private readonly suspend: () => Promise<() => void>,
  ) {}

  get isFrozen(): boolean {
    return this.resumes.length > 0;
  }

  freeze(): Promise<void> {
    return this.inOrder(async () => {
      // A pause that begins meanwhile stops some of the processes itself, and will continue those.
      for (;;) {
        const { result: resume, wasPaused } = await this.pauses.runUnpaused(this.suspend);
        this.resumes.unshift(resume);
        if (!wasPaused) return;
      }
    });
  }

  /** Waits for the end of a pause, because the processes would write to the files that are being copied. */
  thaw(): Promise<void> {
    return this.inOrder(() =>
      this.pauses.whenUnpaused(() => {
        for (const resume of this.resumes.splice(0)) resume();
      }),
    );
  }
}
