/** Plays a sequence with servers and faults, and records all that a second play must repeat. */
import { readdir } from "node:fs/promises";
import { vi } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { LogStore } from "../../../storage/log-store.js";
import { type Action, action, perform } from "../actions.js";
import type { Sequence } from "../generate.js";
import { NODES } from "../manifests.js";
import { Simulation } from "../simulation.js";
import { keyOf, listAll, reachablePods } from "../state.js";
import { APPS, clientManifests, serverManifests } from "./servers.js";

const WRITERS = [
  "system:kube-scheduler",
  "system:serviceaccount:kube-system:statefulset-controller",
  ...NODES.map((node) => `system:node:${node}`),
];

export const EXTRA_ACTIONS: Readonly<Record<string, Action>> = {
  serve: action(8, [Object.keys(APPS)], async (simulation, name) => {
    await simulation.current.cluster.apply([
      ...serverManifests(name),
      ...clientManifests(name, simulation.nextNumber()),
    ]);
  }),
  "break-pod": action(
    3,
    [
      ["kill", "freeze", "partition", "powerOff"],
      [0, 1, 2, 3, 4, 5],
      [0, 5, 60],
    ],
    async ({ current: { cluster } }, type, index, seconds) => {
      const pods = await reachablePods(cluster);
      if (pods.length === 0) return;
      const { name, namespace } = pods[Number(index) % pods.length].metadata;
      const fault = await cluster.fault({ [type as "kill"]: `pod/${name}`, namespace });
      await cluster.time.advance(Number(seconds) * 1000);
      await fault.end();
    },
  ),
  "refuse-writes": action(2, [WRITERS, [409, 500]], ({ current }, user, error) =>
    current.cluster.fault({ user, error: Number(error), chance: 0.5, times: 3 }),
  ),
  // A test does something of its own between two calls, which takes real time.
  "read-file": action(2, [], ({ current }) => readdir(import.meta.dirname).then(() => current.cluster.list("pods"))),
  check: action(1, [], ({ current }) => current.cluster.check({ timeoutMs: 3000 })),
};

/** Credentials never come from the seed, and the machine chooses the API server's port. */
const UNSEEDED = /\/(kube-root-ca\.crt|extension-apiserver-authentication|default\/kubernetes)$/;
/** Probes and crash loops make a longer advance too slow. */
const MAX_ADVANCE_SECONDS = 400;

/** Records the writes of each store in a list of its own. Two clusters have no common order. */
function recordWrites(records: string[][]) {
  const { watch } = LogStore.prototype;
  const stores = new WeakSet<LogStore>();
  return vi.spyOn(LogStore.prototype, "watch").mockImplementation(function (this: LogStore, options) {
    if (!stores.has(this)) {
      stores.add(this);
      const lines: string[] = [];
      const label = `cluster ${records.push(lines)}`;
      watch.call(this, {
        prefix: "/registry/",
        afterRevision: this.revision,
        onEvents(events) {
          for (const { type, revision, key, entry } of events)
            lines.push(`${label}, revision ${revision}: ${type} ${key} ${UNSEEDED.test(key) ? "" : entry.bytes}`);
        },
      });
    }
    return watch.call(this, options);
  });
}

async function readLogs(cluster: Cluster): Promise<string[]> {
  const logs: string[] = [];
  for (const pod of await listAll(cluster, "pods"))
    for (const { name: container } of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
      const options = { namespace: pod.metadata.namespace, container, timestamps: true };
      logs.push(`log of ${keyOf(pod)}: ${await cluster.logs(`pod/${pod.metadata.name}`, options).catch(String)}`);
    }
  return logs;
}

/** Returns every write in order, and then the logs and the errors of the actions. */
export async function play({ settings, steps }: Sequence): Promise<string[]> {
  const writes: string[][] = [];
  const results: string[] = [];
  const spy = recordWrites(writes);
  const simulation = new Simulation(settings);
  const run = async (line: string): Promise<void> => {
    const [name, ...args] = line.split(" ");
    const { cluster } = simulation.current;
    if (name === "rest") {
      await cluster.time.advance(15_000);
      results.push(...(await readLogs(cluster)));
    } else if (name === "advance") await cluster.time.advance(Math.min(Number(args[0]), MAX_ADVANCE_SECONDS) * 1000);
    else if (name in EXTRA_ACTIONS) await EXTRA_ACTIONS[name].run(simulation, ...args);
    else await perform(simulation, line);
    // Waiting for one cluster is a pause for the others, and many actions use `cluster.client`, which does not catch up.
    if (name === "sleep" || name === "switch") await simulation.current.cluster.settle();
  };
  try {
    await simulation.start();
    for (const line of steps.flatMap((step) => step.split("; ")))
      await run(line).catch((error) => results.push(`${line} failed: ${error.message}`));
    for (const { cluster } of simulation.instances) results.push(...(await readLogs(cluster)));
    return [...writes.flat(), ...results];
  } finally {
    spy.mockRestore();
    await simulation.stop();
  }
}
