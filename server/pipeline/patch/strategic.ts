/**
 * Strategic merge patch. It works like a JSON merge patch, except that the schema can make a list merge item by item,
 * matched by a merge key such as `name`. Keys that start with `$` are directives, which control the merge.
 */
import { goTypeOf, isObject, jsonKind } from "../../../api/kinds/go-fmt.js";
import type { BuiltInSchema } from "../../../api/kinds/schema/schema.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { getOwnValue } from "../../codec/specials.js";
import { badRequest, bareInternalError } from "../../errors.js";
import type { PatchDocument } from "./apply/values.js";
import { checkNumbers, parsePatchIfRaw } from "./json-patch.js";
import { withoutNulls } from "./merge-patch.js";
import { arrangeItems, assertFollowsOrder } from "./strategic-order.js";
import {
  goKindName,
  type ListPatchRule,
  type PatchSchema,
  requireField,
  requireListRule,
  strategyOf,
} from "./strategic-schema.js";
import {
  classifyItems,
  type FieldEdit,
  hasDirective,
  parseListPatch,
  parseMapPatch,
  replacementOf,
  requireKey,
  requireList,
  requireMap,
  withoutDirectives,
} from "./strategic-syntax.js";

/**
 * Applies a strategic merge patch to a built-in object without modifying it. Unchanged parts are shared. Unknown fields
 * are kept for strict decoding to report. Throws upstream's errors: 400 for malformed directives, 422 for nested lists,
 * and otherwise 500. Source: apimachinery strategicpatch StrategicMergeMapPatch with the handlers' mapping of its
 * errors (interpretStrategicMergePatchError).
 */
export function applyStrategicMergePatch<T>(schema: BuiltInSchema, doc: T, patch: unknown): T {
  const patchDocument = parsePatchIfRaw(patch, "");
  if (patchDocument === null || patchDocument === undefined) return doc;
  checkNumbers(patchDocument, "", "value");
  if (!isObject(patchDocument))
    throw badRequest(`json: cannot unmarshal ${jsonKind(patchDocument)} into Go value of type map[string]interface {}`);
  return patchedMap({ k: "struct", name: schema.name }, doc as PatchDocument, patchDocument) as T;
}

function patchedMap(type: PatchSchema, live: PatchDocument, patch: PatchDocument): PatchDocument {
  if (hasDirective(patch)) return replacementOf(patch);
  const { retained, edits } = parseMapPatch(patch);
  const result = retained ? Object.fromEntries(Object.entries(live).filter(([key]) => retained.has(key))) : { ...live };
  for (const edit of edits) {
    const { name } = edit;
    const order = edit.action === "reorder" ? requireList(edit.value) : undefined;
    if (name === undefined) throw badRequest(`invalid patch format of ${order ? "setElementOrder" : "primitive"} list`);
    const value = order
      ? reorderedField(type, name, result, patch, order)
      : editedField(type, name, getOwnValue(result, name), edit);
    if (value !== undefined) setOwnProperty(result, name, value);
    else if (Object.hasOwn(result, name)) delete result[name];
  }
  return result;
}

/** Returns a field's new value, or undefined if it has none. */
function editedField(parent: PatchSchema, name: string, live: unknown, { action, value }: FieldEdit): unknown {
  if (value === null || value === undefined) return undefined;
  if (isObject(live) && isObject(value)) {
    const field = requireField(parent, name);
    return strategyOf(field) === "replace" ? value : patchedMap(field.type, live, value);
  }
  if (Array.isArray(live) && Array.isArray(value))
    return patchedList(requireListRule(parent, name), live, value, action);
  if (goTypeOf(live) === goTypeOf(value)) return value;
  if (action === "subtract") return live;
  const added = withoutNulls(value);
  return hasDirective(added) ? undefined : withoutDirectives(added);
}

function patchedList(
  rule: ListPatchRule,
  live: readonly unknown[],
  patch: readonly unknown[],
  action: FieldEdit["action"],
): readonly unknown[] {
  if (!rule.merges && action !== "subtract") return patch;
  if (classifyItems(live, patch) === "maps") return patchedKeyedList(rule, live, patch);
  if (action === "subtract") {
    const unwanted = new Set(patch);
    return live.filter((item) => !unwanted.has(item));
  }
  const values = [...new Set([...live, ...patch])];
  if (rule.mergeKey) values.forEach(requireMap);
  return arrangeItems(values, { wanted: patch, previous: live }, undefined);
}

function patchedKeyedList(rule: ListPatchRule, live: readonly unknown[], patch: readonly unknown[]): unknown[] {
  const { mergeKey } = rule;
  if (!mergeKey) throw bareInternalError(`cannot merge lists without merge key for ${goKindName(rule.itemType)}`);
  const { items, deletedKeys, replaces } = parseListPatch(patch, mergeKey);
  if (replaces) return arrangeItems(items, { wanted: [], previous: items }, mergeKey);
  const kept = (live as readonly PatchDocument[]).filter((item) => !deletedKeys.has(getOwnValue(item, mergeKey)));
  return arrangeItems(upsertItems(rule, kept, items), { wanted: items, previous: kept }, mergeKey);
}

/** Merges each patch into the first item with its key, or else appends it. */
function upsertItems(
  { mergeKey, itemType }: ListPatchRule,
  live: readonly PatchDocument[],
  patches: readonly unknown[],
): PatchDocument[] {
  const result = [...live];
  // The indexes of the items with each key, the first one last.
  const indexesByKey = new Map<unknown, number[]>();
  const indexesOf = (key: unknown): number[] => {
    return indexesByKey.getOrInsertComputed(key, () => []);
  };
  for (let index = live.length - 1; index >= 0; index--) indexesOf(getOwnValue(live[index], mergeKey)).push(index);

  for (const item of patches) {
    const patch = requireMap(item);
    const key = requireKey(patch, mergeKey);
    const indexes = indexesOf(key);
    const index = indexes.pop() ?? result.length;
    result[index] = index < result.length ? patchedMap(itemType, result[index], patch) : patch;
    // A null key deletes itself in the merge, and the item then matches no further patch.
    if (result[index][mergeKey] === key) indexes.push(index);
  }
  return result;
}

/** Returns the new value of a list with a `$setElementOrder` directive, or undefined if neither map has the list. */
function reorderedField(
  parent: PatchSchema,
  name: string,
  liveMap: PatchDocument,
  patchMap: PatchDocument,
  order: readonly unknown[],
): unknown[] | undefined {
  const [live, patch] = [liveMap, patchMap].map((map) =>
    Object.hasOwn(map, name) ? requireList(map[name]) : undefined,
  );
  const rule = requireListRule(parent, name);
  let content = live;
  if (patch) {
    assertFollowsOrder(patch, order, rule.mergeKey);
    content = live ? patchedList(rule, live, patch, "set") : requireList(withoutDirectives(patch));
  }
  if (!content) return undefined;

  if (rule.mergeKey) assertOrderable(content, order, rule.mergeKey);
  const previous = live ?? [];
  const kind = classifyItems(previous, patch ?? []);
  if (kind === "none") throw bareInternalError("no elements in any of the given slices");
  return arrangeItems(content, { wanted: order, previous }, kind === "maps" ? rule.mergeKey : undefined);
}

/** Throws unless the items have keys and the order consists of maps. An error in the first item has precedence. */
function assertOrderable(items: readonly unknown[], order: readonly unknown[], mergeKey: string): void {
  const strayEntry = order.findIndex((entry) => !isObject(entry));
  for (const item of items) {
    requireKey(item, mergeKey);
    if (strayEntry >= 0) throw bareInternalError(`value for key ${strayEntry} is not a map`);
  }
}
