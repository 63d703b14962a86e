/** ValidatingWebhookConfiguration. Source: pkg/registry/admissionregistration/validatingwebhookconfiguration. */
import type { ValidatingWebhookConfiguration } from "../../schema/api/admissionregistration.v1.js";
import { webhookConfigurationKind } from "../webhooks.js";

export const validatingWebhookConfiguration = webhookConfigurationKind<ValidatingWebhookConfiguration>(
  "ValidatingWebhookConfiguration",
  false,
);
