/**
 * Computes how long kubelets may cache Secrets and ConfigMaps. The TTL grows with the number of nodes. Source:
 * pkg/controller/ttl ttlBoundaries.
 */

/** The Node annotation that holds the cache TTL in seconds. */
export const TTL_ANNOTATION = "node.alpha.kubernetes.io/ttl";

/**
 * The TTL for each range of node counts. The ranges overlap, so that the TTL of a cluster near a boundary does not
 * switch back and forth.
 */
const RANGES = [
  { min: 0, max: 100, ttl: "0" },
  { min: 90, max: 500, ttl: "15" },
  { min: 450, max: 1000, ttl: "30" },
  { min: 900, max: 2000, ttl: "60" },
  { min: 1800, max: Number.POSITIVE_INFINITY, ttl: "300" },
];

/**
 * Returns the TTL for a cluster of `nodeCount` nodes. Keeps the `current` TTL while the node count is within its range.
 */
export function nodeTtl(nodeCount: number, current?: string): string {
  const fitting = RANGES.filter(({ min, max }) => min <= nodeCount && nodeCount <= max);
  return (fitting.find(({ ttl }) => ttl === current) ?? fitting[0]).ttl;
}
