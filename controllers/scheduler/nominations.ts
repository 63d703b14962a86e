/**
 * Tracks the nodes on which preemption is making room for pending pods. Lower-priority pods must leave that room free.
 * Source: pkg/scheduler/backend/queue nominator.
 */
import type { PodInfo } from "./node-info.js";

const NO_PODS: readonly PodInfo[] = [];

export class Nominations {
  private readonly nodeByPod = new Map<string, string>();
  private readonly podsByNode = new Map<string, Map<string, PodInfo>>();

  get isEmpty(): boolean {
    return this.nodeByPod.size === 0;
  }

  set(info: PodInfo, node: string): void {
    this.delete(info.key);
    this.nodeByPod.set(info.key, node);
    const nominated = this.podsByNode.get(node) ?? new Map<string, PodInfo>();
    nominated.set(info.key, info);
    this.podsByNode.set(node, nominated);
  }

  /** Removes a pod's nomination. Returns the pod as it was nominated, if it was. */
  delete(key: string): PodInfo | undefined {
    const node = this.nodeByPod.get(key);
    if (node === undefined) return undefined;
    this.nodeByPod.delete(key);
    const nominated = this.podsByNode.get(node);
    const info = nominated?.get(key);
    nominated?.delete(key);
    if (nominated?.size === 0) this.podsByNode.delete(node);
    return info;
  }

  /** The node a pod is nominated for. */
  nodeOf(key: string): string | undefined {
    return this.nodeByPod.get(key);
  }

  /** The pods that are nominated for a node. */
  podsOn(node: string): readonly PodInfo[] {
    const nominated = this.podsByNode.get(node);
    return nominated ? [...nominated.values()] : NO_PODS;
  }
}
