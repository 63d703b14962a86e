/** The replies to `CLUSTER INFO`, `SLOTS` and `SHARDS`. Source: cluster.c. */
import { mapReply, type RedisReply } from "../protocol.js";
import type { RedisNode } from "./messages.js";
import { sizeOfRanges } from "./slots.js";
import type { ClusterView } from "./view.js";

interface MessageCounts {
  readonly sent: number;
  readonly received: number;
}

export function clusterInfo(view: ClusterView, { sent, received }: MessageCounts): string {
  const countSlots = (matchesHealth: (health: string) => boolean): number => {
    const owners = view.voters.filter((node) => matchesHealth(node.health));
    return sizeOfRanges(owners.flatMap(({ id }) => view.slots.rangesFor(id)));
  };
  const fields = {
    state: view.state,
    slots_assigned: countSlots(() => true),
    slots_ok: countSlots((health) => health === ""),
    slots_pfail: countSlots((health) => health === "fail?"),
    slots_fail: countSlots((health) => health === "fail"),
    known_nodes: view.nodes.size,
    size: view.voters.length,
    current_epoch: view.epoch,
    my_epoch: (view.master ?? view.me).epoch,
    stats_messages_pong_sent: sent,
    stats_messages_sent: sent,
    stats_messages_pong_received: received,
    stats_messages_received: received,
  };
  const lines = Object.entries(fields).map(([name, value]) => `cluster_${name}:${value}\r\n`);
  return `${lines.join("")}total_cluster_links_buffer_limit_exceeded:0\r\n`;
}

/** Groups the nodes into shards. Each shard lists its master first, followed by the master's replicas. */
const shardsOf = (view: ClusterView): readonly (readonly RedisNode[])[] => {
  const nodes = [...view.nodes.values()];
  // `main` is the ID of a replica's master.
  const masters = nodes.filter((node) => !node.main);
  return masters.map((master) => [master, ...nodes.filter((node) => node.main === master.id)]);
};

export function clusterSlots(view: ClusterView): RedisReply {
  const nodeReply = ({ host, port, id, hostname }: RedisNode): RedisReply => [
    host,
    port,
    id,
    mapReply(hostname === "" ? {} : { hostname }),
  ];
  const ranges = shardsOf(view).flatMap(([main, ...replicas]) =>
    view.slots.rangesFor(main.id).map(([from, to]) => ({
      from,
      to,
      nodes: [main, ...replicas.filter(({ health }) => health !== "fail")].map(nodeReply),
    })),
  );
  return ranges.sort((a, b) => a.from - b.from).map(({ from, to, nodes }) => [from, to, ...nodes]);
}

/** Describes a node for `CLUSTER SHARDS`. */
function describeShardNode({ id, port, host, hostname, main, offset, health }: RedisNode): RedisReply {
  return mapReply({
    id,
    port,
    ip: host,
    endpoint: host,
    ...(hostname === "" ? {} : { hostname }),
    role: main ? "replica" : "master",
    "replication-offset": offset,
    health: health === "fail" ? "fail" : "online",
  });
}

export const clusterShards = (view: ClusterView): RedisReply =>
  shardsOf(view).map((nodes) =>
    mapReply({ slots: view.slots.rangesFor(nodes[0].id).flat(), nodes: nodes.map(describeShardNode) }),
  );
