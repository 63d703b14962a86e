/**
 * Manages the connections from `redis-cli --cluster` to a Redis Cluster's nodes, and tracks the nodes' state. Source:
 * clusterManagerNodeLoadInfo and its neighbours in redis-cli.c.
 */
import type { Process } from "../../../kernel/program.js";
import { readLine } from "../../../lib/io/streams.js";
import { RedisClient, RedisConnectionError } from "../client.js";
import { readNodesFile, type StoredNode } from "../cluster/nodes-file.js";
import { rangesByOwner, SLOT_COUNT } from "../cluster/slots.js";
import type { RedisOptions } from "../options.js";
import { RedisError, type RedisReply } from "../protocol.js";

export interface ManagedNode {
  readonly client: RedisClient;
  readonly host: string;
  readonly port: number;
  readonly id: string;
  /** The node's flags from `CLUSTER NODES`, excluding `myself`. */
  readonly flags: readonly string[];
  readonly slots: Set<number>;
  /** Migrating and importing slots, as `CLUSTER NODES` shows them. */
  readonly slotMigrations: readonly string[];
  /** For a replica, the ID of its master. */
  masterId: string | undefined;
}

const COLOURS = { info: "29;1m", warning: "33;1m", error: "31;1m", ok: "32;1m" } as const;

/** Ends the command with exit code 1. The message, if any, goes to standard error. */
export class ManagerError extends Error {}

export const hostPortOf = ({ host, port }: Pick<ManagedNode, "host" | "port">): string => `${host}:${port}`;

const expandSlotRanges = ({ slots }: StoredNode): Set<number> =>
  new Set(slots.flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, i) => from + i)));

/** Formats slots as ranges, such as `[0-5460],[6000]`. */
function formatSlotRanges({ id, slots }: ManagedNode): string {
  const ownerBySlot = Array.from({ length: SLOT_COUNT }, (_, slot) => (slots.has(slot) ? id : undefined));
  const ranges = rangesByOwner(ownerBySlot).get(id) ?? [];
  return ranges.map(([from, to]) => (from === to ? `[${from}]` : `[${from}-${to}]`)).join(",");
}

export class ClusterManager {
  nodes: ManagedNode[] = [];
  /** The number of problems found. */
  errorCount = 0;
  private readonly clients: RedisClient[] = [];

  constructor(
    readonly process: Process,
    private readonly options: RedisOptions,
  ) {}

  get password(): string | undefined {
    return this.options.password;
  }

  /** The value of `--cluster-replicas` and similar options. */
  option = (name: string): string | undefined => this.options.clusterOptions.get(name);

  print(text: string): Promise<void> {
    return this.process.stdout.write(text);
  }

  async log(kind: keyof typeof COLOURS, text: string): Promise<void> {
    const isColoured = this.process.descriptors.get(1)?.terminal && /xterm/.test(this.process.env.get("TERM") ?? "");
    await this.print(isColoured ? `\x1b[${COLOURS[kind]}${text}\n\x1b[0m` : `${text}\n`);
  }

  async reportError(text: string): Promise<void> {
    this.errorCount++;
    await this.log("error", text);
  }

  /** Prints a prompt, and reads a line from stdin. */
  async prompt(text: string): Promise<string> {
    await this.print(text);
    const line = await readLine(this.process, this.process.stdin);
    if (!line) throw new ManagerError("");
    return line.toString().trimEnd();
  }

  /** Sends a command to a node. Throws ManagerError for an error reply. */
  async request(
    node: Pick<ManagedNode, "client" | "host" | "port">,
    ...words: readonly (string | number)[]
  ): Promise<RedisReply> {
    const reply = await node.client.request(words.map(String));
    if (!(reply instanceof RedisError)) return reply;
    await this.log("error", `Node ${hostPortOf(node)} replied with error:\n${reply.message}`);
    throw new ManagerError("");
  }

  /** Asks a node for all the nodes that it knows, including itself. */
  private async listKnownNodes(node: Pick<ManagedNode, "client" | "host" | "port">): Promise<readonly StoredNode[]> {
    const reply = await this.request(node, "CLUSTER", "NODES");
    return readNodesFile(String(reply))?.nodes ?? [];
  }

  /** Connects to one node and lists its peers, without connecting to them. */
  async connect(
    host: string,
    port: number,
  ): Promise<{ readonly node: ManagedNode; readonly peers: readonly StoredNode[] }> {
    const client = new RedisClient(this.process, { ...this.options, host, port, db: 0 });
    this.clients.push(client);
    await client.ensureConnected();

    const info = String(await this.request({ client, host, port }, "INFO"));
    if (!info.includes("cluster_enabled:1")) {
      await this.log("error", `[ERR] Node ${host}:${port} is not configured as a cluster node.`);
      throw new ManagerError("");
    }

    const all = await this.listKnownNodes({ client, host, port });
    const me = all.find(({ isMe }) => isMe);
    if (!me) throw new ManagerError("Error: invalid CLUSTER NODES reply\n");
    const flags = me.flags.filter((flag) => flag !== "myself");
    const node = {
      client,
      host,
      port,
      id: me.id,
      flags,
      slots: expandSlotRanges(me),
      slotMigrations: me.slotMigrations,
      masterId: me.main,
    };
    return { node, peers: all.filter((peer) => peer !== me) };
  }

  /** Connects to the given node and to all its reachable peers, and stores them in `nodes`. */
  async load(host: string, port: number): Promise<void> {
    const { node, peers } = await this.connect(host, port);
    this.nodes = [node];
    for (const peer of peers) {
      if (peer.flags.some((flag) => flag === "fail" || flag === "noaddr")) continue;
      try {
        this.nodes.push((await this.connect(peer.host, peer.port)).node);
      } catch (error) {
        if (!(error instanceof RedisConnectionError)) throw error;
        await this.process.stderr.write(error.message);
      }
    }

    for (const { masterId, ...peer } of this.nodes) {
      if (masterId && !this.find(masterId))
        await this.log(
          "warning",
          `*** WARNING: ${hostPortOf(peer)} claims to be slave of unknown node ID ${masterId}.`,
        );
    }
  }

  /** Connects to a node that is about to join a cluster. Throws ManagerError if it already has data or peers. */
  async connectToEmptyNode(host: string, port: number): Promise<ManagedNode> {
    const { node, peers } = await this.connect(host, port);
    if (peers.length === 0 && (await this.request(node, "DBSIZE")) === 0) return node;
    const reason =
      "Either the node already knows other nodes (check with CLUSTER NODES) or contains some key in database 0.";
    await this.log("error", `[ERR] Node ${hostPortOf(node)} is not empty. ${reason}`);
    throw new ManagerError("");
  }

  get masters(): ManagedNode[] {
    return this.nodes.filter(({ masterId }) => !masterId);
  }
  find = (id: string): ManagedNode | undefined => this.nodes.find((node) => node.id === id);
  countReplicas = (id: string): number => this.nodes.filter(({ masterId }) => masterId === id).length;
  get masterWithFewestReplicas(): ManagedNode {
    return this.masters.reduce((min, node) => (this.countReplicas(node.id) < this.countReplicas(min.id) ? node : min));
  }

  /**
   * Describes a node. `isPlanned` marks a replica that is not yet attached to its master. Source:
   * clusterManagerNodeInfo.
   */
  describe(node: ManagedNode, indent = "", isPlanned = false): string {
    const { id, slots, flags, masterId } = node;
    const lines = [`${masterId ? "S" : "M"}: ${id} ${hostPortOf(node)}`];

    const isPlannedReplica = isPlanned && masterId;
    if (!isPlannedReplica) lines.push(`   slots:${formatSlotRanges(node)} (${slots.size} slots) ${flags.join(",")}`);

    const replicas = this.countReplicas(id);
    if (masterId) lines.push(`   replicates ${masterId}`);
    else if (replicas > 0 && !isPlanned) lines.push(`   ${replicas} additional replica(s)`);
    return lines.map((line) => `${indent}${line}\n`).join("");
  }

  /** Whether all nodes agree on which master owns each slot. */
  async isConsistent(): Promise<boolean> {
    const views = new Set<string>();
    for (const node of this.nodes) {
      const stored = await this.listKnownNodes(node);
      const owners = stored.flatMap(({ id, slots }) => (slots.length > 0 ? [`${id}:${slots.join()}`] : []));
      views.add(owners.sort().join("|"));
    }
    return views.size === 1;
  }

  /** Source: clusterManagerWaitForClusterJoin. */
  async waitForJoin(): Promise<void> {
    // Wait before checking, because the nodes agree trivially while none of them knows any slot.
    await this.process.sleep(1000);
    await this.print("Waiting for the cluster to join\n");
    while (!(await this.isConsistent())) {
      await this.print(".");
      await this.process.sleep(1000);
    }
    await this.print("\n");
  }

  close(): void {
    for (const client of this.clients) client.close();
  }
}
