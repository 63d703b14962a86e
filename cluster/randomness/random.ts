/** Returns a random number in [0, 1). */
export interface Random {
  (): number;
  /** Returns a seed for another generator. */
  readonly nextSeed: () => number;
}

/** Seeded random numbers: mulberry32, which is small and good enough for names and UIDs. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  const draw = (): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
  return Object.assign(draw, { nextSeed: () => state });
}

/** The two-digit hex string for each byte value. */
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
/** Formats 16 bits of `word`, starting at bit `shift`, as four hex digits. */
const hex16 = (word: number, shift: number): string => HEX[(word >>> (shift + 8)) & 255] + HEX[(word >>> shift) & 255];

/** Generates a version 4 UUID. */
export function randomUuid(random: () => number): string {
  const draw = (): number => Math.floor(random() * 0x1_0000_0000);
  const a = draw();
  const b = draw();
  const c = draw();
  const d = draw();
  // The third group starts with the version, 4, and the fourth with the variant bits, 0b10.
  const version = (b & 0x0fff) | 0x4000;
  const variant = ((c >>> 16) & 0x3fff) | 0x8000;
  return `${hex16(a, 16)}${hex16(a, 0)}-${hex16(b, 16)}-${hex16(version, 0)}-${hex16(variant, 0)}-${hex16(c, 0)}${hex16(d, 16)}${hex16(d, 0)}`;
}
