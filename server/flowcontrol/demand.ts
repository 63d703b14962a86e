/**
 * The seats that a level needed over time. Sources: apiserver pkg/util/flowcontrol fairqueuing/integrator.go,
 * apf_controller.go seatDemandStats.
 */
import type { SeatDemand } from "./shares.js";

/** The weight of the past for each period of ten seconds: it falls to a half in five minutes. */
const SMOOTHING_COEFFICIENT = 0.977;

export class Demand implements SeatDemand {
  peak = 0;
  smoothed = 0;
  private wanted = 0;
  private most = 0;
  private sum = 0;
  private squares = 0;
  private began: number;
  private last: number;

  constructor(now: number) {
    this.began = now;
    this.last = now;
  }

  set(wanted: number, now: number): void {
    const passed = now - this.last;
    this.sum += passed * this.wanted;
    this.squares += passed * this.wanted ** 2;
    this.last = now;
    this.wanted = wanted;
    this.most = Math.max(this.most, wanted);
  }

  /** Ends a period; `periods`: how many it counts for. */
  review(now: number, periods: number): void {
    this.set(this.wanted, now);
    const passed = now - this.began;
    const average = passed > 0 ? this.sum / passed : 0;
    const usual = average + Math.sqrt(Math.max(0, passed > 0 ? this.squares / passed - average ** 2 : 0));
    const kept = SMOOTHING_COEFFICIENT ** periods;
    this.smoothed = Math.max(usual, kept * this.smoothed + (1 - kept) * usual);
    this.peak = this.most;
    Object.assign(this, { began: now, most: this.wanted, sum: 0, squares: 0 });
  }

  get isIdle(): boolean {
    return this.wanted === 0 && this.most === 0;
  }
}
