/** Decides for which texts JavaScript's engine, which is much faster, is certain to finish soon. */
import type { BacktrackingNode } from "./parse.js";

const MAX_ATTEMPTS = 1_000_000;
/** The time of one attempt grows with the pattern. */
const MAX_SOURCE_LENGTH = 200;

/** An upper bound on the attempts from one start position, in a text of this length. */
function countAttempts(node: BacktrackingNode, length: number): number {
  switch (node.kind) {
    case "character":
    case "anchor":
      return 1;
    case "reference":
      return length;
    case "capture":
    case "lookaround":
      return countAttempts(node.body, length);
    case "sequence":
      return node.nodes.reduce((product, child) => product * countAttempts(child, length), 1);
    case "choice":
      return node.nodes.reduce((sum, child) => sum + countAttempts(child, length), 0);
    case "repeat": {
      const iterations = Math.min(node.max, node.min + length);
      return (iterations + 1) * countAttempts(node.body, length) ** iterations;
    }
  }
}

/** Returns the length of the longest such text, or -1 if there is none. */
export function findSafeTextLength(source: string, root: BacktrackingNode): number {
  if (source.length > MAX_SOURCE_LENGTH) return -1;
  let safeLength = -1;
  for (let length = 16; length * countAttempts(root, length) <= MAX_ATTEMPTS; length = Math.ceil(length * 1.1))
    safeLength = length;
  return safeLength;
}
