/**
 * Caches the pods on each node and their total requests. A pod is counted as soon as the scheduler chooses its node,
 * before the binding is written.
 */

import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { Node, Pod } from "../../client/api.js";
import { MatchingPods, type Placement, type PodMatcher, type PodsByNode } from "./matching-pods.js";
import { NodeImages } from "./node-images.js";
import { NodeInfo, type PodInfo } from "./node-info.js";
import { PlacedPreferences } from "./preferences.js";

export class ClusterInfo {
  private readonly byName = new Map<string, NodeInfo>();
  private sortedNodes: NodeInfo[] | undefined;
  /** The node of each counted pod. */
  private readonly placements = new Map<string, Placement>();
  /** The number of pods on existing nodes that use each PersistentVolumeClaim, by claim key. */
  private readonly claimUsers = new Map<string, number>();
  /**
   * The placed pods that have required anti-affinity. Only these pods can conflict with a new pod that has no affinity
   * rules of its own.
   */
  readonly podsWithAntiAffinity = new Map<string, Placement>();
  readonly preferences = new PlacedPreferences();
  readonly images = new NodeImages();
  private readonly matching = new MatchingPods(this.placements);

  /** Nodes that exist, in name order. */
  get nodes(): readonly NodeInfo[] {
    this.sortedNodes ??= [...this.byName.values()]
      .filter((info) => info.node !== undefined)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.sortedNodes;
  }

  node(name: string): NodeInfo | undefined {
    const info = this.byName.get(name);
    return info?.node ? info : undefined;
  }

  private getOrCreateNode(name: string): NodeInfo {
    return this.byName.getOrInsertComputed(name, () => new NodeInfo(name));
  }

  setNode(node: Node): void {
    const info = this.getOrCreateNode(node.metadata.name ?? "");
    if (!info.node) {
      this.sortedNodes = undefined;
      for (const pod of info.pods.values()) this.adjustClaimUsers(pod, 1);
    }
    const oldImages = info.node?.status?.images;
    if (!semanticEqual(oldImages, node.status?.images)) this.images.replace(info, oldImages, node.status?.images);
    info.setNode(node);
  }

  /** Removes a node. Its pods stay in the cache, because the node may come back. */
  removeNode(name: string): void {
    const info = this.byName.get(name);
    if (!info?.node) return;
    for (const pod of info.pods.values()) this.adjustClaimUsers(pod, -1);
    this.images.replace(info, info.node.status?.images);
    info.setNode(undefined);
    this.sortedNodes = undefined;
    if (info.pods.size === 0) this.byName.delete(name);
  }

  private adjustCounts(placement: Placement, sign: 1 | -1): void {
    const { info, node } = placement;
    node.adjustTotals(info, sign);
    this.matching.onPodChange(placement, sign);
    this.preferences.onPodChange(info, node, sign);
    if (node.node) this.adjustClaimUsers(info, sign);
  }

  private adjustClaimUsers({ pvcKeys }: PodInfo, sign: 1 | -1): void {
    for (const claim of pvcKeys) {
      const users = (this.claimUsers.get(claim) ?? 0) + sign;
      if (users > 0) this.claimUsers.set(claim, users);
      else this.claimUsers.delete(claim);
    }
  }

  /** Counts the matching pods of a namespace by node, excluding terminating ones. */
  countMatchingPods(namespace: string, matcher: PodMatcher): PodsByNode {
    return this.matching.countsFor(namespace, matcher);
  }

  /** Adds a pod to a node, replacing any earlier entry for it. */
  setPod(info: PodInfo, nodeName: string): void {
    this.removePod(info.key);
    const placement = { node: this.getOrCreateNode(nodeName), info };
    this.adjustCounts(placement, 1);
    this.placements.set(info.key, placement);
    if (info.requiredAntiAffinity.length) this.podsWithAntiAffinity.set(info.key, placement);
  }

  /**
   * Replaces the cached pod object after an update that does not affect scheduling, so that the old object can be
   * garbage-collected.
   */
  renewPod(key: string, pod: Pod): void {
    const info = this.placements.get(key)?.info;
    if (info) info.pod = pod;
  }

  removePod(key: string): void {
    const placement = this.placements.get(key);
    if (!placement) return;
    this.adjustCounts(placement, -1);
    this.placements.delete(key);
    this.podsWithAntiAffinity.delete(key);
    // The entry of a missing Node is kept only while pods are assigned to it.
    if (!placement.node.node && placement.node.pods.size === 0) this.byName.delete(placement.node.name);
  }

  placementOf(key: string): Placement | undefined {
    return this.placements.get(key);
  }

  /**
   * Whether a pod uses this PersistentVolumeClaim. Pods on a deleted node do not count, because upstream's snapshot of
   * the cluster leaves them out.
   */
  claimInUse(key: string): boolean {
    return this.claimUsers.has(key);
  }
}
