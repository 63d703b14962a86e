/**
 * Compares two values, and returns -1, 0 or 1. Strings are in UTF-16 order, which differs from Go's byte order only for
 * surrogates.
 */
export function compareValues<T extends string | number | bigint>(a: T, b: T): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Orders the entries of a map or object by key. */
export const byEntryKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  compareValues(a, b);
