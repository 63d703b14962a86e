/**
 * Tracks the nodes on which preemption is making room for pending pods. Lower-priority pods must leave that room free.
 * Source: pkg/scheduler/backend/queue nominator.
 */
import type { PodInfo } from "./node-info.js";

const NO_PODS: readonly PodInfo[] = [];

export class Nominations {
  private readonly nodes = new Map<string, string>();
  private readonly byNode = new Map<string, Map<string, PodInfo>>();

  get isEmpty(): boolean {
    return this.nodes.size === 0;
  }

  set(info: PodInfo, node: string): void {
    this.delete(info.key);
    this.nodes.set(info.key, node);
    const nominated = this.byNode.get(node) ?? new Map<string, PodInfo>();
    this.byNode.set(node, nominated.set(info.key, info));
  }

  /** Removes a pod's nomination. Returns whether it had one. */
  delete(key: string): boolean {
    const node = this.nodes.get(key);
    if (node === undefined) return false;
    this.nodes.delete(key);
    const nominated = this.byNode.get(node);
    nominated?.delete(key);
    if (nominated?.size === 0) this.byNode.delete(node);
    return true;
  }

  /** The node a pod is nominated for. */
  nodeOf(key: string): string | undefined {
    return this.nodes.get(key);
  }
  /** The pods that are nominated for a node. */
  podsOn(node: string): readonly PodInfo[] {
    const nominated = this.byNode.get(node);
    return nominated ? [...nominated.values()] : NO_PODS;
  }
}
