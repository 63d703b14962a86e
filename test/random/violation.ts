import { inspect, isDeepStrictEqual } from "node:util";

export class Violation extends Error {
  readonly invariant: string;

  constructor(invariant: string, detail: string) {
    super(`${invariant}: ${detail}`);
    this.invariant = invariant;
  }
}

const show = (value: unknown): string => inspect(value, { depth: 4, breakLength: Number.POSITIVE_INFINITY });

export function requireEqual(invariant: string, subject: string, actual: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(actual, expected))
    throw new Violation(invariant, `${subject} is ${show(actual)}, expected ${show(expected)}`);
}

/** `entries`: pairs of a value and its holder. */
export function requireUnique(invariant: string, entries: readonly (readonly [value: string, holder: string])[]): void {
  const holders = new Map<string, string>();
  for (const [value, holder] of entries) {
    if (holders.has(value)) throw new Violation(invariant, `${holders.get(value)} and ${holder} both have ${value}`);
    holders.set(value, holder);
  }
}
