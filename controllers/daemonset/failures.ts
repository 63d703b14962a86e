/**
 * Failed pods are replaced with a backoff: a kubelet that refuses a pod would refuse the next one too. Source:
 * client-go util/flowcontrol Backoff.
 */
const INITIAL_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 15 * 60_000;

interface FailureBackoff {
  durationMs: number;
  startedAt: number;
}

export class FailedPodBackoff {
  private readonly entries = new Map<string, FailureBackoff>();

  /**
   * If a backoff is running for `key`, returns its full length in milliseconds. Otherwise starts the next backoff and
   * returns 0, which means that the pod may be replaced now.
   */
  checkOrStart(key: string, now: number): number {
    this.forgetOldEntries(now);
    const entry = this.entries.get(key);
    if (entry && now - entry.startedAt < entry.durationMs) return entry.durationMs;
    this.entries.set(key, {
      durationMs: entry ? Math.min(entry.durationMs * 2, MAX_BACKOFF_MS) : INITIAL_BACKOFF_MS,
      startedAt: now,
    });
    return 0;
  }

  private forgetOldEntries(now: number): void {
    for (const [key, { startedAt }] of this.entries) {
      if (now - startedAt > 2 * MAX_BACKOFF_MS) this.entries.delete(key);
    }
  }
}
