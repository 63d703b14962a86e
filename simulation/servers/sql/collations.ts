/** The sort orders that SQLite lacks. */

/** Compares two ranges of UTF-8 bytes in SQLite's memory. Copying or decoding them would slow down every sort. */
type ByteComparison = (heap: Uint8Array, aStart: number, aEnd: number, bStart: number, bEnd: number) => number;

const [MINUS, POINT, ZERO] = Buffer.from("-.0");
const ALPHANUMERIC = "0123456789aAbBcCdDeEfFgGhHiIjJkKlLmMnNoOpPqQrRsStTuUvVwWxXyYzZ";
/** The ASCII characters in the ascending order of MySQL's Unicode collations. */
const UNICODE_ORDER = `\t\n\v\f\r _-,;:!?.'"()[]{}@*/\\&#%\`^+<=>|~$${ALPHANUMERIC}`;
/** The ASCII characters in the order that breaks ties in PostgreSQL's en_US collation. */
const GLIBC_ORDER = `\t\n\v\f\r !"#%&'()*+,-./:;<=>?@[\\]^_\`{|}~$${ALPHANUMERIC}`;

function integerPartLength(heap: Uint8Array, start: number, end: number): number {
  let offset = start;
  while (offset < end && heap[offset] !== POINT) offset++;
  return offset - start;
}

/** Compares decimal texts numerically: by sign, then by the length of the integer part, then digit by digit. */
const compareDecimals: ByteComparison = (heap, aStart, aEnd, bStart, bEnd) => {
  const sign = heap[aStart] === MINUS ? -1 : 1;
  if ((heap[aStart] === MINUS) !== (heap[bStart] === MINUS)) return sign;
  const pointOffset = integerPartLength(heap, aStart, aEnd);
  let difference = pointOffset - integerPartLength(heap, bStart, bEnd);
  // The decimal points are at the same offset here. Skip that offset, and pad the shorter fraction with zeros.
  for (let i = aStart, j = bStart; difference === 0 && (i < aEnd || j < bEnd); i++, j++)
    if (i !== aStart + pointOffset) difference = (i < aEnd ? heap[i] : ZERO) - (j < bEnd ? heap[j] : ZERO);
  return sign * difference;
};

/**
 * Builds a comparison that orders ASCII characters by `rankOf`, and ignores those of rank -1. Non-ASCII bytes sort
 * last.
 */
function byRank(rankOf: (char: string) => number): ByteComparison {
  const ranks = Array.from({ length: 256 }, (_, byte) => (byte < 128 ? rankOf(String.fromCharCode(byte)) : byte));
  return (heap, aStart, aEnd, bStart, bEnd) => {
    for (let i = aStart, j = bStart; ; i++, j++) {
      while (i < aEnd && ranks[heap[i]] < 0) i++;
      while (j < bEnd && ranks[heap[j]] < 0) j++;
      // If one text has ended, the one with bytes left is greater.
      if (i === aEnd || j === bEnd) return aEnd - i - (bEnd - j);
      if (ranks[heap[i]] !== ranks[heap[j]]) return ranks[heap[i]] - ranks[heap[j]];
    }
  };
}

const byLetters = byRank((char) => ALPHANUMERIC.indexOf(char.toLowerCase()));
const byCase = byRank((char) => ALPHANUMERIC.indexOf(char));
const byPunctuation = byRank((char) => GLIBC_ORDER.indexOf(char));

/**
 * Returns the key by which MariaDB sorts a UUID. For UUID versions 1 to 5, the key has the dash-separated groups in
 * reverse order.
 */
function uuidSortKey(bytes: Uint8Array): Uint8Array {
  const groups = Buffer.from(bytes).toString().split("-");
  // The third group starts with the UUID's version, and the fourth with its variant (8 or more for standard UUIDs).
  const isReversed = groups[2] < "6" && groups[3] >= "8";
  return Buffer.from((isReversed ? groups.reverse() : groups).join(""));
}

export const COLLATIONS: Readonly<Record<string, ByteComparison>> = {
  decimal: compareDecimals,
  general_ci: byRank((char) => char.toUpperCase().charCodeAt(0)),
  unicode_ci: byRank((char) => UNICODE_ORDER.indexOf(char.toLowerCase())),
  mariadb_uuid: (heap, aStart, aEnd, bStart, bEnd) =>
    Buffer.compare(uuidSortKey(heap.subarray(aStart, aEnd)), uuidSortKey(heap.subarray(bStart, bEnd))),
  en_us: (...ranges) => byLetters(...ranges) || byCase(...ranges) || byPunctuation(...ranges),
};
