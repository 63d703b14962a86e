/**
 * Derives the CEL types of a policy's `variables`. Source: apiserver pkg/admission/plugin/cel/composition.go
 * convertCelTypeToDeclType.
 */
import type { Type } from "../../cel/index.js";
import { DYN, listType, mapType } from "../../cel/types.js";

const PRESERVED_KINDS = new Set([
  "any",
  "bool",
  "bytes",
  "double",
  "duration",
  "int",
  "null",
  "string",
  "timestamp",
  "uint",
]);

/**
 * Returns the type that later expressions see for a variable. Any type other than a list, a map or one of
 * `PRESERVED_KINDS` becomes `dyn`.
 */
export function variableType(type: Type): Type {
  const params = type.params.map(variableType) as [Type, Type];
  if (type.kind === "list") return listType(params[0]);
  if (type.kind === "map") return mapType(...params);
  return PRESERVED_KINDS.has(type.kind) ? type : DYN;
}
