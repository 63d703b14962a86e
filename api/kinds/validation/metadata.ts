/**
 * Validation of every object's metadata, and of all label selectors. Sources: apimachinery
 * pkg/api/validation/objectmeta.go, pkg/apis/meta/v1/validation.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  printAsJson,
  quote,
  required,
  tooLong,
} from "../../machinery/field.js";
import type { Int64 } from "../../machinery/int64.js";
import {
  byteLength,
  isDNS1123Label,
  isQualifiedName,
  isValidLabelValue,
  type NameRule,
  NEGATIVE_VALUE_MESSAGE,
  nameIsPathSegment,
  regexError,
} from "../../machinery/names.js";
import type { ManagedFieldsEntry, ObjectMeta, OwnerReference } from "../object.js";
import { withFeatureRevision } from "../releases/revised-errors.js";
import type { Condition, LabelSelector, LabelSelectorRequirement } from "../schema/api/meta.v1.js";
import { fieldsOf, OBJECT_META } from "../schema/index.js";
import { timeOrNull } from "../time.js";
import { validateQualifiedName, validateRequired } from "./core.js";
import { semanticEqual } from "./equality.js";

export const FIELD_IS_IMMUTABLE = "field is immutable";
const TOTAL_ANNOTATION_BYTES = 256 * 1024;
const MAX_MANAGER_BYTES = 128;
const MAX_SUBRESOURCE_BYTES = 256;
const MAX_REASON_BYTES = 1024;
const MAX_MESSAGE_BYTES = 32768;

export function validateLabelName(name: string, path: string): FieldError[] {
  return validateQualifiedName(name, path);
}

/**
 * Returns a map's keys in sorted order, so that errors have a stable order (upstream's is random). The sort is skipped
 * if the keys are already sorted, as they are in decoded objects.
 */
function sortedKeys(map: Readonly<Record<string, string>>): string[] {
  const keys = Object.keys(map);
  for (let i = 1; i < keys.length; i++) {
    if (keys[i - 1] > keys[i]) return keys.sort();
  }
  return keys;
}

export function validateLabels(labels: Readonly<Record<string, string>> | undefined, path: string): FieldError[] {
  if (!labels) return [];
  const errors: FieldError[] = [];
  for (const key of sortedKeys(labels)) {
    const value = labels[key];
    errors.push(...validateQualifiedName(key, path));
    for (const text of isValidLabelValue(value)) errors.push(invalid(path, value, text));
  }
  return errors;
}

/** Validates annotations. Keys follow the label key rules, ignoring case, and the total size is limited to 256 KiB. */
export function validateAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  path: string,
): FieldError[] {
  if (!annotations) return [];
  const errors: FieldError[] = [];
  let size = 0;
  for (const key of sortedKeys(annotations)) {
    for (const text of isQualifiedName(key.toLowerCase())) errors.push(invalid(path, key, text));
    size += byteLength(key) + byteLength(annotations[key]);
  }
  if (size > TOTAL_ANNOTATION_BYTES) errors.push(tooLong(path, TOTAL_ANNOTATION_BYTES));
  return errors;
}

/** Copies an owner reference with its fields in Go's order, so that error messages print it as upstream does. */
const printReference = (ref: OwnerReference): OwnerReference => ({
  apiVersion: ref.apiVersion ?? "",
  kind: ref.kind ?? "",
  name: ref.name ?? "",
  uid: ref.uid ?? "",
  ...(ref.controller === undefined ? {} : { controller: ref.controller }),
  ...(ref.blockOwnerDeletion === undefined ? {} : { blockOwnerDeletion: ref.blockOwnerDeletion }),
});

/**
 * Returns an owner's group, version and kind. Group and version are empty if the apiVersion has several slashes.
 * Source: schema.FromAPIVersionAndKind.
 */
function splitOwner(ref: OwnerReference): { group: string; version: string; kind: string } {
  const parts = (ref.apiVersion ?? "").split("/");
  if (parts.length > 2) return { group: "", version: "", kind: ref.kind ?? "" };
  return parts.length === 2
    ? { group: parts[0], version: parts[1], kind: ref.kind ?? "" }
    : { group: "", version: parts[0], kind: ref.kind ?? "" };
}

function validateOwnerReference(ref: OwnerReference, path: string, index: number): FieldError[] {
  const errors: FieldError[] = [];
  const itemPath = `${path}[${index}]`;
  /** Builds the error for one field. Newer releases add the list index to the path, and use different messages. */
  const fieldError = (field: keyof OwnerReference, detail: string): FieldError =>
    withFeatureRevision("CorrectedValidationErrors", invalid(`${path}.${field}`, ref[field] ?? "", detail), () =>
      ref[field]
        ? invalid(`${itemPath}.${field}`, ref[field], "must be <group>/<version> or <version>")
        : required(`${itemPath}.${field}`, "must not be empty"),
    );

  const gvk = splitOwner(ref);
  if (gvk.version === "") errors.push(fieldError("apiVersion", "version must not be empty"));
  for (const field of ["kind", "name", "uid"] as const) {
    if (!ref[field]) errors.push(fieldError(field, "must not be empty"));
  }
  if (gvk.group === "" && gvk.version === "v1" && gvk.kind === "Event") {
    const eventOwnerError = (field: string): FieldError =>
      invalid(field, printReference(ref), "/v1, Kind=Event is disallowed from being an owner");
    errors.push(
      withFeatureRevision("CorrectedValidationErrors", eventOwnerError(path), () => eventOwnerError(itemPath)),
    );
  }
  return errors;
}

function validateOwnerReferences(refs: readonly OwnerReference[] | undefined, path: string): FieldError[] {
  if (!refs) return [];
  const errors: FieldError[] = [];
  let firstController: string | undefined;
  for (const [index, ref] of refs.entries()) {
    errors.push(...validateOwnerReference(ref, path, index));
    if (ref.controller !== true) continue;
    const name = `${ref.kind ?? ""}/${ref.name ?? ""}`;
    if (firstController === undefined) {
      firstController = name;
    } else {
      const text = `Only one reference can have Controller set to true. Found "true" in references for ${firstController} and ${name}`;
      errors.push(invalid(path, refs.map(printReference), text));
    }
  }
  return errors;
}

export function validateFinalizerName(name: string, path: string): FieldError[] {
  return validateQualifiedName(name, path);
}

function validateFinalizers(finalizers: readonly string[] | undefined, path: string): FieldError[] {
  if (!finalizers) return [];
  const errors = finalizers.flatMap((name) => validateFinalizerName(name, path));
  if (finalizers.includes("orphan") && finalizers.includes("foregroundDeletion"))
    errors.push(invalid(path, finalizers, "finalizer orphan and foregroundDeletion cannot be both set"));
  return errors;
}

/** Checks that a field manager's name is printable and not too long. */
export function validateFieldManager(manager: string, path: string): FieldError[] {
  const errors = byteLength(manager) > MAX_MANAGER_BYTES ? [tooLong(path, MAX_MANAGER_BYTES)] : [];
  // A fast path for printable ASCII, because every write validates the names of all managers.
  if (/^[ -~]*$/.test(manager)) return errors;

  let position = 0;
  for (const char of manager) {
    const code = char.codePointAt(0) as number;
    // Source: Go's unicode.IsPrint: letters, marks, numbers, punctuation, symbols and the ASCII space.
    if (char !== " " && !/[\p{L}\p{M}\p{N}\p{P}\p{S}]/u.test(char)) {
      const hex = code.toString(16).toUpperCase().padStart(4, "0");
      errors.push(invalid(path, manager, `invalid character U+${hex} (at position ${position})`));
    }
    position += byteLength(char);
  }
  return errors;
}

function unknownOperationError({ operation }: ManagedFieldsEntry, path: string): FieldError {
  const error = invalid(path, printAsJson(operation), "must be `Apply` or `Update`");
  return withFeatureRevision("CorrectedValidationErrors", error, () =>
    operation ? notSupported(path, operation, ["Apply", "Update"]) : required(path, "must not be empty"),
  );
}

export function validateManagedFields(entries: readonly ManagedFieldsEntry[] | undefined, path: string): FieldError[] {
  return (entries ?? []).flatMap((entry, i) => {
    const itemPath = `${path}[${i}]`;
    const errors: FieldError[] = [];
    if (entry.operation !== "Apply" && entry.operation !== "Update")
      errors.push(unknownOperationError(entry, `${itemPath}.operation`));
    if (entry.fieldsType && entry.fieldsType !== "FieldsV1")
      errors.push(invalid(`${itemPath}.fieldsType`, entry.fieldsType, "must be `FieldsV1`"));
    errors.push(...validateFieldManager(entry.manager ?? "", `${itemPath}.manager`));
    if (byteLength(entry.subresource ?? "") > MAX_SUBRESOURCE_BYTES)
      errors.push(tooLong(`${itemPath}.subresource`, MAX_SUBRESOURCE_BYTES));
    return errors;
  });
}

function validateNames(meta: ObjectMeta, nameRule: NameRule, path: string): FieldError[] {
  const errors: FieldError[] = [];
  // The second argument of a name rule tells whether the name is only a prefix.
  if (meta.generateName) {
    for (const text of nameRule(meta.generateName, true))
      errors.push(invalid(`${path}.generateName`, meta.generateName, text));
  }
  if (meta.name) {
    for (const text of nameRule(meta.name, false)) errors.push(invalid(`${path}.name`, meta.name, text));
  } else {
    errors.push(required(`${path}.name`, "name or generateName is required"));
  }
  return errors;
}

/**
 * Validates names as path segments, for metadata that passed another name rule already. Source: rest.BeforeCreate,
 * which validates metadata a second time.
 */
export const validateNamesAgain = (meta: ObjectMeta, path = "metadata"): FieldError[] =>
  validateNames(meta, nameIsPathSegment, path);

/**
 * Validates an object's metadata on create, after name generation. `nameRule` validates name and generateName; `path`
 * is usually "metadata".
 * Source: ValidateObjectMetaAccessor.
 */
export function validateObjectMeta(
  meta: ObjectMeta,
  namespaced: boolean,
  nameRule: NameRule,
  path = "metadata",
): FieldError[] {
  const errors = validateNames(meta, nameRule, path);
  if (namespaced) {
    errors.push(...validateRequired(meta.namespace, isDNS1123Label, `${path}.namespace`));
  } else if (meta.namespace) errors.push(forbidden(`${path}.namespace`, "not allowed on this type"));
  return [
    ...errors,
    ...validateNonnegative(meta.generation ?? 0, `${path}.generation`),
    ...validateLabels(meta.labels, `${path}.labels`),
    ...validateAnnotations(meta.annotations, `${path}.annotations`),
    ...validateOwnerReferences(meta.ownerReferences, `${path}.ownerReferences`),
    ...validateFinalizers(meta.finalizers, `${path}.finalizers`),
    ...validateManagedFields(meta.managedFields, `${path}.managedFields`),
  ];
}

function validateNoNewFinalizers(meta: ObjectMeta, old: ObjectMeta, path: string): FieldError[] {
  const oldFinalizers = new Set(old.finalizers);
  const addedFinalizers = [...new Set(meta.finalizers ?? [])].filter((name) => !oldFinalizers.has(name)).sort();
  if (addedFinalizers.length === 0) return [];
  const printed = `[]string{${addedFinalizers.map(quote).join(", ")}}`;
  return [
    forbidden(path, `no new finalizers can be added if the object is being deleted, found new finalizers ${printed}`),
  ];
}

/**
 * Validates a metadata update, checking that immutable fields are unchanged and changed fields are well-formed. Source:
 * ValidateObjectMetaAccessorUpdate.
 */
export function validateObjectMetaUpdate(meta: ObjectMeta, old: ObjectMeta, path = "metadata"): FieldError[] {
  const errors = old.deletionTimestamp ? validateNoNewFinalizers(meta, old, `${path}.finalizers`) : [];
  if (!meta.resourceVersion) errors.push(invalid(`${path}.resourceVersion`, "", "must be specified for an update"));
  if ((meta.generation ?? 0) < (old.generation ?? 0))
    errors.push(invalid(`${path}.generation`, meta.generation ?? 0, "must not be decremented"));
  return [
    ...errors,
    ...validateImmutableField(meta.name ?? "", old.name ?? "", `${path}.name`),
    ...validateImmutableField(meta.namespace ?? "", old.namespace ?? "", `${path}.namespace`),
    ...validateImmutableField(meta.uid ?? "", old.uid ?? "", `${path}.uid`),
    ...validateImmutableField(meta.creationTimestamp, old.creationTimestamp, `${path}.creationTimestamp`),
    ...(semanticEqual(meta.deletionTimestamp, old.deletionTimestamp)
      ? []
      : [invalid(`${path}.deletionTimestamp`, timeOrNull(meta.deletionTimestamp), FIELD_IS_IMMUTABLE)]),
    ...validateImmutableField(
      meta.deletionGracePeriodSeconds,
      old.deletionGracePeriodSeconds,
      `${path}.deletionGracePeriodSeconds`,
    ),
    ...validateLabels(meta.labels, `${path}.labels`),
    ...validateAnnotations(meta.annotations, `${path}.annotations`),
    ...validateOwnerReferences(meta.ownerReferences, `${path}.ownerReferences`),
    ...validateManagedFields(meta.managedFields, `${path}.managedFields`),
  ];
}

/** The built-in finalizers, which need no domain prefix. */
const STANDARD_FINALIZERS = ["kubernetes", "orphan", "foregroundDeletion"];

/** Checks that a finalizer is standard or has a prefix. Source: pkg/apis/core/validation validateKubeFinalizerName. */
export function validateKubeFinalizerName(name: string, path: string): FieldError[] {
  if (name.includes("/") || STANDARD_FINALIZERS.includes(name)) return [];
  return [invalid(path, name, "name is neither a standard finalizer name nor is it fully qualified")];
}

const validateKubeFinalizers = (meta: ObjectMeta, path: string): FieldError[] =>
  meta.finalizers?.flatMap((name, i) => validateKubeFinalizerName(name, `${path}.finalizers[${i}]`)) ?? [];

/**
 * Validates metadata on create for built-in kinds: runs `validateObjectMeta`, and requires standard or qualified
 * finalizer names. Custom resources, Leases and Events use only `validateObjectMeta`. Source: pkg/apis/core/validation
 * ValidateObjectMeta.
 */
export function validateKubeObjectMeta(
  meta: ObjectMeta,
  namespaced: boolean,
  nameRule: NameRule,
  path = "metadata",
): FieldError[] {
  return [...validateObjectMeta(meta, namespaced, nameRule, path), ...validateKubeFinalizers(meta, path)];
}

/** Like `validateKubeObjectMeta`, for updates. Source: pkg/apis/core/validation ValidateObjectMetaUpdate. */
export function validateKubeObjectMetaUpdate(meta: ObjectMeta, old: ObjectMeta, path = "metadata"): FieldError[] {
  return [...validateObjectMetaUpdate(meta, old, path), ...validateKubeFinalizers(meta, path)];
}

/**
 * Validates the metadata of every update, before the kind's own rules run. Names only have to be valid path segments
 * here. A kind's rules may report the same error again. The response then lists that error repeatedly in its causes,
 * but only once in its message. Source: apiserver pkg/registry/rest validateCommonFields.
 */
export function validateCommonFields(meta: ObjectMeta, old: ObjectMeta, namespaced: boolean): FieldError[] {
  return [...validateObjectMeta(meta, namespaced, nameIsPathSegment), ...validateObjectMetaUpdate(meta, old)];
}

/**
 * Validates a claim template's metadata, which may contain only labels and annotations. Source:
 * pkg/apis/core/validation ValidateTemplateObjectMeta.
 */
export function validateTemplateObjectMeta(meta: ObjectMeta | undefined, path: string): FieldError[] {
  const errors = [
    ...validateAnnotations(meta?.annotations, `${path}.annotations`),
    ...validateLabels(meta?.labels, `${path}.labels`),
  ];
  for (const field of fieldsOf(OBJECT_META).keys()) {
    if (field === "labels" || field === "annotations") continue;
    const value = meta?.[field as keyof ObjectMeta] ?? "";
    // Zero counts as unset, except in `deletionGracePeriodSeconds`, which is a pointer in Go.
    if (value !== "" && (value !== 0 || field === "deletionGracePeriodSeconds"))
      errors.push(forbidden(`${path}.${field === "uid" ? "uID" : field}`, "cannot be set"));
  }
  return errors;
}

/** Reports `field is immutable`, with the new value, unless both values are semantically equal. */
export function validateImmutableField(value: unknown, old: unknown, path: string): FieldError[] {
  return semanticEqual(value, old) ? [] : [invalid(path, value, FIELD_IS_IMMUTABLE)];
}

/** Like `validateImmutableField`, for a string that has a named type in Go or is behind a pointer. */
export const validateImmutableType = (
  value: string | undefined,
  old: string | undefined,
  path: string,
): FieldError[] =>
  value === old ? [] : [invalid(path, value === undefined ? undefined : printAsJson(value), FIELD_IS_IMMUTABLE)];

export function validateNonnegative(value: Int64, path: string): FieldError[] {
  return value < 0 ? [invalid(path, value, NEGATIVE_VALUE_MESSAGE)] : [];
}

/** Exceptions for the validation of a label selector. */
export interface LabelSelectorOptions {
  /** Accepts invalid label values, for updates of objects that already have one. */
  readonly allowInvalidLabelValueInSelector?: boolean;
  /** Accepts unknown operators, as access reviews do. */
  readonly allowUnknownOperatorInRequirement?: boolean;
}

export function validateLabelSelector(
  selector: LabelSelector | null | undefined,
  options: LabelSelectorOptions,
  path: string,
): FieldError[] {
  if (!selector) return [];
  const expressions = selector.matchExpressions ?? [];
  return [
    ...validateLabels(selector.matchLabels, `${path}.matchLabels`),
    ...expressions.flatMap((requirement, i) =>
      validateLabelSelectorRequirement(requirement, options, `${path}.matchExpressions[${i}]`),
    ),
  ];
}

/** Validates one expression of a label selector. */
export function validateLabelSelectorRequirement(
  requirement: LabelSelectorRequirement,
  options: LabelSelectorOptions,
  fieldPath: string,
): FieldError[] {
  const errors: FieldError[] = [];
  const values = requirement.values ?? [];
  switch (requirement.operator) {
    case "In":
    case "NotIn":
      if (values.length === 0)
        errors.push(required(`${fieldPath}.values`, "must be specified when `operator` is 'In' or 'NotIn'"));
      break;
    case "Exists":
    case "DoesNotExist":
      if (values.length > 0)
        errors.push(
          forbidden(`${fieldPath}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"),
        );
      break;
    default:
      if (!options.allowUnknownOperatorInRequirement)
        errors.push(
          invalid(`${fieldPath}.operator`, printAsJson(requirement.operator), "not a valid selector operator"),
        );
  }

  errors.push(...validateLabelName(requirement.key ?? "", `${fieldPath}.key`));
  if (options.allowInvalidLabelValueInSelector) return errors;
  for (const [j, value] of values.entries()) {
    for (const text of isValidLabelValue(value)) errors.push(invalid(`${fieldPath}.values[${j}]`, value, text));
  }
  return errors;
}

/** Whether a stored selector has invalid label values. Updates may keep such values. */
export function selectorHasInvalidLabelValue(selector: LabelSelector | null | undefined): boolean {
  return (selector?.matchExpressions ?? []).some((requirement) =>
    (requirement.values ?? []).some((value) => isValidLabelValue(value).length > 0),
  );
}

const CONDITION_REASON = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const CONDITION_REASON_RE = new RegExp(`^${CONDITION_REASON}$`);

function validateConditionType(type: string, path: string): FieldError[] {
  const errors = validateLabelName(type, path);
  if (type !== "") return errors;
  // With CorrectedValidationErrors, all errors for an empty type become a single "required" error.
  return errors.map((error, i) =>
    withFeatureRevision("CorrectedValidationErrors", error, () =>
      i === 0 ? required(error.field, "is required") : [],
    ),
  );
}

function validateConditionStatus(status: string, path: string): FieldError[] {
  const supported = ["False", "True", "Unknown"];
  if (supported.includes(status)) return [];
  const error = notSupported(path, status, supported);
  return [status ? error : withFeatureRevision("CorrectedValidationErrors", error, () => required(error.field))];
}

function validateConditionReason(reason: string, path: string): FieldError[] {
  if (reason === "") return [required(path)];
  const errors: FieldError[] = [];
  if (!CONDITION_REASON_RE.test(reason)) {
    const text =
      "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'";
    const examples = ["my_name", "MY_NAME", "MyName", "ReasonA,ReasonB", "ReasonA:ReasonB"];
    errors.push(invalid(path, reason, regexError(text, CONDITION_REASON, ...examples)));
  }
  if (byteLength(reason) > MAX_REASON_BYTES) errors.push(tooLong(path, MAX_REASON_BYTES));
  return errors;
}

function validateCondition(condition: Condition, path: string): FieldError[] {
  const { type, status, observedGeneration, lastTransitionTime, reason, message } = condition;
  const errors = [
    ...validateConditionType(type ?? "", `${path}.type`),
    ...validateConditionStatus(status ?? "", `${path}.status`),
  ];
  if ((observedGeneration ?? 0) < 0)
    errors.push(invalid(`${path}.observedGeneration`, observedGeneration, "must be greater than or equal to zero"));
  if (!lastTransitionTime) errors.push(required(`${path}.lastTransitionTime`));
  errors.push(...validateConditionReason(reason ?? "", `${path}.reason`));
  if (byteLength(message ?? "") > MAX_MESSAGE_BYTES) errors.push(tooLong(`${path}.message`, MAX_MESSAGE_BYTES));
  return errors;
}

export function validateConditions(conditions: readonly Condition[] | undefined, path: string): FieldError[] {
  const seen = new Set<string>();
  return (conditions ?? []).flatMap((condition, i) => {
    const itemPath = `${path}[${i}]`;
    const errors: FieldError[] = [];
    const type = condition.type ?? "";
    if (seen.has(type))
      errors.push(
        withFeatureRevision("CorrectedValidationErrors", duplicate(`${itemPath}.type`, type), () =>
          duplicate(itemPath, type),
        ),
      );
    seen.add(type);
    return [...errors, ...validateCondition(condition, itemPath)];
  });
}
