/**
 * Tracks how many seats (concurrent requests) a priority level needs over time. Sources: apiserver pkg/util/flowcontrol
 * fairqueuing/integrator.go, apf_controller.go seatDemandStats.
 */
import type { SeatDemand } from "./shares.js";

/** The weight of earlier demand in each ten-second period, which gives a half-life of five minutes. */
const SMOOTHING_COEFFICIENT = 0.977;

export class Demand implements SeatDemand {
  /** The highest demand in the last completed period. */
  peak = 0;
  /** A moving estimate of the demand over the completed periods. */
  smoothed = 0;
  private current = 0;
  private periodPeak = 0;
  /** The integrals over time of the demand and of its square, in the current period. */
  private sum = 0;
  private sumOfSquares = 0;
  private periodStart: number;
  private lastUpdate: number;

  constructor(now: number) {
    this.periodStart = now;
    this.lastUpdate = now;
  }

  set(current: number, now: number): void {
    const elapsed = now - this.lastUpdate;
    this.sum += elapsed * this.current;
    this.sumOfSquares += elapsed * this.current ** 2;
    this.lastUpdate = now;
    this.current = current;
    this.periodPeak = Math.max(this.periodPeak, current);
  }

  /** Ends an adjustment period. `periods` is the number that have elapsed since the last call. */
  endPeriod(now: number, periods: number): void {
    this.set(this.current, now);
    const elapsed = now - this.periodStart;
    const average = elapsed > 0 ? this.sum / elapsed : 0;
    const variance = elapsed > 0 ? this.sumOfSquares / elapsed - average ** 2 : 0;
    // The time-weighted average plus one standard deviation.
    const envelope = average + Math.sqrt(Math.max(0, variance));
    const oldWeight = SMOOTHING_COEFFICIENT ** periods;
    // The smoothed demand rises at once, but decays exponentially.
    this.smoothed = Math.max(envelope, oldWeight * this.smoothed + (1 - oldWeight) * envelope);
    this.peak = this.periodPeak;

    this.periodStart = now;
    this.periodPeak = this.current;
    this.sum = 0;
    this.sumOfSquares = 0;
  }

  get isIdle(): boolean {
    return this.current === 0 && this.periodPeak === 0;
  }
}
