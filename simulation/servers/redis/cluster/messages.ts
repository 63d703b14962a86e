/** The node state and gossip messages of Redis Cluster. */
import type { SlotRange } from "./slots.js";

/** The properties that a node announces. */
export interface RedisNodeInfo {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** The port of the cluster bus, on which nodes exchange gossip. */
  readonly busPort: number;
  readonly hostname: string;
  /** For a replica, the ID of its master. */
  readonly main?: string | undefined;
  /** The config epoch. If two masters claim a slot, the higher epoch wins. */
  readonly epoch: number;
}

/** A replica's request for votes to replace its master. */
export interface Ballot {
  readonly epoch: number;
  /** Whether the failover should happen even if the master has not failed. */
  readonly isForced?: boolean;
}

/** What the local node knows about a node of the cluster. */
export interface RedisNode extends RedisNodeInfo {
  /**
   * Empty if healthy. `fail?` means that the local node cannot reach this node, and `fail` that a majority of masters
   * cannot.
   */
  readonly health: "" | "fail?" | "fail";
  /** Whether the cluster bus connection to this node is up. */
  readonly isLinked: boolean;
  /** When the link last went up or down. */
  readonly since: number;
  /** The replication offset. */
  readonly offset: number;
  /** The IDs of the nodes that this node reports as unreachable. */
  readonly missing: readonly string[];
  /** Set while the node requests failover votes. */
  readonly candidacy?: Ballot | undefined;
  /** The node's last failover vote. */
  readonly vote?: { readonly epoch: number; readonly id: string } | undefined;
}

/** A node as the sender of a gossip message sees it. */
export interface RedisNodeReport extends RedisNodeInfo {
  readonly health: RedisNode["health"];
  readonly isLinked: boolean;
  readonly slots: readonly SlotRange[];
}

export interface ClusterMessage extends Pick<RedisNode, "candidacy" | "vote" | "offset"> {
  /** The recipient's ID. Absent for MEET, which makes any recipient join the sender's cluster. */
  readonly to?: string | undefined;
  readonly epoch: number;
  /** The nodes that the sender knows, starting with the sender itself. */
  readonly nodes: readonly RedisNodeReport[];
}
