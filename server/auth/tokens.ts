import { createHash, timingSafeEqual } from "node:crypto";
import type { TokenAuthenticator } from "./authenticator.js";
import type { UserInfo } from "./user.js";

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();

/** Authenticates static tokens, which are valid only for the API server's audiences. */
export function staticTokenAuthenticator(
  tokens: ReadonlyMap<string, UserInfo>,
  apiAudiences: readonly string[],
): TokenAuthenticator {
  const users = [...tokens].map(([token, user]) => ({ digest: digest(token), user }));
  // every request of a connection has the same token, so the last successful lookup is cached
  let last: { token: string; user: UserInfo } | undefined;
  return (token, requestedAudiences) => {
    const audiences =
      requestedAudiences === apiAudiences
        ? apiAudiences
        : apiAudiences.filter((audience) => requestedAudiences.includes(audience));
    if (audiences.length === 0) return undefined;
    if (last?.token !== token) {
      const tokenDigest = digest(token);
      const user = users.find((u) => timingSafeEqual(u.digest, tokenDigest))?.user;
      if (!user) return undefined;
      last = { token, user };
    }
    return { user: last.user, audiences };
  };
}
