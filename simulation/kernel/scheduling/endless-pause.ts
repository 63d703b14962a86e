import type { ClusterActivity } from "./cluster-activity.js";
import type { Throttle } from "./throttle.js";

/**
 * The pause between two time slices of an endless container. The container keeps to its share of a core, and runs last.
 * Otherwise the servers that it calls would keep the cluster busy.
 */
export class EndlessPause {
  private pause: Promise<void> | undefined;
  private resumeEarly: (() => void) | undefined;

  constructor(
    private readonly activity: ClusterActivity,
    private readonly throttle: Throttle,
  ) {}

  /** Begins a pause, or joins the current pause. */
  wait(): Promise<void> {
    this.pause ??= new Promise<void>((resume) => {
      const cancel = this.throttle.afterPause(() => void this.activity.whenBlocked("endlessTurn").then(() => resume()));
      this.resumeEarly = () => {
        this.resumeEarly = undefined;
        cancel();
        resume();
      };
    }).then(() => (this.pause = undefined));
    return this.pause;
  }

  cutShort(): void {
    this.resumeEarly?.();
  }
}
