/**
 * Memory accounting. Programs share the heap with the cluster, so they report the size of their buffers, and an OOM
 * killer enforces the limits.
 */

import type { MemoryLimit } from "../../containers/contract/index.js";

/** A container, as the OOM killer sees it. */
export interface MemoryConsumer {
  /** Kills the consumer, which must release its memory before this returns. */
  oomKill(limit: MemoryLimit): void;
}

/** The memory of all containers of one runtime. */
export class MemoryPool {
  private readonly consumers = new Map<MemoryConsumer, number>();
  private used = 0;

  constructor(private readonly size = Number.POSITIVE_INFINITY) {}

  /**
   * Records a container's current usage in bytes. If the pool is exhausted, the largest consumers are killed, as on a
   * Linux node.
   */
  update(consumer: MemoryConsumer, bytes: number): void {
    const growth = bytes - (this.consumers.get(consumer) ?? 0);
    this.used += growth;
    if (bytes > 0) this.consumers.set(consumer, bytes);
    else this.consumers.delete(consumer);

    if (growth <= 0) return;
    // Each killed consumer releases its memory, which lowers `used`.
    while (this.used > this.size) this.largestConsumer().oomKill("pool");
  }

  private largestConsumer(): MemoryConsumer {
    const usages = [...this.consumers].map(([consumer, bytes]) => ({ consumer, bytes }));
    return usages.reduce((largest, usage) => (usage.bytes > largest.bytes ? usage : largest)).consumer;
  }
}
