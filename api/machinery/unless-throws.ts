/** For an operation whose failure needs no report, because the caller can do without its result. */
export function unlessThrows<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}

/** Runs an operation, and returns false if it throws. */
export function succeeds(operation: () => unknown): boolean {
  try {
    operation();
    return true;
  } catch {
    return false;
  }
}

/** Returns the result of `compute`, or the error that it throws if that is an `Expected`. Rethrows any other error. */
export function resultOrError<T, E>(Expected: abstract new (...args: never[]) => E, compute: () => T): T | E {
  try {
    return compute();
  } catch (error) {
    if (error instanceof Expected) return error;
    throw error;
  }
}
