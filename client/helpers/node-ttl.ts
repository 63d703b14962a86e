/**
 * How long kubelets may cache Secrets and ConfigMaps, which grows with the number of nodes. Pure. Source:
 * pkg/controller/ttl ttlBoundaries.
 */

/** The Node annotation that holds the cache TTL in seconds. */
export const TTL_ANNOTATION = "node.alpha.kubernetes.io/ttl";

/** The ranges overlap, so that a cluster near a boundary does not switch back and forth. */
const RANGES = [
  { min: 0, max: 100, ttl: "0" },
  { min: 90, max: 500, ttl: "15" },
  { min: 450, max: 1000, ttl: "30" },
  { min: 900, max: 2000, ttl: "60" },
  { min: 1800, max: Number.POSITIVE_INFINITY, ttl: "300" },
];

/** The annotation's value in a cluster of `nodeCount` nodes. `current` is kept while it is within its range. */
export function nodeTtl(nodeCount: number, current?: string): string {
  const fitting = RANGES.filter(({ min, max }) => min <= nodeCount && nodeCount <= max);
  return (fitting.find(({ ttl }) => ttl === current) ?? fitting[0]).ttl;
}
