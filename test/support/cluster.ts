import supertest from "supertest";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { HttpClient, type Json, keepAliveAgent } from "./http.js";
import { WAIT_MS } from "./wait-for.js";

/**
 * A cluster with a client. There is one agent for each cluster, which keeps connections open and checks certificates.
 */
export interface TestServer {
  readonly cluster: Cluster;
  readonly api: HttpClient;
  /** A supertest request as the administrator; its headers can be replaced. */
  request(method: "get" | "post" | "put" | "patch" | "delete" | "head" | "options", path: string): supertest.Test;
  stop(): Promise<void>;
}

/** A cluster in memory with two clients: supertest, and `HttpClient` for streams. */
export async function startTestServer(options: ClusterOptions = {}): Promise<TestServer> {
  return withClients(await startCluster({ dnsPort: false, ...options }));
}

export function withClients(cluster: Cluster): TestServer {
  const api = new HttpClient(cluster.url, cluster);
  const agent = keepAliveAgent(cluster.ca);
  const http = supertest(cluster.url);
  return {
    cluster,
    api,
    request: (method, path) =>
      http[method](path)
        .agent(agent)
        .set("authorization", `Bearer ${cluster.token}`)
        .set("user-agent", "wire-test/1.0")
        .ok(() => true),
    stop: async () => {
      agent.destroy();
      api.close();
      await cluster.stop();
    },
  };
}

/**
 * The number of checks that `pollUntil` makes without a pause. After that it waits in between, because constant checks
 * would delay the work.
 */
const IMMEDIATE_POLLS = 50;

/**
 * Repeats `read` until `predicate` returns true for its result. Throws with the last result after `timeoutMs` milliseconds.
 */
export async function pollUntil<T>(
  read: () => Promise<T> | T,
  predicate: (value: T) => boolean,
  timeoutMs = WAIT_MS,
): Promise<T> {
  const end = performance.now() + timeoutMs;
  for (let turn = 0; ; turn++) {
    const value = await read();
    if (predicate(value)) return value;
    if (performance.now() > end) throw new Error(`it did not come to hold: ${JSON.stringify(value)?.slice(0, 2000)}`);
    await new Promise((resolve) => (turn < IMMEDIATE_POLLS ? setImmediate(resolve) : setTimeout(resolve, 5)));
  }
}

/** A document without the fields that differ in each run: uids, times, revisions, managedFields. */
export function withoutVolatileFields(value: Json): Json {
  if (Array.isArray(value)) return value.map(withoutVolatileFields);
  if (value === null || typeof value !== "object") return value;
  const out: Record<string, Json> = {};
  for (const [key, item] of Object.entries(value)) {
    if (
      ["uid", "creationTimestamp", "resourceVersion", "managedFields", "deletionTimestamp"].includes(key) &&
      typeof item !== "undefined"
    ) {
      if (key === "managedFields") continue;
      out[key] = key.toUpperCase();
    } else out[key] = withoutVolatileFields(item);
  }
  return out;
}
