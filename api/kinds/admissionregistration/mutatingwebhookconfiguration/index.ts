/** MutatingWebhookConfiguration. Source: pkg/registry/admissionregistration/mutatingwebhookconfiguration. */
import type { Kind } from "../../kind.js";
import type { MutatingWebhookConfiguration } from "../../schema/api/admissionregistration.v1.js";
import { defaultWebhooks } from "../defaults.js";
import { admissionKind } from "../policy.js";
import { webhookPrinter } from "../printers.js";
import { webhookWarnings } from "../virtual-resources.js";
import { validateWebhooks, validateWebhooksUpdate } from "../webhooks.js";

const IS_MUTATING = true;

export const mutatingWebhookConfiguration: Kind<MutatingWebhookConfiguration> = {
  ...admissionKind("MutatingWebhookConfiguration"),
  defaults: (object) => defaultWebhooks(object, IS_MUTATING),
  validate: (object) => validateWebhooks(object, IS_MUTATING),
  validateUpdate: (object, old) => validateWebhooksUpdate(object, old, IS_MUTATING),
  printer: webhookPrinter,
  warnings: webhookWarnings,
};
