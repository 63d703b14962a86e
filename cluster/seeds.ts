/** Decides what a cluster's random choices follow from. Keys and credentials never use any of this. */
import { randomInt } from "node:crypto";
import { RandomStream } from "../api/machinery/random-stream.js";
import { isManual } from "../client/clock/clock.js";
import type { Clock } from "../client/component/types.js";
import type { Random } from "./random.js";
import { countRestart } from "./state/restart-count.js";

export interface Seeds {
  /** The seed of names, UIDs and addresses. Users' tests have recorded its sequence, so new uses take a stream. */
  readonly names: number;
  /** The seed of `randomStream`, or undefined for unpredictable streams. */
  readonly streams: number | undefined;
  /** Grows with each restart and fork, so that a resumed program does not repeat the IDs that its volumes contain. */
  readonly generation: number;
}

interface SeededStart {
  readonly folder: string | undefined;
  readonly store: { readonly revision: number };
  readonly clock: Clock;
  readonly isFirstStart: boolean;
}

export async function chooseSeeds(seed: number | undefined, start: SeededStart): Promise<Seeds> {
  const { folder, store, clock, isFirstStart } = start;
  // On a restart, an unchanged seed would repeat the UIDs and names of objects that still exist.
  const names = (seed ?? randomInt(2 ** 32)) + (isFirstStart ? 0 : store.revision);
  // Any UID reveals the seed. So passwords that pods generate follow from it only if the run may have to be repeated.
  if (seed === undefined) return { names, streams: isManual(clock) ? names : undefined, generation: 0 };
  // The revision does not tell restarts apart, because a pod can change its volume without any write to the API.
  const generation = isFirstStart || folder === undefined ? 0 : await countRestart(folder);
  return { names, streams: generation === undefined ? undefined : names, generation: generation ?? 0 };
}

/** A fork continues its origin's sequence of names. */
export const forkSeeds = (origin: Seeds, random: Random): Seeds => ({
  names: random.nextSeed(),
  streams: origin.streams,
  generation: origin.generation + 1,
});

/** Creates the stream for one purpose. What is drawn from it affects no other random choice. */
export const randomStream = ({ streams, generation }: Seeds, purpose: string): RandomStream =>
  new RandomStream(streams === undefined ? undefined : `${streams}/${generation}/${purpose}`);
