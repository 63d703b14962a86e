/** The faults of the check, and their order for a seed. */
import { createHash } from "node:crypto";
import type { Cluster, Fault } from "mockube";

export const FAULTS = {
  "power off": (cluster, pod) => cluster.fault({ powerOff: pod }),
  "partition from everything": (cluster, pod) => cluster.fault({ partition: pod }),
  "partition from peers": (cluster, pod, peers) => cluster.fault({ partition: pod, from: peers }),
  kill: (cluster, pod) => cluster.fault({ kill: pod }),
  freeze: (cluster, pod) => cluster.fault({ freeze: pod }),
} satisfies Record<string, (cluster: Cluster, pod: string, peers: string[]) => Promise<Fault>>;

export interface Step {
  readonly fault: keyof typeof FAULTS;
  readonly target: "leader" | "follower";
}

/** Each round has every fault once, in a random order. About three in four hit the leader. */
export function seededSteps(seed: number, count: number): Step[] {
  const steps: Step[] = [];
  let round: Step["fault"][] = [];
  while (steps.length < count) {
    if (round.length === 0) round = Object.keys(FAULTS) as Step["fault"][];
    const [faultChoice, targetChoice] = createHash("sha256").update(`${seed}/${steps.length}`).digest();
    const [fault] = round.splice(faultChoice % round.length, 1);
    steps.push({ fault, target: targetChoice % 4 === 0 ? "follower" : "leader" });
  }
  return steps;
}
