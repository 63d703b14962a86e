/**
 * Validates custom objects against their schema. Sources: apiextensions-apiserver
 * pkg/registry/customresource/{strategy,status_strategy,validator}.go.
 */
import { type FieldError, type FieldErrorType, invalid } from "../../../machinery/field.js";
import type { ApiObject, Unstructured } from "../../object.js";
import type { CustomResourceSubresourceScale } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";
import { validateEmbedded } from "./embedded.js";
import { validateListTypes } from "./list-type.js";
import { CorrelatedValue } from "./openapi/correlation.js";
import { toFieldError } from "./openapi/errors.js";
import { SchemaReport } from "./openapi/report.js";
import { validatorOf } from "./openapi/validator.js";
import { validateScaleSpec, validateScaleStatus } from "./scale.js";

/** The validation rules for the objects of one CRD version. */
export interface ObjectRules {
  readonly schema: Structural;
  readonly scale?: CustomResourceSubresourceScale;
  /** The schema's CEL rules, if it has any. They run only on objects whose types and sizes are right. */
  readonly validateRules?: (object: ApiObject, old?: ApiObject) => readonly FieldError[];
}

/**
 * Validates an object, whose metadata the caller has already validated. On an update, errors in values that are the
 * same in `old` are tolerated.
 */
export function validateObject(
  rules: ObjectRules,
  object: ApiObject,
  metadataErrors: readonly FieldError[] = [],
  old?: ApiObject,
): FieldError[] {
  const { schema, scale } = rules;
  const errors = [
    ...validateSchema(object, schema, old),
    ...validateScaleSpec(object, scale),
    ...validateScaleStatus(object, scale),
    ...validateEmbedded(object, schema),
    ...(old ? newDuplicates(object, old, schema) : validateListTypes(object, schema)),
  ];
  return addCelErrors(errors, rules, metadataErrors, object, old);
}

/** Validates a change through `/status`: only the status is validated with the schema. */
export function validateStatusUpdate(
  rules: ObjectRules,
  object: Unstructured,
  old: Unstructured,
  metadataErrors: readonly FieldError[] = [],
): FieldError[] {
  const { schema, scale } = rules;
  const statusSchema = schema.properties.get("status");
  const schemaErrors =
    statusSchema && object.status !== undefined
      ? validateSchema(object.status, statusSchema, old.status, "status")
      : [];
  const errors = [...schemaErrors, ...validateScaleStatus(object, scale), ...newDuplicates(object, old, schema)];
  return addCelErrors(errors, rules, metadataErrors, object, old);
}

/** Validates a value against the OpenAPI schema only. `base` is the value's path in its object. */
export function validateSchema(value: unknown, { props }: Structural, old?: unknown, base?: string): FieldError[] {
  const report = new SchemaReport();
  validatorOf(props).run(value, "", report, old === undefined ? undefined : new CorrelatedValue(old, props));
  return report.errors.map((violation) => toFieldError(violation, base));
}

/** Reports duplicates in set and map lists, unless the old object already had duplicates. */
const newDuplicates = (object: ApiObject, old: ApiObject, schema: Structural): FieldError[] => {
  const errors = validateListTypes(object, schema);
  if (errors.length === 0) return errors;
  const hadDuplicates = validateListTypes(old, schema).length > 0;
  return hadDuplicates ? [] : errors;
};

/**
 * Error types that prevent CEL rules from running, because the rules could see values of the wrong type or size.
 * Source: hasBlockingErr.
 */
const BLOCKING: ReadonlySet<FieldErrorType> = new Set([
  "FieldValueNotSupported",
  "FieldValueRequired",
  "FieldValueTooLong",
  "FieldValueTooMany",
  "FieldValueTypeInvalid",
]);

/**
 * Returns `errors` plus the errors of the CEL rules. If there is already a `BLOCKING` error, the rules are not run, and
 * an error that says so is added.
 */
function addCelErrors(
  errors: FieldError[],
  { validateRules }: ObjectRules,
  metadataErrors: readonly FieldError[],
  object: ApiObject,
  old?: ApiObject,
): FieldError[] {
  if (!validateRules) return errors;
  const isBlocked = [...metadataErrors, ...errors].some(({ type }) => BLOCKING.has(type));
  if (!isBlocked) return [...errors, ...validateRules(object, old)];
  errors.push(
    invalid(
      "<nil>",
      null,
      "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation",
    ),
  );
  return errors;
}
