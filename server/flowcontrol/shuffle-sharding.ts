/**
 * Shuffle sharding: each flow uses a small subset of the queues, so one busy flow cannot block most others. Source:
 * apiserver pkg/util/shufflesharding.
 */
import { createHash } from "node:crypto";

/** Chooses `size` different queues. */
export function dealHand(schema: string, flow: string, queues: number, size: number): number[] {
  let rest = createHash("sha256").update(`${schema}\0${flow}`).digest().readBigUInt64LE();
  const drawn: number[] = [];
  for (let left = queues; drawn.length < size; left--) {
    drawn.push(Number(rest % BigInt(left)));
    rest /= BigInt(left);
  }
  // each index counts only the queues not yet drawn, so convert it to an absolute one
  return drawn.map((index, at) =>
    drawn.slice(0, at).reduceRight((card, before) => (card >= before ? card + 1 : card), index),
  );
}
