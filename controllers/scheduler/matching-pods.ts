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

interface KnownMatcher {
  readonly namespace: string;
  readonly matcher: PodMatcher;
  readonly byNode: Map<NodeInfo, number>;
}

/** How many selectors are remembered. Pods of one workload come one after the other, so a few are enough. */
const CACHE_SIZE = 8;

/**
 * Whether a pod matches a cached selector. Terminating pods never match. Source: podtopologyspread
 * countPodsMatchSelector.
 */
const counts = ({ namespace, matcher }: KnownMatcher, { pod: { metadata } }: PodInfo): boolean =>
  metadata.namespace === namespace && !metadata.deletionTimestamp && matcher.matches(metadata.labels ?? {});

export class MatchingPods {
  /** The cached counts by selector, least recently used first. */
  private readonly known = new Map<string, KnownMatcher>();

  /** Counts the matching pods on each node. `nodes` must include every node that has pods. */
  countsFor(namespace: string, matcher: PodMatcher, nodes: Iterable<NodeInfo>): PodsByNode {
    const key = `${namespace} ${matcher}`;
    const found = this.known.get(key) ?? this.count({ namespace, matcher, byNode: new Map() }, nodes);
    this.known.delete(key);
    this.known.set(key, found);
    for (const oldest of this.known.keys()) {
      if (this.known.size <= CACHE_SIZE) break;
      this.known.delete(oldest);
    }
    return found.byNode;
  }

  private count(fresh: KnownMatcher, nodes: Iterable<NodeInfo>): KnownMatcher {
    for (const node of nodes) {
      let sum = 0;
      for (const info of node.pods.values()) if (counts(fresh, info)) sum++;
      if (sum > 0) fresh.byNode.set(node, sum);
    }
    return fresh;
  }

  /** Call this when a pod is added to or removed from a node. */
  onPodChange(info: PodInfo, node: NodeInfo, sign: 1 | -1): void {
    for (const entry of this.known.values()) {
      if (!counts(entry, info)) continue;
      const sum = (entry.byNode.get(node) ?? 0) + sign;
      if (sum === 0) entry.byNode.delete(node);
      else entry.byNode.set(node, sum);
    }
  }
}
