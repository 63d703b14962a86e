/** Keeps a pause for a copy of volumes, or the stop of the cluster, from failing probes. */
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../pod/real-time.js";
import type { ProbeType } from "../pod/spec.js";
import { type ProbeResult, UNKNOWN } from "./probe-result.js";

/** Frequent copies must not hide a probe that really fails. */
const MAX_ATTEMPTS = 3;

/** All probes wait during any pause, because the probe of any container may depend on one that is paused. */
export class ProbePauses {
  /** While this is set, no probe kills a container. The signal that stops the cluster may have ended its program. */
  isClusterStopping = false;
  /** While this is set, local programs are not probed. They are suspended or stopped, and a probe would wake them. */
  isHibernating = false;
  /** How many pauses have begun. */
  private count = 0;
  private ended: Promise<void> | undefined;
  private readonly lastAttempts = new Set<Promise<unknown>>();

  /** Holds probes back, and returns the function that releases them. Pauses must not overlap. */
  async begin(): Promise<() => void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.ended = promise;
    // Otherwise, a series of copies would interrupt every attempt, and fail a healthy container.
    if (this.lastAttempts.size > 0)
      await waitAtMost(Promise.allSettled(this.lastAttempts), REAL_PROCESS_WAIT_MS.lastProbes);
    this.count++;
    return () => {
      this.ended = undefined;
      resolve();
    };
  }

  /** Sends a probe outside a pause, and repeats it if it may have failed only because of a later one. */
  async probe(send: () => Promise<ProbeResult>): Promise<ProbeResult> {
    for (let attempt = 1; ; attempt++) {
      while (this.ended) await this.ended;
      const { count } = this;
      const sending = send();
      if (attempt === MAX_ATTEMPTS) {
        this.lastAttempts.add(sending);
        return sending.finally(() => this.lastAttempts.delete(sending));
      }
      const result = await sending;
      if (result.result === "success" || this.count === count) return result;
    }
  }
}

export async function probeUnpaused(
  probePauses: ProbePauses | undefined,
  type: ProbeType,
  send: () => Promise<ProbeResult>,
): Promise<ProbeResult> {
  const result = await (probePauses?.probe(send) ?? send());
  if (!probePauses?.isClusterStopping || result.result !== "failure" || type === "readiness") return result;
  // An unknown result would let a startup probe pass. An error counts neither way.
  return type === "liveness" ? UNKNOWN : { ...result, result: "error" };
}
