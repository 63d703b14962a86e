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

function readNested(object: JsonMap, path: string, type: "int64" | "string"): Nested {
  const parts = splitFieldPath(path);
  let value: unknown = object;
  for (const [i, part] of parts.entries()) {
    if (value === null || value === undefined) return { value: undefined };
    if (!isMap(value)) return { fault: accessorError(parts.slice(0, i + 1), value, "map[string]interface{}") };
    if (!hasDefinedKey(value, part)) return { value: undefined };
    value = value[part];
  }
  const hasExpectedType = type === "string" ? typeof value === "string" : isInt(value);
  return hasExpectedType ? { value } : { fault: accessorError(parts, value, type) };
}

const accessorError = (parts: readonly string[], value: unknown, type: string): string =>
  `.${parts.join(".")} accessor error: ${formatGoValue(value)} is of the type ${goTypeOf(value) ?? "<nil>"}, expected ${type}`;

export const nestedNumber = (object: JsonMap, path: string): Nested => readNested(object, path, "int64");
export const nestedText = (object: JsonMap, path: string): Nested => readNested(object, path, "string");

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
