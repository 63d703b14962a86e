/**
 * ValidatingAdmissionPolicyBinding. Sources: pkg/registry/admissionregistration/validatingadmissionpolicybinding,
 * pkg/apis/admissionregistration/validation.
 */
import { duplicate, type FieldError, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Kind } from "../../kind.js";
import type { ValidatingAdmissionPolicyBinding } from "../../schema/api/admissionregistration.v1.js";
import { validateObjectMeta } from "../../validation/metadata.js";
import { validatePolicyBinding } from "../binding.js";
import { defaultPolicyBinding } from "../defaults.js";
import { admissionKind } from "../policy.js";
import { policyBindingPrinter } from "../printers.js";

const ACTIONS: readonly string[] = ["Audit", "Deny", "Warn"];

function validateActions(actions: readonly string[], path: string): FieldError[] {
  if (actions.length === 0) return [required(path, "at least one validation action is required")];
  const isDuplicate = flagDuplicates(actions);
  const errors = actions.flatMap((action, i) => [
    ...(ACTIONS.includes(action) ? [] : [notSupported(`${path}[${i}]`, action, ACTIONS)]),
    ...(isDuplicate[i] ? [duplicate(`${path}[${i}]`, printAsJson(action))] : []),
  ]);
  const denyAndWarnMessage =
    "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)";
  return actions.includes("Deny") && actions.includes("Warn")
    ? [...errors, invalid(path, actions, denyAndWarnMessage)]
    : errors;
}

const validate = (object: ValidatingAdmissionPolicyBinding): FieldError[] => [
  ...validatePolicyBinding(object),
  ...validateActions(object.spec?.validationActions ?? [], "spec.validationActions"),
];

export const validatingAdmissionPolicyBinding: Kind<ValidatingAdmissionPolicyBinding> = {
  ...admissionKind("ValidatingAdmissionPolicyBinding"),
  defaults: defaultPolicyBinding,
  validate,
  validateUpdate: (object) => [...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain), ...validate(object)],
  printer: policyBindingPrinter,
};
