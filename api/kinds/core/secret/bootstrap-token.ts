/**
 * Reads the Secrets that hold bootstrap tokens, with which new nodes authenticate. Sources: k8s.io/cluster-bootstrap
 * token/api, util/secrets.
 */

import { unlessThrows } from "../../../machinery/unless-throws.js";
import type { Secret } from "../../schema/api/core.v1.js";
import { canonicalTime, parseTime } from "../../time.js";

const TYPE = "bootstrap.kubernetes.io/token";
const PREFIX = "bootstrap-token-";
const GROUP = "system:bootstrappers";
const EXTRA_GROUP_PATTERN = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

export const BOOTSTRAP_NAMESPACE = "kube-system";

interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

/**
 * Splits a token such as `07401b.f395accd246ae52d` into its ID and secret. Returns undefined if it has another format.
 */
export function parseBootstrapToken(text: string): BootstrapToken | undefined {
  const [, id, secret] = /^([a-z0-9]{6})\.([a-z0-9]{16})$/.exec(text) ?? [];
  return id !== undefined && secret !== undefined ? { id, secret } : undefined;
}

export const bootstrapSecretName = (id: string): string => PREFIX + id;
export const isBootstrapSecret = ({ type, metadata }: Secret): boolean =>
  type === TYPE && metadata.namespace === BOOTSTRAP_NAMESPACE;

const textAt = ({ data }: Secret, key: string): string => Buffer.from(data?.[key] ?? "", "base64").toString();

/** When a token expires, in milliseconds since the epoch; undefined means never. An invalid time counts as expired. */
export function bootstrapExpiry(secret: Secret): number | undefined {
  const text = textAt(secret, "expiration");
  if (text === "") return undefined;
  return unlessThrows(() => parseTime(canonicalTime(text) ?? "")) || 0;
}

/**
 * Returns the token in a Secret and the groups of its user, or undefined if it is not valid for authentication. Source:
 * token/bootstrap AuthenticateToken.
 */
export function readBootstrapCredentials(
  secret: Secret,
  now: number,
): (BootstrapToken & { readonly groups: readonly string[] }) | undefined {
  if (!isBootstrapSecret(secret) || secret.metadata.deletionTimestamp) return undefined;
  if (textAt(secret, "usage-bootstrap-authentication") !== "true") return undefined;
  const expiresAt = bootstrapExpiry(secret);
  if (expiresAt !== undefined && expiresAt <= now) return undefined;

  const extraGroups = textAt(secret, "auth-extra-groups");
  const groups = extraGroups === "" ? [] : extraGroups.split(",");
  if (!groups.every((group) => EXTRA_GROUP_PATTERN.test(group))) return undefined;
  return {
    id: textAt(secret, "token-id"),
    secret: textAt(secret, "token-secret"),
    groups: [...new Set([GROUP, ...groups])].sort(),
  };
}
