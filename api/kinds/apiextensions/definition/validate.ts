/**
 * Validates a CRD's spec, in upstream's order. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation/validation.go.
 */
import { type FieldError, forbidden, invalid, notSupportedText, required, typed } from "../../../machinery/field.js";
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
import { type DefinitionSpec, type PerVersion, schemasOf } from "./spec.js";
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
  const { group, names, scope, shared, versions, conversion, preserveUnknownFields } = spec;
  const errors: FieldError[] = [];
  const groupErrors = isDNS1123Subdomain(group);
  if (group === "") errors.push(required("spec.group"));
  else if (groupErrors.length > 0) errors.push(invalid("spec.group", group, groupErrors.join(",")));
  else if (!group.includes(".")) errors.push(invalid("spec.group", group, "should be a domain with at least one dot"));
  if (scope === "") errors.push(required("spec.scope"));
  else if (!SCOPES.includes(scope)) errors.push(notSupportedText("spec.scope", scope, SCOPES));

  if (!shared.schema?.openAPIV3Schema)
    for (const [i, version] of versions.entries()) {
      if (version.schema?.openAPIV3Schema) continue;
      const fieldPath = `spec.versions[${i}].schema.openAPIV3Schema`;
      if (options.requireSchema) errors.push(required(fieldPath));
      else if (!preserveUnknownFields && version.served)
        errors.push(required(fieldPath, "because otherwise all fields are pruned"));
    }
  const schemas = schemasOf(spec);
  const hasForbiddenDefaults = preserveUnknownFields && someSchema(schemas, (schema) => schema.default !== undefined);
  if (hasForbiddenDefaults)
    errors.push(invalid("spec.preserveUnknownFields", true, "must be false in order to use defaults in the schema"));
  const requireStructural =
    options.requireStructural || !preserveUnknownFields || hasForbiddenDefaults || someSchema(schemas, hasExtensions);
  const structuralOptions = { ...options, requireStructural };

  // The list is reversed so that the first version wins if two have the same name.
  const byName = new Map([...versions].reverse().map((version) => [version.name, version]));
  const hasPerVersionSubresources = versions.some(({ subresources }) => subresources);
  for (const [i, version] of versions.entries()) {
    const itemPath = `spec.versions[${i}]`;
    const messages = isDNS1035Label(version.name ?? "");
    if (messages.length > 0) errors.push(invalid(`${itemPath}.name`, version.name ?? "", messages.join(",")));
    errors.push(
      ...deprecationWarningErrors(version).map((text) =>
        invalid(`${itemPath}.deprecationWarning`, typed(version.deprecationWarning), text),
      ),
    );
    const { status } = (hasPerVersionSubresources ? byName.get(version.name) : shared)?.subresources ?? {};
    errors.push(
      ...validateSchemaOf(
        version.schema,
        `${itemPath}.schema`,
        status !== undefined,
        structuralOptions,
        options.unchangedVersions.has(version.name),
      ),
    );
    errors.push(
      ...validateSubresources(version.subresources, `${itemPath}.subresources`),
      ...validateColumns(version, itemPath),
    );
    if (version.selectableFields?.length) {
      if (version.schema?.openAPIV3Schema)
        errors.push(...validateSelectable(version, version.schema.openAPIV3Schema, itemPath, version.name, options));
      else
        errors.push(
          invalid(
            `${itemPath}.selectableFields`,
            "",
            "may only be set when `version.schema.openAPIV3Schema` is not included",
          ),
        );
    }
  }

  const rejectVersions = (text: string): number =>
    errors.push(invalid("spec.versions", spec.hasVersions ? printVersions(versions) : null, text));
  if (new Set(versions.map(({ name }) => name)).size < versions.length)
    rejectVersions("must contain unique version names");
  if (versions.filter(({ storage }) => storage).length !== 1)
    rejectVersions("must have exactly one version marked as storage version");
  const firstVersionName = versions[0]?.name ?? "";
  const firstErrors = firstVersionName === "" ? [] : isDNS1035Label(firstVersionName);
  if (firstErrors.length > 0) errors.push(invalid("spec.version", firstVersionName, firstErrors.join(",")));

  for (const field of ["plural", "singular", "kind", "listKind"] as const)
    if (!names[field]) errors.push(required(`spec.names.${field}`));
  errors.push(...validateNames(names, "spec.names"));

  const hasAnyStatusSubresource = [shared, ...versions].some(({ subresources }) => subresources?.status !== undefined);
  errors.push(
    ...validateSchemaOf(
      shared.schema,
      "spec.validation",
      hasAnyStatusSubresource,
      structuralOptions,
      options.unchangedVersions.has(firstVersionName),
    ),
  );
  errors.push(...validateSubresources(shared.subresources, "spec.subresources"), ...validateColumns(shared, "spec"));
  if (shared.selectableFields?.length) {
    if (shared.schema)
      errors.push(...validateSelectable(shared, shared.schema.openAPIV3Schema ?? {}, "spec", "", options));
    else errors.push(invalid("spec.selectableFields", "", "may only be set when validations.schema is included"));
  }
  if (conversion && conversion.strategy !== "None" && preserveUnknownFields)
    errors.push(
      invalid(
        "spec.conversion.strategy",
        typed(conversion.strategy),
        "must be None if spec.preserveUnknownFields is true",
      ),
    );
  return [
    ...errors,
    ...validateConversion(
      conversion,
      "spec.conversion",
      options.requireKnownReviewVersion,
      options.requireValidCABundle,
    ),
  ];
}

const validateColumns = ({ additionalPrinterColumns }: PerVersion, path: string): FieldError[] =>
  (additionalPrinterColumns ?? []).flatMap((column, i) =>
    validateColumn(column, `${path}.additionalPrinterColumns[${i}]`),
  );

const validateSelectable = (
  { selectableFields }: PerVersion,
  schema: JSONSchemaProps,
  path: string,
  version: string,
  { versionsOverSelectableLimit }: DefinitionValidationOptions,
): FieldError[] =>
  validateSelectableFields(
    selectableFields ?? [],
    schema,
    `${path}.selectableFields`,
    versionsOverSelectableLimit.has(version),
  );

function deprecationWarningErrors({
  deprecated,
  deprecationWarning: text,
}: Pick<CustomResourceDefinitionVersion, "deprecated" | "deprecationWarning">): string[] {
  if (text === undefined) return [];
  if (!deprecated) return ["can only be set for deprecated versions"];
  const result = byteLength(text) > 256 ? ["must be <= 256 characters long"] : [];
  if (text === "") result.push("must not be an empty string");
  const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(text);
  if (unprintable)
    result.push(
      `must only contain printable UTF-8 characters; non-printable character found at index ${byteLength(text.slice(0, unprintable.index))}`,
    );
  return result;
}

/** All options that affect a schema's errors. They are part of the validation cache's key. */
interface SchemaValidationOptions
  extends Pick<
    DefinitionValidationOptions,
    keyof SchemaStrictness | "requireStructural" | "requirePrunedDefaults" | "hasNameLengthLimit"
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
  const out = options.status ? validateRootWithStatus(schema, schemaPath) : [];
  if (schema.nullable) out.push(forbidden(`${schemaPath}.nullable`, "nullable cannot be true at the root"));
  const nodeErrors = validateSchema(schema, schemaPath, options);
  const unsupportedFieldError = options.requireStructural ? findUnsupportedField(schema) : undefined;
  if (!options.requireStructural || unsupportedFieldError !== undefined) {
    out.push(...nodeErrors);
    return out.length === 0 && unsupportedFieldError !== undefined
      ? [invalid(schemaPath, "", unsupportedFieldError)]
      : out;
  }
  const errors = structuralErrors(schema, schemaPath);
  if (errors.length > 0) return [...out, ...errors, ...nodeErrors];
  const structural = toStructural(schema);
  errors.push(...validateDefaults(structural, schemaPath, options.requirePrunedDefaults));
  // CEL rules are checked only if the structure and the defaults are valid.
  const celErrors =
    errors.length === 0
      ? ruleErrors(structural, schemaPath, {
          findings: nodeErrors,
          anyCost: options.unchanged,
          hasNameLengthLimit: options.hasNameLengthLimit,
        })
      : [];
  return [...out, ...errors, ...nodeErrors, ...celErrors];
}

/**
 * Rejects constraints at the root of the schema that a status update could not enforce. Such an update is validated
 * only against the schema of `status`.
 */
function validateRootWithStatus(schema: JSONSchemaProps, path: string): FieldError[] {
  for (const [goName, json, zero] of SCHEMA_FIELDS) {
    const value = (schema as Record<string, unknown>)[json];
    if (goName === "Type" && value && value !== "object") {
      const text =
        'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
      return [invalid(`${path}.type`, value, text)];
    }
    if (value === undefined || value === zero || ALLOWED_AT_ROOT.includes(goName)) continue;
    const text = `only [${ALLOWED_AT_ROOT.join(" ")}] fields are allowed at the root of the schema if the status subresource is enabled`;
    return [invalid(path, printSchema(schema), text)];
  }
  return [];
}
