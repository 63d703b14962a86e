/**
 * Sets of field paths, and operations on them. Path elements are written as in FieldsV1: `f:name` for a field,
 * `k:{"name":"a"}` for a list item by key, `v:"x"` for an item of a set, and `i:0` for an index. Sets are immutable
 * once built, and share their unchanged parts. An operation that changes nothing returns the same set, so callers can
 * detect that with `===`. Source: structured-merge-diff fieldpath/set.go.
 */

import { byEntryKey } from "../../../../api/machinery/compare.js";
import { parseJson } from "../../../../api/machinery/json.js";
import type { MergeType } from "./types.js";

export interface FieldSet {
  /** The last elements of the paths that end at this node of the trie. */
  readonly members: ReadonlySet<string>;
  /** The paths that continue below this node, by their next element. */
  readonly children: ReadonlyMap<string, FieldSet>;
}
export type FieldSetPath = readonly string[];

export const EMPTY_FIELD_SET: FieldSet = { members: new Set(), children: new Map() };

/**
 * A node under construction. `members` and `children` start as shared empty constants and are allocated on first write,
 * because most nodes need only one of them.
 */
interface MutableFieldSet {
  members: ReadonlySet<string>;
  children: ReadonlyMap<string, MutableFieldSet>;
}
const NO_CHILDREN: ReadonlyMap<string, MutableFieldSet> = new Map();

function addMember(node: MutableFieldSet, element: string): void {
  if (node.members === EMPTY_FIELD_SET.members) node.members = new Set([element]);
  else (node.members as Set<string>).add(element);
}

function getOrCreateChild(node: MutableFieldSet, element: string): MutableFieldSet {
  let child = node.children.get(element);
  if (!child) {
    child = { members: EMPTY_FIELD_SET.members, children: NO_CHILDREN };
    if (node.children === NO_CHILDREN) node.children = new Map([[element, child]]);
    else (node.children as Map<string, MutableFieldSet>).set(element, child);
  }
  return child;
}

/** Builds a set. The builder itself serves as the resulting `FieldSet`, so do not insert after handing it out. */
export class FieldSetBuilder implements MutableFieldSet {
  members: ReadonlySet<string> = EMPTY_FIELD_SET.members;
  children: ReadonlyMap<string, MutableFieldSet> = NO_CHILDREN;

  /** Adds a path, but not its parent paths. The empty path is ignored, because the object as a whole has no owner. */
  insert(path: FieldSetPath): void {
    const last = path.length - 1;
    if (last < 0) return;
    let node: MutableFieldSet = this;
    for (let i = 0; i < last; i++) node = getOrCreateChild(node, path[i]);
    addMember(node, path[last]);
  }

  /** Adds all of these elements directly below a path. */
  insertBelow(path: FieldSetPath, members: ReadonlySet<string>): void {
    let node: MutableFieldSet = this;
    for (const element of path) node = getOrCreateChild(node, element);
    if (node.members === EMPTY_FIELD_SET.members) node.members = members;
    else for (const element of members) addMember(node, element);
  }
}

/** Builds a set of paths that consist of field names: `[["metadata", "name"]]`. */
export function setOfFields(paths: readonly (readonly string[])[]): FieldSet {
  const builder = new FieldSetBuilder();
  for (const path of paths) builder.insert(path.map((name) => `f:${name}`));
  return builder;
}

export function isEmpty(set: FieldSet): boolean {
  if (set.members.size > 0) return false;
  for (const child of set.children.values()) if (!isEmpty(child)) return false;
  return true;
}

function sameMembers(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  if (a.size !== b.size) return false;
  for (const member of a) if (!b.has(member)) return false;
  return true;
}

export function equal(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  if (!sameMembers(a.members, b.members) || a.children.size !== b.children.size) return false;
  for (const [element, child] of a.children) {
    const other = b.children.get(element);
    if (!other || !equal(child, other)) return false;
  }
  return true;
}

/** Unlike `isEmpty`, this looks only at the node itself, and is false if the node has an empty child. */
const hasNoElements = ({ members, children }: FieldSet): boolean => members.size === 0 && children.size === 0;

/** Returns `set` itself if it already has these members and children. */
const withParts = (set: FieldSet, members: FieldSet["members"], children: FieldSet["children"]): FieldSet =>
  members === set.members && children === set.children ? set : { members, children };

/** Copies `members` only if something is added. */
function withMembers(members: ReadonlySet<string>, added: ReadonlySet<string>): ReadonlySet<string> {
  let copy: Set<string> | undefined;
  for (const member of added) {
    if (members.has(member)) continue;
    copy ??= new Set(members);
    copy.add(member);
  }
  return copy ?? members;
}

/** Copies `members` only if something is removed. */
function withoutMembers(members: ReadonlySet<string>, removed: ReadonlySet<string>): ReadonlySet<string> {
  let copy: Set<string> | undefined;
  for (const member of removed) {
    if (!members.has(member)) continue;
    copy ??= new Set(members);
    copy.delete(member);
  }
  return copy ?? members;
}

/** Copies the children without the `removed` elements. Returns undefined if there is nothing to remove. */
function copyWithoutChildren(
  children: FieldSet["children"],
  removed: ReadonlySet<string>,
): Map<string, FieldSet> | undefined {
  let copy: Map<string, FieldSet> | undefined;
  for (const element of removed) {
    if (!children.has(element)) continue;
    copy ??= new Map(children);
    copy.delete(element);
  }
  return copy;
}

export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b || hasNoElements(b)) return a;
  if (hasNoElements(a)) return b;

  let children: Map<string, FieldSet> | undefined;
  for (const [element, child] of b.children) {
    const existing = a.children.get(element);
    const merged = existing ? union(existing, child) : child;
    if (merged === existing) continue;
    children ??= new Map(a.children);
    children.set(element, merged);
  }
  return withParts(a, withMembers(a.members, b.members), children ?? a.children);
}

/** Computes the union of many sets in one pass, because pairwise unions would copy the data repeatedly. */
export function unionOf(sets: readonly FieldSet[]): FieldSet {
  if (sets.length <= 2) return union(sets[0] ?? EMPTY_FIELD_SET, sets[1] ?? EMPTY_FIELD_SET);
  const members = new Set<string>();
  const childrenByElement = new Map<string, FieldSet[]>();
  for (const set of sets) {
    for (const element of set.members) members.add(element);
    for (const [element, child] of set.children) {
      const siblings = childrenByElement.get(element);
      if (siblings) siblings.push(child);
      else childrenByElement.set(element, [child]);
    }
  }
  return {
    members,
    children: new Map(Array.from(childrenByElement, ([element, children]) => [element, unionOf(children)])),
  };
}

export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  if (hasNoElements(a) || hasNoElements(b)) return EMPTY_FIELD_SET;

  const members = new Set<string>();
  for (const member of b.members) {
    if (a.members.has(member)) members.add(member);
  }

  const children = new Map<string, FieldSet>();
  for (const [element, child] of b.children) {
    const existing = a.children.get(element);
    if (!existing) continue;
    const both = intersection(existing, child);
    if (!isEmpty(both)) children.set(element, both);
  }
  return members.size || children.size ? { members, children } : EMPTY_FIELD_SET;
}

/** Returns the paths in `a` that are not in `b`. Removing a path does not remove the paths below it. */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, false);
}

/** Like `difference`, but removing a path also removes the paths below it. */
export function recursiveDifference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, true);
}

function subtract(a: FieldSet, b: FieldSet, recursive: boolean): FieldSet {
  if (hasNoElements(b)) return a;

  // `children` stays undefined until it differs from `a.children`.
  let children = recursive ? copyWithoutChildren(a.children, b.members) : undefined;
  for (const [element, child] of b.children) {
    const existing = (children ?? a.children).get(element);
    if (!existing) continue;
    const rest = subtract(existing, child, recursive);
    if (rest === existing) continue;
    children ??= new Map(a.children);
    if (isEmpty(rest)) children.delete(element);
    else children.set(element, rest);
  }
  return withParts(a, withoutMembers(a.members, b.members), children ?? a.children);
}

/** Adds each member's ancestor struct fields to the set. Map keys and list items are not added. */
export function ensureNamedFields(set: FieldSet, type: MergeType | undefined): FieldSet {
  if (!type || set.children.size === 0) return set;
  const ancestors = new FieldSetBuilder();
  const path: string[] = [];
  const collect = ({ children }: FieldSet, { map, list }: MergeType): void => {
    for (const [element, child] of children) {
      path.push(element);
      if (isFieldElement(element)) {
        const declared = map?.fields.get(element.slice("f:".length));
        if (declared) ancestors.insert(path);
        const childType = declared?.type ?? map?.elementType;
        if (childType) collect(child, childType);
      } else if (list && element.startsWith("k:")) collect(child, list.elementType);
      path.pop();
    }
  };
  collect(set, type);
  return union(set, ancestors);
}

/**
 * Visits each path, with a node's members before its children, in `compareElements` order. The path array is reused
 * between calls.
 */
export function iterate(set: FieldSet, visit: (path: string[]) => void, prefix: string[] = []): void {
  for (const element of sortElements([...set.members])) {
    prefix.push(element);
    visit(prefix);
    prefix.pop();
  }
  for (const element of sortElements([...set.children.keys()])) {
    prefix.push(element);
    iterate(set.children.get(element) as FieldSet, visit, prefix);
    prefix.pop();
  }
}

/** The sort order of path elements, by their prefix letter. */
const RANK: Readonly<Record<string, number>> = { f: 0, k: 1, v: 2, i: 3 };
const UNKNOWN_PREFIX_RANK = 4;

/**
 * Compares JSON values. Different types sort as numbers, strings, booleans, then everything else. Source:
 * structured-merge-diff value.Compare.
 */
function compareValues(a: unknown, b: unknown): number {
  const rank = (value: unknown) => {
    if (typeof value === "number" || typeof value === "bigint") return 0;
    if (typeof value === "string") return 1;
    return typeof value === "boolean" ? 2 : 3;
  };
  const rankOrder = rank(a) - rank(b);
  if (rankOrder !== 0) return rankOrder;
  if (typeof a === "number" || typeof a === "bigint" || typeof a === "string" || typeof a === "boolean") {
    if (a < (b as typeof a)) return -1;
    return a > (b as typeof a) ? 1 : 0;
  }
  return 0;
}

type KeyFields = readonly (readonly [string, unknown])[];

/**
 * Caches parsed list item keys. Real objects have few distinct keys, and the size limit guards against malicious input.
 */
const parsedKeys = new Map<string, KeyFields>();
const MAX_CACHED_KEYS = 4096;

/** Parses the fields of a `k:` element, sorted by name. Throws an Error when it is invalid. */
export function keyFields(element: string): KeyFields {
  const cached = parsedKeys.get(element);
  if (cached) return cached;
  // Fast path for the common case: a single key whose string has no escapes, such as k:{"name":"web"}.
  const simple = /^k:\{"(\w+)":"([^"\\]*)"\}$/.exec(element);
  if (simple) return [[simple[1], simple[2]]];

  const fields = parseJson(element.slice("k:".length));
  if (typeof fields !== "object" || fields === null || Array.isArray(fields))
    throw new Error(`expect { or n in ${element}`);
  const result = Object.entries(fields).sort(byEntryKey);
  if (parsedKeys.size >= MAX_CACHED_KEYS) parsedKeys.clear();
  parsedKeys.set(element, result);
  return result;
}

/** A path element with its parsed sort key. */
interface RankedElement {
  readonly element: string;
  readonly rank: number;
  readonly value: unknown;
}

function rankElement(element: string): RankedElement {
  const kind = element[0];
  const rest = element.slice(2);
  let value: unknown = element;
  if (kind === "k") value = keyFields(element);
  else if (kind === "v") value = parseJson(rest);
  else if (kind === "i") value = Number(rest);
  return { element, rank: RANK[kind] ?? UNKNOWN_PREFIX_RANK, value };
}

function compareKeys(left: KeyFields, right: KeyFields): number {
  for (let i = 0; i < left.length && i < right.length; i++) {
    const [leftName, leftValue] = left[i];
    const [rightName, rightValue] = right[i];
    if (leftName !== rightName) return leftName < rightName ? -1 : 1;
    const order = compareValues(leftValue, rightValue);
    if (order !== 0) return order;
  }
  return left.length - right.length;
}

function compareRanked(a: RankedElement, b: RankedElement): number {
  if (a.rank !== b.rank) return a.rank - b.rank;
  return a.rank === RANK.k ? compareKeys(a.value as KeyFields, b.value as KeyFields) : compareValues(a.value, b.value);
}

/** The character code of the "f" in `f:name`. */
const FIELD_PREFIX_CODE = 0x66;
const isFieldElement = (element: string): boolean => element.charCodeAt(0) === FIELD_PREFIX_CODE;

/**
 * Orders path elements for encoded sets and errors: fields by name, then keyed items, then set values (numbers
 * numerically), then indexes.
 */
export function compareElements(a: string, b: string): number {
  if (a === b) return 0;
  // Most elements are fields, which need no parsing.
  if (isFieldElement(a) && isFieldElement(b)) return a < b ? -1 : 1;
  return compareRanked(rankElement(a), rankElement(b));
}

function isSortedBy<T>(items: readonly T[], compare: (a: T, b: T) => number): boolean {
  for (let i = 1; i < items.length; i++) {
    if (compare(items[i - 1], items[i]) > 0) return false;
  }
  return true;
}

/** Sorts path elements in place, with a fast path for the common case that they are already sorted. */
export function sortElements(elements: string[]): string[] {
  if (elements.every(isFieldElement)) return isSortedBy(elements, compareElements) ? elements : elements.sort();

  const ranked = elements.map(rankElement);
  if (isSortedBy(ranked, compareRanked)) return elements;
  ranked.sort(compareRanked);
  for (let index = 0; index < ranked.length; index++) elements[index] = ranked[index].element;
  return elements;
}
