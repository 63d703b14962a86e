/** Helpers for validating optional fields and lists. */
import type { FieldError } from "../../machinery/field.js";

export const isPresent = <T>(value: T | null | undefined): value is T => value !== undefined && value !== null;

/** Applies a rule to each item of an optional list, at the path `path[i]`. */
export function validateEach<T>(
  list: readonly T[] | null | undefined,
  path: string,
  rule: (item: T, itemPath: string, index: number) => readonly FieldError[],
): FieldError[] {
  const errors: FieldError[] = [];
  if (!list) return errors;
  for (let i = 0; i < list.length; i++) {
    for (const error of rule(list[i], `${path}[${i}]`, i)) errors.push(error);
  }
  return errors;
}
