/**
 * Finds the cluster and the user of a context, and checks whether they can be used. Sources: client-go tools/clientcmd
 * client_config.go, validation.go.
 */
import { accessSync, constants } from "node:fs";
import { KubeconfigError } from "./error.js";
import type { ExecConfig, KubeconfigCluster, KubeconfigContext, KubeconfigUser } from "./fields.js";
import type { MergedKubeconfig } from "./load.js";

export interface KubeconfigSelection {
  readonly context: KubeconfigContext;
  readonly cluster: KubeconfigCluster;
  /** Undefined if the kubeconfig lacks the user that the context names. */
  readonly user: KubeconfigUser | undefined;
}

/** Returns the chosen context, or the current one by default. Throws KubeconfigError. */
export function selectContext(
  { contexts, clusters, users, currentContext }: MergedKubeconfig,
  requestedName?: string,
): KubeconfigSelection {
  const name = requestedName || currentContext;
  if (!name && contexts.size + clusters.size + users.size === 0)
    throw invalidConfigError(["no configuration has been provided"]);
  if (!name) throw new KubeconfigError("no current context; choose one with `kubectl config use-context`");

  const context = contexts.get(name);
  if (!context)
    throw requestedName
      ? new KubeconfigError(`context "${name}" does not exist`)
      : invalidConfigError([`context was not found for specified context: ${name}`]);
  const cluster = clusters.get(context.cluster);
  if (!cluster) throw invalidConfigError([`cluster "${context.cluster}" was not found for context "${name}"`]);
  const user = users.get(context.user);

  const problems = [
    ...(user ? validateAuthInfo(context.user, user) : []),
    ...validateClusterInfo(context.cluster, cluster),
  ];
  if (problems.length > 0) throw invalidConfigError(problems);
  return { context, cluster, user };
}

const invalidConfigError = (problems: readonly string[]): KubeconfigError =>
  new KubeconfigError(`invalid configuration: ${problems.length === 1 ? problems[0] : `[${problems.join(", ")}]`}`);

const PROXY_SCHEMES = ["http:", "https:", "socks5:"];

function validateClusterInfo(name: string, cluster: KubeconfigCluster): string[] {
  const { server, "proxy-url": proxy, "certificate-authority": file, "certificate-authority-data": data } = cluster;
  const problems: string[] = [];
  if (!server) problems.push(`no server found for cluster "${name}"`);
  if (proxy) {
    for (const error of validateProxyUrl(proxy))
      problems.push(`invalid 'proxy-url' "${proxy}" for cluster "${name}": ${error}`);
  }
  // Setting both is an error, as in client-go, even though its message says that one overrides the other.
  if (file && data.length > 0)
    problems.push(
      `certificate-authority-data and certificate-authority are both specified for ${name}. certificate-authority-data will override.`,
    );
  return [...problems, ...validateReadable("certificate-authority", file, name)];
}

function validateProxyUrl(url: string): string[] {
  if (!URL.canParse(url)) return [`could not parse: ${url}`];
  const { protocol } = new URL(url);
  return PROXY_SCHEMES.includes(protocol)
    ? []
    : [`unsupported scheme "${protocol.slice(0, -1)}", must be http, https, or socks5`];
}

function validateClientCertificate(name: string, user: KubeconfigUser): string[] {
  const {
    "client-certificate": cert,
    "client-certificate-data": certData,
    "client-key": key,
    "client-key-data": keyData,
  } = user;
  if (!cert && certData.length === 0) return [];

  const problems: string[] = [];
  if (cert && certData.length > 0)
    problems.push(`client-cert-data and client-cert are both specified for ${name}. client-cert-data will override.`);
  if (key && keyData.length > 0)
    problems.push(`client-key-data and client-key are both specified for ${name}; client-key-data will override`);
  if (!key && keyData.length === 0)
    problems.push(
      `client-key-data or client-key must be specified for ${name} to use the clientCert authentication method.`,
    );
  return [...problems, ...validateReadable("client-cert", cert, name), ...validateReadable("client-key", key, name)];
}

function validateAuthInfo(name: string, user: KubeconfigUser): string[] {
  const execProblems = user.exec ? validateExecConfig(name, user.exec, user["auth-provider"] !== undefined) : [];
  const problems = [...validateClientCertificate(name, user), ...execProblems];

  const authMethods = [...(user.token ? ["token"] : []), ...(user.username || user.password ? ["basicAuth"] : [])];
  if (authMethods.length > 1)
    problems.push(
      `more than one authentication method found for ${name}; found [${authMethods.join(" ")}], only one is allowed`,
    );

  const hasImpersonationFields =
    user["as-uid"] !== "" || user["as-groups"].length > 0 || Object.keys(user["as-user-extra"]).length > 0;
  if (hasImpersonationFields && !user.as)
    problems.push(`requesting uid, groups or user-extra for ${name} without impersonating a user`);
  return problems;
}

const INTERACTIVE_MODES = ["Never", "IfAvailable", "Always"];

/**
 * Returns `interactiveMode`, with a default for older API versions that lack the field. Source: tools/clientcmd/api/v1
 * SetDefaults_ExecConfig.
 */
export const effectiveInteractiveMode = ({ interactiveMode, apiVersion }: ExecConfig): string =>
  interactiveMode || (/^client\.authentication\.k8s\.io\/v1(alpha|beta)1$/.test(apiVersion) ? "IfAvailable" : "");

function validateExecConfig(name: string, exec: ExecConfig, hasProvider: boolean): string[] {
  const mode = effectiveInteractiveMode(exec);
  const missingFieldMessage = (what: string): string =>
    `${what} must be specified for ${name} to use exec authentication plugin`;
  return [
    ...(hasProvider ? [`authProvider cannot be provided in combination with an exec plugin for ${name}`] : []),
    ...(exec.command ? [] : [missingFieldMessage("command")]),
    ...(exec.apiVersion ? [] : [missingFieldMessage("apiVersion")]),
    ...exec.env.flatMap((variable) => (variable.name ? [] : [missingFieldMessage("env variable name")])),
    ...(mode ? [] : [missingFieldMessage("interactiveMode")]),
    ...(mode && !INTERACTIVE_MODES.includes(mode) ? [`invalid interactiveMode for ${name}: "${mode}"`] : []),
  ];
}

/** Words a file system error as Go does. */
function describeOpenError({ code, message }: NodeJS.ErrnoException): string {
  if (code === "ENOENT") return "no such file or directory";
  return code === "EACCES" ? "permission denied" : message;
}

function validateReadable(description: string, file: string, name: string): string[] {
  if (!file) return [];
  try {
    accessSync(file, constants.R_OK);
    return [];
  } catch (error) {
    const reason = describeOpenError(error as NodeJS.ErrnoException);
    return [`unable to read ${description} ${file} for ${name} due to open ${file}: ${reason}`];
  }
}
