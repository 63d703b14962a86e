import { isNonNegativeInteger, isObject, isUnset, validateCallOptions } from "../arguments/rules.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "./launcher-settings.js";

/** The options of `cluster.fork`. */
export interface ForkOptions {
  /**
   * The seed for the fork's random choices, a non-negative integer. By default, a fork continues its parent's sequence,
   * so all forks of an unchanged cluster generate the same names.
   */
  readonly seed?: number;
  /**
   * Set by the test helpers, which own the cluster that they fork, and so may stop its servers.
   * @internal
   */
  readonly isForTest?: boolean;
}

/** `mockube explore` adds settings to its fork, which the forks of that fork inherit. */
export type InternalForkOptions = ForkOptions & Pick<LauncherOptions, typeof LAUNCHER_SETTINGS>;

/** Ignores anything but a plain object, such as the argument that `fork` gets as a callback. */
export function readForkOptions(options: unknown): InternalForkOptions {
  // Jest's objects have another realm's prototype.
  const prototype: unknown = isObject(options) && Object.getPrototypeOf(options);
  if (!prototype || Object.getPrototypeOf(prototype) !== null) return {};
  const { isForTest, [LAUNCHER_SETTINGS]: settings, ...documented } = options as InternalForkOptions;
  validateCallOptions("fork", documented, {
    seed: { expected: "a non-negative integer", isValid: isNonNegativeInteger },
  });
  const { seed } = documented;
  return {
    ...(!isUnset("seed", seed) && { seed: Number(seed) }),
    ...(isForTest && { isForTest }),
    ...(settings && { [LAUNCHER_SETTINGS]: settings }),
  };
}
