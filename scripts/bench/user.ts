import type { BenchApi, BenchDocument } from "./api.js";
import { type ConfigMapContents, ConfigMapFollower } from "./follower.js";
import { configMap, deployment, statefulSet } from "./objects.js";
import { pause } from "./server.js";

const TURN_MS = 1000;
/** The requests in one turn, once there are enough notes to delete one. */
export const REQUESTS = 6;
/** The number of notes that a user keeps. */
const NOTES = 20;
/** A workload is created after this many turns, and deleted after as many again. */
const WORKLOAD_EVERY = 30;
const MERGE = "application/merge-patch+json";

/**
 * Simulates a user until the time is over; returns the number of turns. Throws if the cluster or a watch disagrees with
 * the acknowledged writes.
 */
export async function simulateUser(api: BenchApi, namespace: string, isDone: () => boolean): Promise<number> {
  const maps = `/api/v1/namespaces/${namespace}/configmaps`;
  // without the config map that every namespace has
  const own = `${maps}?fieldSelector=metadata.name!%3Dkube-root-ca.crt`;
  const { metadata } = await api.json("GET", own);
  const follower = new ConfigMapFollower(api, own, metadata.resourceVersion);
  const following = follower.follow();
  try {
    const { written, turn } = await work(api, namespace, maps, isDone);
    const expected = serializeContents(written);
    const { items } = await api.json("GET", own);
    const actual = serializeContents(
      new Map(items.map((object: BenchDocument) => [object.metadata.name, object.data.b])),
    );
    if (actual !== expected) throw new Error(`written: ${expected}; there is ${actual}`);
    for (let i = 0; i < 100 && !follower.error && serializeContents(follower.known) !== expected; i++) await pause(50);
    if (follower.error) throw new Error(follower.error);
    if (serializeContents(follower.known) !== expected)
      throw new Error(`written: ${expected}; a watch showed ${serializeContents(follower.known)}`);
    return turn;
  } finally {
    follower.stop();
    await following;
  }
}

async function work(
  api: BenchApi,
  namespace: string,
  maps: string,
  isDone: () => boolean,
): Promise<{ written: ConfigMapContents; turn: number }> {
  const lease = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
  const apps = `/apis/apps/v1/namespaces/${namespace}`;
  const written: ConfigMapContents = new Map();
  const create = async (name: string, b: string): Promise<void> => {
    const object = configMap(name);
    await api.requestOk("POST", maps, { ...object, data: { ...object.data, b } });
    written.set(name, b);
  };
  await create("counter", "1");
  await api.requestOk("POST", lease, {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name: "leader" },
    spec: { holderIdentity: "me" },
  });
  let turn = 1;
  for (; !isDone(); turn++) {
    const startedAt = performance.now();
    const count = String(turn + 1);
    await api.requestOk("PATCH", `${maps}/counter`, { data: { b: count } }, MERGE);
    written.set("counter", count);
    await create(`note-${turn}`, count);
    const old = `note-${turn - NOTES}`;
    if (written.delete(old)) await api.requestOk("DELETE", `${maps}/${old}`);
    await api.requestOk(
      "PATCH",
      `${lease}/leader`,
      { spec: { renewTime: new Date().toISOString().replace("Z", "000Z") } },
      MERGE,
    );
    await api.requestOk("GET", `/api/v1/namespaces/${namespace}/pods`);
    await api.requestOk("GET", `${maps}/counter`);
    const phase = turn % (2 * WORKLOAD_EVERY);
    if (phase === 0) await api.requestOk("POST", `${apps}/deployments`, deployment("app"));
    if (phase === WORKLOAD_EVERY - 1)
      await api.requestOk("POST", `${apps}/statefulsets`, statefulSet({ replicas: 2, claims: true }));
    if (phase === WORKLOAD_EVERY) await api.request("DELETE", `${apps}/deployments/app`);
    if (phase === 2 * WORKLOAD_EVERY - 1) await api.request("DELETE", `${apps}/statefulsets/web`);
    await pause(Math.max(0, TURN_MS - (performance.now() - startedAt)));
  }
  return { written, turn };
}

const serializeContents = (known: ConfigMapContents): string =>
  JSON.stringify([...known].sort(([a], [b]) => (a < b ? -1 : 1)));
