/**
 * A property named inside allOf, anyOf, oneOf or not must also be declared outside of them. Source:
 * apiextensions-apiserver pkg/apiserver/schema/complete.go.
 */
import { type FieldError, required } from "../../../machinery/field.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { itemOf } from "./walk.js";

/** Checks that `schema` (located at `at`) declares every property named in `rules` (located at `path`). */
export function validateNestedValueValidation(
  rules: JSONSchemaProps,
  schema: JSONSchemaProps | undefined,
  at: string,
  path: string,
  out: FieldError[],
): void {
  const { not, allOf = [], anyOf = [], oneOf = [] } = rules;
  if (not) nested(not, schema, at, `${path}.not`, out);
  for (const [i, subschema] of allOf.entries()) nested(subschema, schema, at, `${path}.allOf[${i}]`, out);
  for (const [i, subschema] of anyOf.entries()) nested(subschema, schema, at, `${path}.anyOf[${i}]`, out);
  for (const [i, subschema] of oneOf.entries()) nested(subschema, schema, at, `${path}.oneOf[${i}]`, out);
}

function nested(
  rules: JSONSchemaProps,
  schema: JSONSchemaProps | undefined,
  at: string,
  path: string,
  out: FieldError[],
): void {
  if (!schema) {
    out.push(required(at, `because it is defined in ${path}`));
    return;
  }
  validateNestedValueValidation(rules, schema, at, path, out);
  const items = itemOf(rules);
  if (items) nested(items, itemOf(schema), `${at}.items`, `${path}.items`, out);
  for (const [name, property] of Object.entries(rules.properties ?? {}))
    nested(property, schema.properties?.[name], `${at}.properties[${name}]`, `${path}.properties[${name}]`, out);
}
