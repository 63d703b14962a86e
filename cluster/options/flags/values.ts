/** Pure operations on sets of flag values. */
import { isObject } from "../../arguments/rules.js";
import { FLAGS } from "./definitions.js";
import type { FlagKey, FlagValues } from "./types.js";

export const isFlagKey = (key: string): key is FlagKey => Object.hasOwn(FLAGS, key);
export const flagKeys = (values: object): FlagKey[] => Object.keys(values).filter(isFlagKey);

/** Returns the name of a flag without its dashes: `dns-port` for `dnsPort`. */
export const flagName = (key: FlagKey): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

export const filterFlags = (values: FlagValues, isKept: (key: FlagKey) => boolean): FlagValues =>
  Object.fromEntries(
    flagKeys(values)
      .filter(isKept)
      .map((key) => [key, values[key]]),
  );

/** The keys that have a value, apart from booleans that are off. */
export const activeKeys = (values: FlagValues): FlagKey[] =>
  flagKeys(values).filter((key) => values[key] !== undefined && values[key] !== false);

export const areInConflict = (a: FlagKey, b: FlagKey): boolean =>
  Boolean(FLAGS[a].conflicts?.includes(b) || FLAGS[b].conflicts?.includes(a));

/** Mutually exclusive flags that select where the cluster is stored. */
const LOCATIONS: readonly FlagKey[] = ["name", "state", "memory"];

/**
 * Applies `overrides` to `base`. Map values are merged. An override also removes conflicting flags from `base`: for
 * example, `nodes` removes `nodePools`.
 */
export function overrideFlags(base: FlagValues, overrides: FlagValues): FlagValues {
  const active = activeKeys(overrides);
  const isReplaced = (key: FlagKey): boolean =>
    active.some((other) => areInConflict(key, other) || (LOCATIONS.includes(key) && LOCATIONS.includes(other)));
  const mergedMaps = active
    .filter((key) => isObject(base[key]))
    .map((key) => [key, Object.assign({}, base[key], overrides[key])]);
  return { ...filterFlags(base, (key) => !isReplaced(key)), ...overrides, ...Object.fromEntries(mergedMaps) };
}

/** Applies `resolve` to every path, except `-` (standard output) and "" (no file). */
export function resolveFlagPaths(values: FlagValues, resolve: (file: string) => string): FlagValues {
  const resolveValue = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(resolveValue);
    return typeof value === "string" && value !== "-" && value !== "" ? resolve(value) : value;
  };
  return Object.fromEntries(
    flagKeys(values).map((key) => [key, FLAGS[key].type.isPath ? resolveValue(values[key]) : values[key]]),
  );
}
