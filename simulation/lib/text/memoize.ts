import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import { memoize } from "../../../api/machinery/memoize.js";

const MAX_ENTRIES = 500;
const MAX_KEY_LENGTH = 1000;

/** Caches recent results, because programs reuse the same patterns and expressions. */
export function memoizeRecent<T>(compute: (text: string) => T): (text: string) => T {
  const cached = memoize(compute, new BoundedMap(MAX_ENTRIES));
  return (text) => (text.length < MAX_KEY_LENGTH ? cached(text) : compute(text));
}
