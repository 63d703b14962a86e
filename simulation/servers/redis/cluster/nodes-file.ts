/** `nodes.conf` and `CLUSTER NODES`: a line for each node. Source: clusterGenNodeDescription and clusterLoadConfig. */

import type { RedisNode, RedisNodeInfo } from "./messages.js";
import { formatRange, type SlotRange } from "./slots.js";
import type { ClusterView } from "./view.js";

function formatPingAndPongTimes({ isLinked, since }: RedisNode, now: number): string {
  return isLinked ? `0 ${now}` : `${since} ${since}`;
}

export function describeNode(view: ClusterView, node: RedisNode, now: number): string {
  const { id, host, port, busPort, hostname, main, health, isLinked } = node;
  const isMe = id === view.me.id;
  // Leave the host empty in a one-node cluster, because a real node learns its address from its peers.
  const address = `${view.nodes.size > 1 ? host : ""}:${port}@${busPort}${hostname === "" ? "" : `,${hostname}`}`;
  const flags = [...(isMe ? ["myself"] : []), main ? "slave" : "master", ...(health === "" ? [] : [health])].join(",");
  // A replica reports the epoch of its master.
  const epoch = view.nodes.get(main ?? "")?.epoch ?? node.epoch;
  const pingAndPongTimes = isMe ? "0 0" : formatPingAndPongTimes(node, now);
  const moves = isMe
    ? [
        ...[...view.migrating].map(([slot, to]) => `[${slot}->-${to}]`),
        ...[...view.importing].map(([slot, from]) => `[${slot}-<-${from}]`),
      ]
    : [];
  return [
    id,
    address,
    flags,
    main ?? "-",
    pingAndPongTimes,
    epoch,
    isLinked ? "connected" : "disconnected",
    ...view.slots.rangesFor(id).map(formatRange),
    ...moves,
  ].join(" ");
}

export const describeNodes = (view: ClusterView, now: number): string =>
  [...view.nodes.values()].map((node) => `${describeNode(view, node, now)}\n`).join("");

export const formatNodesFile = (view: ClusterView, now: number): string =>
  `${describeNodes(view, now)}vars currentEpoch ${view.epoch} lastVoteEpoch ${view.me.vote?.epoch ?? 0}\n`;

export interface StoredNode extends RedisNodeInfo {
  readonly isMe: boolean;
  readonly flags: readonly string[];
  /** Migrating and importing slots, such as `[42->-id]`. */
  readonly slotMigrations: readonly string[];
  readonly slots: readonly SlotRange[];
}

interface StoredCluster {
  readonly nodes: readonly StoredNode[];
  readonly epoch: number;
  readonly lastVote: number;
}

/** Parses the rest of a `vars` line, in which names and values alternate. */
function parseVariables(words: readonly string[]): Map<string, number> {
  const variables = new Map<string, number>();
  for (let i = 0; i < words.length; i += 2) variables.set(words[i], Number(words[i + 1]));
  return variables;
}

/** Parses the fields of a node's line. Returns undefined if the ID or the address is invalid. */
function parseNode(fields: readonly string[]): StoredNode | undefined {
  // The skipped fields are the ping time, the pong time and the link state.
  const [id, address = "", flags = "", main = "-", , , configEpoch = "0", , ...ranges] = fields;
  // The address has the form `host:port@busPort[,hostname]`.
  const [, host, port, busPort, hostname = ""] = /^(.*):(\d+)@(\d+)(?:,([^,]*))?/.exec(address) ?? [];
  if (!/^[\da-f]{40}$/.test(id) || host === undefined) return undefined;

  const slots = ranges.flatMap((range): SlotRange[] => {
    const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    return from === undefined ? [] : [[Number(from), Number(to)]];
  });
  const flagList = flags.split(",");
  return {
    id,
    host,
    port: Number(port),
    busPort: Number(busPort),
    hostname,
    epoch: Number(configEpoch),
    ...(main === "-" ? {} : { main }),
    isMe: flagList.includes("myself"),
    flags: flagList,
    slots,
    slotMigrations: ranges.filter((range) => range.startsWith("[")),
  };
}

/** Parses `nodes.conf`. Returns undefined if the file is corrupt. */
export function readNodesFile(text: string): StoredCluster | undefined {
  const nodes: StoredNode[] = [];
  let epoch = 0;
  let lastVote = 0;
  for (const line of text.split("\n").filter(Boolean)) {
    const fields = line.trim().split(" ");
    if (fields[0] === "vars") {
      const variables = parseVariables(fields.slice(1));
      epoch = variables.get("currentEpoch") ?? 0;
      lastVote = variables.get("lastVoteEpoch") ?? 0;
      continue;
    }
    const node = parseNode(fields);
    if (!node) return undefined;
    nodes.push(node);
  }
  return nodes.some(({ isMe }) => isMe) ? { nodes, epoch, lastVote } : undefined;
}
