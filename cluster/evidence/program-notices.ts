/**
 * The notices about the local programs of a cluster and its forks. Nobody sees the output of a cluster in the background,
 * or of one that a helper for Python, Go or Java has started, so `mockube down` and those helpers fetch these.
 */

/** Each pod can cause notices of its own, so only the first ones are remembered. */
const MAX_NOTICES = 100;

export class ProgramNotices {
  private readonly given = new Set<string>();
  private readonly discards = new Set<string>();
  private takenCount = 0;

  /** Returns false if the cluster or one of its forks has already given this notice. */
  add(notice: string): boolean {
    if (this.given.has(notice)) return false;
    if (this.given.size < MAX_NOTICES) this.given.add(notice);
    return true;
  }

  /** Returns the notices that no earlier call has returned. */
  take(): string[] {
    const notices = [...this.given].slice(this.takenCount);
    this.takenCount = this.given.size;
    return notices;
  }

  addDiscard(notice: string): void {
    if (this.discards.size < MAX_NOTICES) this.discards.add(notice);
  }

  /** The notices that name files whose changes were discarded. */
  listDiscards(): string[] {
    return [...this.discards];
  }
}
