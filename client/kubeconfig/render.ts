import { clusterNameOf, hasKindMarker, isKindContextName, kindContextName } from "../../host/named-clusters.js";

/** A cluster's URL and its administrator's credentials. */
export interface AdminConnection {
  /** The server URL, such as `https://127.0.0.1:6443`. */
  readonly server: string;
  /** The certificate authority in PEM. */
  readonly ca: string;
  readonly token: string;
  /** If set, kubeconfigs contain this client certificate instead of the token. */
  readonly certificate?: Pick<UserCertificate, "cert" | "key">;
}

/**
 * Identifies the cluster that wrote a set of kubeconfig entries. It is stored as an extension of the context, which
 * kubectl preserves.
 */
export interface KubeconfigOwner {
  /** The state folder of the cluster. */
  readonly state?: string;
  /** The PID of an in-memory cluster. */
  readonly pid?: number;
}

/** The extension that mockube adds to its context. */
export interface OwnerExtension extends KubeconfigOwner {
  /** The context that was current before mockube's. */
  readonly previousContext?: string;
}

/** The name of mockube's kubeconfig extension. It is also the default name of the cluster and context entries. */
export const MOCKUBE_ENTRY_NAME = "mockube";
/**
 * Returns the first choice of name for a cluster's kubeconfig entries: `mockube`, `mockube-NAME` for a named cluster,
 * or `kind-NAME` for one that mockube's `kind` command has created.
 */
export function preferredContextName(state?: string): string {
  const name = clusterNameOf(state);
  if (state === undefined || name === undefined) return MOCKUBE_ENTRY_NAME;
  return hasKindMarker(state) ? kindContextName(name) : `${MOCKUBE_ENTRY_NAME}-${name}`;
}
export const adminUserName = (name: string): string => (isKindContextName(name) ? name : `${name}-admin`);

const base64 = (text: string): string => Buffer.from(text).toString("base64");
export const clusterFields = ({ server, ca }: AdminConnection) => ({
  server,
  "certificate-authority-data": base64(ca),
});

export const adminFields = ({ token, certificate }: AdminConnection): Record<string, string> =>
  certificate ? userFields(certificate) : { token };

/** Returns a kubeconfig with one cluster, one user, and one context, which is the current one. */
export function renderKubeconfig(
  connection: AdminConnection & { readonly namespace?: string },
  extension?: OwnerExtension,
): string {
  const { server, "certificate-authority-data": ca } = clusterFields(connection);
  const name = preferredContextName(extension?.state);
  const credentials = Object.entries(adminFields(connection)).map(([field, value]) => `    ${field}: ${value}`);
  const namespace = connection.namespace ? `    namespace: ${connection.namespace}\n` : "";
  return `apiVersion: v1
kind: Config
clusters:
- name: ${name}
  cluster:
    server: ${server}
    certificate-authority-data: ${ca}
users:
- name: ${adminUserName(name)}
  user:
${credentials.join("\n")}
contexts:
- name: ${name}
  context:
    cluster: ${name}
    user: ${adminUserName(name)}
${namespace}${extension ? renderExtension(extension) : ""}current-context: ${name}
preferences: {}
`;
}

/** Marks the context of a test process. Unlike a comment, an extension survives `kubectl config set-context`. */
const TEST_PROCESS_EXTENSION = "mockube-test-process";

/** Returns the kubeconfig for the one address of a test process. */
export const renderTestProcessKubeconfig = (connection: Parameters<typeof renderKubeconfig>[0]): string =>
  renderKubeconfig(connection).replace(
    /^current-context:/m,
    `    extensions:\n    - name: ${TEST_PROCESS_EXTENSION}\n      extension: {}\n$&`,
  );

/** Whether `renderTestProcessKubeconfig` has made this kubeconfig, and nobody has selected another context since. */
export const selectsTestProcess = (kubeconfig: string): boolean =>
  kubeconfig.includes(`name: ${TEST_PROCESS_EXTENSION}`) && /^current-context: "?mockube"?\s*$/m.test(kubeconfig);

function renderExtension(extension: OwnerExtension): string {
  const fields = Object.entries(extension)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `        ${key}: ${JSON.stringify(value)}\n`);
  return `    extensions:\n    - name: ${MOCKUBE_ENTRY_NAME}\n      extension:\n${fields.join("")}`;
}

/** The server URL and CA of a cluster. */
interface ClusterAddress {
  readonly server: string;
  /** The certificate authority in PEM; absent if the certificate is not checked. */
  readonly ca?: string;
}

/** A certificate and its key, in PEM. */
export interface UserCertificate {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
}

export const userFields = ({ cert, key }: Pick<UserCertificate, "cert" | "key">) => ({
  "client-certificate-data": base64(cert),
  "client-key-data": base64(key),
});
/** Returns the name of a context, as kubeadm builds it. */
export const contextName = (user: string, cluster: string): string => `${user}@${cluster}`;

/** Returns a kubeconfig for one user. */
export function renderUserKubeconfig(
  { server, ca }: ClusterAddress,
  user: UserCertificate,
  namespace?: string,
): string {
  const { "client-certificate-data": cert, "client-key-data": key } = userFields(user);
  const name = JSON.stringify(user.name);
  const context = JSON.stringify(contextName(user.name, MOCKUBE_ENTRY_NAME));
  return `apiVersion: v1
kind: Config
clusters:
- name: ${MOCKUBE_ENTRY_NAME}
  cluster:
    server: ${server}
    ${ca === undefined ? "insecure-skip-tls-verify: true" : `certificate-authority-data: ${base64(ca)}`}
users:
- name: ${name}
  user:
    client-certificate-data: ${cert}
    client-key-data: ${key}
contexts:
- name: ${context}
  context:
    cluster: ${MOCKUBE_ENTRY_NAME}
    user: ${name}
${namespace ? `    namespace: ${JSON.stringify(namespace)}\n` : ""}current-context: ${context}
preferences: {}
`;
}
