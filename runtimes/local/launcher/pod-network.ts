/**
 * Puts a process on its pod's network. The process runs in a network namespace with the pod's IP. A veth pair links it
 * to a gateway namespace, in which every address is local. mockube listens there on all likely ports, and forwards each
 * connection to its original destination.
 */
import { connect, isIPv4, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { type NamespaceHolder, startNamespaceHolder } from "../../common/holder.js";
import LINK_POD from "../../common/link-pod.sh" with { type: "text" };
import { pipeBothWays } from "../../common/pipe.js";
import { BROKER_IDLE_MS, connectToLoopback, DNS_PORT, ForwardedPorts } from "../../common/pod-link.js";
import { readResolvConf } from "../../common/resolv-conf.js";
import { createSocketBroker } from "../../common/socket-broker.js";
import { readListeningPorts } from "../../common/tcp-sockets.js";
import type { NamespaceTools } from "../../common/tools.js";
import type { RequestedPort, RunContainer } from "../messages.js";
import type { LocalDescription } from "./description.js";
import { createResolver, MACHINE_ADDRESS, type RunResolver } from "./dns.js";
import { refusedNamespaces } from "./mounts.js";

/** Connects to a port on the host, trying both 127.0.0.1 and ::1. */
export const connectToMachine = (port: number): Socket =>
  connect({ host: "localhost", port, autoSelectFamily: true, noDelay: true });

/** Runs in the gateway namespace, with the arguments of `LINK_POD`. */
const SETUP = `
ip link set lo up
${LINK_POD}
ip route add local 0.0.0.0/0 dev lo
echo $$
read -r _
`;

/** The ports that are always forwarded: SSH, HTTP and HTTPS. */
const DEFAULT_PORTS = [22, 80, 443];
/** The offset of the answer count in a DNS message. Source: RFC 1035, 4.1.1. */
const ANSWER_COUNT_OFFSET = 6;

/** The cluster operations that the pod's network needs. */
export interface ClusterNetworkAccess {
  /** Returns the ports in the cluster to which the process may connect. */
  ports(): readonly number[];
  /** Connects to an address in the cluster. Resolves to undefined if that is refused. */
  connect(address: string, port: number): Promise<Duplex | undefined>;
  queryDns(query: Buffer): Promise<Buffer | undefined>;
}

export interface PodNetwork {
  /** Connects to the process, on the pod's 127.0.0.1 if `isLocal`. Resolves to undefined if that is refused. */
  connect(requested: RequestedPort): Promise<Socket | undefined>;
  listeningPorts(): Promise<number[]>;
  /** Forwards these ports of the pod's own addresses to its other containers, which are not in this namespace. */
  setSiblingPorts(ports: readonly number[]): Promise<void>;
  /** Starts forwarding the ports that have appeared in the cluster or on this machine since the last call. */
  updatePorts(): Promise<void>;
  close(): Promise<void>;
}

/** Creates the gateway namespace, and links it to the pod's. Its holder process prints its PID as its first line. */
export function startGateway(tools: NamespaceTools, holderPid: number, address: string): Promise<NamespaceHolder> {
  const newNetworkNamespace = [
    tools.nsenter,
    `--target=${holderPid}`,
    "--user",
    "--preserve-credentials",
    tools.unshare,
    "--net",
  ];
  return startNamespaceHolder([
    ...newNetworkNamespace,
    "sh",
    "-euc",
    SETUP,
    "sh",
    String(holderPid),
    address,
    "gateway",
    "local",
  ]).catch(refusedNamespaces("link"));
}

/** Forwards a connection of the process to this machine, to an external host, or into the cluster. Without a resolver, only the cluster is left. */
async function forward(
  socket: Socket,
  nameResolver: RunResolver | undefined,
  cluster: ClusterNetworkAccess,
): Promise<void> {
  // Every address is local in the gateway namespace, so the socket's local address is the one that the process dialled.
  const { localAddress: destination = "", localPort: port = 0 } = socket;
  socket.allowHalfOpen = true;
  socket.setNoDelay().on("error", () => socket.destroy());
  if (nameResolver && destination === MACHINE_ADDRESS) return pipeBothWays(socket, connectToMachine(port));
  if (nameResolver?.isExternal(destination))
    return pipeBothWays(socket, connect({ host: destination, port, noDelay: true }));
  const tunnel = await cluster.connect(destination, port);
  if (tunnel) pipeBothWays(socket, tunnel);
  else if (!socket.destroyed) socket.resetAndDestroy();
}

/** Sets up the pod's network in the namespaces of `holderPid`. Rejects if the host does not allow namespaces. */
export async function openPodNetwork(
  tools: NamespaceTools,
  holderPid: number,
  { address, mounts, image }: RunContainer,
  cluster: ClusterNetworkAccess,
  { staysInCluster }: Pick<LocalDescription, "staysInCluster">,
): Promise<PodNetwork> {
  const gateway = await startGateway(tools, holderPid, address);
  const gatewayPid = Number(gateway.firstOutputLine);
  // A socket broker is a helper process that opens sockets in another network namespace, and hands them to this
  // process.
  const gatewayBroker = createSocketBroker(tools, gatewayPid, { idleMs: BROKER_IDLE_MS });
  const podBroker = createSocketBroker(tools, holderPid, { idleMs: BROKER_IDLE_MS });
  const { nameServer, searchDomains } = readResolvConf(mounts);
  const nameResolver = staysInCluster ? undefined : createResolver(cluster.queryDns, searchDomains);

  const onConnection = (socket: Socket): void => void forward(socket, nameResolver, cluster);
  const outgoingPorts = new ForwardedPorts(gatewayBroker, onConnection);
  const siblingPorts = new ForwardedPorts(podBroker, onConnection);
  async function updatePorts(): Promise<void> {
    const machinePorts = staysInCluster ? [] : await readListeningPorts();
    await outgoingPorts.set([...DEFAULT_PORTS, ...cluster.ports(), ...machinePorts]);
  }
  const closeGateway = async (): Promise<void> => {
    await Promise.all([outgoingPorts.close(), siblingPorts.close()]);
    await gateway.close();
  };

  const dnsSocket = await gatewayBroker.bindUdp(DNS_PORT, nameServer).catch(async (error: unknown) => {
    await closeGateway();
    throw error;
  });
  dnsSocket.on("error", () => {});
  let isClosed = false;
  dnsSocket.on("message", async (query, from) => {
    const response = await (nameResolver?.resolve ?? cluster.queryDns)(query);
    // The process connects as soon as it gets an IP address, so start forwarding any new ports first. Responses without
    // answers, which most search-domain queries get, need no update.
    if (response?.readUInt16BE(ANSWER_COUNT_OFFSET) && !isClosed) await updatePorts();
    if (response && !isClosed) dnsSocket.send(response, from.port, from.address);
  });

  await updatePorts();
  return {
    async connect({ port, isLocal, from = "" }) {
      if (siblingPorts.has(port)) return undefined;
      if (isLocal) return connectToLoopback(podBroker, port).catch(() => undefined);
      // Every address but the pod's is local in the gateway namespace, so the server can see its client's address.
      const source = image && isIPv4(from) && from !== address ? from : undefined;
      return gatewayBroker.connect(port, address, source).catch(() => undefined);
    },
    listeningPorts: async () => (await readListeningPorts(holderPid)).filter((port) => !siblingPorts.has(port)),
    setSiblingPorts: (ports) => siblingPorts.set(ports),
    updatePorts,
    async close() {
      isClosed = true;
      dnsSocket.close();
      await closeGateway();
    },
  };
}
