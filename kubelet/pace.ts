/**
 * How fast simulated nodes work. `instant` does not wait, `brisk` takes about a second per pod, and `real` is like a
 * small cluster with cached images.
 */
export type Pace = "instant" | "brisk" | "real";

/** Milliseconds that a step takes at each pace. */
export interface PacedDuration {
  /** 0 by default. */
  readonly instant?: number;
  readonly brisk: number;
  readonly real: number;
}

export const atPace = (duration: PacedDuration, pace: Pace): number => duration[pace] ?? 0;

/** A step that takes no time at any pace. */
export const NO_DELAY: PacedDuration = { brisk: 0, real: 0 };

/** The longest duration at each pace, for steps that run at the same time. */
export function longest(durations: readonly PacedDuration[]): PacedDuration {
  const maxAt = (pace: Pace): number => Math.max(0, ...durations.map((duration) => atPace(duration, pace)));
  return { instant: maxAt("instant"), brisk: maxAt("brisk"), real: maxAt("real") };
}
