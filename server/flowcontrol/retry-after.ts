/**
 * Computes the Retry-After header for rejected requests. Source: apiserver
 * pkg/util/flowcontrol/dropped_requests_tracker.go.
 */

const MAX_SECONDS = 32;
/** The delay doubles at this many rejections per second. */
const HIGH_REJECTION_RATE = 3;

export class RetryAfter {
  /** The delay that rejected clients are currently told to wait. */
  seconds = 1;
  /** The number of refused requests in each second. */
  private readonly rejectionsBySecond = new Map<number, number>();
  private lastRaisedAt = 0;

  /** Counts a refused request. */
  recordRejection(now: number): void {
    const second = Math.floor(now / 1000);
    const isNew = !this.rejectionsBySecond.has(second);
    this.rejectionsBySecond.set(second, (this.rejectionsBySecond.get(second) ?? 0) + 1);
    if (isNew) this.adjust(second);
  }

  /** Doubles the retry delay after many rejections, and reduces it by a second after few. */
  private adjust(second: number): void {
    // Count the rejections within the last delay, excluding the current second.
    let recentRejections = 0;
    for (const [at, count] of this.rejectionsBySecond) {
      const age = second - at;
      if (age > MAX_SECONDS) this.rejectionsBySecond.delete(at);
      else if (age > 0 && age <= this.seconds) recentRejections += count;
    }

    const mayRaiseAgain = second - this.lastRaisedAt >= this.seconds;
    if (mayRaiseAgain && recentRejections >= HIGH_REJECTION_RATE * this.seconds) {
      this.seconds = Math.min(2 * this.seconds, MAX_SECONDS);
      this.lastRaisedAt = second;
    } else if (recentRejections < this.seconds && this.seconds > 1) this.seconds--;
  }
}
