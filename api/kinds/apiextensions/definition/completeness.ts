/**
 * A property named inside allOf, anyOf, oneOf or not must also be declared outside of them. Source:
 * apiextensions-apiserver pkg/apiserver/schema/complete.go.
 */
import { type FieldError, required } from "../../../machinery/field.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { itemSchemaOf } from "./walk.js";

/** Checks that `schema` (located at `schemaPath`) declares every property named in `rules` (located at `path`). */
export function validateNestedValueValidation(
  rules: JSONSchemaProps,
  schema: JSONSchemaProps | undefined,
  schemaPath: string,
  path: string,
  errors: FieldError[],
): void {
  const { not, allOf = [], anyOf = [], oneOf = [] } = rules;
  if (not) validateNested(not, schema, schemaPath, `${path}.not`, errors);
  for (const [i, subschema] of allOf.entries())
    validateNested(subschema, schema, schemaPath, `${path}.allOf[${i}]`, errors);
  for (const [i, subschema] of anyOf.entries())
    validateNested(subschema, schema, schemaPath, `${path}.anyOf[${i}]`, errors);
  for (const [i, subschema] of oneOf.entries())
    validateNested(subschema, schema, schemaPath, `${path}.oneOf[${i}]`, errors);
}

function validateNested(
  rules: JSONSchemaProps,
  schema: JSONSchemaProps | undefined,
  schemaPath: string,
  path: string,
  errors: FieldError[],
): void {
  if (!schema) {
    errors.push(required(schemaPath, `because it is defined in ${path}`));
    return;
  }
  validateNestedValueValidation(rules, schema, schemaPath, path, errors);
  const items = itemSchemaOf(rules);
  if (items) validateNested(items, itemSchemaOf(schema), `${schemaPath}.items`, `${path}.items`, errors);
  for (const [name, property] of Object.entries(rules.properties ?? {}))
    validateNested(
      property,
      schema.properties?.[name],
      `${schemaPath}.properties[${name}]`,
      `${path}.properties[${name}]`,
      errors,
    );
}
