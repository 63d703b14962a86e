/**
 * TokenRequest: the body of a POST to `serviceaccounts/NAME/token`. Sources:
 * pkg/apis/authentication/{v1/defaults.go,validation}.
 */
import { type FieldError, invalid } from "../../../machinery/field.js";
import type { Kind } from "../../kind.js";
import type { TokenRequest } from "../../schema/api/authentication.v1.js";
import { builtIn } from "../../schema/schema.js";

const HOUR = 3600;
const MIN_EXPIRATION_SECONDS = 600;
const MAX_EXPIRATION_SECONDS = 2 ** 32;

/** TokenRequest is served only as a subresource of ServiceAccounts. */
export const tokenRequest: Kind<TokenRequest> = {
  group: "authentication.k8s.io",
  version: "v1",
  kind: "TokenRequest",
  resource: "serviceaccounts",
  singular: "serviceaccount",
  namespaced: true,
  verbs: ["create"],
  schema: builtIn("io.k8s.api.authentication.v1.TokenRequest"),
  defaults(object) {
    object.spec = { ...object.spec, expirationSeconds: object.spec?.expirationSeconds ?? HOUR };
  },
  validate(object): FieldError[] {
    const { expirationSeconds = 0 } = object.spec;
    const reject = (detail: string): FieldError[] => [
      invalid("spec.expirationSeconds", expirationSeconds, `may not specify a duration ${detail}`),
    ];
    if (expirationSeconds < MIN_EXPIRATION_SECONDS) return reject("less than 10 minutes");
    return expirationSeconds > MAX_EXPIRATION_SECONDS ? reject("larger than 2^32 seconds") : [];
  },
};
