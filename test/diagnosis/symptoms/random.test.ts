/**
 * After each random action, `check` must account for every symptom that the API shows.
 * MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=50 runs 50 seeds, starting at MOCKUBE_SEED.
 */
import { expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { perform } from "../../random/actions.js";
import { generate } from "../../random/generate.js";
import { Simulation } from "../../random/simulation.js";
import { listAll } from "../../random/state.js";
import type { Json } from "../../support/http.js";
import { longRunCount } from "../../support/long.js";
import { job, manifest, script } from "../support.js";
import { compareWithApi } from "./visible.js";

const STEPS = 14;
const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEEDS = Array.from({ length: longRunCount(50) || 1 }, (_, i) => FIRST_SEED + i);

type Pick = <T>(values: readonly T[]) => T;

async function pickObject(cluster: Cluster, pick: Pick): Promise<Json> {
  const [kind, resource] = pick([
    ["Pod", "pods"],
    ["PersistentVolumeClaim", "persistentvolumeclaims"],
    ["Service", "services"],
  ]);
  const object = pick((await listAll(cluster, resource)).filter(({ metadata }) => metadata.namespace === "default"));
  return object && { apiVersion: "v1", kind, ...object.metadata };
}

/** The actions of test/random make few mistakes, and know no controller but those of mockube. */
const TROUBLES: Readonly<Record<string, (cluster: Cluster, name: string, pick: Pick) => Promise<unknown>>> = {
  async event(cluster, name, pick) {
    const object = await pickObject(cluster, pick);
    if (!object) return;
    const { apiVersion, kind, namespace, uid } = object;
    const involvedObject = { apiVersion, kind, namespace, name: object.name, uid };
    const lastTimestamp = new Date(cluster.clock.now()).toISOString();
    await cluster.apply(
      manifest("v1", "Event", name, {
        involvedObject,
        type: "Warning",
        reason: `Odd${name}`,
        message: name,
        lastTimestamp,
      }),
    );
  },
  async finalizer(cluster, name) {
    await cluster.apply(manifest("v1", "ConfigMap", name, { metadata: { name, finalizers: ["example.com/keep"] } }));
    await cluster.client.resource({ group: "", version: "v1", resource: "configmaps" }).delete("default", name);
  },
  evictions(cluster, name) {
    const labels = { app: name };
    const main = {
      name: "main",
      ...script("sleep 20; dd if=/dev/zero of=/scratch/big bs=1k count=8; sleep 99999"),
      volumeMounts: [{ name: "scratch", mountPath: "/scratch" }],
    };
    const spec = { containers: [main], volumes: [{ name: "scratch", emptyDir: { sizeLimit: "1Ki" } }] };
    const template = { metadata: { labels }, spec };
    return cluster.apply(
      manifest("apps/v1", "StatefulSet", name, { spec: { selector: { matchLabels: labels }, template } }),
    );
  },
  job: (cluster, name) => cluster.apply(job(name, script("exit 3"))),
  fault: async (cluster, _name, pick) =>
    cluster.fault(pick([{ dns: "SERVFAIL" }, { claim: "data-*" }] as const) as Json),
  time: (cluster) => cluster.time.advance(45_000),
};

/** The invariants of test/random are not checked, and long jumps of the clock would let the Events expire. */
const isUseful = (action: string): boolean => !/^(rest|sleep|leap|set-clock|write)\b| -?\d{4,}$/.test(action);

it.each(SEEDS)("accounts for every symptom with seed %i", { timeout: 300_000 }, async (seed) => {
  const { settings, steps } = generate(seed, STEPS);
  const random = seededRandom(seed);
  const pick: Pick = (values) => values[Math.floor(random() * values.length)];
  const simulation = new Simulation(settings);
  onTestFinished(() => simulation.stop());
  await simulation.start();

  const done: string[] = [];
  const seen = new Set<string>();
  for (const [i, step] of ["apply default db 2 nginx:1.27; advance 45", ...steps.slice(0, STEPS)].entries()) {
    const actions = step.split("; ").filter(isUseful);
    for (const action of actions) await perform(simulation, action);
    const { cluster } = simulation.current;
    const trouble = pick(Object.keys(TROUBLES));
    await TROUBLES[trouble](cluster, `${trouble}${i}`, pick);
    done.push(...actions, trouble);
    await cluster.settle();

    const { findings, text } = await cluster.check({ timeoutMs: 0 });
    const { visible, missing } = await compareWithApi(cluster, findings);
    expect(missing, `after ${done.join("; ")}\n${text}`).toEqual([]);
    for (const symptom of visible) seen.add(symptom);
  }
  expect(seen.size).toBeGreaterThan(0);
});
