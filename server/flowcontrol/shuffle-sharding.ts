/**
 * Shuffle sharding: each flow uses a small subset of the queues, so one busy flow cannot block most others. Source:
 * apiserver pkg/util/shufflesharding.
 */
import { createHash } from "node:crypto";

/** Chooses `size` different queues. */
export function dealHand(schema: string, flow: string, queues: number, size: number): number[] {
  let remainingHash = createHash("sha256").update(`${schema}\0${flow}`).digest().readBigUInt64LE();
  const drawn: number[] = [];
  for (let undrawnCount = queues; drawn.length < size; undrawnCount--) {
    drawn.push(Number(remainingHash % BigInt(undrawnCount)));
    remainingHash /= BigInt(undrawnCount);
  }
  // each index counts only the queues not yet drawn, so convert it to an absolute one
  return drawn.map((index, at) =>
    drawn.slice(0, at).reduceRight((queue, earlierDraw) => (queue >= earlierDraw ? queue + 1 : queue), index),
  );
}
