/** UDP ports of this machine that forward to the cluster. */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { allowLargeDatagrams } from "../../host/ports/host-ports.js";
import { bindIpv6Loopback } from "../../host/ports/ipv6-loopback.js";
import type { ListeningPort } from "./tcp-listener.js";

/** The idle timeout of a flow. Source: nf_conntrack_udp_timeout_stream, which kube-proxy does not change. */
const IDLE_MS = 120_000;
/** The maximum number of clients per port. Beyond that, the least recently active one is evicted. */
const MAX_FLOWS = 1000;

/** A UDP session, which forwards one client's datagrams to one endpoint. */
export interface DatagramFlow {
  send(message: Uint8Array): unknown;
  close(): void;
}

interface ClientFlow extends DatagramFlow {
  readonly timer: NodeJS.Timeout;
}

/**
 * Listens on a UDP port. `createFlow` is called for each new client, with a function that sends datagrams back to that
 * client. Rejects with the system error if it cannot listen.
 */
export async function listenUdp(
  host: string,
  port: number,
  createFlow: (reply: (message: Uint8Array) => void) => DatagramFlow,
): Promise<ListeningPort> {
  const flows = new Map<string, ClientFlow>();
  const closeFlow = (client: string): void => {
    const clientFlow = flows.get(client);
    if (!clientFlow) return;
    flows.delete(client);
    clearTimeout(clientFlow.timer);
    clientFlow.close();
  };

  const openFlow = (client: string, socket: Socket, from: RemoteInfo): ClientFlow => {
    if (flows.size === MAX_FLOWS) {
      const [leastRecentClient] = flows.keys();
      closeFlow(leastRecentClient);
    }
    const timer = setTimeout(() => closeFlow(client), IDLE_MS).unref();
    const flow = createFlow((message) => {
      // Drop the reply if this flow has expired or been evicted. The client may have a newer flow by now, which has a
      // different timer.
      if (flows.get(client)?.timer !== timer) return;
      timer.refresh();
      socket.send(message, from.port, from.address);
    });
    return { send: (message) => flow.send(message), close: () => flow.close(), timer };
  };

  const serve = (socket: Socket): Socket =>
    socket.on("message", (message, from) => {
      const client = `${from.address} ${from.port}`;
      const clientFlow = flows.get(client) ?? openFlow(client, socket, from);
      // Reinsert the flow, so that the Map stays ordered from least to most recently active.
      flows.delete(client);
      flows.set(client, clientFlow);
      clientFlow.timer.refresh();
      clientFlow.send(message);
    });

  const socket = serve(createSocket(host.includes(":") ? "udp6" : "udp4"));
  let ipv6: Socket | undefined;
  const close = (): void => {
    for (const client of [...flows.keys()]) closeFlow(client);
    socket.close();
    ipv6?.close();
  };
  try {
    await once(socket.bind(port, host), "listening");
    allowLargeDatagrams(socket);
    // Ignore send errors, because UDP allows datagrams to be lost.
    socket.on("error", () => {});
    ipv6 = await bindIpv6Loopback(() => serve(createSocket("udp6")), host, port);
  } catch (error) {
    close();
    throw error;
  }
  return { port: socket.address().port, close };
}
