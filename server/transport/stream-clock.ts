/**
 * The clock for a stream's timers. Clients run in real time, so this clock does too, even if the cluster's clock is
 * advanced manually.
 */
export interface StreamClock {
  now(): number;
  setTimeout(run: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}
