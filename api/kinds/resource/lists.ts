/**
 * Validates lists that have a maximum size. Items of an oversized one are skipped, which bounds the work.
 * Source: pkg/apis/resource/validation.
 */

import { duplicate, type FieldError, type PrintedValue, tooMany } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { validateEach } from "../validation/each.js";

type ItemRule<T> = (item: T, path: string) => FieldError[];

interface DeviceListShape<T> {
  readonly max?: number;
  /** Returns what must differ between items, as the error about a repeat shows it. */
  readonly uniqueBy?: (item: T) => string | PrintedValue;
}

export const byName = ({ name }: { readonly name?: string }): string => name ?? "";

/** Repeats are reported after the errors of all items. */
export function validateList<T>(
  list: readonly T[] | null | undefined,
  path: string,
  { max = Infinity, uniqueBy }: DeviceListShape<NoInfer<T>>,
  rule: ItemRule<NoInfer<T>>,
): FieldError[] {
  if (!list) return [];
  if (list.length > max) return [tooMany(path, list.length, max)];
  const errors = validateEach(list, path, (item, at) => rule(item, at));
  if (!uniqueBy) return errors;
  const keys = list.map(uniqueBy);
  const isRepeat = flagDuplicates(keys.map((key) => (typeof key === "string" ? key : key.text)));
  return errors.concat(keys.flatMap((key, i) => (isRepeat[i] ? [duplicate(`${path}[${i}]`, key)] : [])));
}
