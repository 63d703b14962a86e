/** Tokens in Secrets, which do not expire. Source: pkg/serviceaccount/legacy.go. */
import { timingSafeEqual } from "node:crypto";
import type { ApiObject } from "../../../api/kinds/object.js";
import { type AuthenticationRequest, type MaybePromise, rejectCredentials } from "../authenticator.js";
import type { UserInfo } from "../user.js";
import { type ObjectFinder, serviceAccountUser } from "./claims.js";

/** The fixed issuer of Secret-based tokens. */
export const SECRET_ISSUER = "kubernetes/serviceaccount";

/** The claims of a legacy token. Keys are sorted, as Go writes them. */
export interface SecretClaims {
  readonly iss?: string;
  readonly "kubernetes.io/serviceaccount/namespace"?: string;
  readonly "kubernetes.io/serviceaccount/secret.name"?: string;
  readonly "kubernetes.io/serviceaccount/service-account.name"?: string;
  readonly "kubernetes.io/serviceaccount/service-account.uid"?: string;
  readonly sub?: string;
}

const subjectOf = (namespace = "", name = ""): string => `system:serviceaccount:${namespace}:${name}`;

export function createSecretClaims({ metadata: { namespace, name, uid } }: ApiObject, secret: ApiObject): SecretClaims {
  return {
    iss: SECRET_ISSUER,
    "kubernetes.io/serviceaccount/namespace": namespace,
    "kubernetes.io/serviceaccount/secret.name": secret.metadata.name,
    "kubernetes.io/serviceaccount/service-account.name": name,
    "kubernetes.io/serviceaccount/service-account.uid": uid,
    sub: subjectOf(namespace, name),
  };
}

const LAST_USED = "kubernetes.io/legacy-token-last-used";
const INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";
const DAY_MS = 24 * 3600_000;

/** Writes the day on which a token was last used into its Secret. */
export type TokenTracker = (secret: ApiObject, labels: Readonly<Record<string, string>>) => Promise<void>;

export interface SecretTokenOptions {
  readonly find: ObjectFinder;
  readonly trackLegacyToken?: TokenTracker;
}

/** Returns the Secret and the ServiceAccount that a token names. Throws if a claim is missing or inconsistent. */
function parseSecretClaims(claims: SecretClaims): { namespace: string; secretName: string; name: string; uid: string } {
  const sub = claims.sub || rejectCredentials("sub claim is missing");
  const namespace = claims["kubernetes.io/serviceaccount/namespace"] || rejectCredentials("namespace claim is missing");
  const secretName =
    claims["kubernetes.io/serviceaccount/secret.name"] || rejectCredentials("secretName claim is missing");
  const name =
    claims["kubernetes.io/serviceaccount/service-account.name"] ||
    rejectCredentials("serviceAccountName claim is missing");
  const uid =
    claims["kubernetes.io/serviceaccount/service-account.uid"] ||
    rejectCredentials("serviceAccountUID claim is missing");
  if (sub !== subjectOf(namespace, name)) rejectCredentials("sub claim is invalid");
  return { namespace, secretName, name, uid };
}

const formatDay = (time: number): string => new Date(time).toISOString().slice(0, "YYYY-MM-DD".length);

/**
 * Returns the user of a Secret-based token with a verified signature. Throws InvalidCredentialsError if the Secret or
 * account is gone, or the Secret holds a different token. Source: legacyValidator.Validate.
 */
export function validateSecretToken(
  claims: SecretClaims,
  token: string,
  { find, trackLegacyToken }: SecretTokenOptions,
  now: number,
  annotate: AuthenticationRequest["annotateAudit"],
): MaybePromise<UserInfo> {
  const { namespace, secretName, name, uid } = parseSecretClaims(claims);

  const secret = find("secrets", namespace, secretName);
  if (!secret || secret.metadata.deletionTimestamp) rejectCredentials("Token has been invalidated");
  const stored = Buffer.from(secret.data?.token ?? "", "base64");
  const presented = Buffer.from(token);
  if (stored.length !== presented.length || !timingSafeEqual(stored, presented))
    rejectCredentials("Token does not match server's copy");

  const account = find("serviceaccounts", namespace, name) ?? rejectCredentials(`serviceaccounts "${name}" not found`);
  if (account.metadata.deletionTimestamp) rejectCredentials(`ServiceAccount ${namespace}/${name} has been deleted`);
  if (account.metadata.uid !== uid)
    rejectCredentials(`ServiceAccount UID (${account.metadata.uid}) does not match claim (${uid})`);

  /** Sets the Secret's last-used label to today unless it is already current, and then calls `next`. */
  const recordUseThen = <T>(next: () => T): MaybePromise<T> => {
    const today = formatDay(now);
    const tomorrow = formatDay(now + DAY_MS);
    const lastUsedDay = secret.metadata.labels?.[LAST_USED];
    if (!trackLegacyToken || lastUsedDay === today || lastUsedDay === tomorrow) return next();
    return trackLegacyToken(secret, { [LAST_USED]: today }).then(next);
  };

  if (secret.metadata.labels?.[INVALID_SINCE]) {
    annotate?.("authentication.k8s.io/legacy-token-invalidated", `${secretName}/${namespace}`);
    return recordUseThen(() =>
      rejectCredentials(
        `the token in secret ${namespace}/${secretName} for service account ${namespace}/${name} has been marked invalid. Use tokens from the TokenRequest API or manually created secret-based tokens, or remove the '${INVALID_SINCE}' label from the secret to temporarily allow use of this token`,
      ),
    );
  }
  // Old Kubernetes versions generated a token Secret for each account, and listed it in the account's `secrets`.
  const isGenerated = (account.secrets ?? []).some((ref) => ref.name === secretName);
  annotate?.(`authentication.k8s.io/legacy-token-${isGenerated ? "autogenerated" : "manual"}-secret`, secretName);
  return recordUseThen(() => ({ ...serviceAccountUser(namespace, name), uid, extra: {} }));
}
