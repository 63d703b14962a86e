// Plays many graphs on one cluster, in rounds: every graph takes a step, and then the cluster comes to rest.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "../node-compare/api.mjs";
import { DEFINITIONS, definitionOf, GraphPlayer, NAMESPACES, SHARED_GROUP } from "./graph-player.mjs";
import { CUSTOM_KIND } from "./graphs.mjs";

/** The cluster is at rest when nothing has been written for this long. */
const REST_MS = 1500;
/** A shorter wait between two graphs, so that a busy queue does not reorder the collector's work. */
const PAUSE_MS = 40;

async function waitUntilQuiet(api, ms) {
  const readRevision = async () => (await api.call("GET", "/api/v1/limitranges")).metadata.resourceVersion;
  for (let last, revision = await readRevision(); revision !== last; revision = await readRevision()) {
    last = revision;
    await sleep(ms);
  }
}

async function ensure(api, collection, object) {
  const { code, text } = await api.send("POST", collection, object);
  if (code !== 201 && code !== 409) throw new Error(`POST ${collection}: ${code} ${text}`);
}

/** Waits until the collector watches a CRD's objects, which takes upstream up to 30 seconds. */
async function waitUntilCollected(api, group) {
  const collection = `/apis/${group}/v1/namespaces/${NAMESPACES[0]}/widgets`;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "absent", uid: "absent" }];
  const probe = { apiVersion: `${group}/v1`, kind: CUSTOM_KIND, metadata: { name: "probe", ownerReferences } };
  while ((await api.send("GET", collection)).code !== 200) await sleep(100);
  await ensure(api, collection, probe);
  while ((await api.send("GET", `${collection}/probe`)).code !== 404) await sleep(100);
}

/** Returns the history of each graph: the description of its objects after each step. */
export async function playAll(kubeconfig, graphs) {
  if (graphs.length === 0) return [];
  const api = await connect(kubeconfig, "application/merge-patch+json");
  const run = randomBytes(3).toString("hex");
  const players = graphs.map((steps, index) => new GraphPlayer(api.send, `r${run}-${index}`, steps));
  for (const name of NAMESPACES) await ensure(api, "/api/v1/namespaces", { metadata: { name } });
  const groups = new Set([SHARED_GROUP, ...players.map(({ group }) => group)]);
  for (const group of groups) await ensure(api, DEFINITIONS, definitionOf(group));
  for (const group of groups) await waitUntilCollected(api, group);

  const pause = () => waitUntilQuiet(api, PAUSE_MS);
  const histories = graphs.map(() => []);
  for (let round = 0; graphs.some((steps) => round < steps.length); round++) {
    const active = [...graphs.keys()].filter((index) => round < graphs[index].length);
    for (const index of active) {
      const step = graphs[index][round];
      await players[index].perform(step, pause);
      if (step.do !== "create") await pause();
    }
    await waitUntilQuiet(api, REST_MS);
    const lists = new Map();
    for (const index of active) histories[index].push((await players[index].describe(lists)).join("; "));
  }
  return histories;
}
