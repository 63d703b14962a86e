/** The differences between two values of a type, as sets of paths. Source: structured-merge-diff typed/compare.go. */

import { getOwnValue } from "../../../codec/specials.js";
import { type FieldSet, FieldSetBuilder } from "./field-set.js";
import { fieldElement } from "./fieldsv1.js";
import { asGranularMap, granularItems, isWhole } from "./parts.js";
import type { ListType, MapType, MergeType } from "./types.js";
import { identityOf, normalizeField, type PatchDocument, sameItems, sameValue } from "./values.js";

export interface Comparison {
  readonly removed: FieldSet;
  readonly modified: FieldSet;
  readonly added: FieldSet;
}

/**
 * Diffs two objects, skipping subtrees that are identical by reference. `skip` selects paths to ignore, such as
 * metadata.managedFields. List items without a key are ignored, because validation reports them.
 */
export function compare(
  type: MergeType,
  before: unknown,
  after: unknown,
  skip?: (path: readonly string[]) => boolean,
): Comparison {
  const recorder = new DifferenceRecorder(skip);
  recorder.record(type, before, after);
  return { removed: recorder.removed, modified: recorder.modified, added: recorder.added };
}

/** Whether a value has an item, or a field that Go would write. */
function hasContent(type: MergeType, value: unknown): boolean {
  const { map } = type;
  const object = asGranularMap(type, value);
  if (!map || !object) return granularItems(type, value).length > 0;
  if (map.alwaysPresentFields?.length) return true;
  return Object.keys(object).some((name) => normalizeField(map.fields.get(name), object[name]) !== undefined);
}

/** Whether two values differ in a way that their parts do not show. */
function isModified(type: MergeType, before: unknown, after: unknown): boolean {
  if (asGranularMap(type, before) && asGranularMap(type, after)) return false;
  const countsAsOne =
    isWhole(type, before) || isWhole(type, after) || !(hasContent(type, before) || hasContent(type, after));
  return countsAsOne && !sameValue(type, before, after);
}

/** Whether a map holds only scalars under free keys, as labels do. */
const isFlat = ({ fields, elementType }: MapType): boolean =>
  fields.size === 0 && elementType !== undefined && !elementType.map && !elementType.list;

/** The items of one identity in the old and the new list. */
interface ItemOccurrences {
  readonly before: unknown[];
  readonly after: unknown[];
}

function pairItems(
  list: ListType,
  before: readonly unknown[],
  after: readonly unknown[],
): Map<string, ItemOccurrences> {
  const pairs = new Map<string, ItemOccurrences>();
  const occurrencesOf = (item: unknown): ItemOccurrences | undefined => {
    const element = identityOf(list, item);
    if (element === undefined) return undefined;
    if (!pairs.has(element)) pairs.set(element, { before: [], after: [] });
    return pairs.get(element);
  };
  for (const item of before) occurrencesOf(item)?.before.push(item);
  for (const item of after) occurrencesOf(item)?.after.push(item);
  return pairs;
}

/** This runs on every write, so it reads maps in place instead of listing their parts. */
class DifferenceRecorder {
  readonly removed = new FieldSetBuilder();
  readonly modified = new FieldSetBuilder();
  readonly added = new FieldSetBuilder();
  private readonly path: string[] = [];

  constructor(private readonly skip: ((path: readonly string[]) => boolean) | undefined) {}

  /** Records the differences at and below the current path. An absent side is undefined. */
  record(type: MergeType, before: unknown, after: unknown): void {
    if (before === after) return;
    if (before === undefined) this.added.insert(this.path);
    else if (after === undefined) this.removed.insert(this.path);
    else if (isModified(type, before, after)) this.modified.insert(this.path);

    const { map, list } = type;
    if (map) this.recordFields(map, asGranularMap(type, before), asGranularMap(type, after));
    if (list) this.recordItems(list, granularItems(type, before), granularItems(type, after));
  }

  private recordFields(map: MapType, before: PatchDocument | undefined, after: PatchDocument | undefined): void {
    if (before && after) this.recordChangedFields(map, before, after);
    else if (after && isFlat(map)) this.recordNewKeys(after);
    else {
      const only = before ?? after;
      if (!only) return;
      for (const name in only) this.recordField(map, name, before, after);
      for (const { name } of map.alwaysPresentFields ?? []) {
        if (!Object.hasOwn(only, name)) this.recordField(map, name, before, after);
      }
    }
  }

  private recordChangedFields(map: MapType, before: PatchDocument, after: PatchDocument): void {
    for (const name in before) {
      if (before[name] !== after[name]) this.recordField(map, name, before, after);
    }
    for (const name in after) {
      if (!Object.hasOwn(before, name)) this.recordField(map, name, before, after);
    }
  }

  private recordNewKeys(object: PatchDocument): void {
    const elements = new Set<string>();
    for (const name in object) {
      if (object[name] !== undefined) elements.add(fieldElement(name));
    }
    if (elements.size > 0) this.added.insertBelow(this.path, elements);
  }

  private recordField(
    map: MapType,
    name: string,
    before: PatchDocument | undefined,
    after: PatchDocument | undefined,
  ): void {
    const field = map.fields.get(name);
    const type = field?.type ?? map.elementType;
    const oldValue = before && normalizeField(field, getOwnValue(before, name));
    const newValue = after && normalizeField(field, getOwnValue(after, name));
    if (!type || oldValue === newValue) return;
    this.path.push(fieldElement(name));
    if (!this.skip?.(this.path)) this.record(type, oldValue, newValue);
    this.path.pop();
  }

  private recordItems(list: ListType, before: readonly unknown[], after: readonly unknown[]): void {
    // Most lists are unchanged, and comparing them is cheaper than computing identities.
    if (sameItems(list.elementType, before, after)) return;
    for (const [element, occurrences] of pairItems(list, before, after)) {
      this.path.push(element);
      this.recordIdentity(list.elementType, occurrences);
      this.path.pop();
    }
  }

  /** Items that share an identity are one unit without parts, which is unrelated to a single item on the other side. */
  private recordIdentity(type: MergeType, { before, after }: ItemOccurrences): void {
    const wasRepeated = before.length > 1;
    const isRepeated = after.length > 1;
    if (wasRepeated && isRepeated) {
      if (!sameItems(type, before, after)) this.modified.insert(this.path);
      return;
    }
    if (wasRepeated) this.removed.insert(this.path);
    if (isRepeated) this.added.insert(this.path);
    this.record(type, wasRepeated ? undefined : before[0], isRepeated ? undefined : after[0]);
  }
}
