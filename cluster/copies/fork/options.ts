import { isNonNegativeInteger, isObject, isUnset, validateCallOptions } from "../../options/rules.js";

/** The options of `cluster.fork`. */
export interface ForkOptions {
  /**
   * The seed for the fork's random choices, a non-negative integer. By default, a fork continues its parent's sequence,
   * so all forks of an unchanged cluster generate the same names.
   */
  readonly seed?: number;
}

/** Ignores anything but a plain object, such as the argument that `fork` gets as a callback. */
export function readForkOptions(options: unknown): ForkOptions {
  // Jest's objects have another realm's prototype.
  const prototype: unknown = isObject(options) && Object.getPrototypeOf(options);
  if (!prototype || Object.getPrototypeOf(prototype) !== null) return {};
  validateCallOptions("fork", options, { seed: { expected: "a non-negative integer", isValid: isNonNegativeInteger } });
  const { seed } = options as ForkOptions;
  return isUnset("seed", seed) ? {} : { seed: Number(seed) };
}
