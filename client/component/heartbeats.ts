/**
 * Tells the control plane that this process's nodes are alive. Renewing every node's Lease every ten seconds would be
 * most of an idle cluster's work. So kubelets renew their Leases only just before a client reads Leases, or while a
 * client watches them. At the real pace, compaction asks for a renewal too.
 */

/** The kubelets of this process. */
export interface HeartbeatSource {
  isBeating(node: string): boolean;
  /** Renews the Leases that are due. */
  renewLeases(): Promise<void>;
}

export class Heartbeats {
  private source: HeartbeatSource | undefined;
  private watchers = 0;

  /** Registers the source. Returns a function that unregisters it. */
  registerSource(source: HeartbeatSource): () => void {
    this.source = source;
    return () => {
      if (this.source === source) this.source = undefined;
    };
  }

  /** Whether the node's kubelet runs in this process, and is not stopped. */
  isBeating(node: string): boolean {
    return this.source?.isBeating(node) ?? false;
  }

  /** Renews the Leases that are due. Call it before a client reads Leases. */
  renewLeases(): Promise<void> {
    return this.source?.renewLeases() ?? Promise.resolve();
  }

  get isWatched(): boolean {
    return this.watchers > 0;
  }

  /** Registers a client's watch on Leases. Returns a function that unregisters it. */
  registerWatch(): () => void {
    this.watchers++;
    return () => {
      this.watchers--;
    };
  }
}
