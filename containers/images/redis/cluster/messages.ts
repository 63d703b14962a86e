/** What the nodes of a Redis Cluster know of each other, and send each other. */
import type { SlotRange } from "./slots.js";

/** What a node says of itself. */
export interface RedisNodeFacts {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
  readonly hostname: string;
  /** The id of the master that it follows. */
  readonly main?: string | undefined;
  /** Of two masters that claim a slot, the one with the higher number has it. */
  readonly epoch: number;
}

export interface Ballot {
  readonly epoch: number;
  readonly isForced?: boolean;
}

export interface RedisNode extends RedisNodeFacts {
  /** `fail?`: this node cannot reach it; `fail`: most masters cannot. */
  readonly health: "" | "fail?" | "fail";
  readonly isLinked: boolean;
  /** When the link came or went. */
  readonly since: number;
  readonly offset: number;
  /** The nodes that it cannot reach. */
  readonly missing: readonly string[];
  /** It asks for votes. */
  readonly candidacy?: Ballot | undefined;
  /** Its last vote. */
  readonly vote?: { readonly epoch: number; readonly id: string } | undefined;
}

export interface RedisNodeReport extends RedisNodeFacts {
  readonly health: RedisNode["health"];
  readonly isLinked: boolean;
  readonly slots: readonly SlotRange[];
}

export interface ClusterMessage extends Pick<RedisNode, "candidacy" | "vote" | "offset"> {
  /** The node that is meant. Absent: any node, which joins the sender's cluster. */
  readonly to?: string | undefined;
  readonly epoch: number;
  /** The sender is the first. */
  readonly nodes: readonly RedisNodeReport[];
}
