/**
 * A client for external kubelets, used if the cluster simulates none. Like kube-apiserver, it requests logs and streams
 * from the address in the Node's status. Sources: pkg/kubelet/client/kubelet_client.go,
 * pkg/registry/core/pod/strategy.go.
 */

import { once } from "node:events";
import { request } from "node:http";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { connect as connectTls, type TLSSocket } from "node:tls";
import type { PodLogOptions } from "../../../api/kinds/schema/api/core.v1.js";
import { NODES, type Node, PODS, type Pod } from "../../../client/api.js";
import type { Informers } from "../../../client/client.js";
import type { KubeletEndpoint } from "../../../kubelet/node/status.js";
import type { KeyAndCert } from "../../../server/auth/certificate.js";
import type {
  CommandStreams,
  ContainerReference,
  LogStream,
  StreamingRuntime,
  TerminalSize,
} from "../../../server/transport/streaming-runtime.js";
import { execOverWebSocket, portForwardOverWebSocket } from "./streams.js";

const DIAL_TIMEOUT_MS = 30_000;

/** Returns the kubelet endpoint in a Node's status. Host names are not resolved. */
function kubeletAddress(node: Node | undefined): KubeletEndpoint | undefined {
  const { addresses = [], daemonEndpoints } = node?.status ?? {};
  const address = addresses.find(
    (candidate) => candidate.type === "InternalIP" && isIP(candidate.address) > 0,
  )?.address;
  const port = daemonEndpoints?.kubeletEndpoint?.Port;
  return address && port ? { address, port } : undefined;
}

const unreachable = (): Error => Object.assign(new Error("connect: no route to host"), { code: "EHOSTUNREACH" });

const LOG_PARAMETERS = [
  "follow",
  "limitBytes",
  "previous",
  "sinceSeconds",
  "sinceTime",
  "stream",
  "tailLines",
  "timestamps",
] as const;

/** Encodes `pods/log` options as a query string for the kubelet. */
function logQuery(options: PodLogOptions): string {
  const query = new URLSearchParams();
  for (const name of LOG_PARAMETERS) {
    const value = options[name];
    if (value !== undefined && value !== null) query.set(name, String(value));
  }
  return query.size > 0 ? `?${query}` : "";
}

const containerPath = (root: string, { namespace, pod, container }: ContainerReference): string =>
  `/${root}/${namespace}/${pod}/${container}`;

/** Builds the path and query of an exec request, or of an attach request if `command` is empty. */
function execOrAttachPath(
  target: ContainerReference,
  command: readonly string[],
  { stdin, stdout, stderr }: CommandStreams,
  terminal: TerminalSize | undefined,
): string {
  const query = new URLSearchParams({
    ...(stdin && { input: "1" }),
    ...(stdout && { output: "1" }),
    ...(stderr && { error: "1" }),
    ...(terminal && { tty: "1" }),
  });
  for (const arg of command) query.append("command", arg);
  return `${containerPath(command.length > 0 ? "exec" : "attach", target)}?${query}`;
}

/**
 * Creates the client for external kubelets. `identity` returns the client certificate that the API server presents to
 * kubelets.
 */
export function createRemoteKubeletRuntime(informers: () => Informers, identity: () => KeyAndCert): StreamingRuntime {
  /**
   * Opens a TLS connection to a kubelet. Like kube-apiserver without `--kubelet-certificate-authority`, this does not
   * verify the kubelet's certificate.
   */
  const dial = async ({ address: host, port }: KubeletEndpoint): Promise<TLSSocket> => {
    const { key, cert } = identity();
    const socket = connectTls({ host, port, key, cert, rejectUnauthorized: false, ALPNProtocols: ["http/1.1"] });
    const timer = setTimeout(() => socket.destroy(new Error(`dial tcp ${host}:${port}: i/o timeout`)), DIAL_TIMEOUT_MS);
    await once(socket, "secureConnect").finally(() => clearTimeout(timer));
    return socket;
  };

  const dialPodKubelet = (namespace: string, name: string): Promise<Duplex> => {
    const pod = informers().informer<Pod>(PODS).get(namespace, name);
    const nodeName = pod?.spec.nodeName ?? "";
    const endpoint = kubeletAddress(informers().informer<Node>(NODES).get("", nodeName));
    return endpoint ? dial(endpoint) : Promise.reject(unreachable());
  };

  const execOrAttach: StreamingRuntime["exec"] = async (target, command, streams, terminal) => {
    const path = execOrAttachPath(target, command, streams, terminal);
    return execOverWebSocket(await dialPodKubelet(target.namespace, target.pod), path, streams, terminal);
  };

  return {
    async logs(target, options): Promise<LogStream> {
      const connection = await dialPodKubelet(target.namespace, target.pod);
      const logRequest = request({
        createConnection: () => connection,
        path: containerPath("containerLogs", target) + logQuery(options),
      });
      logRequest.end();
      const [response] = await once(logRequest, "response");
      const end = (): void => void connection.destroy();
      if (response.statusCode === 200) return Object.assign(response, { end });

      const text = await readText(response);
      end();
      throw Object.assign(new Error(text.trim()), { status: response.statusCode });
    },
    exec: execOrAttach,
    attach: (target, streams) => execOrAttach(target, [], streams, undefined),
    async portForward({ namespace, pod }, port) {
      return portForwardOverWebSocket(
        await dialPodKubelet(namespace, pod),
        `/portForward/${namespace}/${pod}?port=${port}`,
      );
    },
    async connect(address, port) {
      const nodes = informers().informer<Node>(NODES).list();
      const endpoint = nodes
        .map(kubeletAddress)
        .find((candidate) => candidate?.address === address && candidate.port === port);
      // Only kubelets are reachable from here, not pod IPs.
      if (!endpoint) throw unreachable();
      return dial(endpoint);
    },
  };
}
