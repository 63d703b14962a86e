/**
 * Parses one level of a strategic merge patch, separating its directives from its data. Deeper levels wait until they
 * meet a live value, because directives count only there. Source: apimachinery strategicpatch patch.go, errors.go.
 */
import { formatGoValue, goTypeOf, isObject } from "../../../api/kinds/go-fmt.js";
import { badRequest, bareInternalError } from "../../errors.js";
import type { PatchDocument } from "./apply/values.js";
import { rejectedError } from "./json-patch.js";

const SET_ORDER = "$setElementOrder";
const DELETE_VALUES = "$deleteFromPrimitiveList";

/** One change to a field of a map. */
export interface FieldEdit {
  readonly action: "set" | "subtract" | "reorder";
  /** Undefined for a malformed directive, which is reported only when its turn comes. */
  readonly name: string | undefined;
  readonly value: unknown;
}

interface ParsedMapPatch {
  /** The only live keys that stay, if the patch limits them. */
  readonly retained: ReadonlySet<unknown> | undefined;
  /** In the order in which they take effect. A "reorder" edit also stands for the patch's list of that name. */
  readonly edits: readonly FieldEdit[];
}

interface ParsedListPatch {
  /** The items that are not directives. */
  readonly items: readonly unknown[];
  readonly deletedKeys: ReadonlySet<unknown>;
  readonly replaces: boolean;
}

export const hasDirective = (value: unknown): value is { $patch: unknown } =>
  isObject(value) && Object.hasOwn(value, "$patch");

export const isDeletion = (value: unknown): boolean => hasDirective(value) && value.$patch === "delete";

const unknownDirective = (map: PatchDocument): Error =>
  bareInternalError(`unknown patch type: ${formatGoValue(map.$patch)} in map: ${formatGoValue(map)}`);

const wrongType = (expected: string, value: unknown): Error =>
  bareInternalError(`expected a ${expected}, but received a ${goTypeOf(value) ?? "%!s(<nil>)"}`);

export function requireList(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw wrongType("[]interface {}", value);
  return value;
}

export function requireMap(value: unknown): PatchDocument {
  if (!isObject(value)) throw wrongType("map[string]interface {}", value);
  return value;
}

/** Returns the value of an item's merge key. */
export function requireKey(item: unknown, mergeKey: string): unknown {
  const map = requireMap(item);
  if (Object.hasOwn(map, mergeKey)) return map[mergeKey];
  throw bareInternalError(`map: ${formatGoValue(map)} does not contain declared merge key: ${mergeKey}`);
}

/** Tells what two lists hold. Throws unless all items are maps, or scalars of one type. */
export function classifyItems(live: readonly unknown[], patch: readonly unknown[]): "none" | "maps" | "scalars" {
  const [first, ...others] = new Set([...live, ...patch].map(goTypeOf));
  if (first === "[]interface {}") throw rejectedError();
  if (others.length > 0)
    throw bareInternalError(`list element types are not identical: ${formatGoValue([live, patch])}`);
  if (live.length + patch.length === 0) return "none";
  return first === "map[string]interface {}" ? "maps" : "scalars";
}

/** Returns what a map with `$patch` puts in place of the live map. */
export function replacementOf(patch: PatchDocument): PatchDocument {
  const { $patch: directive, ...content } = patch;
  if (directive !== "replace" && directive !== "delete") throw unknownDirective(patch);
  return directive === "replace" ? content : {};
}

function parseEdit(key: string, value: unknown): FieldEdit {
  if (key.startsWith(SET_ORDER)) return { action: "reorder", name: nameAfter(SET_ORDER, key), value };
  if (key.startsWith(DELETE_VALUES)) return { action: "subtract", name: nameAfter(DELETE_VALUES, key), value };
  return { action: "set", name: key, value };
}

const nameAfter = (prefix: string, key: string): string | undefined =>
  key[prefix.length] === "/" ? key.slice(prefix.length + 1) : undefined;

export function parseMapPatch(patch: PatchDocument): ParsedMapPatch {
  const edits = Object.keys(patch)
    .filter((key) => key !== "$retainKeys")
    .map((key) => parseEdit(key, patch[key]));
  const retained = Object.hasOwn(patch, "$retainKeys") ? parseRetainedKeys(patch.$retainKeys, edits) : undefined;
  const reorders = edits.filter(({ action }) => action === "reorder");
  if (reorders.length === 0) return { retained, edits };

  const reordered = new Set(reorders.map(({ name }) => name));
  const others = edits.filter(({ action, name }) => action === "subtract" || !reordered.has(name));
  return { retained, edits: [...reorders, ...others] };
}

function parseRetainedKeys(directive: unknown, edits: readonly FieldEdit[]): ReadonlySet<unknown> {
  const retained = Array.isArray(directive) && new Set(directive);
  const written = edits.filter(({ action, value }) => action === "set" && value !== null);
  if (retained && written.every(({ name }) => retained.has(name))) return retained;
  throw badRequest("invalid patch format of retainKeys");
}

export function parseListPatch(patch: readonly unknown[], mergeKey: string): ParsedListPatch {
  const directives = patch.filter(hasDirective);
  const deletions = directives.filter(({ $patch }) => $patch !== "replace");
  const deletedKey = (item: PatchDocument): unknown => {
    if (isDeletion(item)) return requireKey(item, mergeKey);
    throw item.$patch === "merge"
      ? bareInternalError("merging lists cannot yet be specified in the patch")
      : unknownDirective(item);
  };
  return {
    items: patch.filter((item) => !hasDirective(item)),
    deletedKeys: new Set(deletions.map(deletedKey)),
    replaces: deletions.length < directives.length,
  };
}

/** Drops the maps with `$patch` from inside a new value, where they have nothing to act on. */
export function withoutDirectives(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => !hasDirective(item)).map(withoutDirectives);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([, item]) => !hasDirective(item));
  return Object.fromEntries(entries.map(([key, item]) => [key, withoutDirectives(item)]));
}
