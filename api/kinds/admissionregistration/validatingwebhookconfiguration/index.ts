/** ValidatingWebhookConfiguration. Source: pkg/registry/admissionregistration/validatingwebhookconfiguration. */
import type { Kind } from "../../kind.js";
import type { ValidatingWebhookConfiguration } from "../../schema/api/admissionregistration.v1.js";
import { defaultWebhooks } from "../defaults.js";
import { admissionKind } from "../policy.js";
import { webhookPrinter } from "../printers.js";
import { webhookWarnings } from "../virtual-resources.js";
import { validateWebhooks, validateWebhooksUpdate } from "../webhooks.js";

export const validatingWebhookConfiguration: Kind<ValidatingWebhookConfiguration> = {
  ...admissionKind("ValidatingWebhookConfiguration"),
  defaults: (object) => defaultWebhooks(object, false),
  validate: (object) => validateWebhooks(object, false),
  validateUpdate: (object, old) => validateWebhooksUpdate(object, old, false),
  printer: webhookPrinter,
  warnings: webhookWarnings,
};
