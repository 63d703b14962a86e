/** MutatingWebhookConfiguration. Source: pkg/registry/admissionregistration/mutatingwebhookconfiguration. */
import type { MutatingWebhookConfiguration } from "../../schema/api/admissionregistration.v1.js";
import { webhookConfigurationKind } from "../webhooks.js";

export const mutatingWebhookConfiguration = webhookConfigurationKind<MutatingWebhookConfiguration>(
  "MutatingWebhookConfiguration",
  true,
);
