/** The node state and gossip messages of Redis Cluster. */
import type { SlotRange } from "./slots.js";

/** The properties that a node announces. */
export interface RedisNodeInfo {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
  readonly hostname: string;
  /** For a replica, the ID of its master. */
  readonly main?: string | undefined;
  /** The config epoch. If two masters claim a slot, the higher epoch wins. */
  readonly epoch: number;
}

export interface Ballot {
  readonly epoch: number;
  readonly isForced?: boolean;
}

export interface RedisNode extends RedisNodeInfo {
  /**
   * Empty if healthy. `fail?` means that the local node cannot reach this node, and `fail` that a majority of masters
   * cannot.
   */
  readonly health: "" | "fail?" | "fail";
  readonly isLinked: boolean;
  /** When the link last went up or down. */
  readonly since: number;
  readonly offset: number;
  /** The IDs of the nodes that this node reports as unreachable. */
  readonly missing: readonly string[];
  /** Set while the node requests failover votes. */
  readonly candidacy?: Ballot | undefined;
  /** The node's last failover vote. */
  readonly vote?: { readonly epoch: number; readonly id: string } | undefined;
}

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
