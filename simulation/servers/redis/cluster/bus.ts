/**
 * The Redis Cluster bus. It connects the nodes, saves the cluster state to `nodes.conf`, and points replicas at their
 * masters.
 */

import { SystemError } from "../../../errors.js";
import { replaceFile } from "../../../lib/io/write.js";
import { acceptConnections } from "../../../lib/net/listener.js";
import { DecisionTimer } from "../../database/decision-timer.js";
import { type PeerHandler, PeerLinks } from "../../database/peers.js";
import type { RedisInstance } from "../instance.js";
import type { ReplicationLink } from "../master-link.js";
import { newId } from "../stream.js";
import type { ClusterMessage, RedisNodeInfo } from "./messages.js";
import { formatNodesFile, readNodesFile } from "./nodes-file.js";
import { SLOT_COUNT } from "./slots.js";
import { ClusterView } from "./view.js";

type ClusterHost = RedisInstance & { readonly masterLink: ReplicationLink };

const BUS_PORT_OFFSET = 10_000;

const isSlot = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) < SLOT_COUNT;

const isSlotRange = (range: unknown): boolean => Array.isArray(range) && range.length === 2 && range.every(isSlot);

const isGossipedNode = (node: Partial<ClusterMessage["nodes"][number]> | null): boolean =>
  typeof node?.id === "string" &&
  typeof node.host === "string" &&
  Array.isArray(node.slots) &&
  node.slots.every(isSlotRange);

/** Whether the value is a cluster bus message. */
function isMessage(value: unknown): value is ClusterMessage {
  const { epoch, nodes } = (value ?? {}) as Partial<ClusterMessage>;
  if (!Number.isSafeInteger(epoch) || !Array.isArray(nodes) || nodes.length === 0) return false;
  return nodes.every(isGossipedNode);
}

type SavedRedisCluster = NonNullable<ReturnType<typeof readNodesFile>>;

export class ClusterBus implements PeerHandler {
  readonly view: ClusterView;
  private readonly links: PeerLinks;
  private isClosed = false;
  /** Message counters for `CLUSTER INFO`. */
  sent = 0;
  received = 0;
  /** The state as last broadcast, and as last saved. */
  private lastBroadcast = "";
  private lastSaved = "";
  private readonly decisionTimer: DecisionTimer;

  constructor(private readonly server: ClusterHost) {
    const { config, process, log } = server;
    const announceSetting = (name: string): string => config.get(`cluster-announce-${name}`);
    const announcedAddress = {
      host: announceSetting("ip") || process.machine.network.address,
      port: Number(announceSetting("port")) || Number(config.get("port")),
      busPort: Number(announceSetting("bus-port")) || this.busPort,
      hostname: announceSetting("hostname"),
    };

    const stored = this.loadNodesFile();
    const savedIdentity = stored?.nodes.find(({ isMe }) => isMe) ?? {
      id: newId(process.random),
      epoch: 0,
      main: undefined,
    };
    this.view = new ClusterView(
      { ...announcedAddress, id: savedIdentity.id, epoch: savedIdentity.epoch, main: savedIdentity.main },
      {
        // `CONFIG SET` can change these.
        get nodeTimeoutMs() {
          return Number(config.get("cluster-node-timeout"));
        },
        get requiresFullCoverage() {
          return config.get("cluster-require-full-coverage") !== "no";
        },
        get mayFailOver() {
          return config.get("cluster-replica-no-failover") !== "yes";
        },
        random: () => process.random.fraction(),
        log: (text) => log("*", text),
      },
    );
    log(
      "*",
      stored
        ? `Node configuration loaded, I'm ${savedIdentity.id}`
        : `No cluster configuration found, I'm ${savedIdentity.id}`,
    );

    this.links = new PeerLinks(process, this);
    this.decisionTimer = new DecisionTimer(process, () => this.onChange());
    if (stored) this.restoreView(stored, savedIdentity.id);
  }

  /** Restores the peers, the slot assignments, the epoch and this node's last vote. */
  private restoreView(stored: SavedRedisCluster, myId: string): void {
    for (const node of stored.nodes) {
      // Each saved node counts as unreachable ("fail?") until it connects.
      if (!node.isMe) this.view.add(node, this.server.process.now(), "fail?");
      for (const [from, to] of node.slots) {
        for (let slot = from; slot <= to; slot++) this.view.slots.assign(slot, node.id);
      }
    }
    this.view.epoch = stored.epoch;
    this.view.updateNode(myId, { vote: { epoch: stored.lastVote, id: "" } });
  }

  private get busPort(): number {
    const { config } = this.server;
    return Number(config.get("cluster-port")) || Number(config.get("port")) + BUS_PORT_OFFSET;
  }

  private get nodesFilePath(): string {
    return this.server.config.get("cluster-config-file");
  }

  private loadNodesFile(): SavedRedisCluster | undefined {
    const { files } = this.server.process;
    const text =
      files.kind(this.nodesFilePath) === "file" ? Buffer.from(files.read(this.nodesFilePath)).toString() : "";
    if (text === "") return undefined;
    const found = readNodesFile(text);
    if (found) return found;
    this.server.log("#", "Unrecoverable error: corrupted cluster config file.");
    throw new SystemError("EINVAL");
  }

  /** Listens until the returned function is called. Throws SystemError EADDRINUSE. */
  open(): () => void {
    const { process, config } = this.server;
    const close = acceptConnections(process, this.busPort, (stream) => this.links.accept(stream), config.bindHosts);
    this.onChange();
    return () => {
      this.isClosed = true;
      close();
      this.links.close();
    };
  }

  /** `CLUSTER MEET`: joins the cluster of the node at this address. */
  meet(host: string, busPort: number): void {
    this.links.dial(host, busPort);
  }

  /** Ends the connections to a node that has left the cluster. */
  disconnect(id: string): void {
    this.links.disconnect(id);
  }

  stateFor(to: string | undefined): ClusterMessage {
    this.sent++;
    return { ...this.view.buildGossip(), offset: this.server.replicationStream.offset, to };
  }

  /** Returns the ID of the sender, which is the message's first node, or undefined to reject the message. */
  onMessage(message: unknown): string | undefined {
    const now = this.server.process.now();
    if (!isMessage(message) || !this.view.accepts(message, now)) return undefined;
    this.received++;
    this.view.onGossip(message, now);
    return message.nodes[0].id;
  }

  onDisconnect(id: string): void {
    this.view.onDisconnect(id, this.server.process.now());
  }

  /**
   * Re-evaluates failures and elections after the cluster state may have changed. Then connects to missing peers, and
   * broadcasts and saves any new state.
   */
  onChange(): void {
    const { view, links } = this;
    const { process, replicationStream } = this.server;
    if (this.isClosed) return;
    view.updateNode(view.me.id, { offset: replicationStream.offset });
    // When all nodes stop together, each must resume in its role.
    if (!process.machine.isClusterStopping) view.evaluate(process.now());
    this.replicateFrom(view.master);

    for (const { id, host, busPort, isLinked } of view.peers) {
      if (!isLinked) links.dial(host, busPort, id);
    }
    this.broadcastIfChanged();
    this.save();
    this.decisionTimer.schedule(view.nextDeadline());
  }

  private broadcastIfChanged(): void {
    const message = this.view.buildGossip();
    // Ignore the slots of other nodes when deciding whether to broadcast, because each master announces its own
    // changes. The message itself still has all slots, for nodes that rejoin.
    const [me, ...otherNodes] = message.nodes;
    const text = JSON.stringify({
      ...message,
      nodes: [me, ...otherNodes.map((node) => ({ ...node, slots: undefined }))],
    });
    if (text === this.lastBroadcast) return;
    this.lastBroadcast = text;
    this.links.broadcast();
  }

  private save(): void {
    const { view } = this;
    const { process, log } = this.server;
    const text = formatNodesFile(view, 0);
    if (text === this.lastSaved) return;
    try {
      replaceFile(process, this.nodesFilePath, text);
      this.lastSaved = text;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      log("#", `Fatal: can't update cluster config file: ${error.message}`);
    }
  }

  /** Points replication at a new master, or promotes this server if `master` is undefined. */
  private replicateFrom(master: RedisNodeInfo | undefined): void {
    const { master: current, masterLink, replicationStream } = this.server;
    if (master?.host === current?.host && master?.port === current?.port) return;
    const becomesReplica = master && !current;
    if (becomesReplica) replicationStream.hasBacklog = true;
    masterLink.setMaster(master && { host: master.host, port: master.port });
    if (!master) replicationStream.rotateId();
  }
}
