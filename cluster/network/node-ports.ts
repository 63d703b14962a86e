/**
 * Opens the node ports of services on this machine: a request to 127.0.0.1:30080 is answered as if it had reached a
 * node of the cluster.
 */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { NODES, type Node, SERVICES } from "../../client/api.js";
import type { Informer, Informers } from "../../client/client.js";
import { internalAddress } from "../../kubelet/addresses.js";
import { pipeBothWays } from "../../runtimes/host/pipe.js";
import type { StreamingRuntime } from "../../server/streams/pods.js";
import type { Datagrams } from "../../simulation/container.js";
import { ConnectError } from "../../simulation/kernel/attempts.js";
import { type ListeningPort, listenTcp } from "./tcp-listener.js";
import { type DatagramFlow, listenUdp } from "./udp-listener.js";

const LOOPBACK = "127.0.0.1";

interface PublishOptions {
  readonly informers: Informers;
  readonly connect: StreamingRuntime["connect"];
  /** Opens a UDP port in the cluster's network, for a client outside of it. */
  bindUdp(onMessage: (message: Uint8Array) => void): Datagrams;
  /** Called for each port that cannot be opened. */
  warn(line: string): void;
}

interface PublishedPort {
  readonly protocol: string;
  readonly nodePort: number;
}

/** Indexes a Service's node ports by protocol and number, because TCP and UDP can share a number. */
function nodePortsByKey(service: Service | undefined): ReadonlyMap<string, PublishedPort> {
  const ports = new Map<string, PublishedPort>();
  for (const { nodePort, protocol = "TCP" } of service?.spec?.ports ?? []) {
    if (nodePort && (protocol === "TCP" || protocol === "UDP"))
      ports.set(`${protocol} ${nodePort}`, { protocol, nodePort });
  }
  return ports;
}

/**
 * Tries the node port on each node until one accepts, or an endpoint refuses. With externalTrafficPolicy Local, some
 * nodes drop the connection.
 */
async function dialNodePort(nodes: Informer<Node>, connect: PublishOptions["connect"], port: number): Promise<Duplex> {
  let lastError: unknown = new Error("there is no node");
  for (const node of nodes.list()) {
    try {
      return await connect(internalAddress(node) ?? "", port);
    } catch (error) {
      if (error instanceof ConnectError && error.isFinal) throw error;
      lastError = error;
    }
  }
  throw lastError;
}

/**
 * Picks the destination for datagrams sent to a UDP node port, which is normally the first node. With
 * externalTrafficPolicy Local, that node might drop them, so the Service's cluster IP is used instead.
 */
function udpTarget(
  nodes: Informer<Node>,
  service: Service | undefined,
  nodePort: number,
): { address: string; port: number } {
  const { externalTrafficPolicy, clusterIP = "", ports = [] } = service?.spec ?? {};
  if (externalTrafficPolicy !== "Local") return { address: internalAddress(nodes.list()[0]) ?? "", port: nodePort };
  const servicePort = ports.find((port) => port.nodePort === nodePort && port.protocol === "UDP");
  return { address: clusterIP, port: servicePort?.port ?? 0 };
}

interface NodePortPublisher {
  /** Resolves when the ports of all current services are open. */
  whenPortsOpen(): Promise<void>;
  stop(): void;
}

export function publishNodePorts({ informers, connect, bindUdp, warn }: PublishOptions): NodePortPublisher {
  const nodes = informers.informer<Node>(NODES);
  const services = informers.informer<Service>(SERVICES);
  const listeners = new Map<string, Promise<ListeningPort | undefined>>();

  const onConnection = async (socket: Socket, port: number): Promise<void> => {
    try {
      const clusterConnection = await dialNodePort(nodes, connect, port);
      if (socket.destroyed) clusterConnection.destroy();
      else pipeBothWays(socket, clusterConnection);
    } catch {
      socket.resetAndDestroy();
    }
  };

  const createUdpFlow = (
    { metadata: { namespace = "", name = "" } }: Service,
    nodePort: number,
    reply: (message: Uint8Array) => void,
  ): DatagramFlow => {
    const clusterSocket = bindUdp(reply);
    const { address, port } = udpTarget(nodes, services.get(namespace, name), nodePort);
    return { send: (message) => clusterSocket.send(message, address, port), close: () => clusterSocket.close() };
  };

  const openPort = (service: Service, key: string, { protocol, nodePort }: PublishedPort): void => {
    if (listeners.has(key)) return;
    const { namespace, name } = service.metadata;
    const warnListenFailed = ({ code, message }: NodeJS.ErrnoException): undefined => {
      const reason = code === "EADDRINUSE" ? "it is in use by another program" : message;
      warn(`the node port ${nodePort} of service ${namespace}/${name} is not open on ${LOOPBACK}: ${reason}`);
    };
    const opening =
      protocol === "UDP"
        ? listenUdp(LOOPBACK, nodePort, (reply) => createUdpFlow(service, nodePort, reply))
        : listenTcp(LOOPBACK, nodePort, (socket) => onConnection(socket, nodePort));
    listeners.set(key, opening.catch(warnListenFailed));
  };

  const closePort = (key: string): void => {
    void listeners.get(key)?.then((listener) => listener?.close());
    listeners.delete(key);
  };

  const syncPorts = (service: Service | undefined, old: Service | undefined): void => {
    const desired = nodePortsByKey(service);
    for (const key of nodePortsByKey(old).keys()) {
      if (!desired.has(key)) closePort(key);
    }
    if (!service) return;
    for (const [key, port] of desired) openPort(service, key, port);
  };

  const removeHandler = services.handle({
    add: (service) => syncPorts(service, undefined),
    update: (service, old) => syncPorts(service, old),
    delete: (service) => syncPorts(undefined, service),
  });
  return {
    whenPortsOpen: async () => void (await Promise.all(listeners.values())),
    stop() {
      removeHandler();
      for (const key of [...listeners.keys()]) closePort(key);
    },
  };
}
