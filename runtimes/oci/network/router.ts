/** Connects the parts of one cluster's router: its rules, its reports and its sockets. */

import type { Socket as DatagramSocket } from "node:dgram";
import { PODS, type Pod } from "../../../client/api.js";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import type { NetworkAddress, RelayedUdp } from "../../../containers/contract/index.js";
import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import LINK_POD from "../../common/link-pod.sh" with { type: "text" };
import type { NamespaceFiles } from "../../common/namespace-files.js";
import { BROKER_IDLE_MS, DNS_PORT, GATEWAY_ADDRESS } from "../../common/pod-link.js";
import { createSocketBroker, type SocketBroker } from "../../common/socket-broker.js";
import type { RuntimeContext } from "../context.js";
import { type NetworkOwner, PodAttachment } from "./attachment.js";
import { recordOutcome } from "./evidence.js";
import { TraceMonitor } from "./monitor.js";
import type { RouterNamespace } from "./namespace.js";
import type { PacketReport } from "./reports.js";
import { frontendId } from "./rules.js";
import { type RouterState, readRouterState, watchRouterState } from "./state.js";
import { FORWARD, type RouterSignal, SIGNAL_PORTS } from "./table.js";
import TUNE_CONNTRACK from "./tune-conntrack.sh" with { type: "text" };
import { UdpSockets } from "./udp-sockets.js";
import { RuleUpdater } from "./updater.js";

interface Link {
  readonly attachment: PodAttachment;
  /** Undefined for a node. */
  pod: Pod | undefined;
  isUp: boolean;
}

export class PodRouter {
  /** The router's links, by the address of their pod or node. */
  private readonly links = new Map<string, Link>();
  private readonly signalSockets = new Map<string, DatagramSocket>();
  private readonly broker: SocketBroker;
  private readonly rules: RuleUpdater;
  private readonly udpSockets: UdpSockets;
  private readonly simulatedUdp: RelayedUdp;
  private frontendsById = new Map<number, Frontend>();
  private nodeUpdates: readonly Promise<void>[] = [];
  private lastLink = 0;
  private isClosed = false;
  /** Resolves when the router's helper processes have started. They are slow to start, so pods are linked meanwhile. */
  readonly started: Promise<unknown>;

  constructor(
    private readonly context: RuntimeContext,
    private readonly namespace: RouterNamespace,
    cleanup: ShutdownStack,
  ) {
    const { host, informers, containers, warn } = context;
    this.broker = this.createBroker(namespace.files);
    this.rules = new RuleUpdater({
      readState: () => this.readState(),
      apply: (script) => namespace.run([host.tools.nft, "-f", "-"], script),
      suspend: () => this.signal("suspend", { address: GATEWAY_ADDRESS, port: SIGNAL_PORTS.suspend }),
      warn,
    });
    this.udpSockets = new UdpSockets(
      this.broker,
      (...args) => void this.onDatagram(...args).catch(this.onError),
      this.onError,
    );
    this.simulatedUdp = containers.relayUdp({
      serves: (address) => this.links.get(address)?.isUp === true,
      now: () => performance.now(),
      deliver: (bytes, from, to) => void this.udpSockets.send(bytes, from, to),
      onServersChanged: () => this.rules.schedule(),
    });
    const monitor = new TraceMonitor(namespace, (report) => this.onReport(report), warn);
    const stopWatching = watchRouterState(informers(), () => this.links.size > 0 && this.rules.schedule());
    cleanup.add(context.routing.faults.onChange(() => this.rules.schedule()));
    cleanup.add(async () => {
      this.isClosed = true;
      stopWatching();
      monitor.close();
      await this.rules.close();
      this.broker.close();
      await this.udpSockets.close();
    });
    this.started = Promise.all([
      this.openSignalSockets(cleanup),
      monitor.start(),
      this.rules.update().then(() => namespace.run(["/bin/sh", "-euc", TUNE_CONNTRACK])),
    ]);
  }

  /** Resolves once the pod's link and rules exist. */
  async attach(owner: NetworkOwner, cleanup: ShutdownStack): Promise<PodAttachment> {
    const { address, holderPid } = owner;
    const device = `pod${++this.lastLink}`;
    const attachment = new PodAttachment(owner, {
      context: this.context,
      routerBroker: this.broker,
      podBroker: this.createBroker(holderPid),
      signal: (signal, client) => this.signal(signal, client),
      whenRulesSettled: async () => {
        await this.rules.whenSettled();
        if (owner.setNodePorts) await Promise.all([...this.nodeUpdates, this.udpSockets.whenOpen()]);
      },
      unplug: () =>
        this.update().then(() => this.namespace.run(["/bin/sh", "-euc", 'ip link set "$1" down', "sh", device])),
    });
    const [member] = owner.members;
    const link = { attachment, pod: owner.setNodePorts ? undefined : member.pod, isUp: false };
    this.links.set(address, link);
    // The veth pair and its route end with the pod's namespace.
    cleanup.add(() => {
      if (this.links.get(address) === link) this.links.delete(address);
      if (this.links.size > 0) this.rules.schedule();
      return attachment.close();
    });
    await Promise.all([
      this.started,
      this.rules.update(),
      this.namespace.run(["/bin/sh", "-euc", LINK_POD, "sh", String(holderPid), address, device, "main"]),
    ]);
    await this.udpSockets.whenOpen();
    link.isUp = true;
    cleanup.add(attachment.acceptConnections());
    return attachment;
  }

  update(): Promise<void> {
    return this.rules.update();
  }

  private createBroker(owner: number | NamespaceFiles): SocketBroker {
    const { host, warn } = this.context;
    const onLost = (reason: string): void =>
      warn(`a socket broker has ended in the network of real pods (${reason}), and is restarted`);
    return createSocketBroker(host.tools, owner, { log: host.log, idleMs: BROKER_IDLE_MS, onLost });
  }

  private async openSignalSockets(cleanup: ShutdownStack): Promise<void> {
    const opening = Object.entries(SIGNAL_PORTS).map(async ([signal, port]) => {
      const socket = await this.broker.bindUdp(port, GATEWAY_ADDRESS);
      this.signalSockets.set(signal, socket.on("error", this.onError).unref());
      cleanup.add(() => {
        this.signalSockets.delete(signal);
        socket.close();
      });
    });
    await Promise.all(opening);
  }

  private signal(signal: RouterSignal, { address, port }: NetworkAddress): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = this.signalSockets.get(signal);
      if (!socket) return resolve();
      // The rule that receives a signal datagram also drops it, which the sender sees as EPERM.
      socket.send("", port, address, (error: NodeJS.ErrnoException | null) =>
        error && error.code !== "EPERM" ? reject(error) : resolve(),
      );
    });
  }

  /**
   * Reads the router's state from the cluster. It also opens the UDP ports that the state names, and updates the nodes'
   * own rules.
   */
  private readState(): RouterState {
    const informers = this.context.informers();
    const pods = informers.informer(PODS);
    const nameServers: NetworkAddress[] = [];
    for (const link of this.links.values()) {
      for (const address of link.attachment.nameServers) nameServers.push({ address, port: DNS_PORT });
      if (!link.pod) continue;
      const { namespace = "", name = "", uid } = link.pod.metadata;
      const latest = pods.get(namespace, name);
      if (latest && latest.metadata.uid === uid) link.pod = latest;
    }
    const linked = [...this.links].map(([address, { pod }]) => ({ address, pod }));
    const state = readRouterState({ ...this.context, informers }, linked);
    this.frontendsById = new Map(state.frontends.map((frontend) => [frontendId(frontend), frontend]));
    this.udpSockets.setKnown([...nameServers, ...this.simulatedUdp.listServers(), ...state.udpPorts]);
    this.nodeUpdates = [...(state.nodePorts ?? [])].flatMap(
      ([address, ports]) => this.links.get(address)?.attachment.owner.setNodePorts?.(ports) ?? [],
    );
    return state;
  }

  private onReport(report: PacketReport): void {
    const { kind, protocol, client, server, mark } = report;
    const attachment = this.links.get(client.address)?.attachment;
    if (!attachment) return;
    if (kind !== "relay") {
      const frontend = this.frontendsById.get(mark);
      if (frontend || mark <= FORWARD) recordOutcome(this.context.routing, report, frontend, attachment.onAttempt);
    } else if (protocol === "TCP") attachment.onSyn(client, server).catch(this.onError);
    else if (server.address !== GATEWAY_ADDRESS) void this.udpSockets.open(server);
  }

  private async onDatagram(bytes: Buffer, from: NetworkAddress, to: NetworkAddress): Promise<void> {
    // As for a simulated pod, the cluster's DNS stands in for a name server that is not a pod.
    const attachment = this.links.get(from.address)?.attachment;
    const isQuery = attachment && to.port === DNS_PORT && attachment.nameServers.includes(to.address);
    if (isQuery && !(await this.simulatedUdp.reachesPod(from.address, to))) {
      const response = await attachment.ask(bytes);
      if (response) await this.udpSockets.send(response, to, from);
    } else await this.simulatedUdp.send(bytes, from, to);
  }

  private readonly onError = ({ message }: Error): void => {
    if (!this.isClosed) this.context.warn(`cannot relay traffic of a real pod: ${message}`);
  };
}
