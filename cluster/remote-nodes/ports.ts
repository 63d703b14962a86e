/**
 * Opens a separate kubelet port for each node. All nodes share one IP address, so only the port tells which node a
 * client such as metrics-server is querying. All ports share one TLS terminator.
 */
import { Socket } from "node:net";
import type { KubeletEndpoint } from "../../kubelet/node/status.js";
import { generateCertificates } from "../../server/auth/ca.js";
import { createTlsTerminator } from "../../server/http/tls-terminator.js";
import type { ClientCaBundle } from "../../server/transport/tls.js";
import type { KubeletServer, KubeletServerOptions } from "../network/kubelet-server.js";
import { type ListeningPort, listenTcp } from "../network/tcp-listener.js";

interface KubeletPorts {
  /** Resolves when the node's kubelet can be reached. Rejects with the system error if it cannot listen. */
  open(node: string): Promise<void>;
  close(node: string): void;
  /** The endpoint of a node whose port is open. */
  endpointOf(node: string): KubeletEndpoint;
  /** Terminates TLS on a connection to a kubelet. */
  readonly terminateTls: KubeletServerOptions["terminateTls"];
}

/**
 * Creates the manager of the kubelet ports. They listen on `address`, which is also advertised in the Node objects.
 * `server` returns a node's kubelet server.
 */
export function createKubeletPorts(
  address: string,
  clientCas: () => ClientCaBundle,
  server: (node: string) => KubeletServer,
): KubeletPorts {
  const { server: certificate, ca } = generateCertificates([], [address], Date.now());
  const tlsTerminator = createTlsTerminator({
    key: certificate.key,
    cert: `${certificate.cert}\n${ca.cert}`,
    clientCas,
  });
  const listeners = new Map<string, Promise<ListeningPort>>();
  const portNumbers = new Map<string, number>();
  return {
    async open(node) {
      const existing = listeners.get(node);
      if (existing) {
        await existing;
        return;
      }
      const opening = listenTcp(address, 0, (socket) => server(node).accept(socket));
      listeners.set(node, opening);
      try {
        portNumbers.set(node, (await opening).port);
      } catch (error) {
        listeners.delete(node);
        throw error;
      }
    },
    close(node) {
      void listeners.get(node)?.then(
        (port) => port.close(),
        () => {},
      );
      listeners.delete(node);
      portNumbers.delete(node);
    },
    endpointOf: (node) => ({ address, port: portNumbers.get(node) ?? 0 }),
    terminateTls: (connection, inner) =>
      connection instanceof Socket
        ? tlsTerminator.accept(connection, inner)
        : tlsTerminator.acceptInProcess(connection, inner),
  };
}
