/** The operations that scenarios use, for a library cluster and for one that is known only by its URL. */
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import type { ClusterMethods, ThreadCluster } from "../../../cluster/index.js";
import { exec } from "../../support/exec.js";
import { type Json, keepAliveAgent } from "../../support/http.js";

export type Credentials = { readonly token: string } | { readonly cert: string; readonly key: string };

export interface Target {
  readonly dnsPort: number | undefined;
  apply(manifests: string | object): Promise<unknown>;
  wait(object: string, condition: string): Promise<unknown>;
  logs(pod: string, container?: string): Promise<string>;
  /** Runs a script in the pod's default container. */
  run(pod: string, script: string): Promise<{ readonly code: number; readonly text: string }>;
  user(name: string): Promise<Credentials>;
  /** An HTTPS request, as the administrator unless `as` is given. */
  request(
    method: string,
    path: string,
    options?: { readonly body?: string | object; readonly as?: Credentials },
  ): Promise<Response>;
}

interface Response {
  readonly code: number;
  /** Parsed if it is JSON. */
  readonly body: Json;
}

interface Endpoint {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
}

export const CORE = "/api/v1/namespaces/default";

/** The connections of the agent close when their server stops. */
function requester({ url, ca, token }: Endpoint): Target["request"] {
  const agent = keepAliveAgent(ca);
  return (method, path, { body, as = { token } } = {}) =>
    new Promise((resolve, reject) => {
      const headers = {
        "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
        ...("token" in as && { authorization: `Bearer ${as.token}` }),
      };
      const tls = "cert" in as ? { ca, ...as, agent: false } : { agent };
      const sent = request(url + path, { method, headers, ...tls }, (response) => {
        const isJson = response.headers["content-type"]?.includes("json");
        text(response).then(
          (all) => resolve({ code: response.statusCode ?? 0, body: isJson ? JSON.parse(all) : all }),
          reject,
        );
      });
      sent.on("error", reject).end(typeof body === "object" ? JSON.stringify(body) : body);
    });
}

/** Sends a request that must succeed, and returns the response body. */
export async function must(
  target: Pick<Target, "request">,
  method: string,
  path: string,
  body?: string | object,
): Promise<Json> {
  const response = await target.request(method, path, { body });
  expect(response.code, `${method} ${path}: ${JSON.stringify(response.body)}`).toBeLessThan(300);
  return response.body;
}

/** Runs a script that must succeed, and returns its output. */
export async function sh(target: Target, pod: string, script: string): Promise<string> {
  const { code, text } = await target.run(pod, `set -e; ${script}`);
  expect(code, `${script}: ${text}`).toBe(0);
  return text;
}

export const libraryTarget = (
  cluster: ClusterMethods & Endpoint & Pick<ThreadCluster, "dnsPort" | "user">,
): Target => ({
  get dnsPort() {
    return cluster.dnsPort;
  },
  apply: (manifests) => cluster.apply(manifests),
  wait: (object, condition) => cluster.wait(object, condition as "ready", { timeoutMs: 20_000 }),
  logs: (pod, container) => cluster.logs(`pod/${pod}`, { container }),
  async run(pod, script) {
    const { code, stdout, stderr } = await cluster.exec(`pod/${pod}`, ["sh", "-c", script]);
    return { code, text: stdout + stderr };
  },
  async user(name) {
    const { cert, key } = cluster.user({ name });
    return { cert, key };
  },
  request: requester(cluster),
});

/** `fork`: the response of `POST /mockube/forks`. */
export function remoteTarget(fork: Endpoint & { readonly dns: string }): Target {
  const client = { request: requester(fork) };
  return {
    ...client,
    dnsPort: Number(fork.dns.split(":").at(-1)),
    apply: (manifests) => must(client, "POST", "/mockube/load", manifests),
    wait: (object, condition) =>
      must(client, "POST", `/mockube/wait?${new URLSearchParams({ object, for: condition, within: "20s" })}`),
    logs: (pod, container = "") => must(client, "GET", `${CORE}/pods/${pod}/log?container=${container}`),
    run: (pod, script) => exec(fork, pod, ["sh", "-c", script]).ended,
    user: (name) => must(client, "POST", `/mockube/users?name=${name}`).then(({ cert, key }) => ({ cert, key })),
  };
}
