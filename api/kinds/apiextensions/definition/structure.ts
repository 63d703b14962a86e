/**
 * Checks that a schema is structural, which means that it declares every value's type outside of value validations such
 * as `anyOf`. A schema inside those is called a constraint here, and any other a declaration.
 * Source: apiextensions-apiserver pkg/apiserver/schema/{validation,complete}.go.
 */

import { compareValues } from "../../../machinery/compare.js";
import { type FieldError, forbidden, invalid, required } from "../../../machinery/field.js";
import { regExpError } from "../../../regexp/index.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { isPresent } from "../../validation/each.js";
import { isPlainScalar, itemSchemaOf } from "./walk.js";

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

interface SchemaAtPath {
  readonly schema: JSONSchemaProps;
  readonly path: string;
}

interface SchemaDeclaration extends SchemaAtPath {
  /** How the error for a missing type describes the position. */
  readonly position: "at the root" | "for specified array items" | "for specified object fields";
}

interface SchemaConstraint extends SchemaAtPath {
  /** The declaration that must have all that the constraint names. Only the root's constraints are held to this. */
  readonly subject: SchemaAtPath | undefined;
}

export function structuralErrors(schema: JSONSchemaProps, path: string): FieldError[] {
  const errors = rootErrors(schema, path);
  // Both lists grow while they are iterated.
  const declarations: SchemaDeclaration[] = [{ schema, path, position: "at the root" }];
  const constraints: SchemaConstraint[] = [];
  for (const declaration of declarations) {
    checkDeclaration(declaration, errors);
    queueDeclarations(declaration, declarations);
    const subject = declaration === declarations[0] ? declaration : undefined;
    queueBranches(
      { schema: withoutIntOrStringUnions(declaration.schema), path: declaration.path, subject },
      constraints,
    );
  }
  for (const constraint of constraints) {
    checkConstraint(constraint, errors);
    queueBranches(constraint, constraints);
    queueConstrainedChildren(constraint, constraints, errors);
  }
  return sortedByText(errors);
}

function queueDeclarations({ schema, path }: SchemaAtPath, queue: SchemaDeclaration[]): void {
  const { properties, additionalProperties: values } = schema;
  const items = itemSchemaOf(schema);
  if (items) queue.push({ schema: items, path: `${path}.items`, position: "for specified array items" });
  const position = "for specified object fields";
  if (typeof values === "object") queue.push({ schema: values, path: `${path}.additionalProperties`, position });
  for (const name in properties) {
    if (!isPlainScalar(properties[name]))
      queue.push({ schema: properties[name], path: `${path}.properties[${name}]`, position });
  }
}

/** Removes the integer-or-string `anyOf` from the two places where a declaration may have it. */
function withoutIntOrStringUnions(schema: JSONSchemaProps): JSONSchemaProps {
  const strip = (part: JSONSchemaProps): JSONSchemaProps =>
    isIntOrStringUnion(part.anyOf) ? { ...part, anyOf: [] } : part;
  if (!schema.allOf?.length) return strip(schema);
  const [first, ...others] = schema.allOf;
  return { ...strip(schema), allOf: [strip(first), ...others] };
}

const BRANCH_LISTS = ["allOf", "anyOf", "oneOf"] as const;

function queueBranches({ schema, path, subject }: SchemaConstraint, queue: SchemaConstraint[]): void {
  if (schema.not) queue.push({ schema: schema.not, path: `${path}.not`, subject });
  for (const field of BRANCH_LISTS) {
    schema[field]?.forEach((branch, i) => {
      queue.push({ schema: branch, path: `${path}.${field}[${i}]`, subject });
    });
  }
}

/** Queues the items and properties of a constraint, and reports those that its subject does not declare. */
function queueConstrainedChildren(
  { schema, path, subject }: SchemaConstraint,
  queue: SchemaConstraint[],
  errors: FieldError[],
): void {
  const follow = (step: string, childOf: (parent: JSONSchemaProps) => JSONSchemaProps | undefined): void => {
    const child = childOf(schema);
    if (!child) return;
    const declared = subject && childOf(subject.schema);
    if (subject && !declared) errors.push(required(subject.path + step, `because it is defined in ${path}${step}`));
    queue.push({
      schema: child,
      path: path + step,
      subject: declared && { schema: declared, path: subject.path + step },
    });
  };
  follow(".items", itemSchemaOf);
  for (const name in schema.properties) follow(`.properties[${name}]`, (parent) => parent.properties?.[name]);
}

const RESOURCE_FIELD_TYPES = Object.entries({ apiVersion: "string", kind: "string", metadata: "object" });

const resourceFieldErrors = ({ properties }: JSONSchemaProps, path: string): FieldError[] =>
  RESOURCE_FIELD_TYPES.flatMap(([name, type]) => {
    const property = properties?.[name];
    if (!property || property.type === type) return [];
    return [invalid(`${path}.properties[${name}].type`, property.type ?? "", `must be ${type}`)];
  });

const restrictsOnlyNames = (metadata: JSONSchemaProps): boolean =>
  metadata.additionalProperties === undefined &&
  Object.keys(metadata.properties ?? {}).every((name) => name === "name" || name === "generateName") &&
  presentFields(metadata).every((field) => ["type", "default", "properties"].includes(field));

function rootErrors(schema: JSONSchemaProps, path: string): FieldError[] {
  const { type, properties, additionalProperties } = schema;
  const errors = isEmbeddedResource(schema) ? [] : resourceFieldErrors(schema, path);
  if (type && type !== "object") errors.push(invalid(`${path}.type`, type, "must be object at the root"));
  if (additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used at the root"));
  if (properties?.metadata && !restrictsOnlyNames(properties.metadata)) {
    const text = "must not specify anything other than name and generateName, but metadata is implicitly specified";
    errors.push(forbidden(`${path}.properties[metadata]`, text));
  }
  return errors;
}

const EMBEDDED = "x-kubernetes-embedded-resource";
const PRESERVE = "x-kubernetes-preserve-unknown-fields";

function embeddedResourceErrors(schema: JSONSchemaProps, path: string): FieldError[] {
  const { type, properties, additionalProperties } = schema;
  const errors = resourceFieldErrors(schema, path);
  if (type !== "object") {
    const text = `must be object if ${EMBEDDED} is true`;
    errors.push(type ? invalid(`${path}.type`, type, text) : required(`${path}.type`, text));
  }
  if (additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, `must not be used if ${EMBEDDED} is set`));
  if (!preservesUnknownFields(schema) && Object.keys(properties ?? {}).length === 0)
    errors.push(required(`${path}.properties`, `must not be empty if ${EMBEDDED} is true without ${PRESERVE}`));
  return errors;
}

function checkPattern({ pattern }: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const fault = pattern && regExpError(pattern);
  if (fault)
    errors.push(invalid(`${path}.pattern`, pattern, `must be a valid regular expression, but isn't: ${fault}`));
}

function checkDeclaration({ schema, path, position }: SchemaDeclaration, errors: FieldError[]): void {
  checkPattern(schema, path, errors);
  if (isEmbeddedResource(schema)) errors.push(...embeddedResourceErrors(schema, path));
  if (schema.type === "array" && !itemSchemaOf(schema)) errors.push(required(`${path}.items`, "must be specified"));

  const flags = ([EMBEDDED, PRESERVE] as const).filter((flag) => schema[flag] === true);
  if (allowsIntOrString(schema)) {
    for (const flag of flags)
      errors.push(invalid(`${path}.${flag}`, true, "must be false if x-kubernetes-int-or-string is true"));
  } else if (!schema.type && flags.length === 0) {
    errors.push(required(`${path}.type`, `must not be empty ${position}`));
  }
}

function checkConstraint({ schema, path }: SchemaAtPath, errors: FieldError[]): void {
  checkPattern(schema, path, errors);
  if (schema.properties?.metadata)
    errors.push(forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context"));
  for (const [field, word] of STRUCTURE_FIELDS) {
    const isUsed =
      word === "undefined" && field !== "additionalProperties" ? isPresent(schema[field]) : isSet(schema[field]);
    if (isUsed) errors.push(forbidden(`${path}.${field}`, `must be ${word} to be structural`));
  }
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
