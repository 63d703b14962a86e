/**
 * Runs long work in short time slices, so that requests are served in between. All clusters of a process have one event
 * loop.
 */
import { bindToBoundary } from "./error-boundary.js";

const TIME_SLICE_MS = 4;

const pendingTasks: (() => void)[] = [];
let isScheduled = false;

/** Queues a function to run after the event loop has handled pending I/O. */
export function scheduleTask(run: () => void): void {
  pendingTasks.push(bindToBoundary(run));
  scheduleDrain();
}

/** Calls a function for each item, with pauses for other work. */
export async function forEachYielding<T>(items: Iterable<T>, run: (item: T) => void): Promise<void> {
  let until = performance.now() + TIME_SLICE_MS;
  for (const item of items) {
    run(item);
    if (performance.now() < until) continue;
    await new Promise<void>(scheduleTask);
    until = performance.now() + TIME_SLICE_MS;
  }
}

function scheduleDrain(): void {
  if (isScheduled || pendingTasks.length === 0) return;
  isScheduled = true;
  setImmediate(drain);
}

function drain(): void {
  const until = performance.now() + TIME_SLICE_MS;
  try {
    do pendingTasks.shift()?.();
    while (pendingTasks.length > 0 && performance.now() < until);
  } finally {
    isScheduled = false;
    scheduleDrain();
  }
}
