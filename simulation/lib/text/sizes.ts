/** Formats and parses sizes. */

const UNITS = ["", "K", "M", "G", "T", "P", "E"];

/** Formats a size with busybox's rounding, such as `512` or `4.0K`. */
export function formatHumanSize(bytes: number): string {
  const power = UNITS.findLastIndex((_, exponent) => bytes >= 1024 ** exponent);
  if (power < 1) return String(Math.floor(bytes));
  // Only whole multiples of the next smaller unit count.
  const smallerUnits = Math.floor(bytes / 1024 ** (power - 1));
  return (smallerUnits / 1024).toFixed(1) + UNITS[power];
}

/** Formats a size without a fraction, as busybox does: `512`, `4K`. */
export const formatRoundedSize = (bytes: number): string =>
  formatHumanSize(bytes).replace(/(\d+)\.(\d)/, (_, whole: string, tenths: string) =>
    String(Number(whole) + (Number(tenths) >= 5 ? 1 : 0)),
  );

/** Formats a size as GNU does, rounding up and omitting the fraction from 10 on: `512`, `4.0K`, `12K`. */
export function formatGnuSize(bytes: number): string {
  let value = bytes;
  let unit = 0;
  for (; value >= 1024; unit++) value /= 1024;
  if (unit === 0) return String(value);
  const roundedUp = Math.ceil(value * 10) / 10;
  return `${roundedUp < 10 ? roundedUp.toFixed(1) : Math.ceil(value)}${UNITS[unit]}`;
}

const FACTORS: Readonly<Record<string, number>> = {
  "": 1,
  c: 1,
  w: 2,
  b: 512,
  kb: 1000,
  mb: 1e6,
  gb: 1e9,
  k: 1024,
  m: 1024 ** 2,
  g: 1024 ** 3,
  t: 1024 ** 4,
};

/** Parses a size such as `10`, `4k` or `1MB` into bytes. Returns undefined if it is invalid. */
export function parseSize(text: string): number | undefined {
  const [, digits, unit = ""] = /^(\d+)([a-z]*)$/i.exec(text) ?? [];
  // `KiB` means the same as `K`.
  const factor = FACTORS[unit.toLowerCase().replace(/ib$/, "")];
  return digits === undefined || factor === undefined ? undefined : Number(digits) * factor;
}

/** The size of a file on disk, in whole blocks of 4 KiB. */
export const roundUpToBlocks = (size: number): number => Math.ceil(size / 4096) * 4096;
