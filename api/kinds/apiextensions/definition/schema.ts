/**
 * Validates a CRD's schema, node by node. Source: apiextensions-apiserver pkg/apis/apiextensions/validation
 * ValidateCustomResourceDefinitionOpenAPISchema.
 */
import { type FieldError, forbidden, invalid, notSupportedText } from "../../../machinery/field.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { validateListType, validateMapType, validateMergeKeys } from "./merging.js";
import { validateRuleTexts } from "./rule-texts.js";
import { isPlain } from "./walk.js";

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

export const KNOWN_TYPES = ["array", "boolean", "integer", "number", "object", "string"];
const META_FIELDS = ["metadata", "kind", "apiVersion"];

const isNonEmpty = (value: object | undefined): boolean => value !== undefined && Object.keys(value).length > 0;

/** Validates one schema node, excluding its children. Source: specStandardValidatorV3. */
function validateNode(
  schema: JSONSchemaProps,
  path: string,
  { inMetadata, noDefaultReason }: SchemaPosition,
  strict: SchemaStrictness,
  errors: FieldError[],
): void {
  const { type = "", items } = schema;
  const forbid = (field: keyof JSONSchemaProps, text = `${field} is not supported`): number =>
    errors.push(forbidden(`${path}.${field}`, text));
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

/** Validates a schema, except for the expressions of its rules. */
export function validateSchema(root: JSONSchemaProps, path: string, strict: SchemaStrictness): FieldError[] {
  const errors: FieldError[] = [];
  const visit = (schema: JSONSchemaProps, schemaPath: string, position: SchemaPosition): void => {
    const childPosition: SchemaPosition = { ...position, root: false };
    validateNode(schema, schemaPath, position, strict, errors);

    const {
      additionalProperties: additional,
      properties = {},
      items,
      not,
      allOf = [],
      oneOf = [],
      anyOf = [],
    } = schema;
    if (additional !== undefined && additional !== true && isNonEmpty(properties))
      errors.push(
        forbidden(`${schemaPath}.additionalProperties`, "additionalProperties and properties are mutual exclusive"),
      );
    if (typeof additional === "object") {
      const noDefaultReason = position.inMetadata
        ? "inside additionalProperties applying to object metadata"
        : position.noDefaultReason;
      visit(additional, `${schemaPath}.additionalProperties`, { ...childPosition, noDefaultReason });
    }
    const isResource = position.root || schema["x-kubernetes-embedded-resource"] === true;
    for (const [name, property] of Object.entries(properties)) {
      if (isPlain(property)) continue;
      const isMetaField = isResource && META_FIELDS.includes(name);
      const noDefaultReason = isMetaField && position.root ? `in top-level ${name}` : position.noDefaultReason;
      visit(property, `${schemaPath}.properties[${name}]`, {
        root: false,
        inMetadata: position.inMetadata || isMetaField,
        noDefaultReason,
      });
    }
    if (not) visit(not, `${schemaPath}.not`, childPosition);
    for (const [i, subschema] of allOf.entries()) visit(subschema, `${schemaPath}.allOf[${i}]`, childPosition);
    for (const [i, subschema] of oneOf.entries()) visit(subschema, `${schemaPath}.oneOf[${i}]`, childPosition);
    for (const [i, subschema] of anyOf.entries()) visit(subschema, `${schemaPath}.anyOf[${i}]`, childPosition);
    for (const [name, subschema] of Object.entries(schema.definitions ?? {}))
      visit(subschema, `${schemaPath}.definitions[${name}]`, childPosition);
    if (Array.isArray(items))
      for (const [i, subschema] of items.entries()) visit(subschema, `${schemaPath}.items[${i}]`, childPosition);
    else if (items) visit(items, `${schemaPath}.items`, childPosition);
    for (const [name, subschema] of Object.entries(schema.dependencies ?? {}))
      if (subschema && !Array.isArray(subschema))
        visit(subschema, `${schemaPath}.dependencies[${name}]`, childPosition);

    if (schema["x-kubernetes-preserve-unknown-fields"] === false)
      errors.push(invalid(`${schemaPath}.x-kubernetes-preserve-unknown-fields`, false, "must be true or undefined"));
    validateMapType(schema, schemaPath, errors);
    validateListType(schema, schemaPath, strict.requireAtomicSets, errors);
    if (strict.requireValidMergeKeys) errors.push(...validateMergeKeys(schema, schemaPath));
    validateRuleTexts(schema, schemaPath, errors);
  };
  visit(root, path, { root: true, inMetadata: false, noDefaultReason: undefined });
  return errors;
}
