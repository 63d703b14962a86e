/** Counts the pods on each node that match a selector, without scanning all pods in each cycle. */
import type { NodeInfo, PodInfo } from "./node-info.js";

type Labels = Readonly<Record<string, string>>;

/** A selector for pods of one namespace. */
export interface PodMatcher {
  /** Labels that every matching pod has. They narrow the search through an index. */
  readonly requiredLabels: Labels;
  matches(labels: Labels): boolean;
  /** A cache key, which is equal for equal selectors. */
  toString(): string;
}

/** The number of matching pods on each node. Nodes without any are omitted. */
export type PodsByNode = ReadonlyMap<NodeInfo, number>;

export interface Placement {
  readonly node: NodeInfo;
  readonly info: PodInfo;
}

interface MatchCounts {
  readonly namespace: string;
  readonly matcher: PodMatcher;
  readonly byNode: Map<NodeInfo, number>;
}

/** The pods that have one label key, by `namespace/value`. */
type LabelIndex = Map<string, Set<Placement>>;

/** The number of cached selectors. Each one is matched against every pod that is added or removed. */
const CACHE_SIZE = 32;
/** Smaller groups of pods are counted again each time, so that they do not push large groups out of the cache. */
const MIN_PODS_TO_CACHE = 32;

/**
 * Counts a pod if it matches. Terminating pods never match. Source: podtopologyspread countPodsMatchSelector.
 */
function adjustCount({ namespace, matcher, byNode }: MatchCounts, { info, node }: Placement, sign: 1 | -1): void {
  const { metadata } = info.pod;
  if (metadata.namespace !== namespace || metadata.deletionTimestamp || !matcher.matches(metadata.labels ?? {})) return;
  const sum = (byNode.get(node) ?? 0) + sign;
  if (sum === 0) byNode.delete(node);
  else byNode.set(node, sum);
}

function adjustIndex(index: LabelIndex, key: string, placement: Placement, sign: 1 | -1): void {
  const { namespace, labels } = placement.info.pod.metadata;
  if (labels?.[key] === undefined) return;
  const indexKey = `${namespace}/${labels[key]}`;
  const pods = index.get(indexKey) ?? new Set();
  if (sign === 1) pods.add(placement);
  else pods.delete(placement);
  if (pods.size === 0) index.delete(indexKey);
  else index.set(indexKey, pods);
}

const NO_PLACEMENTS: ReadonlySet<Placement> = new Set();

export class MatchingPods {
  /** The cached counts by selector, least recently used first. */
  private readonly cache = new Map<string, MatchCounts>();
  /** An index for each label key that a selector has required. */
  private readonly indexes = new Map<string, LabelIndex>();

  constructor(private readonly placements: ReadonlyMap<string, Placement>) {}

  /** Counts the matching pods on each node. */
  countsFor(namespace: string, matcher: PodMatcher): PodsByNode {
    const candidates = this.candidates(namespace, matcher);
    if (candidates.size < MIN_PODS_TO_CACHE) return this.count(namespace, matcher, candidates.values()).byNode;

    const key = `${namespace} ${matcher}`;
    const entry = this.cache.get(key) ?? this.count(namespace, matcher, candidates.values());
    // Reinsert the entry to mark it as the most recently used.
    this.cache.delete(key);
    this.cache.set(key, entry);
    for (const oldest of this.cache.keys()) {
      if (this.cache.size <= CACHE_SIZE) break;
      this.cache.delete(oldest);
    }
    return entry.byNode;
  }

  private count(namespace: string, matcher: PodMatcher, candidates: Iterable<Placement>): MatchCounts {
    const counts = { namespace, matcher, byNode: new Map<NodeInfo, number>() };
    for (const placement of candidates) adjustCount(counts, placement, 1);
    return counts;
  }

  /** The pods with the rarest of the required labels, or all pods if no label is required. */
  private candidates(
    namespace: string,
    { requiredLabels }: PodMatcher,
  ): { size: number; values(): Iterable<Placement> } {
    let fewest: ReadonlySet<Placement> | undefined;
    for (const [key, value] of Object.entries(requiredLabels)) {
      const pods = this.indexFor(key).get(`${namespace}/${value}`) ?? NO_PLACEMENTS;
      if (!fewest || pods.size < fewest.size) fewest = pods;
    }
    return fewest ?? this.placements;
  }

  private indexFor(key: string): LabelIndex {
    let index = this.indexes.get(key);
    if (!index) {
      index = new Map();
      for (const placement of this.placements.values()) adjustIndex(index, key, placement, 1);
      this.indexes.set(key, index);
    }
    return index;
  }

  /** Updates the counts when a pod is added to a node (`sign` is 1) or removed from it (-1). */
  onPodChange(placement: Placement, sign: 1 | -1): void {
    for (const entry of this.cache.values()) adjustCount(entry, placement, sign);
    for (const key in placement.info.pod.metadata.labels) {
      const index = this.indexes.get(key);
      if (index) adjustIndex(index, key, placement, sign);
    }
  }
}
