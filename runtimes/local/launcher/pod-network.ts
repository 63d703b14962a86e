/**
 * Puts a process on its pod's network. The process runs in a network namespace with the pod's IP. A veth pair links it
 * to a gateway namespace, in which every address is local. mockube listens there on all likely ports, and forwards each
 * connection to its original destination.
 */
import { readFile } from "node:fs/promises";
import { connect, isIPv4, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { createLimiter } from "../../../client/limiter.js";
import { type NamespaceHolder, startNamespaceHolder } from "../../host/holder.js";
import { pipeBothWays } from "../../host/pipe.js";
import { createSocketBroker, type SocketBroker } from "../../host/socket-broker.js";
import type { NamespaceTools } from "../../host/tools.js";
import { readResolvConf } from "../../host/volumes.js";
import type { RequestedPort, RunContainer } from "../messages.js";
import { createResolver, MACHINE_ADDRESS } from "./dns.js";

/** Connects to a port on the host, trying both 127.0.0.1 and ::1. */
export const connectToMachine = (port: number): Socket =>
  connect({ host: "localhost", port, autoSelectFamily: true, noDelay: true });

/**
 * The setup script, which runs in the gateway namespace. $1 is a PID in the pod's namespace, and $2 is the pod's IP. As
 * in containers, unprivileged users may bind low ports.
 */
const SETUP = `
ip link set lo up
ip link add gateway type veth peer name eth0 netns "$1"
ip address add ${MACHINE_ADDRESS}/32 dev gateway
ip link set gateway up
ip route add "$2/32" dev gateway table local
ip route add local 0.0.0.0/0 dev lo
nsenter --target="$1" --net sh -euc '
  ip link set lo up
  ip address add "$1/32" dev eth0
  ip link set eth0 up
  ip route add default via ${MACHINE_ADDRESS} dev eth0 onlink
  { echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start; } 2>/dev/null || true' sh "$2"
echo $$
read -r _
`;

/** The ports that are always forwarded: SSH, HTTP and HTTPS. */
const DEFAULT_PORTS = [22, 80, 443];
export const DNS_PORT = 53;
/** The offset of the answer count in a DNS message. Source: RFC 1035, 4.1.1. */
const ANSWER_COUNT_OFFSET = 6;
/**
 * The idle timeout of the helper processes that open sockets in the namespaces. It is long, so that periodic probes do
 * not restart a helper each time.
 */
export const BROKER_IDLE_MS = 60_000;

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

/** Returns the TCP ports that are open in a process's network namespace, or none without /proc. Source: proc(5). */
export async function readListeningPorts(pid: number | "self" = "self"): Promise<number[]> {
  const tables = await Promise.all(
    ["tcp", "tcp6"].map((name) => readFile(`/proc/${pid}/net/${name}`, "utf8").catch(() => "")),
  );
  // A row is `slot: local-address:port remote-address:port state`, with hexadecimal ports. State 0A is LISTEN.
  return [...tables.join("").matchAll(/^ *\d+: \w+:(\w+) \w+:\w+ 0A /gm)].map(([, port]) => Number.parseInt(port, 16));
}

/** The listeners in one namespace that forward the process's connections. */
export class ForwardedPorts {
  private readonly servers = new Map<number, Server>();
  private readonly serialize = createLimiter();
  private isClosed = false;

  constructor(
    private readonly broker: SocketBroker,
    private readonly onConnection: (socket: Socket) => void,
  ) {}

  has(port: number): boolean {
    return this.servers.has(port);
  }

  /** Listens on exactly these ports, apart from those that are taken. Open connections stay. */
  set(ports: readonly number[]): Promise<void> {
    return this.serialize(async () => {
      const wanted = new Set(this.isClosed ? [] : ports);
      for (const [port, server] of this.servers) {
        if (wanted.delete(port)) continue;
        server.close();
        this.servers.delete(port);
      }
      await Promise.all([...wanted].map((port) => this.listen(port)));
    });
  }

  private async listen(port: number): Promise<void> {
    const server = await this.broker.listen(port, "0.0.0.0").catch(() => undefined);
    if (server)
      this.servers.set(
        port,
        server.on("connection", this.onConnection).on("error", () => {}),
      );
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.set([]);
    this.broker.close();
  }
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
  return startNamespaceHolder([...newNetworkNamespace, "sh", "-euc", SETUP, "sh", String(holderPid), address]);
}

/** Forwards a connection of the process to this machine, to an external host, or into the cluster. */
async function forward(
  socket: Socket,
  nameResolver: ReturnType<typeof createResolver>,
  cluster: ClusterNetworkAccess,
): Promise<void> {
  // Every address is local in the gateway namespace, so the socket's local address is the one that the process dialled.
  const { localAddress: destination = "", localPort: port = 0 } = socket;
  socket.allowHalfOpen = true;
  socket.setNoDelay().on("error", () => socket.destroy());
  if (destination === MACHINE_ADDRESS) return pipeBothWays(socket, connectToMachine(port));
  if (nameResolver.isExternal(destination))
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
): Promise<PodNetwork> {
  const gateway = await startGateway(tools, holderPid, address);
  const gatewayPid = Number(gateway.firstOutputLine);
  // A socket broker is a helper process that opens sockets in another network namespace, and hands them to this
  // process.
  const gatewayBroker = createSocketBroker(tools, gatewayPid, BROKER_IDLE_MS);
  const podBroker = createSocketBroker(tools, holderPid, BROKER_IDLE_MS);
  const { nameServer, searchDomains } = readResolvConf(mounts);
  const nameResolver = createResolver(cluster.queryDns, searchDomains);

  const onConnection = (socket: Socket): void => void forward(socket, nameResolver, cluster);
  const outgoingPorts = new ForwardedPorts(gatewayBroker, onConnection);
  const siblingPorts = new ForwardedPorts(podBroker, onConnection);
  async function updatePorts(): Promise<void> {
    const machinePorts = await readListeningPorts();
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
    const response = await nameResolver.resolve(query);
    // The process connects as soon as it gets an IP address, so start forwarding any new ports first. Responses without
    // answers, which most search-domain queries get, need no update.
    if (response?.readUInt16BE(ANSWER_COUNT_OFFSET) && !isClosed) await updatePorts();
    if (response && !isClosed) dnsSocket.send(response, from.port, from.address);
  });

  await updatePorts();
  return {
    async connect({ port, isLocal, from = "" }) {
      if (siblingPorts.has(port)) return undefined;
      if (isLocal) return podBroker.connect(port).catch(() => undefined);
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
