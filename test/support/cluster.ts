import supertest from "supertest";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { Api, agentFor, type Doc } from "./http.js";
import { WAIT_MS } from "./wait-for.js";

/**
 * A cluster with a client. There is one agent for each cluster, which keeps connections open and checks certificates.
 */
export interface Wired {
  readonly cluster: Cluster;
  readonly api: Api;
  /** A supertest request as the administrator; its headers can be replaced. */
  request(method: "get" | "post" | "put" | "patch" | "delete" | "head" | "options", path: string): supertest.Test;
  stop(): Promise<void>;
}

/** A cluster in memory with two clients: supertest, and `Api` for streams. */
export async function wire(options: ClusterOptions = {}): Promise<Wired> {
  const cluster = await startCluster({ dnsPort: false, ...options });
  const api = new Api(cluster.url, cluster);
  const agent = agentFor(cluster.ca);
  const speak = supertest(cluster.url);
  return {
    cluster,
    api,
    request: (method, path) =>
      speak[method](path)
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
 * The number of checks that `until` makes without a pause. After that it waits in between, because constant checks
 * would delay the work.
 */
const EAGER_TURNS = 50;

/**
 * Repeats `read` until `holds` returns true for its result. Throws with the last result after `within` milliseconds.
 */
export async function until<T>(read: () => Promise<T> | T, holds: (value: T) => boolean, within = WAIT_MS): Promise<T> {
  const end = performance.now() + within;
  for (let turn = 0; ; turn++) {
    const value = await read();
    if (holds(value)) return value;
    if (performance.now() > end) throw new Error(`it did not come to hold: ${JSON.stringify(value)?.slice(0, 2000)}`);
    await new Promise((resolve) => (turn < EAGER_TURNS ? setImmediate(resolve) : setTimeout(resolve, 5)));
  }
}

/** A document without the fields that differ in each run: uids, times, revisions, managedFields. */
export function stable(value: Doc): Doc {
  if (Array.isArray(value)) return value.map(stable);
  if (value === null || typeof value !== "object") return value;
  const out: Record<string, Doc> = {};
  for (const [key, item] of Object.entries(value)) {
    if (
      ["uid", "creationTimestamp", "resourceVersion", "managedFields", "deletionTimestamp"].includes(key) &&
      typeof item !== "undefined"
    ) {
      if (key === "managedFields") continue;
      out[key] = key.toUpperCase();
    } else out[key] = stable(item);
  }
  return out;
}
