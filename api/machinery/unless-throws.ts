/** For an operation whose failure needs no report, because the caller can do without its result. */
export function unlessThrows<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
