/**
 * Merges an applied configuration into the live object. Where both have a scalar or
 * atomic value, the configuration wins. A "path element" is the string that identifies a list item by its keys or
 * value. Source: structured-merge-diff typed/merge.go.
 */

import { setOwnProperty } from "../../../../api/machinery/exact.js";
import { getOwnValue } from "../../../codec/specials.js";
import { printPath } from "./fieldsv1.js";
import { asGranularMap, granularItems, isWhole, partsOf, type ValuePart } from "./parts.js";
import type { ListType, MergeType } from "./types.js";
import { explainMissingIdentity, formOrDefault, identityOf, type PatchDocument } from "./values.js";
import type { TypeValidationError } from "./walks.js";

/** A configuration that cannot be merged. */
export class MergeError extends Error {
  constructor(readonly errors: readonly TypeValidationError[]) {
    super("cannot be merged");
  }
}

/**
 * Merges a configuration into an object without removing anything. Keyed lists and sets keep their order unless the
 * configuration reorders them. Unchanged parts are shared. Throws MergeError.
 */
export function merge(type: MergeType, live: unknown, configuration: unknown): unknown {
  const errors: TypeValidationError[] = [];
  const path: string[] = [];

  function overlay(valueType: MergeType | undefined, base: unknown, applied: unknown): unknown {
    if (applied === undefined) return base;
    if (!valueType || isWhole(valueType, applied)) return applied;
    const overlayParts = formOrDefault(valueType, applied) === "map" ? overlayFields : overlayItems;
    return overlayParts(valueType, base, applied);
  }

  function overlayPart(part: ValuePart, base: unknown): unknown {
    path.push(part.element);
    const value = overlay(part.type, base, part.value);
    path.pop();
    return value;
  }

  function overlayFields(mapType: MergeType, base: unknown, applied: unknown): unknown {
    const baseFields = asGranularMap(mapType, base);
    const names = Object.keys({ ...baseFields, ...asGranularMap(mapType, applied) });
    if (names.length === 0) return applied;

    const parts = new Map(partsOf(mapType, applied).map((part) => [part.name, part]));
    let result: PatchDocument | undefined;
    for (const name of names) {
      const part = parts.get(name);
      const baseValue = getOwnValue(baseFields, name);
      const value = part ? overlayPart(part, baseValue) : baseValue;
      if (value === undefined) continue;
      result ??= {};
      setOwnProperty(result, name, value);
    }
    return result;
  }

  function overlayItems(listType: MergeType, base: unknown, applied: unknown): unknown {
    const list = listType.list as ListType;
    const items = granularItems(listType, base);
    const identities: string[] = [];
    for (const [index, item] of items.entries()) {
      const identity = identityOf(list, item);
      if (identity !== undefined) identities.push(identity);
      else errors.push({ path: printPath(path), message: `element ${index}: ${explainMissingIdentity(list, item)}` });
    }
    if (identities.length < items.length) return base;

    // A repeated identity has no single item to merge into, so the configured item replaces them all.
    const bases = new Map<string, unknown>();
    for (const [index, identity] of identities.entries())
      bases.set(identity, bases.has(identity) ? undefined : items[index]);
    const parts = partsOf(listType, applied);
    if (items.length + parts.length === 0) return applied;

    const configured = new Set(parts.map(({ element }) => element));
    const places = placeConfiguredItems(identities, configured);
    return [
      ...items.map((value, place) => ({ value, place })).filter(({ place }) => !configured.has(identities[place])),
      ...parts.map((part, index) => ({
        value: overlayPart(part, bases.get(part.element)),
        place: places[index] ?? items.length,
      })),
    ]
      .sort((a, b) => a.place - b.place)
      .map(({ value }) => value);
  }

  const merged = overlay(type, live, configuration);
  if (errors.length > 0) throw new MergeError(errors);
  return merged;
}

/**
 * Returns the index in the live list at which each configured item stands. Items keep their live place for as long as
 * both lists agree on the order, and a new item shares the place of the next one. Items beyond the result go last.
 */
function placeConfiguredItems(live: readonly string[], configured: ReadonlySet<string>): number[] {
  const existing = new Set(live);
  const places: number[] = [];
  let place = -1;
  for (const [index, identity] of [...configured].entries()) {
    if (!existing.has(identity)) continue;
    place = live.indexOf(identity, place + 1);
    if (place < 0) return places;
    while (places.length <= index) places.push(place);
  }
  // Later duplicates of configured items leave gaps, which the remaining new items fill.
  for (let gap = place + 1; gap < live.length; gap++) {
    if (configured.has(live[gap])) places.push(gap);
  }
  return places;
}
