/**
 * Strategic merge patch. It works like a JSON merge patch, except that the schema can make a list merge item by item,
 * matched by a merge key such as `name`. Keys that start with `$` are directives, which control the merge.
 */
import { formatGoValue, goTypeOf, isObject, jsonKind } from "../../../api/kinds/go-fmt.js";
import { fieldsOf, structFact } from "../../../api/kinds/schema/index.js";
import type { BuiltInSchema } from "../../../api/kinds/schema/schema.js";
import type { FieldFact, TypeRef } from "../../../api/kinds/schema/types.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { quote } from "../../../api/machinery/field.js";
import { badRequest, bareInternalError } from "../../errors.js";
import type { PatchDocument } from "./apply/values.js";
import { checkNumbers, parsePatchIfRaw } from "./json-patch.js";
import { withoutNulls } from "./merge-patch.js";
import {
  deleteScalars,
  mergeScalars,
  normalizeOrder,
  type PatchItem,
  partition,
  sliceElementType,
  validateOrder,
} from "./strategic-lists.js";

const DIRECTIVE = "$patch";
const RETAIN_KEYS = "$retainKeys";
const DELETE_PRIMITIVES = "$deleteFromPrimitiveList";
const ELEMENT_ORDER = "$setElementOrder";

/** The type of the value being patched. Undefined inside free-form values. */
type PatchSchema = TypeRef | undefined;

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
  return mergeMap(doc as PatchDocument, patchDocument, { k: "struct", name: schema.name }) as T;
}

const wrongTypeError = (expected: string, actual: unknown) =>
  bareInternalError(`expected a ${expected}, but received a ${goTypeOf(actual) ?? "%!s(<nil>)"}`);
const missingMergeKeyError = (item: PatchDocument, key: string) =>
  bareInternalError(`map: ${formatGoValue(item)} does not contain declared merge key: ${key}`);
const unknownDirectiveError = (directive: unknown, item: PatchDocument) =>
  bareInternalError(`unknown patch type: ${formatGoValue(directive)} in map: ${formatGoValue(item)}`);

/** Returns the result of a patch map that has a `$patch` directive. The original map plays no part in it. */
function applyMapDirective(patch: PatchDocument): PatchDocument {
  const { [DIRECTIVE]: directive, ...rest } = patch;
  if (directive === "replace") return rest;
  if (directive === "delete") return {};
  throw unknownDirectiveError(directive, patch);
}

/** Merges a patch map into a map of the given type. */
function mergeMap(original: PatchDocument, inputPatch: PatchDocument, schema: PatchSchema): PatchDocument {
  if (Object.hasOwn(inputPatch, DIRECTIVE)) return applyMapDirective(inputPatch);

  // The steps below remove the directives that they have applied from this copy.
  const patch = { ...inputPatch };
  const result = retainKeys(original, patch);
  applyElementOrder(result, patch, schema);
  for (const [key, value] of Object.entries(patch)) mergeField(result, key, value, schema);
  return result;
}

/** Merges one entry of a patch map into `result`, a map of type `schema`. */
function mergeField(result: PatchDocument, patchKey: string, value: unknown, schema: PatchSchema): void {
  const isScalarDeletion = patchKey.startsWith(DELETE_PRIMITIVES);
  const key = isScalarDeletion ? listName(patchKey, DELETE_PRIMITIVES, "primitive list") : patchKey;
  if (value === null || value === undefined) {
    delete result[key];
    return;
  }

  const current = Object.hasOwn(result, key) ? result[key] : undefined;
  // The field is new or has changed type, so there is nothing to merge with.
  if (current === undefined || goTypeOf(current) !== goTypeOf(value)) {
    if (!isScalarDeletion) setOrDelete(result, key, removeDirectives(withoutNulls(value)));
    return;
  }

  if (isObject(value)) {
    const meta = lookupField(schema, key);
    const merged = meta.strategy === "replace" ? value : mergeMap(current as PatchDocument, value, meta.type);
    setOwnProperty(result, key, merged);
  } else if (Array.isArray(value)) {
    const meta = lookupList(schema, key);
    result[key] = mergeList(current as PatchItem[], value, meta, isScalarDeletion);
  } else {
    setOwnProperty(result, key, value);
  }
}

function setOrDelete(result: PatchDocument, key: string, value: unknown): void {
  if (value === undefined) delete result[key];
  else setOwnProperty(result, key, value);
}

/**
 * Applies `$retainKeys`: returns a copy of the map with only the listed keys, and removes the directive from the patch.
 */
function retainKeys(original: PatchDocument, patch: PatchDocument): PatchDocument {
  if (!Object.hasOwn(patch, RETAIN_KEYS)) return { ...original };
  const list = patch[RETAIN_KEYS];
  delete patch[RETAIN_KEYS];
  if (!Array.isArray(list)) throw badRequest("invalid patch format of retainKeys");
  const kept = new Set<unknown>(list);
  for (const [key, value] of Object.entries(patch)) {
    if (value === null || key.startsWith(DELETE_PRIMITIVES) || key.startsWith(ELEMENT_ORDER)) continue;
    if (!kept.has(key)) throw badRequest("invalid patch format of retainKeys");
  }
  return Object.fromEntries(Object.entries(original).filter(([key]) => kept.has(key)));
}

/** Extracts the list name from a directive key such as `$setElementOrder/ports`. */
function listName(key: string, prefix: string, description: string): string {
  const slash = key.indexOf("/");
  if (slash < 0 || key.slice(0, slash) !== prefix) throw badRequest(`invalid patch format of ${description}`);
  return key.slice(slash + 1);
}

/**
 * Applies each `$setElementOrder/x` directive together with list `x`, and removes both from the patch. Source:
 * mergePatchIntoOriginal.
 */
function applyElementOrder(result: PatchDocument, patch: PatchDocument, schema: PatchSchema): void {
  for (const key of Object.keys(patch)) {
    if (!key.startsWith(ELEMENT_ORDER)) continue;
    const order = patch[key];
    delete patch[key];
    if (!Array.isArray(order)) throw wrongTypeError("[]interface {}", order);
    const name = listName(key, ELEMENT_ORDER, "setElementOrder list");

    const live = optionalList(result, name);
    const patchItems = optionalList(patch, name);
    const meta = lookupList(schema, name);
    validateOrder(patchItems ?? [], order, meta.mergeKey);
    if (!live && !patchItems) continue;

    const merged = mergeOptionalLists(live, patchItems, meta);
    const [inPatch, serverOnly] = partition(merged, order, meta.mergeKey);
    const kind = sliceElementType(live ?? [], patchItems ?? []);
    result[name] = normalizeOrder(inPatch, serverOnly, order, live ?? [], { mergeKey: meta.mergeKey, kind });
    delete patch[name];
  }
}

/** Returns a map's list, or undefined if the key is absent. Throws if the value is not a list. */
function optionalList(map: PatchDocument, key: string): PatchItem[] | undefined {
  const value = map[key];
  if (Object.hasOwn(map, key) && !Array.isArray(value)) throw wrongTypeError("[]interface {}", value);
  return value as PatchItem[] | undefined;
}

function mergeOptionalLists(
  live: PatchItem[] | undefined,
  patchItems: PatchItem[] | undefined,
  meta: ListMeta,
): PatchItem[] {
  if (!patchItems) return live ?? [];
  return live ? mergeList(live, patchItems, meta) : (removeDirectives(patchItems) as PatchItem[]);
}

/** Removes maps that contain a `$patch` directive. Returns undefined if the value itself is one. */
function removeDirectives(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(removeDirectives).filter((item) => item !== undefined);
  if (!isObject(value)) return value;
  if (Object.hasOwn(value, DIRECTIVE)) return undefined;
  const result: PatchDocument = {};
  for (const [key, item] of Object.entries(value)) {
    const kept = removeDirectives(item);
    if (kept !== undefined) setOwnProperty(result, key, kept);
  }
  return result;
}

interface ListMeta {
  /** Type of the items. */
  readonly type: PatchSchema;
  /** The field's patch strategy, such as "merge". Empty if it has none. */
  readonly strategy: string;
  /** The field that identifies an item. Empty if there is none. */
  readonly mergeKey: string;
}

/**
 * Merges a patch list into a list, in the order that `normalizeOrder` defines. With `isScalarDeletion`, the patch lists
 * the scalars to remove (`$deleteFromPrimitiveList`).
 */
function mergeList(
  original: readonly PatchItem[],
  patch: readonly PatchItem[],
  meta: ListMeta,
  isScalarDeletion = false,
): PatchItem[] {
  if (meta.strategy !== "merge" && !isScalarDeletion) return patch as PatchItem[];
  if (original.length === 0 && patch.length === 0) return original as PatchItem[];
  const kind = sliceElementType(original, patch);
  if (kind !== "map") {
    if (isScalarDeletion) return deleteScalars(original, patch);
    const merged = mergeScalars(original, patch);
    const [inPatch, serverOnly] = partition(merged, patch, meta.mergeKey);
    return normalizeOrder(inPatch, serverOnly, patch, original, { mergeKey: meta.mergeKey, kind });
  }

  if (meta.mergeKey === "")
    throw bareInternalError(`cannot merge lists without merge key for ${goKindName(meta.type)}`);
  const { live, patchItems } = applyItemDirectives(
    original as PatchDocument[],
    patch as PatchDocument[],
    meta.mergeKey,
  );
  const merged = mergeItemsByKey(live, patchItems, meta);
  const [inPatch, serverOnly] = partition(merged, patchItems, meta.mergeKey);
  return normalizeOrder(inPatch, serverOnly, patchItems, live, { mergeKey: meta.mergeKey, kind });
}

/** Merges each patch item into the item with the same merge key, or appends it if there is none. */
function mergeItemsByKey(
  live: readonly PatchDocument[],
  patchItems: readonly PatchDocument[],
  meta: ListMeta,
): PatchDocument[] {
  // Index the existing items by merge key. If a key occurs twice, the first item wins.
  const indexByMergeKey = new Map<unknown, number>();
  live.forEach((item, i) => {
    if (Object.hasOwn(item, meta.mergeKey) && !indexByMergeKey.has(item[meta.mergeKey]))
      indexByMergeKey.set(item[meta.mergeKey], i);
  });

  const merged = live.slice();
  for (const item of patchItems) {
    if (!Object.hasOwn(item, meta.mergeKey)) throw missingMergeKeyError(item, meta.mergeKey);
    const key = item[meta.mergeKey];
    const index = indexByMergeKey.get(key);
    if (index === undefined) {
      indexByMergeKey.set(key, merged.length);
      merged.push(item);
    } else {
      merged[index] = mergeMap(merged[index], item, meta.type);
      // If the merge key's value is null, the merge has just removed that key from the item, so later patch items
      // cannot match the item.
      if (key === null) indexByMergeKey.delete(key);
    }
  }
  return merged;
}

/** Applies `$patch: delete` and `$patch: replace` items. Returns the remaining list and patch items. */
function applyItemDirectives(
  original: PatchDocument[],
  patch: PatchDocument[],
  mergeKey: string,
): { live: PatchDocument[]; patchItems: PatchDocument[] } {
  const deletedKeys = new Set<unknown>();
  let replacesList = false;
  const withoutDirectives: PatchDocument[] = [];
  for (const item of patch) {
    if (!Object.hasOwn(item, DIRECTIVE)) {
      withoutDirectives.push(item);
      continue;
    }
    const directive = item[DIRECTIVE];
    if (directive === "delete") {
      if (!Object.hasOwn(item, mergeKey)) throw missingMergeKeyError(item, mergeKey);
      deletedKeys.add(item[mergeKey]);
    } else if (directive === "replace") {
      replacesList = true;
    } else if (directive === "merge") {
      throw bareInternalError("merging lists cannot yet be specified in the patch");
    } else {
      throw unknownDirectiveError(directive, item);
    }
  }

  if (replacesList) return { live: withoutDirectives, patchItems: [] };
  const isDeleted = (item: PatchDocument): boolean => Object.hasOwn(item, mergeKey) && deletedKeys.has(item[mergeKey]);
  const live = deletedKeys.size > 0 ? original.filter((item) => !isDeleted(item)) : original;
  return { live, patchItems: withoutDirectives };
}

/** Returns the name of a type's Go reflect.Kind, for error messages. */
function goKindName(schema: PatchSchema): string {
  if (!schema) return "interface";
  if (schema.ptr) return "ptr";
  if (schema.k === "list") return "slice";
  if (schema.k === "scalar") return schema.name === "bytes" ? "slice" : schema.name;
  return schema.k === "map" ? "map" : "struct";
}

interface FieldMeta {
  readonly type: TypeRef;
  readonly strategy: string;
  readonly mergeKey: string;
}

function strategyOf(field: FieldFact): string {
  return (field.patchStrategy ?? []).find((s) => s !== "retainKeys") ?? "";
}

/** Finds a struct's field. Like encoding/json, the lookup falls back to a match that ignores case. */
function findField(structName: string, key: string): FieldFact | undefined {
  const fields = fieldsOf(structName);
  const exactMatch = fields.get(key);
  if (exactMatch) return exactMatch;
  const lowercaseKey = key.toLowerCase();
  return [...fields.values()].find(({ name }) => name.toLowerCase() === lowercaseKey);
}

/** Looks up a field's patch metadata. Source: forked json LookupPatchMetadataForStruct. */
function lookupField(schema: PatchSchema, key: string): FieldMeta {
  if (schema && schema.k !== "struct" && schema.k !== "special") {
    throw bareInternalError(
      `merging an object in json but data type is not struct, instead is: ${goKindName({ ...schema, ptr: undefined } as TypeRef)}`,
    );
  }
  const field = schema?.k === "struct" ? findField(schema.name, key) : undefined;
  if (!field) {
    const name = schema?.k === "struct" ? (structFact(schema.name)?.go ?? schema.name) : (schema?.name ?? "");
    throw bareInternalError(`unable to find api field in struct ${name} for the json field ${quote(key)}`);
  }
  return { type: field.type, strategy: strategyOf(field), mergeKey: field.patchMergeKey ?? "" };
}

function lookupList(schema: PatchSchema, key: string): ListMeta {
  const meta = lookupField(schema, key);
  if (meta.type.k !== "list") {
    if (meta.type.k === "scalar" && meta.type.name === "bytes") return { ...meta, type: undefined };
    throw bareInternalError(`expected slice or array type, but got: ${goKindName(schema)}`);
  }
  if (meta.type.of.k === "list") throw bareInternalError("unexpected slice of slice");
  return { type: meta.type.of, strategy: meta.strategy, mergeKey: meta.mergeKey };
}
