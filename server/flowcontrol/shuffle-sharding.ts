/**
 * Shuffle sharding: each flow uses a small subset of the queues, so one busy flow cannot block most others. Source:
 * apiserver pkg/util/shufflesharding.
 */
import { createHash } from "node:crypto";

/** Chooses `size` distinct queue indexes for a flow, from a hash of its name and schema. */
export function dealHand(schema: string, flow: string, queues: number, size: number): number[] {
  let remainingHash = createHash("sha256").update(`${schema}\0${flow}`).digest().readBigUInt64LE();
  const drawn: number[] = [];
  for (let undrawnCount = queues; drawn.length < size; undrawnCount--) {
    drawn.push(Number(remainingHash % BigInt(undrawnCount)));
    remainingHash /= BigInt(undrawnCount);
  }

  // Each drawn number is a position among the queues that were still left. Convert it to an index among all queues, by
  // putting the earlier draws back in reverse order.
  return drawn.map((position, draw) => {
    let queue = position;
    for (let earlier = draw - 1; earlier >= 0; earlier--) {
      if (queue >= drawn[earlier]) queue++;
    }
    return queue;
  });
}
