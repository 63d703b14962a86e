/**
 * Decodes and validates Kubernetes objects that are embedded in a custom object (`x-kubernetes-embedded-resource`).
 * Each has its own apiVersion, kind and ObjectMeta. Source: apiextensions-apiserver pkg/apiserver/schema/objectmeta.
 */

import { expectedMessage } from "../../../machinery/engine-errors.js";
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { isDNS1035Label, nameIsPathSegment } from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import { validateObjectMeta } from "../../validation/metadata.js";
import { type Structural, someNode } from "../structural.js";
import { printValue } from "./go-text.js";
import { validateMetadataTypes } from "./metadata.js";
import { has, isMap, type JsonMap } from "./values.js";

/**
 * Decodes the metadata at a path. Throws on wrong types, with Go's message; `strictErrors` lists the fields that
 * ObjectMeta does not have.
 */
export type ReadMetadata = (
  metadata: unknown,
  path: string,
) => { readonly metadata: ObjectMeta; readonly strictErrors: readonly string[] };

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
      for (const key of ["apiVersion", "kind"] as const)
        if (has(resource, key) && typeof resource[key] !== "string")
          throw new EmbeddedFieldError(invalid(childPath(path, key), printValue(resource[key]), "must be a string"));
      if (!has(resource, "metadata")) return;
      const fieldPath = childPath(path, "metadata");
      try {
        const { metadata, strictErrors: errors } = read(resource.metadata, fieldPath);
        const { creationTimestamp, ...rest } = metadata;
        resource.metadata = creationTimestamp ? metadata : rest;
        for (const error of errors) strictErrors.push(error);
      } catch (error) {
        throw new EmbeddedFieldError(invalid(fieldPath, printValue(resource.metadata), expectedMessage(error)));
      }
    });
  } catch (error) {
    if (!(error instanceof EmbeddedFieldError)) throw error;
    return { strictErrors, fault: error.error };
  }
  return { strictErrors: strictErrors.sort() };
}

/**
 * Validates the required fields of every embedded resource. Also checks the field types of the metadata, because a resource from a schema default has bypassed the decoder.
 */
export function validateEmbedded(object: JsonMap, schema: Structural | undefined): FieldError[] {
  const errors: FieldError[] = [];
  visitEmbedded(object, schema, "", (resource, path) => {
    for (const key of ["apiVersion", "kind"]) if (!has(resource, key)) errors.push(required(childPath(path, key)));
    for (const key of ["apiVersion", "kind"] as const) {
      const value = resource[key];
      if (value === undefined) continue;
      const fieldPath = childPath(path, key);
      if (typeof value !== "string") errors.push(invalid(fieldPath, printValue(value), "must be a string"));
      else if (value === "") errors.push(invalid(fieldPath, value, "must not be empty"));
      else if (key === "apiVersion") {
        if (value.split("/").length > 2)
          errors.push(invalid(fieldPath, value, `unexpected GroupVersion string: ${value}`));
      } else {
        const messages = isDNS1035Label(value.toLowerCase());
        if (messages.length > 0)
          errors.push(
            invalid(fieldPath, value, `may have mixed case, but should otherwise match: ${messages.join(",")}`),
          );
      }
    }
    if (!has(resource, "metadata")) return;
    const error = validateMetadataTypes(resource.metadata);
    if (error !== undefined) errors.push(invalid(childPath(path, "metadata"), printValue(resource.metadata), error));
    if (error !== undefined || resource.metadata === null) return;
    const metadata = resource.metadata as ObjectMeta;
    errors.push(
      ...validateObjectMeta(
        // An embedded resource needs no name, but `validateObjectMeta` requires one.
        { ...metadata, name: metadata.name || "fakename" },
        Boolean(metadata.namespace),
        nameIsPathSegment,
        childPath(path, "metadata"),
      ),
    );
  });
  return errors;
}
