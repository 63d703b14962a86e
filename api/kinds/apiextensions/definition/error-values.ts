/**
 * Formats schemas and versions for error messages. Upstream's internal types have no JSON tags, so every field appears
 * under its Go name. Source: apiextensions-apiserver pkg/apis/apiextensions/types.go, types_jsonschema.go.
 */

import { byEntryKey } from "../../../machinery/compare.js";
import { PrintedValue } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { withSortedKeys } from "../../../machinery/sorted-keys.js";
import type { JSONSchemaProps, ValidationRule } from "../../schema/api/apiextensions.v1.js";
import type { DefinitionVersion } from "./spec.js";

/** Converts a value from its JSON form to the shape of the internal Go type. */
type Formatter = (value: unknown) => unknown;

/** Describes a struct field: its Go name, its JSON name, the value to print if it is missing, and its formatter. */
type GoField = readonly [goName: string, jsonName: string, zero?: unknown, format?: Formatter];

function structFormatter(fields: readonly GoField[]): Formatter {
  return (value) => {
    const struct: Record<string, unknown> = {};
    for (const [goName, jsonName, zero = null, format] of fields) {
      const item = (value as Record<string, unknown>)[jsonName];
      if (item === undefined || item === null) struct[goName] = zero;
      else struct[goName] = format ? format(item) : item;
    }
    return struct;
  };
}

const listOf =
  (formatItem: Formatter): Formatter =>
  (value) =>
    (value as unknown[]).map(formatItem);
const mapOf =
  (formatItem: Formatter): Formatter =>
  (value) =>
    Object.fromEntries(
      Object.entries(value as object)
        .sort(byEntryKey)
        .map(([key, item]) => [key, formatItem(item)]),
    );

/**
 * Formats a nested schema. `SCHEMA` is recursive and is defined below, so this wrapper looks it up only when called.
 */
const formatSchema: Formatter = (value) => SCHEMA(value);

/** Returns a formatter for a Go struct that holds either a schema or a list. `field` is the Go name of the list. */
function schemaOrList(field: string, formatItem: Formatter): Formatter {
  return (value) => {
    if (Array.isArray(value)) return { Schema: null, [field]: value.map(formatItem) };
    return { Schema: value === null ? null : formatSchema(value), [field]: null };
  };
}

const formatItems = schemaOrList("JSONSchemas", formatSchema);
const formatDependency = schemaOrList("Property", String);

/** Formats a Go union of a schema or a boolean, such as `additionalProperties`. */
const schemaOrBoolean: Formatter = (value) =>
  typeof value === "boolean" ? { Allows: value, Schema: null } : { Allows: true, Schema: formatSchema(value) };

const RULE = structFormatter([
  ["Rule", "rule", ""],
  ["Message", "message", ""],
  ["MessageExpression", "messageExpression", ""],
  ["Reason", "reason"],
  ["FieldPath", "fieldPath", ""],
  ["OptionalOldSelf", "optionalOldSelf"],
]);

const EXTERNAL_DOCS = structFormatter([
  ["Description", "description", ""],
  ["URL", "url", ""],
]);

export const SCHEMA_FIELDS: readonly GoField[] = [
  ["ID", "id", ""],
  ["Schema", "$schema", ""],
  ["Ref", "$ref"],
  ["Description", "description", ""],
  ["Type", "type", ""],
  ["Nullable", "nullable", false],
  ["Format", "format", ""],
  ["Title", "title", ""],
  ["Default", "default", null, withSortedKeys],
  ["Maximum", "maximum"],
  ["ExclusiveMaximum", "exclusiveMaximum", false],
  ["Minimum", "minimum"],
  ["ExclusiveMinimum", "exclusiveMinimum", false],
  ["MaxLength", "maxLength"],
  ["MinLength", "minLength"],
  ["Pattern", "pattern", ""],
  ["MaxItems", "maxItems"],
  ["MinItems", "minItems"],
  ["UniqueItems", "uniqueItems", false],
  ["MultipleOf", "multipleOf"],
  ["Enum", "enum", null, withSortedKeys],
  ["MaxProperties", "maxProperties"],
  ["MinProperties", "minProperties"],
  ["Required", "required"],
  ["Items", "items", null, formatItems],
  ["AllOf", "allOf", null, listOf(formatSchema)],
  ["OneOf", "oneOf", null, listOf(formatSchema)],
  ["AnyOf", "anyOf", null, listOf(formatSchema)],
  ["Not", "not", null, formatSchema],
  ["Properties", "properties", null, mapOf(formatSchema)],
  ["AdditionalProperties", "additionalProperties", null, schemaOrBoolean],
  ["PatternProperties", "patternProperties", null, mapOf(formatSchema)],
  ["Dependencies", "dependencies", null, mapOf(formatDependency)],
  ["AdditionalItems", "additionalItems", null, schemaOrBoolean],
  ["Definitions", "definitions", null, mapOf(formatSchema)],
  ["ExternalDocs", "externalDocs", null, EXTERNAL_DOCS],
  ["Example", "example", null, withSortedKeys],
  ["XPreserveUnknownFields", "x-kubernetes-preserve-unknown-fields"],
  ["XEmbeddedResource", "x-kubernetes-embedded-resource", false],
  ["XIntOrString", "x-kubernetes-int-or-string", false],
  ["XListMapKeys", "x-kubernetes-list-map-keys"],
  ["XListType", "x-kubernetes-list-type"],
  ["XMapType", "x-kubernetes-map-type"],
  ["XValidations", "x-kubernetes-validations", null, listOf(RULE)],
];
const SCHEMA = structFormatter(SCHEMA_FIELDS);

const SCALE = structFormatter([
  ["SpecReplicasPath", "specReplicasPath", ""],
  ["StatusReplicasPath", "statusReplicasPath", ""],
  ["LabelSelectorPath", "labelSelectorPath"],
]);

const SUBRESOURCES = structFormatter([
  ["Status", "status"],
  ["Scale", "scale", null, SCALE],
]);

const PRINTER_COLUMN = structFormatter([
  ["Name", "name", ""],
  ["Type", "type", ""],
  ["Format", "format", ""],
  ["Description", "description", ""],
  ["Priority", "priority", 0],
  ["JSONPath", "jsonPath", ""],
]);

const VERSION = structFormatter([
  ["Name", "name", ""],
  ["Served", "served", false],
  ["Storage", "storage", false],
  ["Deprecated", "deprecated", false],
  ["DeprecationWarning", "deprecationWarning"],
  ["Schema", "schema", null, structFormatter([["OpenAPIV3Schema", "openAPIV3Schema", null, formatSchema]])],
  ["Subresources", "subresources", null, SUBRESOURCES],
  ["AdditionalPrinterColumns", "additionalPrinterColumns", null, listOf(PRINTER_COLUMN)],
  ["SelectableFields", "selectableFields", null, listOf(structFormatter([["JSONPath", "jsonPath", ""]]))],
]);

export const printSchema = (value: JSONSchemaProps): PrintedValue => new PrintedValue(goJson(SCHEMA(value)));
/** Formats `items`, which is either a schema or a list of schemas, for an error message. */
export const printItems = (value: JSONSchemaProps["items"]): PrintedValue =>
  new PrintedValue(goJson(formatItems(value)));
export const printRule = (rule: ValidationRule): PrintedValue => new PrintedValue(goJson(RULE(rule)));
export const printVersions = (versions: readonly DefinitionVersion[]): PrintedValue =>
  new PrintedValue(goJson(versions.map(VERSION)));
