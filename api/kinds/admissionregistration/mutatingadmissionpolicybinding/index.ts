/**
 * MutatingAdmissionPolicyBinding. Sources: pkg/registry/admissionregistration/mutatingadmissionpolicybinding,
 * pkg/apis/admissionregistration/validation.
 */
import type { FieldError } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Kind } from "../../kind.js";
import type { MutatingAdmissionPolicyBinding } from "../../schema/api/admissionregistration.v1.js";
import { validateObjectMeta } from "../../validation/metadata.js";
import { validatePolicyBinding } from "../binding.js";
import { defaultPolicyBinding } from "../defaults.js";
import { admissionKind } from "../policy.js";
import { policyBindingPrinter } from "../printers.js";
import { validateMutatingOperations } from "../rules.js";

const validate = (object: MutatingAdmissionPolicyBinding): FieldError[] => [
  ...validatePolicyBinding(object),
  ...validateMutatingOperations(object.spec?.matchResources, "spec.matchResources"),
];

export const mutatingAdmissionPolicyBinding: Kind<MutatingAdmissionPolicyBinding> = {
  ...admissionKind("MutatingAdmissionPolicyBinding"),
  storageVersion: "v1beta1",
  overrides: (features) => (features.MutatingPoliciesStoredAsV1 ? { storageVersion: undefined } : undefined),
  defaults: defaultPolicyBinding,
  validate,
  validateUpdate: (object) => [...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain), ...validate(object)],
  printer: policyBindingPrinter,
};
