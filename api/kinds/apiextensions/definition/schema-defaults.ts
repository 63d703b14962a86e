/**
 * Validates a schema's default values against that schema. Source: apiextensions-apiserver
 * pkg/apiserver/schema/defaulting/validation.go.
 */
import { cloneJson } from "../../../machinery/exact.js";
import { type FieldError, invalid } from "../../../machinery/field.js";
import { coerceEmbedded, validateEmbedded } from "../objects/embedded.js";
import { printValue } from "../objects/go-text.js";
import { readTypedMetadata } from "../objects/metadata.js";
import { defaultsSchema } from "../objects/openapi/for-defaults.js";
import { hasDefault, unknownFields } from "../objects/prune.js";
import { validateSchema } from "../objects/validate.js";
import type { JsonMap } from "../objects/values.js";
import { validateDefault } from "../rules/validate.js";
import type { Structural } from "../structural.js";
import { isPlain } from "./walk.js";

/**
 * Context for a default inside a resource's metadata, kind or apiVersion. `schema` is the resource's schema, and
 * `wrapInParents` wraps a value in an otherwise empty resource.
 */
interface MetadataContext {
  readonly schema: Structural;
  readonly wrapInParents: (value: unknown) => unknown;
}

const META_FIELDS = new Set(["metadata", "apiVersion", "kind"]);

const asResource = (schema: Structural): Structural =>
  schema.props["x-kubernetes-embedded-resource"]
    ? schema
    : { ...schema, props: { ...schema.props, "x-kubernetes-embedded-resource": true } };

const withPathPrefix = (error: FieldError, path: string): FieldError => {
  const subPath = error.field === "<nil>" ? "" : error.field;
  return {
    ...error,
    field: path === "" ? subPath : subPath === "" || subPath.startsWith("[") ? path + subPath : `${path}.${subPath}`,
  };
};

/** Validates the metadata of the resources embedded in the value at `path`. */
function metadataErrors(value: unknown, schema: Structural, path: string): FieldError[] {
  const { fault: error } = coerceEmbedded(value as JsonMap, schema, readTypedMetadata);
  return (error ? [error] : validateEmbedded(value as JsonMap, schema)).map((error) => withPathPrefix(error, path));
}

const ruleErrors = (value: unknown, schema: Structural, path: string): FieldError[] =>
  validateDefault(schema, value).map((error) => withPathPrefix(error, path));

/**
 * Validates one default in stages, stopping at the first that fails: embedded metadata, the schema, then CEL rules.
 * `metadata` is set if the default is itself inside a resource's metadata.
 */
function defaultErrors(
  schema: Structural,
  path: string,
  rejectUnknownFields: boolean,
  metadata: MetadataContext | undefined,
): FieldError[] {
  const value = cloneJson(schema.props.default);
  const unknownFieldErrors: FieldError[] = [];
  if (metadata) {
    const texts = metadataErrors(metadata.wrapInParents(cloneJson(value)), metadata.schema, "").map(
      (error) => `${error.field}: ${error.message}`,
    );
    if (texts.length > 0)
      return [
        invalid(
          path,
          printValue(value),
          `must result in valid metadata: ${texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`}`,
        ),
      ];
  } else {
    if (rejectUnknownFields && unknownFields(cloneJson(value), schema).length > 0)
      unknownFieldErrors.push(invalid(path, printValue(value), "must not have unknown fields"));
    const errors = metadataErrors(value, schema, path);
    if (errors.length > 0) return [...unknownFieldErrors, ...errors];
  }
  const errors = validateSchema(value, { ...schema, props: defaultsSchema(schema.props) }, undefined, path);
  return [...unknownFieldErrors, ...(errors.length > 0 ? errors : ruleErrors(value, schema, path))];
}

/** Validates all defaults in a structural schema. */
export function validateDefaults(root: Structural, path: string, rejectUnknownFields: boolean): FieldError[] {
  const errors: FieldError[] = [];
  // `resource` is the schema of the nearest enclosing resource. `wrapInParents` builds such a resource, with the given
  // value at the current path.
  const visit = (
    schema: Structural,
    fieldPath: string,
    resource: Structural,
    wrapInParents: MetadataContext["wrapInParents"],
    inMetadata: boolean,
  ): void => {
    const isResource = schema.props["x-kubernetes-embedded-resource"] === true;
    const [resourceSchema, wrap] = isResource ? [schema, withTypeMeta] : [resource, wrapInParents];
    const isInsideMetadata = inMetadata && !isResource;
    if (hasDefault(schema))
      errors.push(
        ...defaultErrors(
          schema,
          `${fieldPath}.default`,
          rejectUnknownFields,
          isInsideMetadata ? { schema: resourceSchema, wrapInParents: wrap } : undefined,
        ),
      );
    // Map value schemas (`additionalProperties`) are not checked for defaults.
    if (schema.items)
      visit(schema.items, `${fieldPath}.items`, resourceSchema, (value) => wrap([value]), isInsideMetadata);
    for (const [name, property] of schema.properties)
      if (!isPlain(property.props))
        visit(
          property,
          `${fieldPath}.properties[${name}]`,
          resourceSchema,
          (value) => wrap({ [name]: value }),
          isInsideMetadata || (isResource && META_FIELDS.has(name)),
        );
  };
  visit(asResource(root), path, root, withTypeMeta, false);
  return errors;
}

/** Adds a dummy kind and apiVersion to an object that lacks them, so that it can be validated as a resource. */
const withTypeMeta = (value: unknown): unknown => ({
  kind: "Validation",
  apiVersion: "validation/v1",
  ...(value as JsonMap),
});

/** Whether a default contains fields that the schema does not have. */
export function hasUnprunedDefaults(schema: Structural): boolean {
  if (hasDefault(schema) && unknownFields(cloneJson(schema.props.default), schema).length > 0) return true;
  const { properties, additional, items } = schema;
  return [...properties.values(), additional, items].some(
    (child) => typeof child === "object" && hasUnprunedDefaults(child),
  );
}
