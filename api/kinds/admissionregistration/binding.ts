/**
 * Validation shared by the bindings of validating and mutating policies. Source:
 * pkg/apis/admissionregistration/validation.
 */
import { type FieldError, required } from "../../machinery/field.js";
import { validateDNS1123Subdomain } from "../validation/core.js";
import { validateParamRef } from "./policy.js";
import { validateMatchResources } from "./rules.js";
import type { PolicyBindingObject } from "./types.js";

export function validatePolicyBinding(object: PolicyBindingObject): FieldError[] {
  const { policyName = "", paramRef, matchResources } = object.spec ?? {};
  return [
    ...(policyName === "" ? [required("spec.policyName")] : validateDNS1123Subdomain(policyName, "spec.policyName")),
    ...validateParamRef(paramRef, "spec.paramRef"),
    ...validateMatchResources(matchResources, "spec.matchResources"),
  ];
}
