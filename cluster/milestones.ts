/** Tells the loader (entry/load.ts) when the code that a start needs has run, so that it can save V8's code cache. */

export type Milestone = "started" | "stopping";

let listener: ((milestone: Milestone) => void) | undefined;

export function onMilestone(newListener: (milestone: Milestone) => void): void {
  listener = newListener;
}

export const reportMilestone = (milestone: Milestone): void => listener?.(milestone);
