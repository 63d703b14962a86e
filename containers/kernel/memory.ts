/**
 * Memory accounting. Programs share the heap with the cluster, so they report the size of their buffers, and an OOM
 * killer enforces the limits.
 */

/** A container, as the OOM killer sees it. */
export interface MemoryConsumer {
  /** Kills the consumer, which must release its memory before this returns. */
  oomKill(): void;
}

/** The memory of all containers of one runtime. */
export class MemoryPool {
  private readonly consumers = new Map<MemoryConsumer, number>();
  private used = 0;

  constructor(private readonly size = Number.POSITIVE_INFINITY) {}

  /**
   * Records a container's current usage in bytes. If the pool is exhausted, the largest consumers are killed, as on a Linux node.
   */
  update(consumer: MemoryConsumer, bytes: number): void {
    const growth = bytes - (this.consumers.get(consumer) ?? 0);
    this.used += growth;
    if (bytes > 0) this.consumers.set(consumer, bytes);
    else this.consumers.delete(consumer);
    while (growth > 0 && this.used > this.size) {
      const [largest] = [...this.consumers].reduce((a, b) => (b[1] > a[1] ? b : a));
      largest.oomKill();
    }
  }
}
