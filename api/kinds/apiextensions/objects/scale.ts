/**
 * The fields of a custom object that `/scale` shows. Sources: apiextensions-apiserver
 * pkg/registry/customresource/{etcd,validator}.go.
 */
import { type FieldError, invalid } from "../../../machinery/field.js";
import { formatGoValue, goTypeOf, isInt } from "../../go-fmt.js";
import type { CustomResourceSubresourceScale } from "../../schema/api/apiextensions.v1.js";
import { hasDefinedKey, isMap, type JsonMap } from "./values.js";

const MAX_INT32 = 0x7fffffff;

/** Splits a path such as `.spec.replicas`. */
export const splitFieldPath = (path: string): string[] => path.replace(/^\./, "").split(".");

/** A nested field's value, or the error that apimachinery's accessors return. */
type Nested = { readonly value: unknown } | { readonly fault: string };

const accessorError = (parts: readonly string[], value: unknown, type: string): string =>
  `.${parts.join(".")} accessor error: ${formatGoValue(value)} is of the type ${goTypeOf(value) ?? "<nil>"}, expected ${type}`;

const TYPE_TESTS = { int64: isInt, string: (value: unknown): boolean => typeof value === "string" };

/** Follows the path for as long as it leads through maps, and then judges the value at which it stopped. */
function readTypedField(object: JsonMap, path: string, type: keyof typeof TYPE_TESTS): Nested {
  const keys = splitFieldPath(path);
  let value: unknown = object;
  let depth = 0;
  while (depth < keys.length && isMap(value) && hasDefinedKey(value, keys[depth])) value = value[keys[depth++]];

  if (depth === keys.length) return TYPE_TESTS[type](value) ? { value } : { fault: accessorError(keys, value, type) };
  if (value === null || isMap(value)) return { value: undefined };
  return { fault: accessorError(keys.slice(0, depth + 1), value, "map[string]interface{}") };
}

export function nestedNumber(object: JsonMap, path: string): Nested {
  return readTypedField(object, path, "int64");
}

export function nestedText(object: JsonMap, path: string): Nested {
  return readTypedField(object, path, "string");
}

function validateReplicas(object: JsonMap, path: string): FieldError[] {
  const found = nestedNumber(object, path);
  if ("fault" in found) return [invalid(path, 0, found.fault)];
  const replicas = (found.value ?? 0) as number | bigint;
  if (replicas < 0) return [invalid(path, replicas, "should be a non-negative integer")];
  return replicas > MAX_INT32 ? [invalid(path, replicas, `should be less than or equal to ${MAX_INT32}`)] : [];
}

export const validateScaleSpec = (object: JsonMap, scale: CustomResourceSubresourceScale | undefined): FieldError[] =>
  scale ? validateReplicas(object, scale.specReplicasPath) : [];

export function validateScaleStatus(object: JsonMap, scale: CustomResourceSubresourceScale | undefined): FieldError[] {
  if (!scale) return [];
  const errors = validateReplicas(object, scale.statusReplicasPath);
  if (scale.labelSelectorPath) {
    const selector = nestedText(object, scale.labelSelectorPath);
    if ("fault" in selector) errors.push(invalid(scale.labelSelectorPath, "", selector.fault));
  }
  return errors;
}
