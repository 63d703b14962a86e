/** The claims of a service account token, and the user that they name. Source: pkg/serviceaccount/claims.go. */

import type { ApiObject } from "../../../api/kinds/object.js";
import type { Node, Pod, Secret, ServiceAccount } from "../../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../../api/machinery/field.js";
import { rejectCredentials } from "../authenticator.js";
import type { UserInfo } from "../user.js";

interface TokenReference {
  readonly name?: string;
  readonly uid?: string;
}

/** The JWT claims of a bound token. Times are in seconds since the epoch. Keys are sorted, as Go writes them. */
export interface TokenClaims {
  readonly aud: readonly string[];
  readonly exp?: number;
  readonly iat?: number;
  readonly iss?: string;
  readonly jti?: string;
  readonly "kubernetes.io"?: {
    readonly namespace?: string;
    readonly node?: TokenReference;
    readonly pod?: TokenReference;
    readonly secret?: TokenReference;
    readonly serviceaccount?: TokenReference;
    readonly warnafter?: number;
  };
  readonly nbf?: number;
  readonly sub?: string;
}

/** The object that a token is bound to, and for a pod also its node. */
export interface BoundObjects {
  readonly pod?: ApiObject;
  readonly secret?: ApiObject;
  readonly node?: ApiObject;
}

/** Returns a pod's node, or a stub with only the name if the node no longer exists. */
export function getPodNode({ spec }: Pod, find: (name: string) => ApiObject | undefined): ApiObject | undefined {
  const name: string | undefined = spec?.nodeName;
  return name ? (find(name) ?? { metadata: { name } }) : undefined;
}

export interface TokenParameters {
  readonly issuer: string;
  readonly audiences: readonly string[];
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** The token's lifetime. */
  readonly seconds: number;
  /**
   * The token's age in seconds at which the client should have replaced it. Later uses are flagged in the audit log.
   */
  readonly warnAfter?: number;
  /** The token's unique ID, for the `jti` claim. */
  readonly id: string;
}

const toReference = ({ metadata: { name, uid } }: ApiObject): TokenReference => ({ name, ...(uid ? { uid } : {}) });

export function createClaims(
  account: ApiObject,
  { pod, secret, node }: BoundObjects,
  { issuer, audiences, now, seconds, warnAfter, id }: TokenParameters,
): TokenClaims {
  const nowSeconds = Math.floor(now / 1000);
  const { name, namespace } = account.metadata;
  return {
    aud: audiences,
    exp: nowSeconds + seconds,
    iat: nowSeconds,
    iss: issuer,
    jti: id,
    "kubernetes.io": {
      namespace,
      ...(node ? { node: toReference(node) } : {}),
      ...(pod ? { pod: toReference(pod) } : {}),
      ...(secret ? { secret: toReference(secret) } : {}),
      serviceaccount: toReference(account),
      ...(warnAfter ? { warnafter: nowSeconds + warnAfter } : {}),
    },
    nbf: nowSeconds,
    sub: `system:serviceaccount:${namespace}:${name}`,
  };
}

/** The objects that a token can refer to, by resource. */
export interface TokenObjects {
  serviceaccounts: ServiceAccount;
  pods: Pod;
  secrets: Secret;
  nodes: Node;
}

/** Looks up a stored object, and returns undefined if it does not exist. */
export type ObjectFinder = <R extends keyof TokenObjects>(
  resource: R,
  namespace: string,
  name: string,
) => TokenObjects[R] | undefined;

/**
 * The tolerance for clock skew, in seconds. A token also stays valid this long after the deletion timestamp of an
 * object that it is bound to. Source: go-jose jwt.DefaultLeeway.
 */
const LEEWAY_SECONDS = 60;

function checkTime({ exp, iat, nbf }: TokenClaims, now: number): void {
  const nowSeconds = now / 1000;
  if (nbf !== undefined && nowSeconds + LEEWAY_SECONDS < nbf)
    rejectCredentials("service account token is not valid yet");
  if (exp !== undefined && nowSeconds - LEEWAY_SECONDS > exp) rejectCredentials("service account token has expired");
  if (iat !== undefined && nowSeconds + LEEWAY_SECONDS < iat)
    rejectCredentials("service account token is issued in the future");
}

const isDeleted = ({ metadata: { deletionTimestamp } }: ApiObject, now: number): boolean =>
  deletionTimestamp !== undefined && Date.parse(deletionTimestamp) < now - LEEWAY_SECONDS * 1000;

/** Throws unless the object that a token is bound to still exists, and has the UID that the token names. */
function checkBoundObject(kindName: string, ref: TokenReference, object: ApiObject | undefined, now: number): void {
  if (!object) rejectCredentials("service account token has been invalidated");
  const { uid } = object.metadata;
  if (uid !== ref.uid)
    rejectCredentials(
      `${kindName} UID (${uid}) does not match service account ${kindName} ref claim (${ref.uid ?? ""})`,
    );
  if (isDeleted(object, now)) rejectCredentials("service account token has been invalidated");
}

/**
 * Validates the claims of a verified token, and returns its user. Throws InvalidCredentialsError when the token has
 * expired, or when an object that it is bound to does not exist any more. Source: validator.Validate.
 */
export function validateClaims(claims: TokenClaims, find: ObjectFinder, now: number): UserInfo {
  checkTime(claims, now);
  const { namespace = "", serviceaccount = {}, pod, secret, node } = claims["kubernetes.io"] ?? {};

  const name = serviceaccount.name || rejectCredentials("resource name may not be empty");
  const account =
    find("serviceaccounts", namespace, name) ?? rejectCredentials(`serviceaccounts ${quote(name)} not found`);
  if (account.metadata.uid !== serviceaccount.uid)
    rejectCredentials(
      `service account UID (${account.metadata.uid}) does not match claim (${serviceaccount.uid ?? ""})`,
    );
  if (isDeleted(account, now)) rejectCredentials(`service account ${namespace}/${name} has been deleted`);

  if (secret) checkBoundObject("secret", secret, find("secrets", namespace, secret.name ?? ""), now);
  if (pod) checkBoundObject("pod", pod, find("pods", namespace, pod.name ?? ""), now);
  // Check the node only if the token is bound to it. In a pod-bound token, the node is only informational.
  if (node && !pod) checkBoundObject("node", node, find("nodes", "", node.name ?? ""), now);
  return userFromClaims(claims);
}

const EXTRA_KEY_PREFIX = "authentication.kubernetes.io/";

/** Source: apiserver pkg/authentication/serviceaccount ServiceAccountInfo.UserInfo. */
function userFromClaims({
  jti,
  "kubernetes.io": { namespace, serviceaccount, pod, node } = {},
}: TokenClaims): UserInfo {
  const extra: Record<string, readonly string[]> = {};
  const setExtra = (key: string, value: string | undefined): void => {
    if (value) extra[EXTRA_KEY_PREFIX + key] = [value];
  };
  setExtra("credential-id", jti && `JTI=${jti}`);
  if (node?.name) {
    setExtra("node-name", node.name);
    setExtra("node-uid", node.uid);
  }
  if (pod?.name && pod.uid) {
    setExtra("pod-name", pod.name);
    setExtra("pod-uid", pod.uid);
  }
  return { ...serviceAccountUser(namespace, serviceaccount?.name), uid: serviceaccount?.uid, extra };
}

/** Returns the UID of the pod to which the user's token is bound. */
export const boundPodOf = ({ extra }: UserInfo): string | undefined => extra?.[`${EXTRA_KEY_PREFIX}pod-uid`]?.[0];

/** Returns the user name of a service account, and its groups. */
export const serviceAccountUser = (namespace = "", name = ""): Pick<UserInfo, "name" | "groups"> => ({
  name: `system:serviceaccount:${namespace}:${name}`,
  groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`],
});
