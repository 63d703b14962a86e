/** Authenticates bootstrap tokens. Source: plugin/pkg/auth/authenticator/token/bootstrap. */
import { timingSafeEqual } from "node:crypto";
import {
  BOOTSTRAP_NAMESPACE,
  bootstrapLogin,
  bootstrapSecretName,
  parseBootstrapToken,
} from "../../api/kinds/core/secret/bootstrap-token.js";
import type { TokenAuthenticator } from "./authenticator.js";
import type { ObjectFinder } from "./serviceaccounts/claims.js";

/** The tokens are valid for these audiences: the API server's. */
export const bootstrapTokenAuthenticator =
  (find: ObjectFinder, own: readonly string[], now: () => number): TokenAuthenticator =>
  (text, wanted) => {
    const token = parseBootstrapToken(text);
    const held = token && find("secrets", BOOTSTRAP_NAMESPACE, bootstrapSecretName(token.id));
    const login = held && bootstrapLogin(held, now());
    if (!login || login.id !== token.id || !isSame(login.secret, token.secret)) return undefined;
    const audiences = own.filter((audience) => wanted.includes(audience));
    return audiences.length > 0
      ? { user: { name: `system:bootstrap:${token.id}`, groups: login.groups }, audiences }
      : undefined;
  };

function isSame(one: string, other: string): boolean {
  const [a, b] = [Buffer.from(one), Buffer.from(other)];
  return a.length === b.length && timingSafeEqual(a, b);
}
