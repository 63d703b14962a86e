/** Connects the sandboxes of one cluster or fork to its network. */
import type { Duplex } from "node:stream";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import type { OnAttempt } from "../../../containers/container.js";
import { pipeBothWays } from "../../host/pipe.js";
import { recordConnection } from "../../host/record-connection.js";
import type { RuntimeContext } from "../context.js";
import { openClusterNetwork } from "./gateway.js";

export interface NetworkedPod {
  readonly uid: string;
  readonly address: string;
  readonly nameServer: string | undefined;
  /** A process in the pod's network namespace. */
  readonly holderPid: number;
  /** Records the outcome of a connection for `mockube why`. */
  readonly onAttempt: OnAttempt;
}

export interface PodAttachment {
  /** The TCP ports on which the pod's real containers listen. */
  listeningPorts(): Promise<number[]>;
  /** Forwards the ports of the pod's simulated containers and local programs into its namespace. */
  syncSiblingPorts(): Promise<void>;
}

export class RealNetwork {
  constructor(private readonly context: RuntimeContext) {}

  /** Resolves once the pod's first process may start. */
  async attach(pod: NetworkedPod, cleanup: ShutdownStack): Promise<PodAttachment> {
    const { host, containers, localPrograms } = this.context;
    const stack = containers.networkStackOf(pod.address);
    const connect = (address: string, port: number): Promise<Duplex> =>
      recordConnection(pod.onAttempt, address, port, stack.connect(address, port));
    const traffic = { ...pod, connect, queryDns: (query: Buffer) => stack.ask(query) };
    const network = await openClusterNetwork(host.tools, pod.holderPid, traffic, cleanup);
    cleanup.add(
      stack.relay(async (port, isLocal, from) => {
        const socket = await network.connect({ port, isLocal, from, isNamed: true });
        return socket && ((connection) => pipeBothWays(connection, socket));
      }),
    );
    return {
      listeningPorts: network.listeningPorts,
      async syncSiblingPorts() {
        const { tcp } = await stack.ports();
        await network.setSiblingPorts([...tcp.map(({ port }) => port), ...localPrograms.listeningPortsOf(pod.uid)]);
      },
    };
  }

  /** Called when all pods are detached. After a restore, `attach` is called again. */
  async close(): Promise<void> {}
}
