/** Decides what a cluster's random choices follow from. Keys and credentials never use any of this. */

import { randomInt } from "node:crypto";
import { RandomStream } from "../../api/machinery/random-stream.js";
import type { Clock } from "../../client/component/types.js";
import type { ClusterOptions } from "../options/index.js";
import { countRestart } from "../state/restart-count.js";
import { isManualClock } from "../time/skipping/clock.js";
import type { Random } from "./random.js";
import type { Replay, ReplayPoint } from "./replay.js";

export interface Seeds {
  /** The seed of names, UIDs and addresses. Users' tests have recorded its sequence, so new uses take a stream. */
  readonly names: number;
  /** The seed of `randomStream`, or undefined for unpredictable streams. */
  readonly streams: number | undefined;
  /** Grows with each restart and fork, so that a resumed program does not repeat the IDs that its volumes contain. */
  readonly generation: number;
  /** Set if MOCKUBE_REPLAY can repeat the cluster's start. */
  readonly replay?: Replay;
}

interface SeededStart {
  readonly folder: string | undefined;
  readonly store: { readonly revision: number };
  readonly clock: Clock;
  readonly isFirstStart: boolean;
  /** Unlike `isFirstStart`, this is also true for a cluster that starts from an etcd snapshot. */
  readonly isNew: boolean;
  readonly replayed: ReplayPoint | undefined;
}

export async function chooseSeeds(options: Pick<ClusterOptions, "seed" | "clock">, start: SeededStart): Promise<Seeds> {
  const { folder, store, clock, isFirstStart, isNew, replayed } = start;
  const isReplayable = isNew && isManualClock(clock);
  const givenSeed = options.seed ?? (isReplayable ? replayed?.seed : undefined);
  const seed = givenSeed ?? randomInt(2 ** 32);
  // On a restart, an unchanged seed would repeat the UIDs and names of objects that still exist.
  const names = seed + (isFirstStart ? 0 : store.revision);
  if (isReplayable) {
    const [startTime, hasOwnClock] = [clock.now(), options.clock !== "manual"];
    const delayMs = replayed && !hasOwnClock ? Date.now() - startTime : 0;
    return { names, streams: names, generation: 0, replay: { seed, startTime, hasOwnClock, delayMs } };
  }
  // Any UID reveals the seed. So passwords that pods generate follow from it only if the run may have to be repeated.
  if (givenSeed === undefined) return { names, streams: undefined, generation: 0 };
  // The revision does not tell restarts apart, because a pod can change its volume without any write to the API.
  const generation = isNew || folder === undefined ? 0 : await countRestart(folder);
  return { names, streams: generation === undefined ? undefined : names, generation: generation ?? 0 };
}

/** Without a seed of its own, a fork continues its origin's sequence of names. */
export function forkSeeds(origin: Seeds, random: Random, seed: number | undefined): Seeds {
  const seeds = { ...origin, streams: seed ?? origin.streams, generation: origin.generation + 1 };
  // The origin may have had the same seed, and the fork must not repeat the UIDs of the objects that it inherits.
  return { ...seeds, names: seed === undefined ? random.nextSeed() : randomStream(seeds, "names").below(2 ** 32) };
}

/** Creates the stream for one purpose. What is drawn from it affects no other random choice. */
export const randomStream = ({ streams, generation }: Seeds, purpose: string): RandomStream =>
  new RandomStream(streams === undefined ? undefined : `${streams}/${generation}/${purpose}`);
