/** Looks up how a strategic merge patch treats a field. Source: apimachinery strategicpatch meta.go. */
import { fieldsOf, structFact } from "../../../api/kinds/schema/index.js";
import type { FieldFact, TypeRef } from "../../../api/kinds/schema/types.js";
import { quote } from "../../../api/machinery/field.js";
import { bareInternalError } from "../../errors.js";

/** The type of the value being patched. Undefined inside free-form values. */
export type PatchSchema = TypeRef | undefined;

export interface ListPatchRule {
  readonly itemType: PatchSchema;
  /** Whether a patch is merged into the list, instead of replacing it. */
  readonly merges: boolean;
  /** The field that identifies an item, or "". */
  readonly mergeKey: string;
}

export function requireField(parent: PatchSchema, key: string): FieldFact {
  if (parent && parent.k !== "struct" && parent.k !== "special") {
    const kind = goKindName({ ...parent, ptr: undefined });
    throw bareInternalError(`merging an object in json but data type is not struct, instead is: ${kind}`);
  }
  const field = parent?.k === "struct" && findField(parent.name, key);
  if (field) return field;
  const name = parent ? (structFact(parent.name)?.go ?? parent.name) : "";
  throw bareInternalError(`unable to find api field in struct ${name} for the json field ${quote(key)}`);
}

export function requireListRule(parent: PatchSchema, key: string): ListPatchRule {
  const field = requireField(parent, key);
  const { type } = field;
  const itemType = type.k === "list" ? type.of : undefined;
  const isBytes = type.k === "scalar" && type.name === "bytes";
  // As upstream, the message names the kind of the parent.
  if (!itemType && !isBytes) throw bareInternalError(`expected slice or array type, but got: ${goKindName(parent)}`);
  if (itemType?.k === "list") throw bareInternalError("unexpected slice of slice");
  return { itemType, merges: strategyOf(field) === "merge", mergeKey: field.patchMergeKey ?? "" };
}

/** Returns the name of a type's Go reflect.Kind, for error messages. */
export function goKindName(schema: PatchSchema): string {
  if (!schema) return "interface";
  if (schema.ptr) return "ptr";
  if (schema.k === "list") return "slice";
  if (schema.k === "scalar") return schema.name === "bytes" ? "slice" : schema.name;
  return schema.k === "map" ? "map" : "struct";
}

export function strategyOf(field: FieldFact): string {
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
