/**
 * Checks that a schema is structural, which means that it declares every value's type outside of value validations such
 * as `anyOf`. Source: apiextensions-apiserver pkg/apiserver/schema/validation.go.
 */
import { type FieldError, forbidden, invalid, required } from "../../../machinery/field.js";
import { regExpError } from "../../../regexp/index.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { validateNestedValueValidation } from "./completeness.js";
import { isPlain, itemOf } from "./walk.js";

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

/** Returns the fields that a schema sets. */
const presentFields = (schema: JSONSchemaProps): string[] =>
  Object.entries(schema).flatMap(([field, value]) =>
    isSet(value) || (value === 0 && field !== "type") ? [field] : [],
  );

const UNSUPPORTED = new Set([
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
  if (!UNSUPPORTED.has(field)) return false;
  return typeof value === "object" && value !== null && field !== "additionalItems"
    ? Object.keys(value).length > 0
    : value !== undefined && value !== "";
}

/**
 * Returns an error message if a schema uses a field that structural schemas do not support. Source: convert.go
 * validateUnsupportedFields.
 */
export function findUnsupportedField(schema: JSONSchemaProps): string | undefined {
  if (isPlain(schema)) return undefined;
  for (const field in schema)
    if (isUnsupported(field, schema[field as keyof JSONSchemaProps]))
      return `OpenAPIV3Schema '${field === "$schema" ? "schema" : field}' is not supported`;
  const { not, allOf, anyOf, oneOf, items, properties, additionalProperties } = schema;
  let error = not && findUnsupportedField(not);
  for (const list of [allOf, anyOf, oneOf])
    for (const subschema of list ?? []) error ??= findUnsupportedField(subschema);
  if (error) return error;
  if (schema["x-kubernetes-preserve-unknown-fields"] === false)
    return "internal error: 'x-kubernetes-preserve-unknown-fields' must be true or undefined";
  if (Array.isArray(items))
    return items.length > 0 ? "OpenAPIV3Schema 'items' must be a schema, but is an array" : undefined;
  if (items) error = findUnsupportedField(items);
  for (const name in properties) error ??= findUnsupportedField(properties[name]);
  return error ?? (typeof additionalProperties === "object" ? findUnsupportedField(additionalProperties) : undefined);
}

/** Returns all errors, sorted by message. The schema must have passed `findUnsupportedField`. */
export function structuralErrors(schema: JSONSchemaProps, path: string): FieldError[] {
  const errors: FieldError[] = [];
  validateInvariants(schema, "root", path, errors);
  validateNestedValueValidation(schema, schema, path, path, errors);
  const text = (error: FieldError): string => `${error.field}: ${error.message}`;
  return errors.length < 2
    ? errors
    : errors
        .map((error) => [text(error), error] as const)
        .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
        .map(([, error]) => error);
}

/** Checks recursively that each node declares a type, and that its Kubernetes extensions are consistent. */
function validateInvariants(schema: JSONSchemaProps, level: SchemaLevel, path: string, errors: FieldError[]): void {
  if (level !== "root" && isPlain(schema)) return;
  const { type = "", properties = {}, additionalProperties: additional } = schema;
  const items = itemOf(schema);
  const embedded = schema["x-kubernetes-embedded-resource"] === true;
  const intOrString = schema["x-kubernetes-int-or-string"] === true;
  const preservesUnknown = schema["x-kubernetes-preserve-unknown-fields"] === true;

  if (items) validateInvariants(items, "item", `${path}.items`, errors);
  else if (type === "array") errors.push(required(`${path}.items`, "must be specified"));
  for (const [name, property] of Object.entries(properties))
    validateInvariants(property, "field", `${path}.properties[${name}]`, errors);
  if (additional !== undefined && level === "root")
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used at the root"));
  if (typeof additional === "object") validateInvariants(additional, "field", `${path}.additionalProperties`, errors);

  if (intOrString && preservesUnknown)
    errors.push(
      invalid(
        `${path}.x-kubernetes-preserve-unknown-fields`,
        true,
        "must be false if x-kubernetes-int-or-string is true",
      ),
    );
  if (intOrString && embedded)
    errors.push(
      invalid(`${path}.x-kubernetes-embedded-resource`, true, "must be false if x-kubernetes-int-or-string is true"),
    );
  validateValueValidation(schema, isIntOrString(schema.anyOf), isIntOrString(schema.allOf?.[0]?.anyOf), path, errors);

  if (embedded && type !== "object") {
    const text = "must be object if x-kubernetes-embedded-resource is true";
    errors.push(type === "" ? required(`${path}.type`, text) : invalid(`${path}.type`, type, text));
  } else if (type === "" && !intOrString && !preservesUnknown)
    errors.push(required(`${path}.type`, `must not be empty ${LEVEL_DESCRIPTIONS[level]}`));
  if (embedded && additional !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used if x-kubernetes-embedded-resource is set"));
  if (level === "root" && type !== "" && type !== "object")
    errors.push(invalid(`${path}.type`, type, "must be object at the root"));

  const isResource = level === "root" || embedded;
  for (const name of ["kind", "apiVersion"]) {
    const found = isResource ? properties[name] : undefined;
    if (found && found.type !== "string")
      errors.push(invalid(`${path}.properties[${name}].type`, found.type ?? "", "must be string"));
  }
  if (properties.metadata)
    validateMetadata(properties.metadata, isResource, level, `${path}.properties[metadata]`, errors);
  if (embedded && !preservesUnknown && Object.keys(properties).length === 0)
    errors.push(
      required(
        `${path}.properties`,
        "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields",
      ),
    );
}

/** Validates the schema of `metadata`. At the root, it may constrain only the name and generateName. */
function validateMetadata(
  schema: JSONSchemaProps,
  isResource: boolean,
  level: SchemaLevel,
  path: string,
  errors: FieldError[],
): void {
  if (isResource && schema.type !== "object") errors.push(invalid(`${path}.type`, schema.type ?? "", "must be object"));
  if (level !== "root") return;
  const onlyNames = Object.keys(schema.properties ?? {}).every((name) => name === "name" || name === "generateName");
  const otherFields = presentFields(schema).filter(
    (field) => !["type", "default"].includes(field) && !(field === "properties" && onlyNames),
  );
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
const isIntOrString = (anyOf: JSONSchemaProps["anyOf"]): boolean =>
  anyOf?.length === 2 &&
  anyOf.every(
    (schema, i) =>
      schema.type === ["integer", "string"][i] &&
      presentFields(schema).every((field) => field === "type" || UNSUPPORTED.has(field)) &&
      KEPT_EMPTY.every((field) => schema[field] === undefined),
  );

/**
 * Validates `anyOf`, `allOf`, `oneOf`, `not` and `pattern`. An `anyOf` that only says "integer or string" is exempt:
 * `skipAnyOf` skips the schema's own `anyOf`, and `skipFirstAnyOf` skips `allOf[0].anyOf`.
 */
function validateValueValidation(
  schema: JSONSchemaProps,
  skipAnyOf: boolean,
  skipFirstAnyOf: boolean,
  path: string,
  errors: FieldError[],
): void {
  const { anyOf = [], allOf = [], oneOf = [], not, pattern = "" } = schema;
  if (!skipAnyOf)
    for (const [i, subschema] of anyOf.entries()) validateNested(subschema, false, `${path}.anyOf[${i}]`, errors);
  for (const [i, subschema] of allOf.entries())
    validateNested(subschema, skipFirstAnyOf && i === 0, `${path}.allOf[${i}]`, errors);
  for (const [i, subschema] of oneOf.entries()) validateNested(subschema, false, `${path}.oneOf[${i}]`, errors);
  if (not) validateNested(not, false, `${path}.not`, errors);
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
function validateNested(schema: JSONSchemaProps, skipAnyOf: boolean, path: string, errors: FieldError[]): void {
  validateValueValidation(schema, skipAnyOf, false, path, errors);
  const items = itemOf(schema);
  if (items) validateNested(items, false, `${path}.items`, errors);
  for (const [name, property] of Object.entries(schema.properties ?? {}))
    validateNested(property, false, `${path}.properties[${name}]`, errors);
  for (const [field, requiredState] of STRUCTURE_FIELDS) {
    const value = schema[field];
    const isPresent =
      requiredState === "undefined"
        ? value !== undefined && value !== null && !(field === "additionalProperties" && value === false)
        : isSet(value);
    if (isPresent) errors.push(forbidden(`${path}.${field}`, `must be ${requiredState} to be structural`));
  }
  if (schema.properties?.metadata)
    errors.push(forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context"));
}
