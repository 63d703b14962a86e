/** Unions of the validating and mutating kinds, which share most of their validation. */

import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
} from "../schema/api/admissionregistration.v1.js";

export type WebhookConfiguration = ValidatingWebhookConfiguration | MutatingWebhookConfiguration;
export type PolicyObject = ValidatingAdmissionPolicy | MutatingAdmissionPolicy;
export type PolicyBindingObject = ValidatingAdmissionPolicyBinding | MutatingAdmissionPolicyBinding;
