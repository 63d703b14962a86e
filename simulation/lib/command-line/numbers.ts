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
