/**
 * Decodes and validates Kubernetes objects that are embedded in a custom object (`x-kubernetes-embedded-resource`).
 * Each has its own apiVersion, kind and ObjectMeta. Source: apiextensions-apiserver pkg/apiserver/schema/objectmeta.
 */

import { messageOrRethrow } from "../../../machinery/engine-errors.js";
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { isDNS1035Label, nameIsPathSegment } from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import type { Structural } from "../../schema/schema.js";
import { validateObjectMeta } from "../../validation/metadata.js";
import { someNode } from "../structural.js";
import { printValue } from "./go-text.js";
import { type ReadMetadata, validateMetadataTypes } from "./metadata.js";
import { hasDefinedKey, isMap, type JsonMap } from "./values.js";

/** Whether a schema has embedded resources. */
const hasEmbeddedResources = someNode(({ props }) => props["x-kubernetes-embedded-resource"] === true);

/** Calls `visit` for every embedded resource, outer ones first, with its path. */
function visitEmbedded(
  value: unknown,
  schema: Structural | undefined,
  path: string,
  visit: (resource: JsonMap, path: string) => void,
): void {
  if (!schema || typeof value !== "object" || value === null || !hasEmbeddedResources(schema)) return;
  if (Array.isArray(value))
    for (const [i, item] of value.entries()) visitEmbedded(item, schema.items, `${path}[${i}]`, visit);
  if (!isMap(value)) return;
  if (schema.props["x-kubernetes-embedded-resource"]) visit(value, path);
  for (const key in value) {
    const property = schema.properties.get(key);
    if (property) visitEmbedded(value[key], property, childPath(path, key), visit);
    else if (typeof schema.additional === "object")
      visitEmbedded(value[key], schema.additional, `${path}[${key}]`, visit);
  }
}

const childPath = (path: string, key: string): string => (path ? `${path}.${key}` : key);

/** Thrown by a visitor to stop `visitEmbedded` at the first error. */
class EmbeddedFieldError extends Error {
  constructor(readonly error: FieldError) {
    super(error.message);
  }
}

const TYPE_FIELDS = ["apiVersion", "kind"] as const;

/** Normalizes one resource's metadata, and returns its strict decoding errors. Throws EmbeddedFieldError. */
function coerceResource(resource: JsonMap, path: string, read: ReadMetadata): readonly string[] {
  for (const key of TYPE_FIELDS) {
    if (hasDefinedKey(resource, key) && typeof resource[key] !== "string")
      throw new EmbeddedFieldError(invalid(childPath(path, key), printValue(resource[key]), "must be a string"));
  }
  if (!hasDefinedKey(resource, "metadata")) return [];

  const fieldPath = childPath(path, "metadata");
  try {
    const { metadata, strictErrors } = read(resource.metadata, fieldPath);
    const { creationTimestamp, ...withoutTimestamp } = metadata;
    resource.metadata = creationTimestamp ? metadata : withoutTimestamp;
    return strictErrors;
  } catch (error) {
    throw new EmbeddedFieldError(invalid(fieldPath, printValue(resource.metadata), messageOrRethrow(error)));
  }
}

/**
 * Normalizes the metadata of embedded resources, in place. Returns strict decoding errors, and a `fault` if decoding
 * failed.
 */
export function coerceEmbedded(
  object: JsonMap,
  schema: Structural | undefined,
  read: ReadMetadata,
): { readonly strictErrors: string[]; readonly fault?: FieldError } {
  const strictErrors: string[] = [];
  try {
    visitEmbedded(object, schema, "", (resource, path) => {
      for (const error of coerceResource(resource, path, read)) strictErrors.push(error);
    });
  } catch (error) {
    if (!(error instanceof EmbeddedFieldError)) throw error;
    return { strictErrors, fault: error.error };
  }
  return { strictErrors: strictErrors.sort() };
}

/** Validates the value of `apiVersion` or `kind`, if there is one. */
function validateTypeField(key: "apiVersion" | "kind", value: unknown, path: string): FieldError[] {
  if (value === undefined) return [];
  if (typeof value !== "string") return [invalid(path, printValue(value), "must be a string")];
  if (value === "") return [invalid(path, value, "must not be empty")];
  if (key === "apiVersion")
    return value.split("/").length > 2 ? [invalid(path, value, `unexpected GroupVersion string: ${value}`)] : [];

  const messages = isDNS1035Label(value.toLowerCase());
  if (messages.length === 0) return [];
  return [invalid(path, value, `may have mixed case, but should otherwise match: ${messages.join(",")}`)];
}

function validateEmbeddedMetadata(value: unknown, path: string): FieldError[] {
  // Check the field types first, because a resource from a schema default has bypassed the decoder.
  const typeError = validateMetadataTypes(value);
  if (typeError !== undefined) return [invalid(path, printValue(value), typeError)];
  if (value === null) return [];

  const metadata = value as ObjectMeta;
  // An embedded resource needs no name, but `validateObjectMeta` requires one.
  const withName = { ...metadata, name: metadata.name || "fakename" };
  const isNamespaced = Boolean(metadata.namespace);
  return validateObjectMeta(withName, isNamespaced, nameIsPathSegment, path);
}

/** Validates the apiVersion, kind and metadata of every embedded resource. */
export function validateEmbedded(object: JsonMap, schema: Structural | undefined): FieldError[] {
  const errors: FieldError[] = [];
  visitEmbedded(object, schema, "", (resource, path) => {
    for (const key of TYPE_FIELDS) {
      if (!hasDefinedKey(resource, key)) errors.push(required(childPath(path, key)));
    }
    for (const key of TYPE_FIELDS) errors.push(...validateTypeField(key, resource[key], childPath(path, key)));
    if (!hasDefinedKey(resource, "metadata")) return;
    for (const error of validateEmbeddedMetadata(resource.metadata, childPath(path, "metadata"))) errors.push(error);
  });
  return errors;
}
