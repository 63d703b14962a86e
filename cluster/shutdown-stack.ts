/** Stops a cluster's components in reverse order of startup. */
export interface ShutdownStack {
  /** Registers a shutdown step. After shutdown, the step runs immediately. */
  add(step: () => unknown): void;
  /** Runs the shutdown steps in reverse order. Repeated calls return the same promise. */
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
