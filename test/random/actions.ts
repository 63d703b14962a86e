/** The actions that sequences are made of. An action is a line of words, such as `apply default db 3 nginx:1.27`. */
import type { Cluster, ManualClock } from "../../cluster/index.js";
import { checkAtRest } from "./convergence.js";
import { core, IMAGES, NAMESPACES, NODES, SERVICE_TYPES, WORKLOADS } from "./manifests.js";
import type { Simulation } from "./simulation.js";
import { sleepAndWake } from "./sleep.js";
import * as user from "./user-actions.js";

export interface Action {
  /** How often it is chosen, relative to the other actions of its group. */
  readonly weight: number;
  /** The possible values of each argument. */
  readonly args: readonly (readonly (string | number)[])[];
  run(simulation: Simulation, ...args: string[]): unknown;
}

export const action = (weight: number, args: Action["args"], run: Action["run"]): Action => ({ weight, args, run });

/** Selects one of the objects that exist when the action runs, modulo their number. */
const INDEX = Array.from({ length: 12 }, (_, i) => i);
const REPLICAS = [0, 1, 2, 3, 4];
const NAMES = Object.keys(WORKLOADS);
/**
 * Around the timeouts that matter: a pod's start, a node's grace period, the eviction of its pods, the lifetime of
 * Events and tokens.
 */
const SECONDS = [1, 3, 10, 45, 70, 400, 4000, 100_000];
const ms = (seconds: string): number => Number(seconds) * 1000;

export const USER_ACTIONS: Readonly<Record<string, Action>> = {
  apply: action(
    8,
    [NAMESPACES, [...NAMES, "db", "cache"], REPLICAS.slice(1), IMAGES],
    ({ current }, namespace, name, replicas, image) =>
      user.applyWorkload(current, namespace, name, Number(replicas), image),
  ),
  scale: action(4, [INDEX, REPLICAS], ({ current }, index, replicas) =>
    user.changeWorkload(current, Number(index), { replicas: Number(replicas) }),
  ),
  "set-image": action(3, [INDEX, IMAGES], ({ current }, index, image) =>
    user.changeWorkload(current, Number(index), { image }),
  ),
  "delete-workload": action(2, [INDEX, ["Background", "Foreground"]], ({ current }, index, policy) =>
    user.deleteWorkload(current, Number(index), policy as "Background" | "Foreground"),
  ),
  "recreate-workload": action(1, [INDEX], ({ current }, index) => user.recreateWorkload(current, Number(index))),
  expose: action(6, [NAMESPACES, [...NAMES, "db", "cache"], SERVICE_TYPES], ({ current }, namespace, name, type) =>
    user.replaceService(current, namespace, name, type),
  ),
  "delete-service": action(1, [INDEX], ({ current }, index) => user.deleteService(current, Number(index))),
  "delete-pod": action(3, [INDEX], ({ current }, index) => user.deletePod(current, Number(index))),
  "force-delete-pod": action(2, [INDEX], ({ current }, index) => user.deletePod(current, Number(index), 0)),
  "crash-container": action(2, [INDEX], ({ current }, index) => user.crashContainer(current, Number(index))),
  "delete-claim": action(2, [INDEX], ({ current }, index) => user.deleteClaim(current, Number(index))),
  "delete-namespace": action(1, [["team"]], ({ current }, name) => user.deleteNamespace(current, name)),
  write: action(12, [INDEX, ["a", "b"]], (simulation, index, file) =>
    user.writeFile(simulation.current, Number(index), file, `content-${simulation.nextNumber()}`),
  ),
  cordon: action(1, [NODES], ({ current }, node) => user.setCordoned(current, node, true)),
  drain: action(1, [NODES], ({ current }, node) => user.drain(current, node)),
  "stop-node": action(2, [NODES], ({ current }, node) => user.setStopped(current, node, true)),
  "remove-node": action(2, [NODES], ({ current }, node) => user.removeNode(current, node)),
  "repair-node": action(8, [NODES], ({ current }, node) => user.repairNode(current, node)),
};

/** These may interrupt a cluster that is still busy with a user's action. */
export const CLUSTER_ACTIONS: Readonly<Record<string, Action>> = {
  fork: action(3, [], (simulation) => simulation.fork()),
  switch: action(2, [[0, 1, 2]], (simulation, index) => simulation.switchTo(Number(index))),
  snapshot: action(2, [], (simulation) => simulation.snapshot()),
  "save-snapshot": action(2, [], (simulation) => simulation.saveNamedSnapshot()),
  restore: action(4, [INDEX], (simulation, index) => simulation.restore(Number(index))),
  restart: action(3, [[0, 0, 0, 70, 4000, -70, -4000]], (simulation, downtime) => simulation.restart(ms(downtime))),
  advance: action(5, [SECONDS], ({ current }, seconds) => current.cluster.time.advance(ms(seconds))),
  sleep: action(3, [SECONDS, ["counted", "uncounted"]], (simulation, seconds, kind) =>
    sleepAndWake(simulation, ms(seconds), kind === "counted"),
  ),
  // all timers are late, also in a fork
  leap: action(1, [SECONDS], ({ current: { cluster } }, seconds) =>
    (cluster.clock as ManualClock).leap(cluster.clock.now() + ms(seconds), cluster.settle),
  ),
  "set-clock": action(3, [[...SECONDS, ...SECONDS.map((seconds) => -seconds)]], ({ clock }, seconds) =>
    clock.shiftDate(ms(seconds)),
  ),
};

const TURNS = Array.from({ length: 24 }, (_, i) => i + 1);

/** An empty patch takes one turn. After any pause that is not a call, the next call would let the cluster finish. */
async function yieldTurns({ client }: Cluster, turns: number): Promise<void> {
  const namespaces = client.resource(core("namespaces"));
  for (let i = 0; i < turns; i++) await namespaces.patch("", "default", "application/merge-patch+json", {});
}

/** These let the controllers do part of their work, so that the next action finds them between two writes. */
export const PAUSES: Readonly<Record<string, Action>> = {
  yield: action(3, [TURNS], ({ current }, turns) => yieldTurns(current.cluster, Number(turns))),
  "run-timers": action(1, [[1, 3, 10], TURNS], ({ current }, seconds, turns) => {
    (current.cluster.clock as ManualClock).advance(ms(seconds));
    return yieldTurns(current.cluster, Number(turns));
  }),
};

const ACTIONS: Readonly<Record<string, Action>> = {
  ...USER_ACTIONS,
  ...CLUSTER_ACTIONS,
  ...PAUSES,
  rest: action(0, [], ({ current }) => checkAtRest(current)),
};

export async function perform(simulation: Simulation, line: string): Promise<void> {
  const [name, ...args] = line.split(" ");
  await ACTIONS[name].run(simulation, ...args);
}
