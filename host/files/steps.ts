/** Runs long synchronous work on files, either at once or in slices between which the process serves its requests. */
import { setImmediate as nextTurn } from "node:timers/promises";

/** Work that yields wherever it can be interrupted. */
export type FileSteps = Generator<void, void>;

const SLICE_MS = 10;

export function runAtOnce(steps: FileSteps): void {
  while (!steps.next().done);
}

/** `beforeSlice` can throw to abandon the work, whose `finally` blocks then run. */
export async function runInSlices(steps: FileSteps, beforeSlice?: () => void): Promise<void> {
  try {
    for (;;) {
      beforeSlice?.();
      const end = performance.now() + SLICE_MS;
      do if (steps.next().done) return;
      while (performance.now() < end);
      await nextTurn();
    }
  } finally {
    steps.return();
  }
}
