/**
 * Connects a pod's network namespace to the cluster, which decides about each connection before its handshake ends.
 *
 * The gateway namespace drops every SYN, and `nft monitor trace` reports it. If the cluster accepts the connection,
 * mockube connects back from the address and port that the pod has dialled. For the waiting client, that is a
 * simultaneous open (RFC 9293, 3.5), which completes its own connection. To refuse, mockube first marks the client's
 * port with a datagram, so that the gateway rejects the client's reply. A report that is lost, or a connection that a
 * NetworkPolicy drops, is tried again when the client repeats its SYN.
 */
import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { isIPv4, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { pipeBothWays } from "../../host/pipe.js";
import { createSocketBroker } from "../../host/socket-broker.js";
import { MACHINE_ADDRESS } from "../../local/launcher/dns.js";
import {
  BROKER_IDLE_MS,
  DNS_PORT,
  ForwardedPorts,
  type PodNetwork,
  readListeningPorts,
  startGateway,
} from "../../local/launcher/pod-network.js";
import type { ImageTools } from "../host.js";

/** How long a connection of an ended pod may be idle before what it still holds is discarded. */
const LAST_DATA_MS = 2000;
/** The source port of the datagrams that mark a refusal. */
const MARKER_PORT = 9;

/** Refusals must not be rate-limited, and a closed connection must not block its client's port. $0 is nft. */
const MONITOR = `
echo 0 >/proc/sys/net/ipv4/icmp_ratemask
echo 0 >/proc/sys/net/ipv4/tcp_max_tw_buckets
"$0" 'table ip mockube {
  set refused { type inet_service; flags dynamic, timeout; timeout 5s; }
  chain output {
    type filter hook output priority 0
    udp sport ${MARKER_PORT} add @refused { udp dport } drop
  }
  chain input {
    type filter hook input priority 0
    tcp flags & (syn | ack) == syn meta nftrace set 1 drop
    tcp flags & (syn | ack) == syn | ack tcp sport @refused delete @refused { tcp sport } reject
  }
}'
exec "$0" --numeric monitor trace
`;
const REPORTED_SYN = / ip daddr (\S+) .* tcp sport (\d+) tcp dport (\d+) /;
/** A row of /proc/net/netlink for a netfilter socket, protocol 12, that has joined a multicast group. */
const SUBSCRIBED_MONITOR = /^\S+ +12 +\S+ +0*[1-9a-f]/m;

export interface PodTraffic {
  readonly address: string;
  readonly nameServer: string | undefined;
  /** Rejects with the code ETIMEDOUT if the packets would be dropped. */
  connect(address: string, port: number): Promise<Duplex>;
  queryDns(query: Buffer): Promise<Uint8Array | undefined>;
}

/** Resolves once the gateway reports connections. The monitor ends with the pod's PID namespace. */
async function startMonitor(
  { nsenter, nft }: ImageTools,
  holderPid: number,
  gatewayPid: number,
  onLine: (line: string) => void,
): Promise<void> {
  const enter = [`--target=${holderPid}`, "--user", "--pid", `--net=/proc/${gatewayPid}/ns/net`];
  const monitor = spawn(nsenter, [...enter, "/bin/sh", "-ec", MONITOR, nft], {
    cwd: "/",
    env: {},
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  let failure: string | undefined;
  monitor.on("error", ({ message }) => (failure = message));
  void text(monitor.stderr).then((output) => (failure ??= output.split("\n")[0]));
  createInterface({ input: monitor.stdout }).on("line", onLine);
  while (!SUBSCRIBED_MONITOR.test(await readFile(`/proc/${gatewayPid}/net/netlink`, "utf8"))) {
    if (failure !== undefined) throw new Error(`cannot set up the pod's network with nftables: ${failure}`);
    await sleep(5);
  }
}

export async function openClusterNetwork(
  tools: ImageTools,
  holderPid: number,
  pod: PodTraffic,
  cleanup: ShutdownStack,
): Promise<Omit<PodNetwork, "close">> {
  const gateway = await startGateway(tools, holderPid, pod.address);
  cleanup.add(() => gateway.close());
  const gatewayPid = Number(gateway.firstOutputLine);
  const gatewayBroker = createSocketBroker(tools, gatewayPid, BROKER_IDLE_MS);
  const podBroker = createSocketBroker(tools, holderPid, BROKER_IDLE_MS);
  cleanup.add(() => gatewayBroker.close());
  // The pod's end of a connection vanishes with its namespace, perhaps before it has sent its last packet.
  const sockets = new Set<Socket>();
  const track = (socket: Socket): Socket => {
    sockets.add(socket.on("close", () => sockets.delete(socket)).on("error", () => socket.destroy()));
    socket.allowHalfOpen = true;
    return socket.setNoDelay();
  };
  let isClosed = false;

  const bindUdp = async (port: number, address: string | undefined) => {
    const socket = await gatewayBroker.bindUdp(port, address);
    cleanup.add(() => socket.close());
    return socket.on("error", () => {});
  };
  async function answerSyn(destination: string, clientPort: number, port: number): Promise<void> {
    const upstream = await pod.connect(destination, port).catch((error: NodeJS.ErrnoException) => error);
    if (upstream instanceof Error) {
      if (upstream.code === "ETIMEDOUT" || isClosed) return;
      await new Promise((resolve) => marker.send("", clientPort, pod.address, resolve));
      return gatewayBroker.knock(clientPort, pod.address, destination, port);
    }
    upstream.on("error", () => {});
    const socket = isClosed
      ? undefined
      : await gatewayBroker.connect(clientPort, pod.address, destination, port).catch(() => undefined);
    if (socket) pipeBothWays(track(socket), upstream);
    else upstream.destroy();
  }
  const pendingSyns = new Set<string>();
  const onReport = (line: string): void => {
    const [, destination, clientPort, port] = REPORTED_SYN.exec(line) ?? [];
    const key = `${destination} ${clientPort} ${port}`;
    if (!destination || pendingSyns.has(key)) return;
    pendingSyns.add(key);
    const forget = (): void => void pendingSyns.delete(key);
    answerSyn(destination, Number(clientPort), Number(port)).then(forget, forget);
  };
  const [dns, marker] = await Promise.all([
    bindUdp(DNS_PORT, pod.nameServer),
    bindUdp(MARKER_PORT, MACHINE_ADDRESS),
    startMonitor(tools, holderPid, gatewayPid, onReport),
  ]);
  dns.on("message", async (query, from) => {
    const response = await pod.queryDns(query).catch(() => undefined);
    if (response && !isClosed) dns.send(response, from.port, from.address);
  });

  const siblingPorts = new ForwardedPorts(podBroker, (socket) => {
    const { localAddress = "", localPort = 0 } = track(socket);
    pod.connect(localAddress, localPort).then(
      (upstream) => pipeBothWays(socket, upstream),
      () => socket.destroy(),
    );
  });
  cleanup.add(() => {
    isClosed = true;
    for (const socket of sockets) socket.unref().setTimeout(LAST_DATA_MS, () => socket.destroy());
    return siblingPorts.close();
  });
  return {
    async connect({ port, isLocal, from = "" }) {
      if (siblingPorts.has(port)) return undefined;
      // Every address but the pod's is local in the gateway namespace, so the server can see its client's address.
      const connecting = isLocal
        ? podBroker.connect(port).catch(() => podBroker.connect(port, "::1"))
        : gatewayBroker.connect(port, pod.address, isIPv4(from) && from !== pod.address ? from : undefined);
      return connecting.then(track, () => undefined);
    },
    listeningPorts: async () => (await readListeningPorts(holderPid)).filter((port) => !siblingPorts.has(port)),
    setSiblingPorts: (ports) => siblingPorts.set(ports),
    async updatePorts() {},
  };
}
