/**
 * Validates a CRD's spec, in upstream's order. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation/validation.go.
 */
import {
  type FieldError,
  forbidden,
  invalid,
  isPrintable,
  notSupportedText,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { byteLength, isDNS1035Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import type {
  CustomResourceDefinitionVersion,
  CustomResourceValidation,
  JSONSchemaProps,
} from "../../schema/api/apiextensions.v1.js";
import { ruleErrors } from "../rules/definition.js";
import { toStructural } from "../structural.js";
import { validateConversion } from "./conversion.js";
import { printSchema, printVersions, SCHEMA_FIELDS } from "./error-values.js";
import { validateNames } from "./names.js";
import { validateColumn, validateSelectableFields, validateSubresources } from "./paths.js";
import { type SchemaStrictness, validateSchema } from "./schema.js";
import { validateDefaults } from "./schema-defaults.js";
import { type DefinitionSpec, type PerVersionFields, schemasOf } from "./spec.js";
import { findUnsupportedField, structuralErrors } from "./structure.js";
import { validateCached } from "./validation-cache.js";
import type { DefinitionValidationOptions } from "./validation-options.js";
import { someSchema } from "./walk.js";

const SCOPES = ["Cluster", "Namespaced"];

/** Fields that may appear beside `properties` at the root when there is a status subresource, by their names in Go. */
const ALLOWED_AT_ROOT =
  "Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations".split(
    " ",
  );

/** Whether a schema has extensions that need a structural schema. */
const hasExtensions = (schema: JSONSchemaProps): boolean =>
  Boolean(schema["x-kubernetes-embedded-resource"] || schema["x-kubernetes-int-or-string"]) ||
  schema["x-kubernetes-preserve-unknown-fields"] !== undefined ||
  schema["x-kubernetes-list-type"] !== undefined ||
  Boolean(schema["x-kubernetes-list-map-keys"]?.length || schema["x-kubernetes-validations"]?.length);

/**
 * Validates a normalized spec. `shared` holds the fields that are equal in all versions; their errors have top-level
 * paths such as `spec.validation`.
 */
export function validateSpec(spec: DefinitionSpec, options: DefinitionValidationOptions): FieldError[] {
  const { conversion, preserveUnknownFields } = spec;
  const errors = [...validateGroup(spec.group), ...validateScope(spec.scope), ...validateSchemasExist(spec, options)];

  const schemas = schemasOf(spec);
  const hasForbiddenDefaults = preserveUnknownFields && someSchema(schemas, (schema) => schema.default !== undefined);
  if (hasForbiddenDefaults)
    errors.push(invalid("spec.preserveUnknownFields", true, "must be false in order to use defaults in the schema"));
  const requireStructural =
    options.requireStructural || !preserveUnknownFields || hasForbiddenDefaults || someSchema(schemas, hasExtensions);
  const structuralOptions = { ...options, requireStructural };

  return [
    ...errors,
    ...validateEachVersion(spec, structuralOptions),
    ...validateVersionList(spec),
    ...validateRequiredNames(spec),
    ...validateNames(spec.names, "spec.names"),
    ...validateSharedFields(spec, structuralOptions),
    ...validateConversionStrategy(spec),
    ...validateConversion(
      conversion,
      "spec.conversion",
      options.requireKnownReviewVersion,
      options.requireValidCABundle,
    ),
  ];
}

function validateGroup(group: string): FieldError[] {
  if (group === "") return [required("spec.group")];
  const messages = isDNS1123Subdomain(group);
  if (messages.length > 0) return [invalid("spec.group", group, messages.join(","))];
  return group.includes(".") ? [] : [invalid("spec.group", group, "should be a domain with at least one dot")];
}

function validateScope(scope: string): FieldError[] {
  if (scope === "") return [required("spec.scope")];
  return SCOPES.includes(scope) ? [] : [notSupportedText("spec.scope", scope, SCOPES)];
}

function validateSchemasExist(
  { shared, versions, preserveUnknownFields }: DefinitionSpec,
  options: DefinitionValidationOptions,
): FieldError[] {
  if (shared.schema?.openAPIV3Schema) return [];
  const errors: FieldError[] = [];
  for (const [i, version] of versions.entries()) {
    if (version.schema?.openAPIV3Schema) continue;
    const fieldPath = `spec.versions[${i}].schema.openAPIV3Schema`;
    if (options.requireSchema) errors.push(required(fieldPath));
    else if (!preserveUnknownFields && version.served)
      errors.push(required(fieldPath, "because otherwise all fields are pruned"));
  }
  return errors;
}

function validateEachVersion({ shared, versions }: DefinitionSpec, options: DefinitionValidationOptions): FieldError[] {
  // The list is reversed so that the first version wins if two have the same name.
  const byName = new Map([...versions].reverse().map((version) => [version.name, version]));
  const hasPerVersionSubresources = versions.some(({ subresources }) => subresources);
  return versions.flatMap((version, i) => {
    const path = `spec.versions[${i}]`;
    const subresources = hasPerVersionSubresources ? byName.get(version.name)?.subresources : shared.subresources;
    const hasStatus = subresources?.status !== undefined;
    const isUnchanged = options.unchangedVersions.has(version.name);
    return [
      ...validateVersionName(version.name ?? "", `${path}.name`),
      ...deprecationWarningErrors(version).map((text) =>
        invalid(`${path}.deprecationWarning`, printAsJson(version.deprecationWarning), text),
      ),
      ...validateSchemaOf(version.schema, `${path}.schema`, hasStatus, options, isUnchanged),
      ...validateSubresources(version.subresources, `${path}.subresources`),
      ...validateColumns(version, path),
      ...validateVersionSelectableFields(version, path, options),
    ];
  });
}

function validateVersionName(name: string, path: string): FieldError[] {
  const messages = isDNS1035Label(name);
  return messages.length > 0 ? [invalid(path, name, messages.join(","))] : [];
}

const firstVersionNameOf = ({ versions }: DefinitionSpec): string => versions[0]?.name ?? "";

/** Validates the versions as a whole. The first version's name is also validated as `spec.version`. */
function validateVersionList(spec: DefinitionSpec): FieldError[] {
  const { versions } = spec;
  const errors: FieldError[] = [];
  const listError = (text: string): FieldError =>
    invalid("spec.versions", spec.hasVersions ? printVersions(versions) : null, text);
  if (new Set(versions.map(({ name }) => name)).size < versions.length)
    errors.push(listError("must contain unique version names"));
  if (versions.filter(({ storage }) => storage).length !== 1)
    errors.push(listError("must have exactly one version marked as storage version"));

  const firstName = firstVersionNameOf(spec);
  if (firstName !== "") errors.push(...validateVersionName(firstName, "spec.version"));
  return errors;
}

const REQUIRED_NAMES = ["plural", "singular", "kind", "listKind"] as const;

const validateRequiredNames = ({ names }: DefinitionSpec): FieldError[] =>
  REQUIRED_NAMES.filter((field) => !names[field]).map((field) => required(`spec.names.${field}`));

function validateSharedFields(spec: DefinitionSpec, options: DefinitionValidationOptions): FieldError[] {
  const { shared, versions } = spec;
  const hasAnyStatusSubresource = [shared, ...versions].some(({ subresources }) => subresources?.status !== undefined);
  const isUnchanged = options.unchangedVersions.has(firstVersionNameOf(spec));
  return [
    ...validateSchemaOf(shared.schema, "spec.validation", hasAnyStatusSubresource, options, isUnchanged),
    ...validateSubresources(shared.subresources, "spec.subresources"),
    ...validateColumns(shared, "spec"),
    ...validateSharedSelectableFields(shared, options),
  ];
}

function validateConversionStrategy({ conversion, preserveUnknownFields }: DefinitionSpec): FieldError[] {
  if (!preserveUnknownFields || !conversion || conversion.strategy === "None") return [];
  return [
    invalid(
      "spec.conversion.strategy",
      printAsJson(conversion.strategy),
      "must be None if spec.preserveUnknownFields is true",
    ),
  ];
}

const validateColumns = ({ additionalPrinterColumns }: PerVersionFields, path: string): FieldError[] =>
  (additionalPrinterColumns ?? []).flatMap((column, i) =>
    validateColumn(column, `${path}.additionalPrinterColumns[${i}]`),
  );

function validateVersionSelectableFields(
  { name, schema, selectableFields }: DefinitionSpec["versions"][number],
  versionPath: string,
  options: DefinitionValidationOptions,
): FieldError[] {
  if (!selectableFields?.length) return [];
  const path = `${versionPath}.selectableFields`;
  if (!schema?.openAPIV3Schema)
    return [invalid(path, "", "may only be set when `version.schema.openAPIV3Schema` is not included")];
  const mayExceedLimit = options.versionsOverSelectableLimit.has(name);
  return validateSelectableFields(selectableFields, schema.openAPIV3Schema, path, mayExceedLimit);
}

function validateSharedSelectableFields(
  { schema, selectableFields }: PerVersionFields,
  options: DefinitionValidationOptions,
): FieldError[] {
  if (!selectableFields?.length) return [];
  const path = "spec.selectableFields";
  if (!schema) return [invalid(path, "", "may only be set when validations.schema is included")];
  // The empty version name stands for the shared fields.
  const mayExceedLimit = options.versionsOverSelectableLimit.has("");
  return validateSelectableFields(selectableFields, schema.openAPIV3Schema ?? {}, path, mayExceedLimit);
}

const MAX_WARNING_BYTES = 256;

function deprecationWarningErrors({
  deprecated,
  deprecationWarning: text,
}: Pick<CustomResourceDefinitionVersion, "deprecated" | "deprecationWarning">): string[] {
  if (text === undefined) return [];
  if (!deprecated) return ["can only be set for deprecated versions"];
  if (text === "") return ["must not be an empty string"];
  const messages = byteLength(text) > MAX_WARNING_BYTES ? [`must be <= ${MAX_WARNING_BYTES} characters long`] : [];
  const characters = [...text];
  const unprintable = characters.findIndex((char) => !isPrintable(char));
  if (unprintable < 0) return messages;
  const offset = byteLength(characters.slice(0, unprintable).join(""));
  return [
    ...messages,
    `must only contain printable UTF-8 characters; non-printable character found at index ${offset}`,
  ];
}

/** All options that affect a schema's errors. They are part of the validation cache's key. */
interface SchemaValidationOptions
  extends Pick<
    DefinitionValidationOptions,
    keyof SchemaStrictness | "requireStructural" | "requirePrunedDefaults" | "hasNameLengthLimit" | "isCelRevised"
  > {
  /** Whether there is a status subresource. */
  readonly status: boolean;
  /** Whether the update leaves the schema unchanged, which lifts the cost limit on individual rules. */
  readonly unchanged: boolean;
}

function validateSchemaOf(
  validation: CustomResourceValidation | undefined,
  path: string,
  status: boolean,
  options: DefinitionValidationOptions,
  unchanged: boolean,
): FieldError[] {
  const schema = validation?.openAPIV3Schema;
  if (!schema) return [];
  const schemaOptions: SchemaValidationOptions = {
    requireKnownTypes: options.requireKnownTypes,
    requireAtomicSets: options.requireAtomicSets,
    requireValidMergeKeys: options.requireValidMergeKeys,
    requireStructural: options.requireStructural,
    requirePrunedDefaults: options.requirePrunedDefaults,
    hasNameLengthLimit: options.hasNameLengthLimit,
    isCelRevised: options.isCelRevised,
    status,
    unchanged,
  };
  return validateCached([schemaOptions, schema], () => schemaErrors(schema, `${path}.openAPIV3Schema`, schemaOptions));
}

/**
 * Validates a schema's nodes. If the schema must be structural, also validates its structure, then its defaults, then
 * its CEL rules, and stops at the first of these stages that fails.
 */
function schemaErrors(schema: JSONSchemaProps, schemaPath: string, options: SchemaValidationOptions): FieldError[] {
  const rootErrors = options.status ? validateRootWithStatus(schema, schemaPath) : [];
  if (schema.nullable) rootErrors.push(forbidden(`${schemaPath}.nullable`, "nullable cannot be true at the root"));
  const nodeErrors = validateSchema(schema, schemaPath, options);
  const basicErrors = [...rootErrors, ...nodeErrors];
  if (!options.requireStructural) return basicErrors;

  const unsupportedFieldError = findUnsupportedField(schema);
  if (unsupportedFieldError !== undefined)
    return basicErrors.length > 0 ? basicErrors : [invalid(schemaPath, "", unsupportedFieldError)];

  const structureErrors = structuralErrors(schema, schemaPath);
  if (structureErrors.length > 0) return [...rootErrors, ...structureErrors, ...nodeErrors];

  const structural = toStructural(schema);
  const defaultErrors = validateDefaults(structural, schemaPath, options.requirePrunedDefaults);
  if (defaultErrors.length > 0) return [...rootErrors, ...defaultErrors, ...nodeErrors];

  const celErrors = ruleErrors(structural, schemaPath, {
    schemaErrors: nodeErrors,
    skipExpressionCostLimit: options.unchanged,
    hasNameLengthLimit: options.hasNameLengthLimit,
    isCelRevised: options.isCelRevised,
  });
  return [...rootErrors, ...nodeErrors, ...celErrors];
}

/**
 * Rejects constraints at the root of the schema that a status update could not enforce. Such an update is validated
 * only against the schema of `status`.
 */
function validateRootWithStatus(schema: JSONSchemaProps, path: string): FieldError[] {
  for (const [goName, jsonName, zeroValue] of SCHEMA_FIELDS) {
    const value = (schema as Record<string, unknown>)[jsonName];
    if (goName === "Type" && value && value !== "object") {
      const text =
        'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
      return [invalid(`${path}.type`, value, text)];
    }
    if (value === undefined || value === zeroValue || ALLOWED_AT_ROOT.includes(goName)) continue;
    const text = `only [${ALLOWED_AT_ROOT.join(" ")}] fields are allowed at the root of the schema if the status subresource is enabled`;
    return [invalid(path, printSchema(schema), text)];
  }
  return [];
}
