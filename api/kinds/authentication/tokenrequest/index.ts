/**
 * TokenRequest: the body of a POST to `serviceaccounts/NAME/token`. Sources:
 * pkg/apis/authentication/{v1/defaults.go,validation}.
 */
import { type FieldError, invalid, notSupportedText } from "../../../machinery/field.js";
import { isDNS1123Subdomain } from "../../../machinery/names.js";
import type { Kind } from "../../kind.js";
import type { BoundObjectReference, TokenRequest, TokenRequestSpec } from "../../schema/api/authentication.v1.js";
import { builtInSchema } from "../../schema/schema.js";
import { sortedMap } from "../../validation/equality.js";

const DEFAULT_EXPIRATION_SECONDS = 3600;
const MIN_EXPIRATION_SECONDS = 600;
const MAX_EXPIRATION_SECONDS = 2 ** 32;

const API_GROUPS = "admissionReviewAPIGroups";

export const isWebhookReference = ({ apiVersion, kind }: BoundObjectReference): boolean =>
  apiVersion === "admissionregistration.k8s.io/v1" &&
  (kind === "ValidatingWebhookConfiguration" || kind === "MutatingWebhookConfiguration");

function validateExpiration(seconds = 0): FieldError[] {
  const reject = (detail: string): FieldError[] => [
    invalid("spec.expirationSeconds", seconds, `may not specify a duration ${detail}`),
  ];
  if (seconds < MIN_EXPIRATION_SECONDS) return reject("less than 10 minutes");
  return seconds > MAX_EXPIRATION_SECONDS ? reject("larger than 2^32 seconds") : [];
}

function validateWebhookAttestations(attestations: TokenRequestSpec["attestations"]): FieldError[] {
  const entries = Object.entries(attestations ?? {});
  if (entries.length !== 1)
    return [
      invalid(
        "spec.attestations",
        sortedMap(attestations),
        `webhook bound requests require exactly one ${API_GROUPS} attestation`,
      ),
    ];
  const [[key, values]] = entries;
  const path = `spec.attestations[${key}]`;
  if (key !== API_GROUPS) return [notSupportedText(path, key, [API_GROUPS])];
  if (values?.length !== 1) return [invalid(path, values, "must specify a single value")];
  const [group] = values;
  if (group === "") return [invalid(`${path}[0]`, group, "may not be an empty string")];
  return group === "*"
    ? []
    : isDNS1123Subdomain(group).map((text) => invalid(`${path}[0]`, group, `must specify a valid API Group: ${text}`));
}

/** TokenRequest is served only as a subresource of ServiceAccounts. */
export const tokenRequest: Kind<TokenRequest> = {
  group: "authentication.k8s.io",
  version: "v1",
  kind: "TokenRequest",
  resource: "serviceaccounts",
  singular: "serviceaccount",
  namespaced: true,
  verbs: ["create"],
  schema: builtInSchema("io.k8s.api.authentication.v1.TokenRequest"),
  defaults(object) {
    object.spec = { ...object.spec, expirationSeconds: object.spec?.expirationSeconds ?? DEFAULT_EXPIRATION_SECONDS };
  },
  validate({ spec: { expirationSeconds, boundObjectRef, audiences, attestations } }, { features }): FieldError[] {
    const errors = validateExpiration(expirationSeconds);
    if (!features.WebhookTokenRequestValidation) return errors;

    const isBoundToWebhook = boundObjectRef && isWebhookReference(boundObjectRef);
    if (!isBoundToWebhook) {
      if (Object.keys(attestations ?? {}).length === 0) return errors;
      return [
        invalid(
          "spec.attestations",
          sortedMap(attestations),
          "attestations may only be specified with a webhook bound object reference",
        ),
      ];
    }

    if (audiences?.length !== 1)
      errors.push(invalid("spec.audiences", audiences, "must be length 1 when bound to a webhook config"));
    return [...errors, ...validateWebhookAttestations(attestations)];
  },
};
