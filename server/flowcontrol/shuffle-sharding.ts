/**
 * Shuffle sharding: each flow uses a small subset of the queues, so one busy flow cannot block most others. Source:
 * apiserver pkg/util/shufflesharding.
 */
import { createHash } from "node:crypto";

/** Chooses `size` distinct queue indexes for a flow, from a hash of its name and schema. */
export function dealHand(schema: string, flow: string, queues: number, size: number): number[] {
  const hash = createHash("sha256").update(`${schema}\0${flow}`).digest().readBigUInt64LE();
  const hand: number[] = [];
  const ascending: number[] = [];
  // The hash is a mixed-radix number. Each digit is the rank of a queue among those that are still free.
  for (let placeValue = 1n; hand.length < size;) {
    const radix = BigInt(queues - hand.length);
    const rank = Number((hash / placeValue) % radix);
    // There are `queue - i` free queues below the i-th lowest one in the hand.
    const takenBelow = ascending.findLastIndex((queue, i) => queue - i <= rank) + 1;
    hand.push(rank + takenBelow);
    ascending.splice(takenBelow, 0, rank + takenBelow);
    placeValue *= radix;
  }
  return hand;
}
