/**
 * Validates a CRD's `spec.conversion`. Source: apiextensions-apiserver pkg/apis/apiextensions/validation
 * validateCustomResourceConversion.
 */
import { X509Certificate } from "node:crypto";
import { type FieldError, forbidden, invalid, notSupportedText, required } from "../../../machinery/field.js";
import { unlessThrows } from "../../../machinery/unless-throws.js";
import { pemBlocks } from "../../certificates/pem.js";
import type { CustomResourceConversion } from "../../schema/api/apiextensions.v1.js";
import { validateReviewVersions, validateWebhookClient } from "../../validation/webhook.js";

const STRATEGIES = ["None", "Webhook"];

const isParsableCertificate = (bytes: Uint8Array): boolean =>
  unlessThrows(() => Boolean(new X509Certificate(bytes))) ?? false;

/** Returns an error message if a CA bundle is present but unusable. Source: client-go transport rootCertPool. */
export function validateCABundle(bundle: string | undefined): string | undefined {
  if (!bundle) return undefined;
  const certificates = pemBlocks(bundle).filter(({ type, hasHeaders }) => type === "CERTIFICATE" && !hasHeaders);
  if (certificates.some(({ bytes }) => isParsableCertificate(bytes))) return undefined;
  return certificates.length > 0
    ? "unable to load root certificates: failed to parse certificate: x509: malformed certificate"
    : "unable to load root certificates: unable to parse bytes as PEM block";
}

/** Validates `spec.conversion`: the strategy and, for a webhook, its client configuration and review versions. */
export function validateConversion(
  conversion: CustomResourceConversion | undefined,
  path: string,
  requireKnownReviewVersion: boolean,
  requireValidCABundle: boolean,
): FieldError[] {
  if (!conversion) return [];
  const { strategy = "", webhook } = conversion;
  const clientConfig = webhook?.clientConfig;
  const reviewVersions = webhook?.conversionReviewVersions ?? [];
  const clientConfigPath = `${path}.webhookClientConfig`;

  const errors: FieldError[] = [];
  if (strategy === "") errors.push(required(`${path}.strategy`));
  else if (!STRATEGIES.includes(strategy)) errors.push(notSupportedText(`${path}.strategy`, strategy, STRATEGIES));
  if (strategy !== "Webhook") {
    if (clientConfig) errors.push(forbidden(clientConfigPath, "should not be set when strategy is not set to Webhook"));
    if (reviewVersions.length > 0)
      errors.push(
        forbidden(`${path}.conversionReviewVersions`, "should not be set when strategy is not set to Webhook"),
      );
    return errors;
  }

  if (!clientConfig) errors.push(required(clientConfigPath, "required when strategy is set to Webhook"));
  else {
    const { caBundle } = clientConfig;
    errors.push(...validateWebhookClient(clientConfig, clientConfigPath));
    const error = requireValidCABundle ? validateCABundle(caBundle) : undefined;
    if (error) errors.push(invalid(`${clientConfigPath}.caBundle`, caBundle, error));
  }
  return [
    ...errors,
    ...validateReviewVersions(reviewVersions, requireKnownReviewVersion, `${path}.conversionReviewVersions`),
  ];
}
