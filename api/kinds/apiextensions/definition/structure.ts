/**
 * Checks that a schema is structural, which means that it declares every value's type outside of value validations such
 * as `anyOf`. Source: apiextensions-apiserver pkg/apiserver/schema/validation.go.
 */

import { compareValues } from "../../../machinery/compare.js";
import { type FieldError, forbidden, invalid, required } from "../../../machinery/field.js";
import { regExpError } from "../../../regexp/index.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { validateNestedValueValidation } from "./completeness.js";
import { isPlainScalar, itemSchemaOf } from "./walk.js";

/** The position of a schema, in the words that errors use for a missing type. */
const LEVEL_DESCRIPTIONS = {
  root: "at the root",
  item: "for specified array items",
  field: "for specified object fields",
} as const;
type SchemaLevel = keyof typeof LEVEL_DESCRIPTIONS;

/** Whether a value is present and not false, 0, an empty string or an empty list. */
const isSet = (value: unknown): boolean =>
  value !== undefined &&
  value !== null &&
  value !== false &&
  value !== "" &&
  value !== 0 &&
  !(Array.isArray(value) && value.length === 0);

/** Returns the fields that a schema sets. A zero, as in `minimum: 0`, counts as set. */
const presentFields = (schema: JSONSchemaProps): string[] =>
  Object.entries(schema)
    .filter(([field, value]) => isSet(value) || (value === 0 && field !== "type"))
    .map(([field]) => field);

const UNSUPPORTED_FIELDS = new Set([
  "id",
  "$schema",
  "$ref",
  "patternProperties",
  "dependencies",
  "additionalItems",
  "definitions",
]);

/** Whether an unsupported field is in use. An empty map counts as unused, except in `additionalItems`. */
function isUnsupported(field: string, value: unknown): boolean {
  if (!UNSUPPORTED_FIELDS.has(field)) return false;
  if (typeof value === "object" && value !== null && field !== "additionalItems") return Object.keys(value).length > 0;
  return value !== undefined && value !== "";
}

/** Like `findUnsupportedField`, but ignores nested schemas. */
function findOwnUnsupportedField(schema: JSONSchemaProps): string | undefined {
  for (const field in schema) {
    if (isUnsupported(field, schema[field as keyof JSONSchemaProps]))
      return `OpenAPIV3Schema '${field === "$schema" ? "schema" : field}' is not supported`;
  }
  return undefined;
}

/**
 * Returns an error message if a schema uses a field that structural schemas do not support. Source: convert.go
 * validateUnsupportedFields.
 */
export function findUnsupportedField(schema: JSONSchemaProps): string | undefined {
  if (isPlainScalar(schema)) return undefined;
  const { not, allOf, anyOf, oneOf, items, properties, additionalProperties } = schema;

  // `??=` keeps the first error, and skips the remaining subschemas.
  let error = findOwnUnsupportedField(schema);
  if (not) error ??= findUnsupportedField(not);
  for (const list of [allOf, anyOf, oneOf]) {
    for (const subschema of list ?? []) error ??= findUnsupportedField(subschema);
  }
  if (error) return error;

  if (schema["x-kubernetes-preserve-unknown-fields"] === false)
    return "internal error: 'x-kubernetes-preserve-unknown-fields' must be true or undefined";
  if (Array.isArray(items))
    return items.length > 0 ? "OpenAPIV3Schema 'items' must be a schema, but is an array" : undefined;

  if (items) error = findUnsupportedField(items);
  for (const name in properties) error ??= findUnsupportedField(properties[name]);
  if (typeof additionalProperties === "object") error ??= findUnsupportedField(additionalProperties);
  return error;
}

/** Returns all errors, sorted by message. The schema must have passed `findUnsupportedField`. */
export function structuralErrors(schema: JSONSchemaProps, path: string): FieldError[] {
  const errors: FieldError[] = [];
  validateInvariants(schema, "root", path, errors);
  validateNestedValueValidation(schema, schema, path, path, errors);
  return sortedByText(errors);
}

function sortedByText(errors: FieldError[]): FieldError[] {
  if (errors.length < 2) return errors;
  const entries = errors.map((error) => ({ text: `${error.field}: ${error.message}`, error }));
  entries.sort((a, b) => compareValues(a.text, b.text));
  return entries.map(({ error }) => error);
}

const isEmbeddedResource = (schema: JSONSchemaProps): boolean => schema["x-kubernetes-embedded-resource"] === true;
const allowsIntOrString = (schema: JSONSchemaProps): boolean => schema["x-kubernetes-int-or-string"] === true;
const preservesUnknownFields = (schema: JSONSchemaProps): boolean =>
  schema["x-kubernetes-preserve-unknown-fields"] === true;

/** Checks recursively that each node declares a type, and that its Kubernetes extensions are consistent. */
function validateInvariants(schema: JSONSchemaProps, level: SchemaLevel, path: string, errors: FieldError[]): void {
  if (level !== "root" && isPlainScalar(schema)) return;
  const { type = "", properties = {}, additionalProperties: additional } = schema;
  const items = itemSchemaOf(schema);

  if (items) validateInvariants(items, "item", `${path}.items`, errors);
  else if (type === "array") errors.push(required(`${path}.items`, "must be specified"));
  for (const [name, property] of Object.entries(properties))
    validateInvariants(property, "field", `${path}.properties[${name}]`, errors);
  if (additional !== undefined && level === "root")
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used at the root"));
  if (typeof additional === "object") validateInvariants(additional, "field", `${path}.additionalProperties`, errors);

  if (allowsIntOrString(schema)) validateIntOrString(schema, path, errors);
  validateValueValidation(schema, path, errors, {
    skipAnyOf: isIntOrStringUnion(schema.anyOf),
    skipFirstAnyOf: isIntOrStringUnion(schema.allOf?.[0]?.anyOf),
  });
  validateDeclaredType(schema, level, path, errors);
  if (level === "root" || isEmbeddedResource(schema)) validateResourceFields(schema, level, path, errors);
  if (isEmbeddedResource(schema)) validateEmbeddedProperties(schema, path, errors);
}

/** Rejects the extensions that conflict with `x-kubernetes-int-or-string`. */
function validateIntOrString(schema: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const text = "must be false if x-kubernetes-int-or-string is true";
  if (preservesUnknownFields(schema)) errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, true, text));
  if (isEmbeddedResource(schema)) errors.push(invalid(`${path}.x-kubernetes-embedded-resource`, true, text));
}

/** Checks that a node declares a type. The root must be an object, and an embedded resource an object but not a map. */
function validateDeclaredType(schema: JSONSchemaProps, level: SchemaLevel, path: string, errors: FieldError[]): void {
  const { type = "" } = schema;
  if (isEmbeddedResource(schema) && type !== "object") {
    const text = "must be object if x-kubernetes-embedded-resource is true";
    errors.push(type === "" ? required(`${path}.type`, text) : invalid(`${path}.type`, type, text));
  } else if (type === "" && !allowsIntOrString(schema) && !preservesUnknownFields(schema)) {
    errors.push(required(`${path}.type`, `must not be empty ${LEVEL_DESCRIPTIONS[level]}`));
  }
  if (isEmbeddedResource(schema) && schema.additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used if x-kubernetes-embedded-resource is set"));
  if (level === "root" && type !== "" && type !== "object")
    errors.push(invalid(`${path}.type`, type, "must be object at the root"));
}

/** Validates the schemas of `kind`, `apiVersion` and `metadata`, at the root or in an embedded resource. */
function validateResourceFields(
  { properties = {} }: JSONSchemaProps,
  level: SchemaLevel,
  path: string,
  errors: FieldError[],
): void {
  for (const name of ["kind", "apiVersion"]) {
    const property = properties[name];
    if (property && property.type !== "string")
      errors.push(invalid(`${path}.properties[${name}].type`, property.type ?? "", "must be string"));
  }
  if (properties.metadata) validateMetadata(properties.metadata, level, `${path}.properties[metadata]`, errors);
}

function validateEmbeddedProperties(schema: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const { properties = {} } = schema;
  if (!preservesUnknownFields(schema) && Object.keys(properties).length === 0)
    errors.push(
      required(
        `${path}.properties`,
        "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields",
      ),
    );
}

/** Validates the schema of `metadata`. At the root, it may constrain only the name and generateName. */
function validateMetadata(schema: JSONSchemaProps, level: SchemaLevel, path: string, errors: FieldError[]): void {
  if (schema.type !== "object") errors.push(invalid(`${path}.type`, schema.type ?? "", "must be object"));
  if (level !== "root") return;

  const hasOnlyNames = Object.keys(schema.properties ?? {}).every((name) => name === "name" || name === "generateName");
  const allowedFields = hasOnlyNames ? ["type", "default", "properties"] : ["type", "default"];
  const otherFields = presentFields(schema).filter((field) => !allowedFields.includes(field));
  if (otherFields.length > 0 || schema.additionalProperties !== undefined)
    errors.push(
      forbidden(
        path,
        "must not specify anything other than name and generateName, but metadata is implicitly specified",
      ),
    );
}

/**
 * Schema fields that a structural schema keeps even when they are empty. Source: convert.go newNestedValueValidation.
 */
const KEPT_EMPTY = ["required", "properties", "x-kubernetes-list-map-keys", "x-kubernetes-validations"] as const;

/**
 * Whether `anyOf` lists exactly the types integer and string. This is the only `anyOf` that may contain types. Upstream
 * compares the structural form with reflect.DeepEqual, which distinguishes an empty list from a missing one.
 */
const isIntOrStringUnion = (anyOf: JSONSchemaProps["anyOf"]): boolean =>
  anyOf?.length === 2 &&
  anyOf.every(
    (schema, i) =>
      schema.type === ["integer", "string"][i] &&
      presentFields(schema).every((field) => field === "type" || UNSUPPORTED_FIELDS.has(field)) &&
      KEPT_EMPTY.every((field) => schema[field] === undefined),
  );

/** Exempts an `anyOf` that only says "integer or string" from validation. */
interface AnyOfExemptions {
  /** Skips the schema's own `anyOf`. */
  readonly skipAnyOf?: boolean;
  /** Skips `allOf[0].anyOf`. */
  readonly skipFirstAnyOf?: boolean;
}

/** Validates `anyOf`, `allOf`, `oneOf`, `not` and `pattern`. */
function validateValueValidation(
  schema: JSONSchemaProps,
  path: string,
  errors: FieldError[],
  { skipAnyOf, skipFirstAnyOf }: AnyOfExemptions = {},
): void {
  const { anyOf = [], allOf = [], oneOf = [], not, pattern = "" } = schema;
  if (!skipAnyOf) {
    for (const [i, subschema] of anyOf.entries()) validateNested(subschema, `${path}.anyOf[${i}]`, errors);
  }
  for (const [i, subschema] of allOf.entries())
    validateNested(subschema, `${path}.allOf[${i}]`, errors, { skipAnyOf: skipFirstAnyOf && i === 0 });
  for (const [i, subschema] of oneOf.entries()) validateNested(subschema, `${path}.oneOf[${i}]`, errors);
  if (not) validateNested(not, `${path}.not`, errors);

  const error = pattern === "" ? undefined : regExpError(pattern);
  if (error)
    errors.push(invalid(`${path}.pattern`, pattern, `must be a valid regular expression, but isn't: ${error}`));
}

/**
 * Fields that may not be set below allOf, anyOf, oneOf and not. Each is paired with the word for its error message,
 * "must be … to be structural".
 */
const STRUCTURE_FIELDS: readonly (readonly [keyof JSONSchemaProps, "empty" | "undefined" | "false"])[] = [
  ["type", "empty"],
  ["additionalProperties", "undefined"],
  ["default", "undefined"],
  ["title", "empty"],
  ["description", "empty"],
  ["nullable", "false"],
  ["x-kubernetes-preserve-unknown-fields", "false"],
  ["x-kubernetes-embedded-resource", "false"],
  ["x-kubernetes-int-or-string", "false"],
  ["x-kubernetes-list-map-keys", "empty"],
  ["x-kubernetes-list-type", "undefined"],
  ["x-kubernetes-map-type", "undefined"],
  ["x-kubernetes-validations", "empty"],
];

/** Validates a schema below allOf, anyOf, oneOf or not, which may constrain values but not declare structure. */
function validateNested(
  schema: JSONSchemaProps,
  path: string,
  errors: FieldError[],
  exemptions?: AnyOfExemptions,
): void {
  validateValueValidation(schema, path, errors, exemptions);
  const items = itemSchemaOf(schema);
  if (items) validateNested(items, `${path}.items`, errors);
  for (const [name, property] of Object.entries(schema.properties ?? {}))
    validateNested(property, `${path}.properties[${name}]`, errors);

  for (const [field, requiredState] of STRUCTURE_FIELDS) {
    const value = schema[field];
    if (field === "additionalProperties" && value === false) continue;
    const isPresent = requiredState === "undefined" ? value !== undefined && value !== null : isSet(value);
    if (isPresent) errors.push(forbidden(`${path}.${field}`, `must be ${requiredState} to be structural`));
  }
  if (schema.properties?.metadata)
    errors.push(forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context"));
}
