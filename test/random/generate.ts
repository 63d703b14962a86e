import { seededRandom } from "../../cluster/randomness/random.js";
import { type Action, CLUSTER_ACTIONS, PAUSES, USER_ACTIONS } from "./actions.js";
import { NODES } from "./manifests.js";
import type { Settings } from "./simulation.js";

export interface Sequence {
  readonly settings: Settings;
  /**
   * A step is one or more actions, separated by "; ". They follow each other at once, and the invariants are checked
   * after the last.
   */
  readonly steps: readonly string[];
}

/** Those that have a default StorageClass. */
const ENVIRONMENTS = ["gke", "aks", "kind", "minikube", "k3s"] as const;
/** With a pace other than `instant`, pods stay half started or half stopped until the clock moves. */
const PACES = ["instant", "instant", "brisk", "real"] as const;

const STEP_SHAPES = [
  [USER_ACTIONS],
  [USER_ACTIONS],
  [CLUSTER_ACTIONS],
  [USER_ACTIONS, PAUSES, CLUSTER_ACTIONS],
  [USER_ACTIONS, PAUSES, CLUSTER_ACTIONS],
];

/** A sequence depends only on its seed, never on what the cluster does. Half of its steps begin with an extra action. */
export function generate(seed: number, length: number, extraActions?: Readonly<Record<string, Action>>): Sequence {
  const random = seededRandom(seed);
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)];
  const actionFrom = (group: Readonly<Record<string, Action>>): string => {
    const name = pick(Object.entries(group).flatMap(([name, { weight }]) => Array<string>(weight).fill(name)));
    return [name, ...group[name].args.map(pick)].join(" ");
  };
  const step = (): string => {
    const actions = pick(STEP_SHAPES).map(actionFrom);
    if (extraActions && random() < 0.5) actions.unshift(actionFrom(extraActions));
    return [...actions, ...(random() < 0.4 ? ["rest"] : [])].join("; ");
  };
  return {
    settings: { seed, environment: pick(ENVIRONMENTS), pace: pick(PACES) },
    // at the end all nodes work, so every workload must recover
    steps: [...Array.from({ length }, step), ...NODES.map((node) => `repair-node ${node}`), "rest"],
  };
}
