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
import { flagDuplicates } from "../../machinery/lists.js";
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
import { validateQualifiedName } from "./core.js";
import { semanticEqual } from "./equality.js";
import { errorsAt, errorsOfItems, FieldReport } from "./field-report.js";

export const FIELD_IS_IMMUTABLE = "field is immutable";
const MAX_MANAGER_BYTES = 128;
const MAX_ANNOTATION_BYTES = 256 * 1024;
const NOT_EMPTY = "must not be empty";
const PROPAGATION_FINALIZERS = ["orphan", "foregroundDeletion"];

/** Attaches the form that an error has in releases with CorrectedValidationErrors. */
const corrected = (error: FieldError, replace: () => FieldError | FieldError[]): FieldError =>
  withFeatureRevision("CorrectedValidationErrors", error, replace);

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

function checkLabels(labels: ObjectMeta["labels"], report: FieldReport, field: string): void {
  if (!labels) return;
  for (const key of sortedKeys(labels)) {
    report.checkFormat(field, key, isQualifiedName);
    report.checkFormat(field, labels[key], isValidLabelValue);
  }
}

export function validateLabels(labels: Readonly<Record<string, string>> | undefined, path: string): FieldError[] {
  return errorsAt(path, (report) => checkLabels(labels, report, ""));
}

const annotationKeyFormat = (key: string): string[] => isQualifiedName(key.toLowerCase());

function checkAnnotations(annotations: ObjectMeta["annotations"], report: FieldReport, field: string): void {
  if (!annotations) return;
  let bytes = 0;
  for (const key of sortedKeys(annotations)) {
    report.checkFormat(field, key, annotationKeyFormat);
    bytes += byteLength(key) + byteLength(annotations[key] ?? "");
  }
  if (bytes > MAX_ANNOTATION_BYTES) report.add(tooLong(report.path(field), MAX_ANNOTATION_BYTES));
}

export function validateAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  path: string,
): FieldError[] {
  return errorsAt(path, (report) => checkAnnotations(annotations, report, ""));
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

/** Matches `version` and `group/version`. The group may be empty. */
const API_VERSION = /^(?:[^/]*\/)?[^/]+$/;
const OWNER_IDENTITY = ["kind", "name", "uid"] as const;

/** Older releases report these errors at the list, and newer ones at the item. */
function checkOwner(owner: OwnerReference, list: FieldReport, item: FieldReport): void {
  const apiVersion = owner.apiVersion ?? "";
  if (!API_VERSION.test(apiVersion)) {
    const path = item.path("apiVersion");
    const error = invalid(list.path("apiVersion"), apiVersion, `version ${NOT_EMPTY}`);
    list.add(
      corrected(error, () =>
        apiVersion ? invalid(path, apiVersion, "must be <group>/<version> or <version>") : required(path, NOT_EMPTY),
      ),
    );
  }
  for (const field of OWNER_IDENTITY) {
    if (!owner[field])
      list.add(corrected(invalid(list.path(field), "", NOT_EMPTY), () => required(item.path(field), NOT_EMPTY)));
  }
  if (owner.kind === "Event" && (apiVersion === "v1" || apiVersion === "/v1")) {
    const errorAt = (place: FieldReport): FieldError =>
      invalid(place.path(), printReference(owner), "/v1, Kind=Event is disallowed from being an owner");
    list.add(corrected(errorAt(list), () => errorAt(item)));
  }
}

function checkOwners(owners: readonly OwnerReference[], list: FieldReport): void {
  const controllerIndex = owners.findIndex((owner) => owner.controller);
  list.each("", owners, (owner, item, i) => {
    checkOwner(owner, list, item);
    if (!owner.controller || i === controllerIndex) return;
    const rivals = [owners[controllerIndex], owner].map(({ kind = "", name = "" }) => `${kind}/${name}`).join(" and ");
    const detail = `Only one reference can have Controller set to true. Found "true" in references for ${rivals}`;
    list.invalid("", owners.map(printReference), detail);
  });
}

const PRINTABLE_ASCII = /^[ -~]*$/;

/** Checks that a field manager's name is printable and not too long. */
export function validateFieldManager(manager: string, path: string): FieldError[] {
  const errors = byteLength(manager) > MAX_MANAGER_BYTES ? [tooLong(path, MAX_MANAGER_BYTES)] : [];
  // A fast path for printable ASCII, because every write validates the names of all managers.
  if (PRINTABLE_ASCII.test(manager)) return errors;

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

const MANAGER_OPERATIONS = ["Apply", "Update"];

function checkManagerEntry(
  { operation, fieldsType, manager, subresource }: ManagedFieldsEntry,
  report: FieldReport,
): void {
  if (!MANAGER_OPERATIONS.includes(operation ?? "")) {
    const path = report.path("operation");
    const error = invalid(path, printAsJson(operation), "must be `Apply` or `Update`");
    report.add(
      corrected(error, () =>
        operation ? notSupported(path, operation, MANAGER_OPERATIONS) : required(path, NOT_EMPTY),
      ),
    );
  }
  if (fieldsType && fieldsType !== "FieldsV1") report.invalid("fieldsType", fieldsType, "must be `FieldsV1`");
  // The usual short ASCII name is valid, and needs no path.
  if (manager && (manager.length > MAX_MANAGER_BYTES || !PRINTABLE_ASCII.test(manager)))
    report.add(validateFieldManager(manager, report.path("manager")));
  report.checkMaxBytes("subresource", subresource, 256);
}

export function validateManagedFields(entries: readonly ManagedFieldsEntry[] | undefined, path: string): FieldError[] {
  return errorsOfItems(path, entries, checkManagerEntry);
}

/** Checks the maps and lists in metadata. `finalizers` is separate, because updates do not check their names. */
function checkCollections(meta: ObjectMeta, report: FieldReport, finalizers?: readonly string[]): void {
  checkLabels(meta.labels, report, "labels");
  checkAnnotations(meta.annotations, report, "annotations");
  if (meta.ownerReferences) checkOwners(meta.ownerReferences, report.at("ownerReferences"));
  if (finalizers) {
    for (const name of finalizers) report.checkFormat("finalizers", name ?? "", isQualifiedName);
    if (PROPAGATION_FINALIZERS.every((name) => finalizers.includes(name)))
      report.invalid("finalizers", finalizers, "finalizer orphan and foregroundDeletion cannot be both set");
  }
  report.each("managedFields", meta.managedFields, checkManagerEntry);
}

function checkNames({ name, generateName }: ObjectMeta, nameRule: NameRule, report: FieldReport): void {
  if (generateName) report.checkFormat("generateName", generateName, (prefix) => nameRule(prefix, true));
  if (name) report.checkFormat("name", name, (whole) => nameRule(whole, false));
  else report.required("name", "name or generateName is required");
}

/** Checks that the names can be part of a URL, whatever the kind's own rule for names allows. */
export const validateNamesAgain = (meta: ObjectMeta, path = "metadata"): FieldError[] =>
  errorsAt(path, (report) => checkNames(meta, nameIsPathSegment, report));

/** Validates metadata by itself, without regard to a stored object. */
export function validateObjectMeta(
  meta: ObjectMeta,
  namespaced: boolean,
  nameRule: NameRule,
  path = "metadata",
): FieldError[] {
  const report = new FieldReport(path);
  checkNames(meta, nameRule, report);
  if (namespaced) report.checkRequired("namespace", meta.namespace, isDNS1123Label);
  else if (meta.namespace) report.forbidden("namespace", "not allowed on this type");
  if ((meta.generation ?? 0) < 0) report.invalid("generation", meta.generation, NEGATIVE_VALUE_MESSAGE);
  checkCollections(meta, report, meta.finalizers);
  return report.errors;
}

/** The fields that no update may change, each with the value that is compared and shown. */
const IMMUTABLE_METADATA: readonly { field: string; read: (meta: ObjectMeta) => unknown }[] = [
  { field: "name", read: (meta) => meta.name ?? "" },
  { field: "namespace", read: (meta) => meta.namespace ?? "" },
  { field: "uid", read: (meta) => meta.uid ?? "" },
  { field: "creationTimestamp", read: (meta) => meta.creationTimestamp },
  { field: "deletionTimestamp", read: (meta) => meta.deletionTimestamp },
  { field: "deletionGracePeriodSeconds", read: (meta) => meta.deletionGracePeriodSeconds },
];

/** Validates the change from the stored metadata. */
export function validateObjectMetaUpdate(meta: ObjectMeta, old: ObjectMeta, path = "metadata"): FieldError[] {
  const report = new FieldReport(path);
  if (old.deletionTimestamp && meta.finalizers) {
    const added = new Set(meta.finalizers);
    for (const name of old.finalizers ?? []) added.delete(name);
    if (added.size > 0) {
      const names = [...added].sort().map(quote).join(", ");
      report.forbidden(
        "finalizers",
        `no new finalizers can be added if the object is being deleted, found new finalizers []string{${names}}`,
      );
    }
  }
  if (!meta.resourceVersion) report.invalid("resourceVersion", "", "must be specified for an update");
  const generation = meta.generation ?? 0;
  if (generation < (old.generation ?? 0)) report.invalid("generation", generation, "must not be decremented");

  for (const { field, read } of IMMUTABLE_METADATA) {
    if (semanticEqual(read(meta), read(old))) continue;
    const shown = field === "deletionTimestamp" ? timeOrNull(meta.deletionTimestamp) : read(meta);
    report.invalid(field, shown, FIELD_IS_IMMUTABLE);
  }
  checkCollections(meta, report);
  return report.errors;
}

function kubeFinalizerFormat(name: string): string[] {
  const isAllowed = name.includes("/") || name === "kubernetes" || PROPAGATION_FINALIZERS.includes(name);
  return isAllowed ? [] : ["name is neither a standard finalizer name nor is it fully qualified"];
}

/** Requires a domain prefix for all finalizers but those of Kubernetes itself. Source: pkg/apis/core/validation. */
export function validateKubeFinalizerName(name: string, path: string): FieldError[] {
  return kubeFinalizerFormat(name).map((text) => invalid(path, name, text));
}

function withKubeFinalizerErrors(errors: FieldError[], { finalizers }: ObjectMeta, path: string): FieldError[] {
  if (!finalizers) return errors;
  const report = new FieldReport(path);
  report.each("finalizers", finalizers, (name, item) => item.checkFormat("", name, kubeFinalizerFormat));
  return errors.concat(report.errors);
}

/** Like `validateObjectMeta`, with the stricter finalizer names of built-in kinds. */
export function validateKubeObjectMeta(
  meta: ObjectMeta,
  namespaced: boolean,
  nameRule: NameRule,
  path = "metadata",
): FieldError[] {
  return withKubeFinalizerErrors(validateObjectMeta(meta, namespaced, nameRule, path), meta, path);
}

/** Like `validateObjectMetaUpdate`, with the stricter finalizer names of built-in kinds. */
export function validateKubeObjectMetaUpdate(meta: ObjectMeta, old: ObjectMeta, path = "metadata"): FieldError[] {
  return withKubeFinalizerErrors(validateObjectMetaUpdate(meta, old, path), meta, path);
}

/** Runs the checks for an update of any kind. As upstream, an error that both passes find appears twice. */
export function validateCommonFields(meta: ObjectMeta, old: ObjectMeta, namespaced: boolean): FieldError[] {
  return validateObjectMeta(meta, namespaced, nameIsPathSegment).concat(validateObjectMetaUpdate(meta, old));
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

/** How many values an operator takes, and the error for another number. */
export interface OperatorArity {
  readonly min: number;
  readonly max: number;
  readonly error: "required" | "forbidden";
  readonly detail: string;
}

const SOME_VALUES: OperatorArity = {
  min: 1,
  max: Infinity,
  error: "required",
  detail: "must be specified when `operator` is 'In' or 'NotIn'",
};
const NO_VALUES: OperatorArity = {
  min: 0,
  max: 0,
  error: "forbidden",
  detail: "may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
};
export const LABEL_OPERATORS: ReadonlyMap<string, OperatorArity> = new Map([
  ["In", SOME_VALUES],
  ["NotIn", SOME_VALUES],
  ["Exists", NO_VALUES],
  ["DoesNotExist", NO_VALUES],
]);

/** Checks that a requirement has one of `operators`, with a fitting number of values. */
export function checkOperator(
  { operator, values }: LabelSelectorRequirement,
  operators: ReadonlyMap<string, OperatorArity>,
  report: FieldReport,
): void {
  const arity = operators.get(operator);
  const count = values?.length ?? 0;
  if (!arity) report.invalid("operator", printAsJson(operator), "not a valid selector operator");
  else if (count < arity.min || count > arity.max) report[arity.error]("values", arity.detail);
}

/** Checks a requirement on labels. Node selectors pass their larger set of operators. */
export function checkLabelRequirement(
  requirement: LabelSelectorRequirement,
  options: LabelSelectorOptions,
  report: FieldReport,
  operators = LABEL_OPERATORS,
): void {
  if (!options.allowUnknownOperatorInRequirement || operators.has(requirement.operator))
    checkOperator(requirement, operators, report);
  report.checkFormat("key", requirement.key ?? "", isQualifiedName);
  if (options.allowInvalidLabelValueInSelector) return;
  report.each("values", requirement.values, (value, item) => item.checkFormat("", value, isValidLabelValue));
}

export function checkLabelSelector(
  selector: LabelSelector | null | undefined,
  options: LabelSelectorOptions,
  report: FieldReport,
): void {
  checkLabels(selector?.matchLabels, report, "matchLabels");
  report.each("matchExpressions", selector?.matchExpressions, (requirement, item) =>
    checkLabelRequirement(requirement, options, item),
  );
}

export function validateLabelSelector(
  selector: LabelSelector | null | undefined,
  options: LabelSelectorOptions,
  path: string,
): FieldError[] {
  return errorsAt(path, (report) => checkLabelSelector(selector, options, report));
}

export function validateLabelSelectorRequirement(
  requirement: LabelSelectorRequirement,
  options: LabelSelectorOptions,
  fieldPath: string,
): FieldError[] {
  return errorsAt(fieldPath, (report) => checkLabelRequirement(requirement, options, report));
}

/** Whether a stored selector has invalid label values. Updates may keep such values. */
export function selectorHasInvalidLabelValue(selector: LabelSelector | null | undefined): boolean {
  return (selector?.matchExpressions ?? []).some((requirement) =>
    (requirement.values ?? []).some((value) => isValidLabelValue(value).length > 0),
  );
}

const CONDITION_STATUSES = ["False", "True", "Unknown"];
const REASON_PATTERN = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const REASON = new RegExp(`^${REASON_PATTERN}$`);

function reasonFormat(reason: string): string[] {
  if (REASON.test(reason)) return [];
  const rule =
    "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'";
  return [regexError(rule, REASON_PATTERN, "my_name", "MY_NAME", "MyName", "ReasonA,ReasonB", "ReasonA:ReasonB")];
}

/** Older releases treat an empty type as a malformed name. Newer ones give one error instead. */
const emptyTypeErrors = (path: string): FieldError[] =>
  validateQualifiedName("", path).map((error, i) =>
    corrected(error, () => (i === 0 ? required(path, "is required") : [])),
  );

const emptyStatusError = (path: string): FieldError =>
  corrected(notSupported(path, "", CONDITION_STATUSES), () => required(path));

/** Validates a list of standard (meta/v1) conditions. */
export function validateConditions(conditions: readonly Condition[] | undefined, path: string): FieldError[] {
  if (!conditions) return [];
  const types = conditions.map(({ type }) => type ?? "");
  const isRepeated = flagDuplicates(types);
  return errorsOfItems(path, conditions, (condition, report, i) => {
    const type = types[i];
    if (isRepeated[i])
      report.add(corrected(duplicate(report.path("type"), type), () => duplicate(report.path(), type)));
    if (type) report.checkFormat("type", type, isQualifiedName);
    else report.add(emptyTypeErrors(report.path("type")));

    if (condition.status) report.checkEnum("status", condition.status, CONDITION_STATUSES);
    else report.add(emptyStatusError(report.path("status")));

    if ((condition.observedGeneration ?? 0) < 0)
      report.invalid("observedGeneration", condition.observedGeneration, "must be greater than or equal to zero");
    report.checkRequired("lastTransitionTime", condition.lastTransitionTime);
    report.checkRequired("reason", condition.reason, reasonFormat);
    report.checkMaxBytes("reason", condition.reason, 1024);
    report.checkMaxBytes("message", condition.message, 32768);
  });
}
