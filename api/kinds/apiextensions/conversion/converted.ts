/**
 * Validates the objects that a conversion webhook returns. Source: apiextensions-apiserver
 * pkg/apiserver/conversion/webhook_converter.go Convert, restoreObjectMeta.
 */

import { goJson } from "../../../machinery/go-json.js";
import { aggregateFieldErrors, goTypeOf, jsonKind } from "../../go-fmt.js";
import type { ApiObject, ObjectMeta } from "../../object.js";
import { formatGroupVersionKind } from "../../reviews.js";
import { validateAnnotations, validateLabels } from "../../validation/metadata.js";
import { isMap, type JsonMap } from "../objects/values.js";
import { ConversionReviewError } from "./review.js";

const stringOrEmpty = (value: unknown): string => (typeof value === "string" ? value : "");

/** Reads a value as an object with apiVersion and kind. Source: unstructured.Unstructured UnmarshalJSON. */
function asTypedObject(value: unknown): JsonMap {
  if (value === null || value === undefined) throw new ConversionReviewError("unexpected end of JSON input");
  if (!isMap(value))
    throw new ConversionReviewError(
      `json: cannot unmarshal ${jsonKind(value)} into Go value of type map[string]interface {}`,
    );
  const hasMalformedApiVersion = stringOrEmpty(value.apiVersion).split("/").length > 2;
  if (stringOrEmpty(value.kind) === "" || hasMalformedApiVersion)
    throw new ConversionReviewError(`Object 'Kind' is missing in '${goJson(value)}'`);
  return value;
}

const MAP_VALIDATORS = {
  labels: (map: Record<string, string>) => validateLabels(map, "metadata.labels"),
  annotations: (map: Record<string, string>) => validateAnnotations(map, "metadata.annotation"),
};

/** Validates and returns the labels or annotations of a converted object, if it has any. */
function readStringMap(
  name: keyof typeof MAP_VALIDATORS,
  converted: unknown,
  before: Readonly<Record<string, string>> = {},
): Record<string, string> | undefined {
  if (converted === undefined || converted === null) return undefined;
  if (!isMap(converted))
    throw new ConversionReviewError(`invalid metadata.${name} of type ${goTypeOf(converted)} in converted object`);
  for (const [key, value] of Object.entries(converted)) {
    if (typeof value !== "string")
      throw new ConversionReviewError(
        `metadata.${name}[${key}] must be a string, but is ${goTypeOf(value) ?? "<nil>"} in converted object`,
      );
  }

  // Keys and values are validated only if the webhook has changed the map.
  const map = converted as Record<string, string>;
  const keys = Object.keys(map);
  const isUnchanged =
    keys.length === Object.keys(before).length &&
    keys.every((key) => Object.hasOwn(before, key) && before[key] === map[key]);
  const errors = isUnchanged ? [] : MAP_VALIDATORS[name](map);
  if (errors.length > 0) throw new ConversionReviewError(aggregateFieldErrors(errors));
  return map;
}

/** Restores the original metadata, except for labels and annotations, which a webhook may change. */
function restoreObjectMeta(original: ObjectMeta, converted: unknown): ObjectMeta {
  if (converted === undefined) throw new ConversionReviewError("missing metadata in converted object");
  if (!isMap(converted))
    throw new ConversionReviewError(`invalid metadata of type ${goTypeOf(converted) ?? "<nil>"} in converted object`);
  const { labels: _, annotations: __, ...rest } = original;
  const labels = readStringMap("labels", converted.labels, original.labels);
  const annotations = readStringMap("annotations", converted.annotations, original.annotations);
  return { ...rest, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) };
}

/** The metadata fields that a webhook must not change, each with its name in error messages. */
const IMMUTABLE_FIELDS = [
  ["name", "name"],
  ["namespace", "namespace"],
  ["uid", "UID"],
] as const;

/** Extracts and validates the converted object from a webhook's response. Throws ConversionReviewError. */
export function readConvertedObject(original: ApiObject, objects: readonly unknown[], apiVersion: string): ApiObject {
  const { kind = "", metadata = {} } = original as Partial<ApiObject>;
  const errorPrefix = `conversion webhook for ${formatGroupVersionKind(original.apiVersion ?? "", kind)}`;
  if (objects.length !== 1)
    throw new ConversionReviewError(`${errorPrefix} returned ${objects.length} objects, expected 1`);

  const object = asTypedObject(objects[0]);
  const invalid = (reason: string): ConversionReviewError =>
    new ConversionReviewError(`${errorPrefix} returned invalid ${reason}`);
  if (stringOrEmpty(object.apiVersion) !== apiVersion)
    throw invalid(
      `object at index 0: invalid groupVersion (expected ${apiVersion}, received ${stringOrEmpty(object.apiVersion)})`,
    );
  if (object.kind !== kind)
    throw invalid(`object at index 0: invalid kind (expected ${kind}, received ${stringOrEmpty(object.kind)})`);

  const converted = isMap(object.metadata) ? object.metadata : {};
  for (const [field, name] of IMMUTABLE_FIELDS) {
    const expected = metadata[field] ?? "";
    const actual = stringOrEmpty(converted[field]);
    if (expected !== actual) throw invalid(`object: must have the same ${name}: ${expected} != ${actual}`);
  }

  try {
    return { ...object, metadata: restoreObjectMeta(metadata, object.metadata) };
  } catch (error) {
    throw error instanceof ConversionReviewError ? invalid(`metadata: ${error.message}`) : error;
  }
}
