/**
 * The notices about the local programs of a cluster and its forks. The helpers for Python, Go and Java do not show the
 * output of their mockube process, so they fetch these.
 */

/** Nobody fetches the notices of most clusters. */
const MAX_NOTICES = 100;

export class ProgramNotices {
  private readonly pending = new Set<string>();

  add(notice: string): void {
    if (this.pending.size < MAX_NOTICES) this.pending.add(notice);
  }

  /** Returns the notices that no earlier call has returned. */
  take(): string[] {
    const notices = [...this.pending];
    this.pending.clear();
    return notices;
  }
}
