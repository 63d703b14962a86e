/**
 * Validates lists and maps that have a maximum size. Items of an oversized one are skipped, which bounds the work.
 * Source: pkg/apis/resource/validation.
 */
import { duplicate, type FieldError, type PrintedValue, tooMany } from "../../machinery/field.js";

type ItemRule<T> = (item: T, path: string) => FieldError[];

/** Validates a list of at most `max` items. A negative `max` means no limit. */
export function validateSlice<T>(
  list: readonly T[] | null | undefined,
  max: number,
  rule: ItemRule<T>,
  path: string,
): FieldError[] {
  const items = list ?? [];
  if (max >= 0 && items.length > max) return [tooMany(path, items.length, max)];
  return items.flatMap((item, i) => rule(item, `${path}[${i}]`));
}

/** Validates a list whose items must have unique keys. Duplicate errors print the key. */
export function validateSet<T>(
  list: readonly T[] | null | undefined,
  max: number,
  rule: ItemRule<T>,
  key: (item: T) => string | PrintedValue,
  path: string,
): FieldError[] {
  const items = list ?? [];
  if (max >= 0 && items.length > max) return [tooMany(path, items.length, max)];
  const errors = items.flatMap((item, i) => rule(item, `${path}[${i}]`));
  const seen = new Set<string>();
  for (const [i, item] of items.entries()) {
    const itemKey = key(item);
    const text = typeof itemKey === "string" ? itemKey : itemKey.text;
    if (seen.has(text)) errors.push(duplicate(`${path}[${i}]`, itemKey));
    seen.add(text);
  }
  return errors;
}

export const identity = (item: string): string => item;

/** Shortens a long key for an error path by removing its middle. */
function truncateKey(key: string, max: number): string {
  if (key.length <= max) return key;
  const keptLength = max - "...".length;
  const head = key.slice(0, Math.ceil(keptLength / 2));
  const tail = key.slice(key.length - Math.trunc(keptLength / 2));
  return `${head}...${tail}`;
}

export interface KeyRules {
  /** The maximum number of entries, or a negative number for no limit. */
  readonly maxEntries: number;
  /** Longer keys are truncated in error paths. */
  readonly maxKeyLength: number;
  readonly validateKey: ItemRule<string>;
}

/** Validates a map in key order. Upstream's order is random. */
export function validateMap<T>(
  map: Readonly<Record<string, T>> | null | undefined,
  { maxEntries, maxKeyLength, validateKey: keyRule }: KeyRules,
  rule: ItemRule<T>,
  path: string,
): FieldError[] {
  const keys = Object.keys(map ?? {}).sort();
  if (maxEntries >= 0 && keys.length > maxEntries) return [tooMany(path, keys.length, maxEntries)];
  return keys.flatMap((key) => [
    ...keyRule(key, path),
    ...rule((map as Record<string, T>)[key], `${path}[${truncateKey(key, maxKeyLength)}]`),
  ]);
}
