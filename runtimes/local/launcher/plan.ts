/** Computes the command line and environment of the process that `mockube run` starts in place of a container. */

import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { pointToKubeconfig } from "../../../client/kubeconfig/variables.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../../../dns/domain.js";
import { readResolvConf } from "../../common/resolv-conf.js";
import { HOST_VARIABLES } from "../mapping.js";
import type { RunContainer } from "../messages.js";

/**
 * Returns the container's arguments without its program, which the user's command replaces. If there is no `command`,
 * an absolute path at the start of `args` is taken to be the program, as passed to a wrapper entry point.
 */
export function argumentsOf({ command, args }: Pick<RunContainer, "command" | "args">): readonly string[] {
  if (command.length > 0) return [...command.slice(1), ...args];
  const startsWithProgram = args[0]?.startsWith("/");
  return startsWithProgram ? args.slice(1) : [...args];
}

/** Matches an absolute path at the start of a text, or after `=`, a comma or white space. */
const ABSOLUTE_PATH = /(?<=^|[=,\s])\/[^=,:\s]*/g;
/**
 * Like `ABSOLUTE_PATH`, but also matches next to a shell's operators and in double quotes. Single quotes are left out,
 * because they often hold a pattern of sed or awk.
 */
const PATH_IN_SCRIPT = /(?<=(?:^|[=,\s;&|<>(])"?)\/[^=,:\s;&|<>()"]*/g;

/**
 * Puts `root` before each path in the text that is in one of the mounts: `--cert-dir=/certs` becomes
 * `--cert-dir=ROOT/certs`.
 */
export function prefixMountPaths(
  text: string,
  root: string,
  mounts: readonly string[],
  { mayBeScript = false } = {},
): string {
  const prefix = (file: string): string =>
    mounts.some((mount) => isWithin(file, mount)) ? path.join(root, file) : file;
  return text.replace(mayBeScript ? PATH_IN_SCRIPT : ABSOLUTE_PATH, prefix);
}

export interface ProcessEnvOptions {
  /** The folder below which each volume appears at its mount path. */
  readonly root: string;
  /** The paths of the volumes that are only available below `root`. */
  readonly unmounted: readonly string[];
  readonly kubeconfig: string;
  /**
   * The API server's URL. It is set if the process is not on the pod network, and so cannot reach the `kubernetes`
   * Service.
   */
  readonly server?: URL | undefined;
}

/** If the host uses an HTTP proxy, returns the variables that exempt the cluster's addresses from it. */
function noProxyEnv(hostEnv: NodeJS.ProcessEnv, container: RunContainer): NodeJS.ProcessEnv {
  const hasProxy = ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"].some((name) => hostEnv[name]);
  if (!hasProxy) return {};
  // The kubelet's search list starts with `<namespace>.svc.<domain>`, unless the pod does not use the cluster's DNS.
  const [firstSearchDomain = ""] = readResolvConf(container.mounts).searchDomains;
  const clusterDomain = /^[^.]+\.svc\.(.+)/.exec(firstSearchDomain)?.[1] ?? DEFAULT_CLUSTER_DOMAIN;
  const noProxy = [
    hostEnv.NO_PROXY ?? hostEnv.no_proxy,
    ".svc",
    `.${clusterDomain}`,
    ".internal",
    container.env.KUBERNETES_SERVICE_HOST,
  ]
    .filter(Boolean)
    .join(",");
  return { NO_PROXY: noProxy, no_proxy: noProxy };
}

/** Merges the container's environment into the environment of the user's shell. */
export function processEnv(
  hostEnv: NodeJS.ProcessEnv,
  container: RunContainer,
  { root, unmounted, kubeconfig, server }: ProcessEnvOptions,
): NodeJS.ProcessEnv {
  const containerEnv = Object.entries(container.env).filter(([name]) => !HOST_VARIABLES.includes(name));
  const isOnPodNetwork = !server;
  // The user's shell may point to a real cluster, and without KUBECONFIG client-go would prefer ~/.kube/config.
  const inherited = { ...hostEnv };
  pointToKubeconfig(inherited, kubeconfig);
  return {
    ...inherited,
    ...(isOnPodNetwork && noProxyEnv(hostEnv, container)),
    HOSTNAME: container.hostname,
    // controller-runtime looks for the certificates of its webhooks below the temporary folder
    ...(unmounted.some((mount) => mount.startsWith("/tmp/")) && { TMPDIR: path.join(root, "tmp") }),
    ...Object.fromEntries(containerEnv.map(([name, value]) => [name, prefixMountPaths(value, root, unmounted)])),
    ...(server && {
      // Remove the brackets around an IPv6 address.
      KUBERNETES_SERVICE_HOST: server.hostname.replace(/^\[|\]$/g, ""),
      KUBERNETES_SERVICE_PORT: server.port || "443",
    }),
    MOCKUBE_ROOT: root,
  };
}

/** Builds a kubeconfig from the ServiceAccount files in `folder`. Without a folder, it has no credentials. */
export const kubeconfigFor = (server: string, namespace: string, folder: string | undefined): object => ({
  apiVersion: "v1",
  kind: "Config",
  "current-context": "pod",
  clusters: [
    { name: "pod", cluster: { server, ...(folder && { "certificate-authority": path.join(folder, "ca.crt") }) } },
  ],
  users: [{ name: "pod", user: folder ? { tokenFile: path.join(folder, "token") } : {} }],
  contexts: [{ name: "pod", context: { cluster: "pod", user: "pod", namespace } }],
});
