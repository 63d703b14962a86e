/** Compares keys by their UTF-8 bytes, like etcd and SQLite's BINARY collation. */
export function compareKeys(a: string, b: string): number {
  if (a === b) return 0;
  const shorter = Math.min(a.length, b.length);
  for (let i = 0; i < shorter; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x !== y) return utf8SortRank(x) - utf8SortRank(y);
  }
  return a.length - b.length;
}

// Maps a UTF-16 code unit to its rank in UTF-8 order. UTF-16 sorts surrogate pairs before U+E000–U+FFFF, but UTF-8
// sorts them after. Names of RBAC objects may contain both.
export function utf8SortRank(unit: number): number {
  if (unit < 0xd800) return unit;
  // Move the surrogates (D800–DFFF) to the top, and shift E000–FFFF down into the gap.
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
}

/**
 * The smallest string that is greater than every string with this prefix; undefined if there is none (the empty
 * prefix).
 */
export function prefixEnd(prefix: string): string | undefined {
  // Fast path: if the prefix ends in an ASCII character, usually a slash, increment that character.
  const tail = prefix.charCodeAt(prefix.length - 1);
  if (tail < 0x7f) return prefix.slice(0, -1) + String.fromCharCode(tail + 1);
  const points = Array.from(prefix, (character) => character.codePointAt(0)!);
  while (points.length > 0) {
    const last = points.pop()!;
    // Increment the last code point that is below Unicode's maximum, skipping the surrogates D800–DFFF.
    if (last < 0x10ffff) return String.fromCodePoint(...points, last === 0xd7ff ? 0xe000 : last + 1);
  }
  return undefined;
}

/** Returns a key's first two segments, such as `/registry/pods/`. Returns undefined if no slash follows the second. */
export function resourcePrefix(key: string): string | undefined {
  const end = key.indexOf("/", key.indexOf("/", 1) + 1);
  return end > 0 ? key.slice(0, end + 1) : undefined;
}
