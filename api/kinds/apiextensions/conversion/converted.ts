/**
 * What a conversion webhook may change in an object. Source: apiextensions-apiserver
 * pkg/apiserver/conversion/webhook_converter.go Convert, restoreObjectMeta.
 */

import { goJson } from "../../../machinery/go-json.js";
import { aggregateFindings, goTypeOf, jsonKind } from "../../go-fmt.js";
import type { ApiObject, ObjectMeta } from "../../object.js";
import { kindText } from "../../reviews.js";
import { validateAnnotations, validateLabels } from "../../validation/metadata.js";
import { isMap, type JsonMap } from "../objects/values.js";
import { ConversionReviewError } from "./review.js";

const text = (value: unknown): string => (typeof value === "string" ? value : "");

/** Reads a value as an object with apiVersion and kind. Source: unstructured.Unstructured UnmarshalJSON. */
function typed(value: unknown): JsonMap {
  if (value === null || value === undefined) throw new ConversionReviewError("unexpected end of JSON input");
  if (!isMap(value))
    throw new ConversionReviewError(
      `json: cannot unmarshal ${jsonKind(value)} into Go value of type map[string]interface {}`,
    );
  if (text(value.kind) === "" || text(value.apiVersion).split("/").length > 2)
    throw new ConversionReviewError(`Object 'Kind' is missing in '${goJson(value)}'`);
  return value;
}

const RULES = {
  labels: (map: Record<string, string>) => validateLabels(map, "metadata.labels"),
  annotations: (map: Record<string, string>) => validateAnnotations(map, "metadata.annotation"),
};

/** Labels or annotations as the webhook returned them; undefined for none. */
function changed(
  name: keyof typeof RULES,
  given: unknown,
  before: Readonly<Record<string, string>> = {},
): Record<string, string> | undefined {
  if (given === undefined || given === null) return undefined;
  if (!isMap(given))
    throw new ConversionReviewError(`invalid metadata.${name} of type ${goTypeOf(given)} in converted object`);
  for (const [key, value] of Object.entries(given))
    if (typeof value !== "string")
      throw new ConversionReviewError(
        `metadata.${name}[${key}] must be a string, but is ${goTypeOf(value) ?? "<nil>"} in converted object`,
      );
  const map = given as Record<string, string>;
  const keys = Object.keys(map);
  const same =
    keys.length === Object.keys(before).length &&
    keys.every((key) => Object.hasOwn(before, key) && before[key] === map[key]);
  const errors = same ? [] : RULES[name](map);
  if (errors.length > 0) throw new ConversionReviewError(aggregateFindings(errors));
  return map;
}

/** The metadata of the original: a webhook may change only labels and annotations. */
function restored(original: ObjectMeta, given: unknown): ObjectMeta {
  if (given === undefined) throw new ConversionReviewError("missing metadata in converted object");
  if (!isMap(given))
    throw new ConversionReviewError(`invalid metadata of type ${goTypeOf(given) ?? "<nil>"} in converted object`);
  const { labels: _, annotations: __, ...rest } = original;
  const labels = changed("labels", given.labels, original.labels);
  const annotations = changed("annotations", given.annotations, original.annotations);
  return { ...rest, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) };
}

const SAME = [
  ["name", "name"],
  ["namespace", "namespace"],
  ["uid", "UID"],
] as const;

/** The object in its new version, from the objects in the webhook's answer. Throws ConversionFault. */
export function readConvertedObject(original: ApiObject, objects: readonly unknown[], apiVersion: string): ApiObject {
  const { kind = "", metadata = {} } = original as Partial<ApiObject>;
  const webhook = `conversion webhook for ${kindText(original.apiVersion ?? "", kind)}`;
  if (objects.length !== 1)
    throw new ConversionReviewError(`${webhook} returned ${objects.length} objects, expected 1`);
  const object = typed(objects[0]);
  const invalid = (why: string): ConversionReviewError =>
    new ConversionReviewError(`${webhook} returned invalid ${why}`);
  if (text(object.apiVersion) !== apiVersion)
    throw invalid(
      `object at index 0: invalid groupVersion (expected ${apiVersion}, received ${text(object.apiVersion)})`,
    );
  if (object.kind !== kind)
    throw invalid(`object at index 0: invalid kind (expected ${kind}, received ${text(object.kind)})`);
  const given = isMap(object.metadata) ? object.metadata : {};
  for (const [field, name] of SAME) {
    const [was, is] = [metadata[field] ?? "", text(given[field])];
    if (was !== is) throw invalid(`object: must have the same ${name}: ${was} != ${is}`);
  }
  try {
    return { ...object, metadata: restored(metadata, object.metadata) };
  } catch (error) {
    throw error instanceof ConversionReviewError ? invalid(`metadata: ${error.message}`) : error;
  }
}
