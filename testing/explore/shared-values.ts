/** Finds the generated values, such as passwords, that two fields share in every clean run. Everything here is pure. */

import { hash } from "node:crypto";
import { COMPACT_TIME, TIME } from "./fields.js";

export interface FieldTokens {
  readonly subject: string;
  readonly field: string;
  /** The tokens of the field's value. A subject with a generated name has one list for each of its objects. */
  readonly values: (readonly string[])[];
}
/** A run's changed fields, by subject and field. */
export type RunTokens = ReadonlyMap<string, FieldTokens>;

/** The suffix of a generated name is this long. Shorter values are too often equal by chance. */
const MIN_TOKEN_LENGTH = 5;
/** Two certificates from the same second have lines in common, so a PEM block is not split. */
const TOKEN = /-----BEGIN [A-Z ]+-----[^-]*|[A-Za-z\d]+/g;

/**
 * Returns a value and its words, because a password can be a part of a URL or a file. Times and numbers are left out:
 * they are equal in clean runs only because those are fast.
 */
export function tokensOf(value: string): string[] {
  const text = value.replace(TIME, " ").replace(COMPACT_TIME, " ");
  const tokens = [...(/\s/.test(text) ? [] : [text]), ...(text.match(TOKEN) ?? [])];
  return tokens.filter((token) => token.length >= MIN_TOKEN_LENGTH && /[a-z]/i.test(token));
}

/** Returns the unsalted hashes of a Secret's value, which a server's configuration or a checksum annotation may hold. */
export const hashesOf = (value: string): string[] =>
  ["sha1", "sha256", "sha512"].flatMap((algorithm) => [hash(algorithm, value), hash(algorithm, value, "base64")]);

/** Keeps the tokens that no other run has. */
function keepGenerated(runs: readonly RunTokens[]): Map<string, string[][]>[] {
  const counts = new Map<string, number>();
  for (const run of runs)
    for (const token of new Set([...run.values()].flatMap(({ values }) => values.flat())))
      counts.set(token, (counts.get(token) ?? 0) + 1);
  const generated = (tokens: readonly string[]): string[] => tokens.filter((token) => counts.get(token) === 1);
  return runs.map((run) => new Map([...run].map(([place, { values }]) => [place, values.map(generated)])));
}

/** Whether each value at `place` has a token from `source`. */
function isShared(run: ReadonlyMap<string, string[][]>, place: string, source: string): boolean {
  const offered = new Set(run.get(source)?.flat());
  return run.get(place)?.every((tokens) => tokens.some((token) => offered.has(token))) === true;
}

/** Returns the pairs of fields that share a generated value in every clean run, but not in this run. */
export function findMismatches(clean: readonly RunTokens[], run: RunTokens): [FieldTokens, FieldTokens][] {
  if (clean.length < 2) return [];
  const [actual, ...expected] = keepGenerated([run, ...clean]);
  // Each field is paired only with the first field that has the same token, which keeps the cost linear.
  const firstWith = new Map<string, string>();
  const mismatches: [FieldTokens, FieldTokens][] = [];
  const isBroken = (place: string, source: string): boolean =>
    expected.every((other) => isShared(other, place, source)) && !isShared(actual, place, source);
  for (const [place, field] of [...run].sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (!expected.every((other) => other.has(place))) continue;
    const tokens = expected[0].get(place)?.flat() ?? [];
    for (const source of new Set(tokens.flatMap((token) => firstWith.get(token) ?? [])))
      if (isBroken(place, source) || isBroken(source, place)) mismatches.push([field, run.get(source) as FieldTokens]);
    for (const token of tokens) if (!firstWith.has(token)) firstWith.set(token, place);
  }
  return mismatches;
}
