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
  /** The number of rejections in each recent second of the clock. */
  readonly #rejections = new Map<number, number>();
  #doubledAt = 0;

  /** Counts a refused request. */
  recordRejection(now: number): void {
    const second = Math.floor(now / 1000);
    const count = this.#rejections.get(second) ?? 0;
    this.#rejections.set(second, count + 1);
    if (count > 0) return;

    for (const past of this.#rejections.keys()) {
      if (second - past > MAX_SECONDS) this.#rejections.delete(past);
    }
    const rate = this.#rateBefore(second);
    if (rate < 1) this.seconds = Math.max(1, this.seconds - 1);
    if (rate < HIGH_REJECTION_RATE || second - this.#doubledAt < this.seconds) return;
    this.seconds = Math.min(MAX_SECONDS, this.seconds * 2);
    this.#doubledAt = second;
  }

  /** Returns the mean rejections per second, over a period as long as the current delay. */
  #rateBefore(second: number): number {
    let total = 0;
    for (let age = 1; age <= this.seconds; age++) total += this.#rejections.get(second - age) ?? 0;
    return total / this.seconds;
  }
}
