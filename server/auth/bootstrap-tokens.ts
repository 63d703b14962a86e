/** Authenticates bootstrap tokens. Source: plugin/pkg/auth/authenticator/token/bootstrap. */
import { timingSafeEqual } from "node:crypto";
import {
  BOOTSTRAP_NAMESPACE,
  bootstrapSecretName,
  parseBootstrapToken,
  readBootstrapCredentials,
} from "../../api/kinds/core/secret/bootstrap-token.js";
import type { TokenAuthenticator } from "./authenticator.js";
import type { ObjectFinder } from "./serviceaccounts/claims.js";

/**
 * Creates an authenticator that checks a bootstrap token against its Secret. Such tokens are valid only for the API
 * server's audiences.
 */
export const bootstrapTokenAuthenticator =
  (find: ObjectFinder, apiAudiences: readonly string[], now: () => number): TokenAuthenticator =>
  (text, requestedAudiences) => {
    const token = parseBootstrapToken(text);
    if (!token) return undefined;
    const secret = find("secrets", BOOTSTRAP_NAMESPACE, bootstrapSecretName(token.id));
    const login = secret && readBootstrapCredentials(secret, now());
    if (!login || login.id !== token.id || !constantTimeEqual(login.secret, token.secret)) return undefined;

    const audiences = apiAudiences.filter((audience) => requestedAudiences.includes(audience));
    if (audiences.length === 0) return undefined;
    return { user: { name: `system:bootstrap:${token.id}`, groups: login.groups }, audiences };
  };

function constantTimeEqual(expected: string, actual: string): boolean {
  const a = Buffer.from(expected);
  const b = Buffer.from(actual);
  return a.length === b.length && timingSafeEqual(a, b);
}
