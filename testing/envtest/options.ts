import { readFileSync } from "node:fs";
import path from "node:path";
import { DEFAULT_RELEASE } from "../../api/kinds/releases/index.js";
import { parseCIDRSloppy } from "../../api/machinery/ip.js";
import type { AuditFlags } from "../../cluster/audit/flags.js";
import type { ClusterOptions } from "../../cluster/index.js";
import { loadAdmissionSettings } from "../../cluster/options/admission-config.js";
import { AUTHORIZATION_MODES, type AuthorizationMode } from "../../cluster/options/index.js";
import { readTokenFile } from "../../server/auth/token-file.js";
import { validatePluginFlags } from "../../server/pipeline/admission/plugin-flags.js";
import {
  type EnvtestFlags,
  getAuthorizationModes,
  getFlagDefaults,
  getFlagList,
  getFlagValue,
  isTrue,
} from "./arguments.js";

/**
 * Converts the supported kube-apiserver flags to cluster options. Relative paths are resolved against `cwd`. Throws
 * with kube-apiserver's error messages.
 */
export async function toClusterOptions(
  flags: EnvtestFlags,
  cwd: string,
  warn: (line: string) => void,
  release = DEFAULT_RELEASE,
): Promise<ClusterOptions> {
  const pathFlag = (name: string): string | undefined => {
    const value = getFlagValue(flags, name);
    return value ? path.resolve(cwd, value) : undefined;
  };
  const admission = {
    enable: getFlagList(flags, "enable-admission-plugins"),
    disable: getFlagList(flags, "disable-admission-plugins"),
  };
  const tokenFile = pathFlag("token-auth-file");
  const defaults = getFlagDefaults(release.version);
  const port = Number(getFlagValue(flags, "secure-port") ?? defaults["secure-port"]);
  const modes = getAuthorizationModes(flags);
  throwAggregate([
    ...validatePort(port),
    ...validateAuthorizationModes(modes),
    ...validatePluginFlags(admission, release),
  ]);

  return {
    host: getFlagValue(flags, "bind-address") ?? "127.0.0.1",
    port,
    certificate: loadCertificate(pathFlag("tls-cert-file"), pathFlag("tls-private-key-file"), pathFlag("cert-dir")),
    serviceClusterIPRange: chooseServiceRange(
      (getFlagValue(flags, "service-cluster-ip-range") || "10.0.0.0/24").split(","),
    ),
    authorization: chooseAuthorizationMode(modes),
    anonymousAuth: isTrue(getFlagValue(flags, "anonymous-auth") ?? "true"),
    tokens: tokenFile ? readTokenFile(readFileSync(tokenFile), tokenFile) : undefined,
    admission: await loadAdmissionSettings(pathFlag("admission-control-config-file"), warn, admission),
    clientCaFile: pathFlag("client-ca-file"),
    serviceAccountIssuer: flags.get("service-account-issuer"),
    serviceAccountKeyFile: flags.get("service-account-key-file")?.map((name) => path.resolve(cwd, name)),
    serviceAccountSigningKeyFile: pathFlag("service-account-signing-key-file"),
    serviceAccountJwksUri: getFlagValue(flags, "service-account-jwks-uri") || undefined,
    apiAudiences: getFlagList(flags, "api-audiences"),
    flags: Object.fromEntries([...flags].map(([name, values]) => [name, formatFlagValue(defaults[name], values)])),
  };
}

/** Formats a flag that may have been repeated. A list flag keeps all its values. For other flags, the last one wins. */
function formatFlagValue(defaultValue: string, values: readonly string[]): string {
  const isListFlag = defaultValue.startsWith("[");
  return isListFlag ? `[${values.join(",")}]` : (values.at(-1) ?? "");
}

/** Extracts the audit log flags. As in kube-apiserver, there is no audit log without a policy. */
export function toAuditFlags(flags: EnvtestFlags, cwd: string, version?: string): AuditFlags | undefined {
  const log = getFlagValue(flags, "audit-log-path");
  const policy = getFlagValue(flags, "audit-policy-file");
  if (!log || !policy) return undefined;
  const value = (name: string): string => getFlagValue(flags, name) ?? getFlagDefaults(version)[name];
  return {
    auditLogPath: log === "-" ? log : path.resolve(cwd, log),
    auditPolicyFile: path.resolve(cwd, policy),
    auditLogFormat: value("audit-log-format") as AuditFlags["auditLogFormat"],
    auditLogMode: value("audit-log-mode") === "batch" ? "batch" : "blocking",
    auditLogMaxsize: Number(value("audit-log-maxsize")),
    auditLogMaxbackup: Number(value("audit-log-maxbackup")),
    auditLogMaxage: Number(value("audit-log-maxage")),
  };
}

/** Throws several errors as one. Source: apimachinery util/errors aggregate. */
function throwAggregate(errors: readonly string[]): void {
  if (errors.length > 0) throw new Error(errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`);
}

function validatePort(port: number): string[] {
  if (port >= 1 && port <= 65535) return [];
  return [`--secure-port ${port} must be between 1 and 65535, inclusive. It cannot be turned off with 0`];
}

/** All of kube-apiserver's authorization modes, including those that mockube does not support. */
const MODES = ["AlwaysAllow", "AlwaysDeny", "ABAC", "Webhook", "RBAC", "Node"];

const validateAuthorizationModes = (modes: readonly string[]): string[] =>
  modes
    .filter((mode) => !MODES.includes(mode))
    .map((mode) => `authorization-mode ${JSON.stringify(mode)} is not a valid mode`);

/**
 * Reduces a list of authorization modes to one. AlwaysAllow overrides the others, because any mode can allow a request.
 * Node is ignored, because it applies only to kubelets' requests.
 */
function chooseAuthorizationMode(modes: readonly string[]): AuthorizationMode {
  const unsupported = modes.find((mode) => mode !== "Node" && !AUTHORIZATION_MODES.includes(mode as AuthorizationMode));
  if (unsupported)
    throw new Error(`mockube does not support authorization-mode ${unsupported}: use RBAC or AlwaysAllow`);
  return modes.includes("AlwaysAllow") ? "AlwaysAllow" : "RBAC";
}

/** Picks the IPv4 range, because mockube's Services support only IPv4. */
function chooseServiceRange(cidrs: readonly string[]): string {
  const parsed = cidrs.map(parseCIDRSloppy);
  const invalidIndex = parsed.indexOf(undefined);
  if (invalidIndex >= 0) throw new Error(`service-cluster-ip-range[${invalidIndex}] is not a valid cidr`);
  const range = cidrs.find((_, index) => parsed[index]?.addressBits === 32);
  if (!range) throw new Error("mockube does not support service-cluster-ip-range without an IPv4 network");
  return range;
}

/**
 * Loads the serving certificate from the given files, or else from `--cert-dir`. Source: apiserver
 * pkg/server/options/serving.go MaybeDefaultWithSelfSignedCerts.
 */
function loadCertificate(cert?: string, key?: string, dir?: string): ClusterOptions["certificate"] {
  if (cert && key) return { cert: readFileSync(cert, "utf8"), key: readFileSync(key, "utf8") };
  if (!dir) return undefined;
  try {
    return {
      cert: readFileSync(path.join(dir, "apiserver.crt"), "utf8"),
      key: readFileSync(path.join(dir, "apiserver.key"), "utf8"),
    };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
