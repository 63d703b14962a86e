/** ValidatingAdmissionPolicy. Source: pkg/registry/admissionregistration/validatingadmissionpolicy. */
import type { Kind } from "../../kind.js";
import type { ValidatingAdmissionPolicy } from "../../schema/api/admissionregistration.v1.js";
import { clearStatus, FIXED_METADATA, statusView } from "../../status.js";
import { defaultPolicy } from "../defaults.js";
import { admissionKind } from "../policy.js";
import { validatingPolicyPrinter } from "../printers.js";
import { validatePolicy, validatePolicyStatus, validatePolicyUpdate } from "./validate.js";

export const validatingAdmissionPolicy: Kind<ValidatingAdmissionPolicy> = {
  ...admissionKind("ValidatingAdmissionPolicy"),
  defaults: defaultPolicy,
  prepareForCreate: clearStatus,
  validate: validatePolicy,
  validateUpdate: validatePolicyUpdate,
  status: statusView({ ...FIXED_METADATA, validateUpdate: validatePolicyStatus }),
  printer: validatingPolicyPrinter,
};
