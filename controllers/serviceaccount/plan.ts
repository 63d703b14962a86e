import type { ApiObject } from "../../api/kinds/object.js";
import type { ConfigMap, Secret, ServiceAccount } from "../../api/kinds/schema/api/core.v1.js";

export const ROOT_CA_NAME = "kube-root-ca.crt";
const DESCRIPTION_KEY = "kubernetes.io/description";
const DESCRIPTION =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or " +
  "kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/** Builds the kube-root-ca.crt ConfigMap. The caller adds the namespace. */
export const rootCAConfigMap = (caCert: string): ConfigMap => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: ROOT_CA_NAME, annotations: { [DESCRIPTION_KEY]: DESCRIPTION } },
  data: { "ca.crt": caCert },
});

/**
 * Whether the ConfigMap contains only the CA certificate, and has a description. As upstream, the description's text is
 * not checked.
 */
export const rootCAIsCorrect = (map: ConfigMap, caCert: string): boolean => {
  const data: Record<string, string> = map.data ?? {};
  return (
    Object.keys(data).length === 1 &&
    data["ca.crt"] === caCert &&
    (map.metadata.annotations?.[DESCRIPTION_KEY] ?? "") !== ""
  );
};

const NAME_KEY = "kubernetes.io/service-account.name";
const UID_KEY = "kubernetes.io/service-account.uid";

/** Whether this is a ServiceAccount token Secret. */
export const isTokenSecret = ({ type, metadata }: Secret): boolean =>
  type === "kubernetes.io/service-account-token" && Boolean(metadata.annotations?.[NAME_KEY]);

/** The name of the account whose token a Secret holds. */
export const serviceAccountNameOf = ({ metadata }: ApiObject): string => metadata.annotations?.[NAME_KEY] ?? "";

/**
 * Whether a token Secret belongs to this ServiceAccount rather than a deleted account with the same name. Source:
 * serviceaccount.IsServiceAccountToken.
 */
export function belongsTo(secret: Secret, { metadata: { name, uid } }: ApiObject): boolean {
  const annotatedUid = secret.metadata.annotations?.[UID_KEY];
  return serviceAccountNameOf(secret) === name && (!annotatedUid || annotatedUid === uid);
}

const toBase64 = (text = ""): string => Buffer.from(text).toString("base64");

/** Whether a token Secret is missing data or has an outdated CA certificate. */
export const needsUpdate = ({ data }: Secret, caCert: string): boolean =>
  data?.["ca.crt"] !== toBase64(caCert) || !data.namespace || !data.token;

/** Fills in the missing data of a token Secret. Existing values are kept, except for an outdated CA certificate. */
export function withTokenData(
  secret: Secret,
  { metadata: { name = "", uid = "" } }: ApiObject,
  caCert: string,
  token: string,
): Secret {
  const { metadata, data } = secret;
  return {
    ...secret,
    metadata: { ...metadata, annotations: { ...metadata.annotations, [NAME_KEY]: name, [UID_KEY]: uid } },
    data: {
      ...data,
      "ca.crt": toBase64(caCert),
      namespace: data?.namespace || toBase64(metadata.namespace),
      token: data?.token || toBase64(token),
    },
  };
}

/**
 * Returns a copy of the ServiceAccount without its reference to the named Secret, or undefined if it has no such
 * reference.
 */
export function withoutSecret(account: ServiceAccount, name: string | undefined): ServiceAccount | undefined {
  const secrets = account.secrets ?? [];
  const remaining = secrets.filter((secret) => secret.name !== name);
  return remaining.length < secrets.length ? { ...account, secrets: remaining } : undefined;
}
