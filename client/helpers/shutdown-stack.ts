/** Stops a cluster's components in reverse order of startup. */
export interface ShutdownStack {
  /** Registers a shutdown step. After shutdown, the step runs immediately. */
  add(step: () => unknown): void;
  /**
   * Runs the shutdown steps in reverse order. Rejects with the first error, but only after all steps, so that a broken
   * component cannot keep the ports and the store open. Repeated calls return the same promise.
   */
  unwind(): Promise<void>;
}

export function createShutdownStack(): ShutdownStack {
  const steps: (() => unknown)[] = [];
  let unwinding: Promise<void> | undefined;
  let isUnwound = false;
  const unwind = async (): Promise<void> => {
    const errors: unknown[] = [];
    for (let step = steps.pop(); step; step = steps.pop()) {
      try {
        await step();
      } catch (error) {
        errors.push(error);
      }
    }
    isUnwound = true;
    if (errors.length > 0) throw errors[0];
  };
  return {
    add(step) {
      steps.push(step);
      if (isUnwound) void unwind();
    },
    unwind: () => (unwinding ??= unwind()),
  };
}
