/**
 * Runs exec credential plugins, which kubeconfigs for cloud clusters use to obtain credentials. Source: client-go
 * plugin/pkg/client/auth/exec/exec.go.
 */
import { isatty } from "node:tty";
import { spawn } from "cross-spawn";
import { MultilineError } from "../../api/kinds/text.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import { KubeconfigError } from "./error.js";
import type { ExecConfig, KubeconfigCluster } from "./fields.js";
import { effectiveInteractiveMode } from "./select-context.js";

/** The credentials that a command printed. */
export interface ExecCredential {
  readonly token?: string;
  /** The certificate and its key, in PEM. */
  readonly cert?: string;
  readonly key?: string;
}

interface ExpiringExecCredential extends ExecCredential {
  /** The expiry time in milliseconds since the epoch, or Infinity if there is none. */
  readonly expires: number;
}

export interface ExecPlugin {
  /**
   * Returns the current credentials. Runs the plugin on the first call and whenever they have expired. Rejects with a
   * CredentialError.
   */
  getCredential(): Promise<ExecCredential>;
  /** Reports that the server rejected these credentials, so that they are renewed. */
  reportRejected(rejected: ExecCredential): Promise<void>;
}

/** Thrown when a plugin yields no credentials. The request has not been sent. */
class CredentialError extends MultilineError {
  constructor(message: string, hint = "") {
    super([`getting credentials: ${message}`, ...(hint ? ["", ...hint.split("\n")] : [])]);
  }
}

const VERSIONS = ["client.authentication.k8s.io/v1beta1", "client.authentication.k8s.io/v1"];
/** If the kubeconfig's cluster has an extension with this name, its contents are passed to the plugin. */
const EXTENSION = "client.authentication.k8s.io/exec";

const NOT_INSTALLED_HINT = `It looks like you are trying to use a client-go credential plugin that is not installed.

To learn more about this feature, consult the documentation available at:
      https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins`;

/** Creates an exec plugin, which does not run until credentials are needed. Throws KubeconfigError. */
export function createExecPlugin(
  config: ExecConfig,
  cluster: KubeconfigCluster,
  ca: Buffer | undefined,
  now: () => number = Date.now,
): ExecPlugin {
  if (!VERSIONS.includes(config.apiVersion))
    throw new KubeconfigError(`exec plugin: invalid apiVersion "${config.apiVersion}"`);

  const fetchCredential = async (): Promise<ExpiringExecCredential> => {
    const interactive = isInteractive(effectiveInteractiveMode(config));
    const spec = { ...(config.provideClusterInfo && { cluster: toExecCluster(cluster, ca) }), interactive };
    const execInfo = JSON.stringify({ kind: "ExecCredential", apiVersion: config.apiVersion, spec });
    return parseExecCredential(await runPlugin(config, execInfo, interactive), config.apiVersion);
  };

  let latestRun: Promise<ExpiringExecCredential> | undefined;
  const renew = (): Promise<ExpiringExecCredential> => {
    const pending = fetchCredential();
    latestRun = pending;
    // After an error, the next call runs the command again.
    pending.catch(() => {
      if (latestRun === pending) latestRun = undefined;
    });
    return pending;
  };
  const getCredential = async (): Promise<ExecCredential> => {
    const pending = latestRun;
    const cached = await pending;
    if (cached && cached.expires >= now()) return cached;
    // If another caller started a new run while this one waited, use that run instead of starting a second.
    return latestRun === pending ? renew() : getCredential();
  };
  return {
    getCredential,
    async reportRejected(rejected) {
      // Each run yields a new object. If the latest one is not the rejected one, it has already been renewed.
      if (rejected === (await latestRun)) await renew();
    },
  };
}

function isInteractive(mode: string): boolean {
  const isTerminal = isatty(0);
  if (mode === "Always" && !isTerminal)
    throw new CredentialError("exec plugin cannot support interactive mode: standard input is not a terminal");
  return mode !== "Never" && isTerminal;
}

/** Builds the cluster information that is passed to a plugin. Source: client-go rest/exec.go ConfigToExecCluster. */
const toExecCluster = (cluster: KubeconfigCluster, ca: Buffer | undefined) => ({
  server: cluster.server,
  ...(cluster["tls-server-name"] && { "tls-server-name": cluster["tls-server-name"] }),
  ...(cluster["insecure-skip-tls-verify"] && { "insecure-skip-tls-verify": true }),
  ...(ca && { "certificate-authority-data": ca.toString("base64") }),
  ...(cluster["proxy-url"] && { "proxy-url": cluster["proxy-url"] }),
  ...(cluster["disable-compression"] && { "disable-compression": true }),
  config: cluster.extensions.find(({ name }) => name === EXTENSION)?.extension ?? null,
});

function runPlugin(
  { command, args, env, installHint }: ExecConfig,
  execInfo: string,
  interactive: boolean,
): Promise<string> {
  const extraEnv = Object.fromEntries(env.map(({ name, value }) => [name, value]));
  return new Promise((resolve, reject) => {
    const fail = (reason: string, hint?: string): void => reject(new CredentialError(`exec: ${reason}`, hint));
    const child = spawn(command, args, {
      env: { ...process.env, ...extraEnv, KUBERNETES_EXEC_INFO: execInfo },
      stdio: [interactive ? "inherit" : "ignore", "pipe", "inherit"],
    });
    let text = "";
    child.stdout?.setEncoding("utf8").on("data", (part: string) => {
      text += part;
    });

    child.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      const hint = installHint ? `${NOT_INSTALLED_HINT}\n\n${installHint}` : NOT_INSTALLED_HINT;
      if (code === "ENOENT") fail(`executable ${command} not found`, hint);
      else fail(message);
    });
    child.on("close", (code) => {
      if (code === 0) resolve(text);
      else fail(`executable ${command} failed with exit code ${code ?? -1}`);
    });
  });
}

async function parseExecCredential(output: string, expectedVersion: string): Promise<ExpiringExecCredential> {
  const { value } = await yamlToJson(output).catch((error: Error) => {
    throw new CredentialError(`decoding stdout: ${error.message}`);
  });
  const { apiVersion, kind, status } = (typeof value === "object" && value !== null ? value : {}) as Readonly<
    Record<string, unknown>
  >;
  if (apiVersion !== expectedVersion || kind !== "ExecCredential")
    throw new CredentialError(
      `exec plugin is configured to use API version ${expectedVersion}, plugin returned version ${String(apiVersion ?? "none")}`,
    );
  if (typeof status !== "object" || status === null)
    throw new CredentialError("exec plugin didn't return a status field");

  const {
    token,
    clientCertificateData: cert,
    clientKeyData: key,
    expirationTimestamp,
  } = status as Readonly<Record<string, string | undefined>>;
  if (!token && !cert && !key) throw new CredentialError("exec plugin didn't return a token or cert/key pair");
  if ((cert && !key) || (key && !cert))
    throw new CredentialError("exec plugin returned only certificate or key, not both");
  const expires = expirationTimestamp ? Date.parse(expirationTimestamp) : Number.POSITIVE_INFINITY;
  if (Number.isNaN(expires))
    throw new CredentialError(`decoding stdout: expirationTimestamp is not a valid time: ${expirationTimestamp}`);
  return { token, cert, key, expires };
}
