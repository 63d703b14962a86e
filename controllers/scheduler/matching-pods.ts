/** Caches how many pods on each node match a selector, to avoid scanning all pods in each cycle. */
import type { NodeInfo, PodInfo } from "./node-info.js";

/** A selector for pods of one namespace. */
export interface PodMatcher {
  matches(labels: Readonly<Record<string, string>>): boolean;
  /** A cache key, which is equal for equal selectors. */
  toString(): string;
}

/** The number of matching pods on each node. Nodes without any are omitted. */
export type PodsByNode = ReadonlyMap<NodeInfo, number>;

interface CachedMatcher {
  readonly namespace: string;
  readonly matcher: PodMatcher;
  readonly byNode: Map<NodeInfo, number>;
}

/** The number of cached selectors. A few suffice, because a workload's pods are scheduled consecutively. */
const CACHE_SIZE = 8;

/**
 * Whether a pod matches a cached selector. Terminating pods never match. Source: podtopologyspread
 * countPodsMatchSelector.
 */
const isCounted = ({ namespace, matcher }: CachedMatcher, { pod: { metadata } }: PodInfo): boolean =>
  metadata.namespace === namespace && !metadata.deletionTimestamp && matcher.matches(metadata.labels ?? {});

export class MatchingPods {
  /** The cached counts by selector, least recently used first. */
  private readonly cache = new Map<string, CachedMatcher>();

  /** Counts the matching pods on each node. `nodes` must include every node that has pods. */
  countsFor(namespace: string, matcher: PodMatcher, nodes: Iterable<NodeInfo>): PodsByNode {
    const key = `${namespace} ${matcher}`;
    const entry = this.cache.get(key) ?? this.fillCounts({ namespace, matcher, byNode: new Map() }, nodes);
    // Reinsert the entry to mark it as the most recently used.
    this.cache.delete(key);
    this.cache.set(key, entry);
    for (const oldest of this.cache.keys()) {
      if (this.cache.size <= CACHE_SIZE) break;
      this.cache.delete(oldest);
    }
    return entry.byNode;
  }

  private fillCounts(entry: CachedMatcher, nodes: Iterable<NodeInfo>): CachedMatcher {
    for (const node of nodes) {
      let sum = 0;
      for (const info of node.pods.values()) if (isCounted(entry, info)) sum++;
      if (sum > 0) entry.byNode.set(node, sum);
    }
    return entry;
  }

  /** Updates the counts when a pod is added to a node (`sign` is 1) or removed from it (-1). */
  onPodChange(info: PodInfo, node: NodeInfo, sign: 1 | -1): void {
    for (const entry of this.cache.values()) {
      if (!isCounted(entry, info)) continue;
      const sum = (entry.byNode.get(node) ?? 0) + sign;
      if (sum === 0) entry.byNode.delete(node);
      else entry.byNode.set(node, sum);
    }
  }
}
