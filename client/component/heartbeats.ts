/**
 * How the control plane knows that the nodes of this process are alive. To renew all their Leases each ten seconds
 * would be most of the work of an idle cluster, so their kubelets write them only for clients: before a client reads
 * them, and regularly while one watches them.
 */

/** The kubelets of this process. */
export interface HeartbeatSource {
  isBeating(node: string): boolean;
  /** Renews the Leases that are due. */
  renew(): Promise<void>;
}

export class Heartbeats {
  private source: HeartbeatSource | undefined;
  private watchers = 0;

  /** Until the returned function is called. */
  from(source: HeartbeatSource): () => void {
    this.source = source;
    return () => {
      if (this.source === source) this.source = undefined;
    };
  }

  /** Whether the node's kubelet runs in this process, and is not stopped. */
  isBeating(node: string): boolean {
    return this.source?.isBeating(node) ?? false;
  }

  /** Before a client reads Leases. */
  renew(): Promise<void> {
    return this.source?.renew() ?? Promise.resolve();
  }

  get isWatched(): boolean {
    return this.watchers > 0;
  }

  /** A client watches Leases until the returned function is called. */
  watch(): () => void {
    this.watchers++;
    return () => {
      this.watchers--;
    };
  }
}
