/** Source: pkg/printers/internalversion printMutatingWebhook … printMutatingAdmissionPolicyBinding. */
import type { Printer } from "../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../printing.js";
import type { MutatingAdmissionPolicy, ValidatingAdmissionPolicy } from "../schema/api/admissionregistration.v1.js";
import { paramKindCell, paramRefCell } from "./policy.js";
import type { PolicyBindingObject, WebhookConfiguration } from "./types.js";

export const webhookPrinter: Printer<WebhookConfiguration> = objectPrinter(
  [
    column("Webhooks", "integer", "Webhooks indicates the number of webhooks registered in this configuration"),
    AGE_COLUMN,
  ],
  (configuration) => [configuration.webhooks?.length ?? 0],
);

const PARAM_KIND = column(
  "ParamKind",
  "string",
  "ParamKind specifies the kind of resources used to parameterize this policy",
);

export const validatingPolicyPrinter: Printer<ValidatingAdmissionPolicy> = objectPrinter(
  [
    column(
      "Validations",
      "integer",
      "Validations indicates the number of validation rules defined in this configuration",
    ),
    PARAM_KIND,
    AGE_COLUMN,
  ],
  (policy) => [policy.spec?.validations?.length ?? 0, paramKindCell(policy)],
);

export const mutatingPolicyPrinter: Printer<MutatingAdmissionPolicy> = objectPrinter(
  [
    column("Mutations", "integer", "Mutation indicates the number of mutations rules defined in this configuration"),
    PARAM_KIND,
    AGE_COLUMN,
  ],
  (policy) => [policy.spec?.mutations?.length ?? 0, paramKindCell(policy)],
);

export const policyBindingPrinter: Printer<PolicyBindingObject> = objectPrinter(
  [
    column("PolicyName", "string", "PolicyName indicates the policy definition which the policy binding binded to"),
    column("ParamRef", "string", "ParamRef indicates the param resource which sets the configuration param"),
    AGE_COLUMN,
  ],
  (binding) => [binding.spec?.policyName ?? "", paramRefCell(binding)],
);
