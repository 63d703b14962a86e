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
import { hasDefault, pruneUnknownFields } from "../objects/prune.js";
import { validateSchema } from "../objects/validate.js";
import type { JsonMap } from "../objects/values.js";
import { validateDefault } from "../rules/validate.js";
import type { Structural } from "../structural.js";
import { isPlainScalar } from "./walk.js";

/** The position of a schema node in the nearest enclosing resource. */
interface PositionInResource {
  readonly resourceSchema: Structural;
  /** Builds an otherwise empty resource that has the value at this position. */
  readonly wrapInParents: (value: unknown) => unknown;
  /** Whether the node is inside the resource's metadata, kind or apiVersion. */
  readonly inMetadata: boolean;
}

const META_FIELDS = new Set(["metadata", "apiVersion", "kind"]);

const asResource = (schema: Structural): Structural =>
  schema.props["x-kubernetes-embedded-resource"]
    ? schema
    : { ...schema, props: { ...schema.props, "x-kubernetes-embedded-resource": true } };

function withPathPrefix(error: FieldError, path: string): FieldError {
  // An error about the value itself has the path `<nil>`.
  const subPath = error.field === "<nil>" ? "" : error.field;
  const needsDot = path !== "" && subPath !== "" && !subPath.startsWith("[");
  return { ...error, field: needsDot ? `${path}.${subPath}` : path + subPath };
}

/** Validates the metadata of the resources embedded in the value at `path`. */
function metadataErrors(value: unknown, schema: Structural, path: string): FieldError[] {
  const { fault } = coerceEmbedded(value as JsonMap, schema, readTypedMetadata);
  const errors = fault ? [fault] : validateEmbedded(value as JsonMap, schema);
  return errors.map((error) => withPathPrefix(error, path));
}

const ruleErrors = (value: unknown, schema: Structural, path: string): FieldError[] =>
  validateDefault(schema, value).map((error) => withPathPrefix(error, path));

/** Checks that a default inside a resource's metadata results in valid metadata. */
function metadataDefaultErrors(value: unknown, path: string, position: PositionInResource): FieldError[] {
  const resource = position.wrapInParents(cloneJson(value));
  const texts = metadataErrors(resource, position.resourceSchema, "").map(
    (error) => `${error.field}: ${error.message}`,
  );
  if (texts.length === 0) return [];
  const details = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
  return [invalid(path, printValue(value), `must result in valid metadata: ${details}`)];
}

/** Validates one default in stages, stopping at the first that fails: embedded metadata, the schema, then CEL rules. */
function defaultErrors(
  schema: Structural,
  path: string,
  rejectUnknownFields: boolean,
  position: PositionInResource,
): FieldError[] {
  const value = cloneJson(schema.props.default);
  const unknownFieldErrors: FieldError[] = [];
  if (!position.inMetadata && rejectUnknownFields && pruneUnknownFields(cloneJson(value), schema).length > 0)
    unknownFieldErrors.push(invalid(path, printValue(value), "must not have unknown fields"));

  let errors = position.inMetadata ? metadataDefaultErrors(value, path, position) : metadataErrors(value, schema, path);
  if (errors.length === 0)
    errors = validateSchema(value, { ...schema, props: defaultsSchema(schema.props) }, undefined, path);
  if (errors.length === 0) errors = ruleErrors(value, schema, path);
  return [...unknownFieldErrors, ...errors];
}

const topOfResource = (resourceSchema: Structural): PositionInResource => ({
  resourceSchema,
  wrapInParents: withTypeMeta,
  inMetadata: false,
});

/** Validates all defaults in a structural schema. */
export function validateDefaults(root: Structural, path: string, rejectUnknownFields: boolean): FieldError[] {
  const errors: FieldError[] = [];
  const visit = (schema: Structural, fieldPath: string, outerPosition: PositionInResource): void => {
    const isResource = schema.props["x-kubernetes-embedded-resource"] === true;
    const position = isResource ? topOfResource(schema) : outerPosition;
    if (hasDefault(schema))
      errors.push(...defaultErrors(schema, `${fieldPath}.default`, rejectUnknownFields, position));

    // Map value schemas (`additionalProperties`) are not checked for defaults.
    const { resourceSchema, wrapInParents, inMetadata } = position;
    if (schema.items)
      visit(schema.items, `${fieldPath}.items`, { ...position, wrapInParents: (value) => wrapInParents([value]) });
    for (const [name, property] of schema.properties) {
      if (isPlainScalar(property.props)) continue;
      visit(property, `${fieldPath}.properties[${name}]`, {
        resourceSchema,
        wrapInParents: (value) => wrapInParents({ [name]: value }),
        inMetadata: inMetadata || (isResource && META_FIELDS.has(name)),
      });
    }
  };
  visit(asResource(root), path, topOfResource(root));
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
  if (hasDefault(schema) && pruneUnknownFields(cloneJson(schema.props.default), schema).length > 0) return true;
  const { properties, additional, items } = schema;
  return [...properties.values(), additional, items].some(
    (child) => typeof child === "object" && hasUnprunedDefaults(child),
  );
}
