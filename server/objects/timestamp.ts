// The most recent result of `formatTimestamp` is cached, because many writes fall in the same second.
let cachedSecond = Number.NaN;
let cachedTimestamp = "";

/** Formats epoch milliseconds as a metav1.Time: RFC 3339 with second precision. */
export function formatTimestamp(ms: number): string {
  const second = Math.floor(ms / 1000);
  if (second !== cachedSecond) {
    cachedTimestamp = `${new Date(second * 1000).toISOString().slice(0, 19)}Z`;
    cachedSecond = second;
  }
  return cachedTimestamp;
}
