/** The environment of a child process that uses a cluster. */
import { pointToKubeconfig } from "../../client/kubeconfig/variables.js";

const PROXY_VARIABLES = ["HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()]);

/** Exempts the cluster's address from a proxy. Go's clients never proxy it, but those of Python and Java do. */
export function bypassProxy(env: NodeJS.ProcessEnv): void {
  if (!PROXY_VARIABLES.some((name) => env[name])) return;
  // Programs differ in which spelling they prefer, and fall back to the other.
  const lists = { NO_PROXY: env.NO_PROXY || env.no_proxy, no_proxy: env.no_proxy || env.NO_PROXY };
  for (const [name, list = ""] of Object.entries(lists)) {
    const isExempt = list === "*" || list.split(/[\s,]+/).includes("127.0.0.1");
    env[name] = isExempt ? list : [list, "127.0.0.1"].filter(Boolean).join(",");
  }
}

/** Returns the environment for a child process that uses this cluster. */
export function childProcessEnv(
  { url, token, dnsPort }: { url: string; token: string; dnsPort?: number },
  kubeconfig: string,
): NodeJS.ProcessEnv {
  const env = { ...process.env, MOCKUBE_URL: url, MOCKUBE_TOKEN: token, MOCKUBE_DNS: `127.0.0.1:${dnsPort}` };
  pointToKubeconfig(env, kubeconfig);
  bypassProxy(env);
  return env;
}
