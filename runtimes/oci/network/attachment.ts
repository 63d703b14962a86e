/**
 * Relays the TCP connections between one real pod and mockube, which accepts or refuses each connection before its
 * handshake ends.
 *
 * The router drops and reports a SYN that it does not forward. If the cluster accepts the connection, mockube connects
 * back from the address and port that the pod has dialled. For the waiting client, that is a simultaneous open (RFC
 * 9293, 3.5), which completes its own connection. To refuse, mockube first signals the router to reject the client's
 * reply. A report that is lost, or a connection that a NetworkPolicy drops, is tried again when the client repeats its
 * SYN.
 */

import { isIPv4, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Pod } from "../../../client/api.js";
import type { NetworkAddress, NetworkStack, OnAttempt } from "../../../containers/contract/index.js";
import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import { waitAtMost } from "../../../kubelet/pod/real-time.js";
import { isLoopback } from "../../../simulation/kernel/loopback.js";
import { pipeBothWays } from "../../common/pipe.js";
import { connectToLoopback, ForwardedPorts, GATEWAY_ADDRESS } from "../../common/pod-link.js";
import { recordConnection } from "../../common/record-connection.js";
import type { SocketBroker } from "../../common/socket-broker.js";
import { readListeningPorts, readPorts } from "../../common/tcp-sockets.js";
import type { RuntimeContext } from "../context.js";
import { readListeners } from "./listeners.js";
import type { LookupRecorder } from "./lookups.js";
import { fromAlias } from "./node-ports.js";
import type { RouterSignal } from "./table.js";

/** How long an ended pod's connection may be idle before its undelivered data is discarded. */
const LAST_DATA_MS = 2000;
/** Limits the wait for the router's rules, so that a hanging nft does not fail every exec probe. */
const MAX_RULES_WAIT_MS = 5000;

export interface NetworkedPod {
  readonly pod: Pod;
  readonly address: string;
  readonly nameServer: string | undefined;
  readonly lookups: LookupRecorder;
  /** Records the outcome of a connection, for `mockube why`. */
  readonly onAttempt: OnAttempt;
}

/**
 * A network namespace with a link to the router. It belongs either to a pod, or to a node and its `hostNetwork` pods.
 */
export interface NetworkOwner {
  readonly address: string;
  /** A process in the namespace. */
  readonly holderPid: number;
  readonly members: ReadonlySet<NetworkedPod>;
  /** Set only for a node. Receives the ports that mockube serves at the node's own addresses. */
  readonly setNodePorts?: (ports: readonly Frontend[]) => Promise<void>;
}

interface RelayOptions {
  readonly context: Pick<RuntimeContext, "containers" | "localPrograms" | "routing">;
  readonly routerBroker: SocketBroker;
  /**
   * The socket broker in the pod's namespace. Its helper process starts only for traffic on the pod's loopback address.
   */
  readonly podBroker: SocketBroker;
  signal(signal: RouterSignal, client: NetworkAddress): Promise<void>;
  whenRulesSettled(): Promise<void>;
  unplug(): Promise<unknown>;
}

export class PodAttachment {
  isUnplugged = false;
  private readonly sockets = new Set<Socket>();
  private readonly pendingSyns = new Set<string>();
  private readonly siblingPorts: ForwardedPorts;
  private readonly stack: NetworkStack;
  private connectingPorts: Promise<number[]> | undefined;
  private isClosed = false;

  constructor(
    readonly owner: NetworkOwner,
    private readonly options: RelayOptions,
  ) {
    this.stack = options.context.containers.networkStackOf(owner.address);
    this.siblingPorts = new ForwardedPorts(options.podBroker, (socket) => this.forwardToSibling(socket));
  }

  get nameServers(): string[] {
    return [...this.owner.members].flatMap(({ nameServer }) => nameServer ?? []);
  }

  /**
   * Records an attempt only if the namespace has a single pod. If several pods share it, any of them may have
   * connected.
   */
  readonly onAttempt: OnAttempt = (attempt) => {
    const [member, other] = this.owner.members;
    if (!other) member?.onAttempt(attempt);
  };

  /** Sends a query to the cluster's DNS, and records the lookup if only one pod can have made it. */
  ask(query: Uint8Array): Promise<Uint8Array | undefined> {
    const { routing } = this.options.context;
    const { address, members } = this.owner;
    const [member, other] = members;
    if (!member || other) return routing.ask(query, address);
    return member.lookups.observe(query, (onDenied) => routing.ask(query, address, onDenied));
  }

  /** Accepts the connections that mockube relays to the pod, until the returned function is called. */
  acceptConnections(): () => void {
    const listSockets = () =>
      readListeners(this.owner.holderPid)?.filter(({ port }) => !this.siblingPorts.has(port)) ?? [];
    return this.stack.relay(async (port, isLocal, from) => {
      const socket = await this.connect(port, isLocal, from);
      return socket && ((connection) => pipeBothWays(connection, socket));
    }, listSockets);
  }

  /** Connects to the pod's real containers, on loopback if `isLocal`. Resolves to undefined if that is refused. */
  async connect(port: number, isLocal: boolean, from: string): Promise<Socket | undefined> {
    if (this.isClosed || this.siblingPorts.has(port)) return undefined;
    const { podBroker, routerBroker } = this.options;
    const { address } = this.owner;
    const source = isIPv4(from) && from !== address ? from : GATEWAY_ADDRESS;
    const connecting = isLocal ? connectToLoopback(podBroker, port) : routerBroker.connect(port, address, source);
    return connecting.then(
      (socket) => this.track(socket),
      () => undefined,
    );
  }

  /**
   * Waits for pending rule updates. Await this before a process starts, so that a test which applies a policy and then
   * connects finds the policy in effect.
   */
  awaitRules(): Promise<void> {
    return waitAtMost(this.options.whenRulesSettled(), MAX_RULES_WAIT_MS);
  }

  /** Takes the pod's link down, once the router's rules keep its peers from noticing. */
  async unplug(): Promise<void> {
    this.isUnplugged = true;
    await this.options.unplug();
  }

  /** The TCP ports on which the pod's real containers listen. */
  async listeningPorts(): Promise<number[]> {
    return (await readListeningPorts(this.owner.holderPid)).filter((port) => !this.siblingPorts.has(port));
  }

  /** Forwards the ports of the pod's simulated containers and local programs into its namespace. */
  async syncSiblingPorts(): Promise<void> {
    const { tcp } = await this.stack.ports();
    const { localPrograms } = this.options.context;
    const ofLocalPrograms = [...this.owner.members].flatMap(({ pod }) =>
      localPrograms.listeningPortsOf(pod.metadata.uid ?? ""),
    );
    await this.siblingPorts.set([...tcp.map(({ port }) => port), ...ofLocalPrograms]);
  }

  private forwardToSibling(socket: Socket): void {
    const { localAddress = "", localPort: port = 0, remoteAddress } = this.track(socket);
    this.options.context.containers
      .connect(this.owner.address, port, isLoopback(localAddress) ? undefined : remoteAddress)
      .then(
        (upstream) => pipeBothWays(socket, upstream),
        () => socket.destroy(),
      );
  }

  async onSyn(client: NetworkAddress, server: NetworkAddress): Promise<void> {
    const key = `${client.port} ${server.address} ${server.port}`;
    if (this.pendingSyns.has(key)) return;
    this.pendingSyns.add(key);
    try {
      if (await this.isWaiting(client)) await this.answer(client, server);
    } finally {
      this.pendingSyns.delete(key);
    }
  }

  /**
   * Whether a client is still connecting. It may have given up while mockube was busy. Reports that arrive together
   * share one read of the pod's socket table.
   */
  private async isWaiting({ port }: NetworkAddress): Promise<boolean> {
    this.connectingPorts ??= nextTurn().then(() => {
      this.connectingPorts = undefined;
      return readPorts(this.owner.holderPid, "connecting");
    });
    return (await this.connectingPorts).includes(port);
  }

  private async answer(client: NetworkAddress, server: NetworkAddress): Promise<void> {
    const { routerBroker, signal } = this.options;
    const backwards = [client.port, client.address, server.address, server.port] as const;
    const upstream = await this.dial(server);
    if (upstream instanceof Error) {
      if (upstream.code === "ETIMEDOUT" || this.isClosed) return;
      await signal(upstream.code === "EHOSTUNREACH" ? "unreachable" : "refuse", client);
      return this.isClosed ? undefined : routerBroker.knock(...backwards);
    }
    // This fails if the client has just given up.
    const socket = this.isClosed ? undefined : await routerBroker.connect(...backwards).catch(() => undefined);
    if (socket) pipeBothWays(this.track(socket), upstream);
    else upstream.destroy();
  }

  private async dial({ address: dialled, port }: NetworkAddress): Promise<Duplex | NodeJS.ErrnoException> {
    const { address: own, setNodePorts } = this.owner;
    const address = setNodePorts ? fromAlias(dialled, own) : dialled;
    // With an outdated rule, the connection would loop between the node's loopback and the relay.
    if (isLoopback(address) && !this.options.context.routing.plan({ address, port }, own, "TCP"))
      return new Error("connection refused");
    return recordConnection(this.onAttempt, address, port, this.stack.connect(address, port)).then(
      (upstream) => upstream.on("error", () => upstream.destroy()),
      (error: Error) => error,
    );
  }

  private track(socket: Socket): Socket {
    this.sockets.add(socket.on("close", () => this.sockets.delete(socket)).on("error", () => socket.destroy()));
    socket.allowHalfOpen = true;
    return this.isClosed ? socket.destroy() : socket.setNoDelay();
  }

  close(): Promise<void> {
    this.isClosed = true;
    // The pod's end of a connection vanishes with its namespace, perhaps before it has sent its last packet.
    for (const socket of this.sockets) socket.unref().setTimeout(LAST_DATA_MS, () => socket.destroy());
    return this.siblingPorts.close();
  }
}
