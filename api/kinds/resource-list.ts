/**
 * Resource lists: quantities by name, each in Go's text form. These functions never change their arguments.
 * Sources: apiserver pkg/quota/v1/resources.go, component-helpers/resource.
 */

import { byEntryKey } from "../machinery/compare.js";
import {
  addQuantity,
  canonicalQuantity,
  compareQuantity,
  formatQuantity,
  isZeroQuantity,
  signQuantity,
  subQuantity,
} from "../machinery/quantity.js";

export type ResourceList = Readonly<Record<string, string>>;
/** A list that defaults may be written into. */
export type WritableResourceList = Record<string, string>;
/** A possibly absent resource list with untyped values. */
export type ResourceListLike = Readonly<Record<string, unknown>> | null | undefined;

/** Looks up a quantity by name. Ignores inherited properties, because clients choose the names. */
export function quantityOf(list: ResourceListLike, name: string): string | undefined {
  const value = list && Object.hasOwn(list, name) ? list[name] : undefined;
  return value === undefined ? undefined : String(value);
}

/** Returns a list's entries sorted by name. Upstream's order is random. */
export const sortedQuantities = (list: ResourceListLike): [string, string][] =>
  Object.entries(list ?? {})
    .map(([name, value]): [string, string] => [name, String(value)])
    .sort(byEntryKey);

/** Returns the list with all quantities in canonical form. */
export const canonicalResourceList = (list: ResourceListLike): ResourceList =>
  Object.fromEntries(sortedQuantities(list).map(([name, amount]) => [name, canonicalQuantity(amount)]));

/** Adds two resource lists. */
export function addResourceLists(a: ResourceListLike, b: ResourceListLike): ResourceList {
  const result: Record<string, string> = { ...canonicalResourceList(a) };
  for (const [name, amount] of sortedQuantities(b)) {
    const before = quantityOf(result, name);
    result[name] = before === undefined ? canonicalQuantity(amount) : formatQuantity(addQuantity(before, amount));
  }
  return result;
}

/** Returns the larger quantity of each resource. A tie keeps the notation of `a`. */
export function maxResourceLists(a: ResourceListLike, b: ResourceListLike): ResourceList {
  const result: Record<string, string> = { ...canonicalResourceList(a) };
  for (const [name, amount] of sortedQuantities(b)) {
    const before = quantityOf(result, name);
    if (before === undefined || compareQuantity(amount, before) > 0) result[name] = canonicalQuantity(amount);
  }
  return result;
}

function remainder(available: string | undefined, taken: string | undefined): string {
  if (available === undefined) return "0";
  const left = taken === undefined ? available : subQuantity(available, taken);
  return signQuantity(left) > 0 ? formatQuantity(left) : "0";
}

/**
 * Subtracts `b` from `a`, clamping at zero. Resources that appear only in `b` become zero. Source:
 * SubtractWithNonNegativeResult.
 */
export function subtractResourceLists(a: ResourceListLike, b: ResourceListLike): ResourceList {
  const taken = canonicalResourceList(b);
  const result: WritableResourceList = {};
  for (const name of new Set([...Object.keys(a ?? {}).sort(), ...Object.keys(taken)])) {
    result[name] = remainder(quantityOf(a, name), quantityOf(taken, name));
  }
  return result;
}

/** Keeps only the resources in `names`. */
export function maskResourceList(list: ResourceList, names: Iterable<string>): ResourceList {
  const wanted = new Set(names);
  return Object.fromEntries(Object.entries(list).filter(([name]) => wanted.has(name)));
}

export const withoutZeros = (list: ResourceList): ResourceList =>
  Object.fromEntries(Object.entries(list).filter(([, amount]) => !isZeroQuantity(amount)));

/** Whether two lists have the same resources and equal quantities, regardless of notation. */
export function resourceListsEqual(a: ResourceListLike, b: ResourceListLike): boolean {
  const left = sortedQuantities(a);
  const right = sortedQuantities(b);
  if (left.length !== right.length) return false;
  return left.every(([name, amount], i) => {
    const [otherName, otherAmount] = right[i];
    return name === otherName && compareQuantity(amount, otherAmount) === 0;
  });
}

/** Returns the names in both lists for which `list` exceeds `bounds`. */
export const findExceededResources = (list: ResourceList, bounds: ResourceList): string[] =>
  sortedQuantities(bounds).flatMap(([name, bound]) => {
    const amount = quantityOf(list, name);
    return amount !== undefined && compareQuantity(amount, bound) > 0 ? [name] : [];
  });
