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
 * Simulates a user until the time is over; returns the number of turns. Throws if the cluster or a watch shows another
 * state than the answers did.
 */
export async function simulateUser(api: BenchApi, namespace: string, isOver: () => boolean): Promise<number> {
  const maps = `/api/v1/namespaces/${namespace}/configmaps`;
  // without the config map that every namespace has
  const own = `${maps}?fieldSelector=metadata.name!%3Dkube-root-ca.crt`;
  const { metadata } = await api.json("GET", own);
  const follower = new ConfigMapFollower(api, own, metadata.resourceVersion);
  const following = follower.follow();
  try {
    const { written, turn } = await work(api, namespace, maps, isOver);
    const wanted = serializeContents(written);
    const { items } = await api.json("GET", own);
    const found = serializeContents(
      new Map(items.map((object: BenchDocument) => [object.metadata.name, object.data.b])),
    );
    if (found !== wanted) throw new Error(`written: ${wanted}; there is ${found}`);
    for (let i = 0; i < 100 && !follower.fault && serializeContents(follower.known) !== wanted; i++) await pause(50);
    if (follower.fault) throw new Error(follower.fault);
    if (serializeContents(follower.known) !== wanted)
      throw new Error(`written: ${wanted}; a watch showed ${serializeContents(follower.known)}`);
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
  isOver: () => boolean,
): Promise<{ written: ConfigMapContents; turn: number }> {
  const lease = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
  const apps = `/apis/apps/v1/namespaces/${namespace}`;
  const written: ConfigMapContents = new Map();
  const create = async (name: string, b: string): Promise<void> => {
    const object = configMap(name);
    await api.must("POST", maps, { ...object, data: { ...object.data, b } });
    written.set(name, b);
  };
  await create("counter", "1");
  await api.must("POST", lease, {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name: "leader" },
    spec: { holderIdentity: "me" },
  });
  let turn = 1;
  for (; !isOver(); turn++) {
    const began = performance.now();
    const count = String(turn + 1);
    await api.must("PATCH", `${maps}/counter`, { data: { b: count } }, MERGE);
    written.set("counter", count);
    await create(`note-${turn}`, count);
    const old = `note-${turn - NOTES}`;
    if (written.delete(old)) await api.must("DELETE", `${maps}/${old}`);
    await api.must(
      "PATCH",
      `${lease}/leader`,
      { spec: { renewTime: new Date().toISOString().replace("Z", "000Z") } },
      MERGE,
    );
    await api.must("GET", `/api/v1/namespaces/${namespace}/pods`);
    await api.must("GET", `${maps}/counter`);
    const phase = turn % (2 * WORKLOAD_EVERY);
    if (phase === 0) await api.must("POST", `${apps}/deployments`, deployment("app"));
    if (phase === WORKLOAD_EVERY - 1)
      await api.must("POST", `${apps}/statefulsets`, statefulSet({ replicas: 2, claims: true }));
    if (phase === WORKLOAD_EVERY) await api.ask("DELETE", `${apps}/deployments/app`);
    if (phase === 2 * WORKLOAD_EVERY - 1) await api.ask("DELETE", `${apps}/statefulsets/web`);
    await pause(Math.max(0, TURN_MS - (performance.now() - began)));
  }
  return { written, turn };
}

const serializeContents = (known: ConfigMapContents): string =>
  JSON.stringify([...known].sort(([a], [b]) => (a < b ? -1 : 1)));
