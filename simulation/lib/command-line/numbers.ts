import { parseSize } from "../text/sizes.js";
import { UsageError } from "./options.js";

/** Parses a count with an optional suffix, such as `10`, `4k` or `1M`. Throws UsageError. */
export function parseCount(text: string): number {
  const size = parseSize(text);
  if (size === undefined) throw new UsageError(`invalid number '${text}'`);
  return size;
}

/** Wider fields are refused, because every line of output would be at least that long. */
const MAX_WIDTH = 10_000;

/** Returns the width, or throws UsageError if it exceeds the limit. */
export function checkedWidth(width: number): number {
  if (width > MAX_WIDTH) throw new UsageError(`number ${width} is not in 0..${MAX_WIDTH} range`);
  return width;
}

/**
 * Rewrites an old-style first argument as the value of the option `letter`. For example, `head -5` becomes `head -n5`,
 * and `tail +5` becomes `tail -n+5`.
 */
export const expandNumericOption = (args: readonly string[], letter = "n"): string[] =>
  args.map((word, i) => (i === 1 ? word.replace(/^(?:-(?=\d)|(?=\+\d))/, `-${letter}`) : word));

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };

/** Parses a duration such as `1.5`, `10m` or `infinity` into milliseconds. Throws UsageError. */
export function parseDuration(text: string): number {
  if (/^inf(inity)?$/i.test(text)) return Number.POSITIVE_INFINITY;
  const [, digits, unit = ""] = /^(\d+\.?\d*|\.\d+)([smhd]?)$/.exec(text) ?? [];
  if (digits === undefined) throw new UsageError(`invalid number '${text}'`);
  return Number(digits) * SECONDS_PER_UNIT[unit] * 1000;
}
