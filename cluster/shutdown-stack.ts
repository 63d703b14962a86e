/** Stops the parts of a cluster, the last one first. */
export interface ShutdownStack {
  /** Adds the step that stops a new part. If the others have stopped already, the step runs at once. */
  add(step: () => unknown): void;
  /** Stops all parts, once. */
  unwind(): Promise<void>;
}

export function createShutdownStack(): ShutdownStack {
  const steps: (() => unknown)[] = [];
  let unwinding: Promise<void> | undefined;
  let isUnwound = false;
  const unwind = async (): Promise<void> => {
    for (let step = steps.pop(); step; step = steps.pop()) await step();
    isUnwound = true;
  };
  return {
    add(step) {
      steps.push(step);
      if (isUnwound) void unwind();
    },
    unwind: () => (unwinding ??= unwind()),
  };
}
