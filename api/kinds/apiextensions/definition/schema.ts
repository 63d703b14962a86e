/**
 * Validates a CRD's schema, node by node. Source: apiextensions-apiserver pkg/apis/apiextensions/validation
 * ValidateCustomResourceDefinitionOpenAPISchema.
 */
import { type FieldError, forbidden, invalid, notSupportedText } from "../../../machinery/field.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { validateListType, validateMapType, validateMergeKeys } from "./merging.js";
import { validateRuleTexts } from "./rule-texts.js";
import { isPlainScalar } from "./walk.js";

/** The strict checks to apply. An update may skip any check that the stored schema already fails. */
export interface SchemaStrictness {
  /** Allows only the types that OpenAPI v3 defines. */
  readonly requireKnownTypes: boolean;
  /** Items of sets must be atomic. */
  readonly requireAtomicSets: boolean;
  /**
   * The key fields of a map list must be required or have defaults. Neither they nor the items of a map list or set may
   * be nullable.
   */
  readonly requireValidMergeKeys: boolean;
}

interface SchemaPosition {
  readonly root: boolean;
  /** Whether the node is inside a resource's metadata, kind or apiVersion. */
  readonly inMetadata: boolean;
  /** If defaults are forbidden here, the words for this position in the error message, such as "in top-level kind". */
  readonly noDefaultReason: string | undefined;
}

interface PositionedSchema {
  readonly schema: JSONSchemaProps;
  readonly path: string;
  readonly position: SchemaPosition;
}

export const KNOWN_TYPES = ["array", "boolean", "integer", "number", "object", "string"];
const META_FIELDS = ["metadata", "kind", "apiVersion"];

const isNonEmpty = (value: object | undefined): boolean => value !== undefined && Object.keys(value).length > 0;

/** Validates one schema node, excluding its children. Source: specStandardValidatorV3. */
function validateNode(
  { schema, path, position: { inMetadata, noDefaultReason } }: PositionedSchema,
  strict: SchemaStrictness,
  errors: FieldError[],
): void {
  const { type = "", items } = schema;
  const forbid = (field: keyof JSONSchemaProps, text = `${field} is not supported`): void => {
    errors.push(forbidden(`${path}.${field}`, text));
  };

  if (strict.requireKnownTypes && type !== "" && !KNOWN_TYPES.includes(type))
    errors.push(notSupportedText(`${path}.type`, type, KNOWN_TYPES));
  if (schema.default !== undefined && noDefaultReason !== undefined)
    forbid("default", `must not be set ${noDefaultReason}`);
  if (schema.id) forbid("id");
  if (schema.additionalItems !== undefined) forbid("additionalItems");
  if (isNonEmpty(schema.patternProperties)) forbid("patternProperties");
  if (isNonEmpty(schema.definitions)) forbid("definitions");
  if (schema.dependencies !== undefined) forbid("dependencies");
  if (schema.$ref !== undefined) forbid("$ref");
  if (type === "null") forbid("type", "type cannot be set to null, use nullable as an alternative");
  if (Array.isArray(items) && items.length > 0) forbid("items", "items must be a schema object and not an array");
  if (inMetadata && schema["x-kubernetes-embedded-resource"])
    forbid("x-kubernetes-embedded-resource", "must not be used inside of resource meta");
  if (schema.uniqueItems)
    forbid("uniqueItems", "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
}

function validateAdditionalProperties({ schema, path }: PositionedSchema, errors: FieldError[]): void {
  const { additionalProperties: additional, properties } = schema;
  if (additional !== undefined && additional !== true && isNonEmpty(properties))
    errors.push(forbidden(`${path}.additionalProperties`, "additionalProperties and properties are mutual exclusive"));
}

/** Validates the `x-kubernetes-*` fields of one schema node. */
function validateExtensions({ schema, path }: PositionedSchema, strict: SchemaStrictness, errors: FieldError[]): void {
  if (schema["x-kubernetes-preserve-unknown-fields"] === false)
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, "must be true or undefined"));
  validateMapType(schema, path, errors);
  validateListType(schema, path, strict.requireAtomicSets, errors);
  if (strict.requireValidMergeKeys) errors.push(...validateMergeKeys(schema, path));
  validateRuleTexts(schema, path, errors);
}

/** Lists the schemas of an object's fields, from `additionalProperties` and `properties`. */
function fieldSchemas({ schema, path, position }: PositionedSchema): PositionedSchema[] {
  const { additionalProperties: additional, properties = {} } = schema;
  const children: PositionedSchema[] = [];
  if (typeof additional === "object") {
    const noDefaultReason = position.inMetadata
      ? "inside additionalProperties applying to object metadata"
      : position.noDefaultReason;
    children.push({
      schema: additional,
      path: `${path}.additionalProperties`,
      position: { ...position, root: false, noDefaultReason },
    });
  }

  const isResource = position.root || schema["x-kubernetes-embedded-resource"] === true;
  for (const [name, property] of Object.entries(properties)) {
    if (isPlainScalar(property)) continue;
    const isMetaField = isResource && META_FIELDS.includes(name);
    const noDefaultReason = isMetaField && position.root ? `in top-level ${name}` : position.noDefaultReason;
    children.push({
      schema: property,
      path: `${path}.properties[${name}]`,
      position: { root: false, inMetadata: position.inMetadata || isMetaField, noDefaultReason },
    });
  }
  return children;
}

/** Lists the subschemas that inherit their parent's position: all except those of `fieldSchemas`. */
function otherSubschemas({ schema, path, position }: PositionedSchema): PositionedSchema[] {
  const children: PositionedSchema[] = [];
  const add = (field: string, subschema: JSONSchemaProps): void => {
    children.push({ schema: subschema, path: `${path}.${field}`, position: { ...position, root: false } });
  };
  const addList = (field: string, subschemas: readonly JSONSchemaProps[] = []): void => {
    for (const [i, subschema] of subschemas.entries()) add(`${field}[${i}]`, subschema);
  };

  if (schema.not) add("not", schema.not);
  addList("allOf", schema.allOf);
  addList("oneOf", schema.oneOf);
  addList("anyOf", schema.anyOf);
  for (const [name, subschema] of Object.entries(schema.definitions ?? {})) add(`definitions[${name}]`, subschema);
  if (Array.isArray(schema.items)) addList("items", schema.items);
  else if (schema.items) add("items", schema.items);
  for (const [name, subschema] of Object.entries(schema.dependencies ?? {})) {
    if (subschema && !Array.isArray(subschema)) add(`dependencies[${name}]`, subschema);
  }
  return children;
}

/** Validates a schema, except for the expressions of its rules. */
export function validateSchema(root: JSONSchemaProps, path: string, strict: SchemaStrictness): FieldError[] {
  const errors: FieldError[] = [];
  const visit = (node: PositionedSchema): void => {
    validateNode(node, strict, errors);
    validateAdditionalProperties(node, errors);
    for (const child of fieldSchemas(node)) visit(child);
    for (const child of otherSubschemas(node)) visit(child);
    validateExtensions(node, strict, errors);
  };
  visit({ schema: root, path, position: { root: true, inMetadata: false, noDefaultReason: undefined } });
  return errors;
}
