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

  const checks = [...(user ? userChecks(user, context.user) : []), ...clusterChecks(cluster, context.cluster)];
  const problems = checks.flatMap(([applies, messages]) => (applies ? messages : []));
  if (problems.length > 0) throw invalidConfigError(problems);
  return { context, cluster, user };
}

/** A condition, and the problems to report if it holds. */
type KubeconfigCheck = readonly [applies: boolean, messages: string | readonly string[]];

const INTERACTIVE_MODES = ["Never", "IfAvailable", "Always"];
const PROXY_SCHEMES = ["http", "https", "socks5"];

const countSet = (...fields: ArrayLike<unknown>[]): number => fields.filter(({ length }) => length > 0).length;

function userChecks(user: KubeconfigUser, name: string): KubeconfigCheck[] {
  const certificates = countSet(user["client-certificate"], user["client-certificate-data"]);
  const keys = countSet(user["client-key"], user["client-key-data"]);
  const hasCertificate = certificates > 0;
  return [
    [
      certificates > 1,
      `client-cert-data and client-cert are both specified for ${name}. client-cert-data will override.`,
    ],
    [
      hasCertificate && keys > 1,
      `client-key-data and client-key are both specified for ${name}; client-key-data will override`,
    ],
    [
      hasCertificate && keys === 0,
      `client-key-data or client-key must be specified for ${name} to use the clientCert authentication method.`,
    ],
    [hasCertificate, validateReadable("client-cert", user["client-certificate"], name)],
    [hasCertificate, validateReadable("client-key", user["client-key"], name)],
    [
      Boolean(user.exec && user["auth-provider"]),
      `authProvider cannot be provided in combination with an exec plugin for ${name}`,
    ],
    ...(user.exec ? execChecks(user.exec, name) : []),
    [
      countSet(user.token, user.username || user.password) > 1,
      `more than one authentication method found for ${name}; found [token basicAuth], only one is allowed`,
    ],
    [
      !user.as && countSet(user["as-uid"], user["as-groups"], Object.keys(user["as-user-extra"])) > 0,
      `requesting uid, groups or user-extra for ${name} without impersonating a user`,
    ],
  ];
}

function execChecks(exec: ExecConfig, name: string): KubeconfigCheck[] {
  const mode = effectiveInteractiveMode(exec);
  const needs = (field: string, value: string): KubeconfigCheck => [
    !value,
    `${field} must be specified for ${name} to use exec authentication plugin`,
  ];
  return [
    needs("command", exec.command),
    needs("apiVersion", exec.apiVersion),
    ...exec.env.map((variable) => needs("env variable name", variable.name)),
    needs("interactiveMode", mode),
    [mode !== "" && !INTERACTIVE_MODES.includes(mode), `invalid interactiveMode for ${name}: "${mode}"`],
  ];
}

function clusterChecks(cluster: KubeconfigCluster, name: string): KubeconfigCheck[] {
  const { server, "proxy-url": proxy, "certificate-authority": authorityFile } = cluster;
  const scheme = URL.canParse(proxy) ? new URL(proxy).protocol.slice(0, -1) : "";
  const proxyProblem = scheme
    ? `unsupported scheme "${scheme}", must be http, https, or socks5`
    : `could not parse: ${proxy}`;
  return [
    [!server, `no server found for cluster "${name}"`],
    [
      proxy !== "" && !PROXY_SCHEMES.includes(scheme),
      `invalid 'proxy-url' "${proxy}" for cluster "${name}": ${proxyProblem}`,
    ],
    [
      countSet(authorityFile, cluster["certificate-authority-data"]) > 1,
      `certificate-authority-data and certificate-authority are both specified for ${name}. certificate-authority-data will override.`,
    ],
    [authorityFile !== "", validateReadable("certificate-authority", authorityFile, name)],
  ];
}

const invalidConfigError = (problems: readonly string[]): KubeconfigError =>
  new KubeconfigError(`invalid configuration: ${problems.length === 1 ? problems[0] : `[${problems.join(", ")}]`}`);

/**
 * Returns `interactiveMode`, with a default for older API versions that lack the field. Source: tools/clientcmd/api/v1
 * SetDefaults_ExecConfig.
 */
export const effectiveInteractiveMode = ({ interactiveMode, apiVersion }: ExecConfig): string =>
  interactiveMode || (/^client\.authentication\.k8s\.io\/v1(alpha|beta)1$/.test(apiVersion) ? "IfAvailable" : "");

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
