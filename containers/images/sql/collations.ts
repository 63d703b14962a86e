/** The sort orders that SQLite lacks. They compare UTF-8 bytes, because decoding them would slow down every sort. */
type ByteComparison = (a: Uint8Array, b: Uint8Array) => number;

const [MINUS, POINT, ZERO] = Buffer.from("-.0");
const ALPHANUMERIC = "0123456789aAbBcCdDeEfFgGhHiIjJkKlLmMnNoOpPqQrRsStTuUvVwWxXyYzZ";
const UNICODE_ORDER = `\t\n\v\f\r _-,;:!?.'"()[]{}@*/\\&#%\`^+<=>|~$${ALPHANUMERIC}`;
const GLIBC_ORDER = `\t\n\v\f\r !"#%&'()*+,-./:;<=>?@[\\]^_\`{|}~$${ALPHANUMERIC}`;

function compareDecimals(a: Uint8Array, b: Uint8Array): number {
  const sign = a[0] === MINUS ? -1 : 1;
  if ((a[0] === MINUS) !== (b[0] === MINUS)) return sign;
  const point = pointPosition(a);
  let difference = point - pointPosition(b);
  for (let i = 0; difference === 0 && i < Math.max(a.length, b.length); i++)
    if (i !== point) difference = (a[i] ?? ZERO) - (b[i] ?? ZERO);
  return sign * difference;
}

const pointPosition = (bytes: Uint8Array): number => (bytes.includes(POINT) ? bytes.indexOf(POINT) : bytes.length);

/** Compares ASCII characters by their rank, and skips those with the rank -1. All other characters sort after them. */
function byRank(rankOf: (char: string) => number): ByteComparison {
  const ranks = Array.from({ length: 256 }, (_, byte) => (byte < 128 ? rankOf(String.fromCharCode(byte)) : byte));
  return (a, b) => {
    for (let i = 0, j = 0; ; i++, j++) {
      while (i < a.length && ranks[a[i]] < 0) i++;
      while (j < b.length && ranks[b[j]] < 0) j++;
      if (i === a.length || j === b.length) return a.length - i - (b.length - j);
      if (ranks[a[i]] !== ranks[b[j]]) return ranks[a[i]] - ranks[b[j]];
    }
  };
}

const byLetters = byRank((char) => ALPHANUMERIC.indexOf(char.toLowerCase()));
const byCase = byRank((char) => ALPHANUMERIC.indexOf(char));
const byPunctuation = byRank((char) => GLIBC_ORDER.indexOf(char));

/** MariaDB sorts UUIDs of versions 1 to 5 by their groups, from the last to the first. */
function uuidSortKey(bytes: Uint8Array): Uint8Array {
  const groups = Buffer.from(bytes).toString().split("-");
  const isReversed = groups[2] < "6" && groups[3] >= "8";
  return Buffer.from((isReversed ? groups.reverse() : groups).join(""));
}

export const COLLATIONS: Readonly<Record<string, ByteComparison>> = {
  decimal: compareDecimals,
  general_ci: byRank((char) => char.toUpperCase().charCodeAt(0)),
  unicode_ci: byRank((char) => UNICODE_ORDER.indexOf(char.toLowerCase())),
  mariadb_uuid: (a, b) => Buffer.compare(uuidSortKey(a), uuidSortKey(b)),
  en_us: (a, b) => byLetters(a, b) || byCase(a, b) || byPunctuation(a, b) || Buffer.compare(a, b),
};
