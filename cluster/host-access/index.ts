/** Lets code on the host connect to pods, whose addresses exist only in the simulated network. */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeBothWays } from "../../runtimes/common/pipe.js";
import { badRequest } from "../../server/errors.js";
import { assertRunning } from "../lifecycle/stopped.js";
import { type ListeningPort, listenTcp } from "../network/tcp-listener.js";
import type { ClusterTime, ControlPlane } from "../plane/types.js";
import { isSkipping } from "../time/skipping/clock.js";
import { explainConnectError, explainLookupError, recordOutcome } from "./failures.js";
import { resolveHost } from "./resolve.js";

/** Connects to a host name or address in the cluster. Short names are resolved in `namespace`. */
export type DialCluster = (host: string, port: number, namespace: string) => Promise<Duplex>;

export interface HostAccess {
  readonly dial: DialCluster;
  /** Opens a loopback port for a Gateway's listener, which is given by its port or name. */
  forwardGateway(namespace: string, name: string, listener: number | string): Promise<number>;
  /** Opens a loopback port until the cluster stops, and returns its number. Calls with the same `key` share a port. */
  listen(key: string, connect: () => Promise<Duplex>, port?: number): Promise<number>;
}

/** The limit on forwarded ports, because each one uses a file descriptor. */
const MAX_PORTS = 500;

/** Waits for pending work, so that a pod that has just become ready is also in DNS and in its Services. */
async function waitForControllers({ activity, startupGate }: ClusterTime): Promise<void> {
  await startupGate.waitForServers();
  await activity.whenIdleWithin({ ignoresLongWork: true });
}

export function createHostAccess(plane: ControlPlane): HostAccess {
  const { lifecycle } = plane;
  const { clock } = plane.time;
  const { pods } = plane.components;
  const { activity } = plane.time;
  const ports = new Map<string, Promise<number>>();

  /** Opens a connection once the controllers have caught up. The connection is closed when the cluster stops. */
  const open = async (connect: () => Promise<Duplex>): Promise<Duplex> => {
    await waitForControllers(plane.time);
    const connection = await connect().catch(async (error: unknown) => {
      if (!activity.isBusy) throw error;
      // A busy container may be about to open the port.
      await activity.whenIdleWithin();
      return connect();
    });
    // `lifecycle` closes when the cluster begins to stop, which may have happened while connecting.
    if (lifecycle.isStopping) connection.destroy();
    assertRunning(plane);

    const unsubscribe = lifecycle.onStop(() => connection.destroy());
    connection.once("close", unsubscribe);
    if (isSkipping(clock)) clock.clientTracker.observeStream(connection);
    return connection;
  };

  const forwardSocket = (socket: Socket, connect: () => Promise<Duplex>): Promise<void> =>
    open(connect).then(
      (connection) => {
        if (socket.destroyed) connection.destroy();
        else pipeBothWays(socket, connection);
      },
      () => {
        if (!socket.destroyed) socket.resetAndDestroy();
      },
    );

  const closeWithCluster = ({ port, close }: ListeningPort): number => {
    if (lifecycle.isStopping) close();
    else lifecycle.onStop(close);
    return port;
  };

  const connectTo: DialCluster = async (host, port, namespace) => {
    if (!pods) throw new Error("no kubelet runs in this cluster");
    const address = await resolveHost(plane, host, namespace).catch((error: NodeJS.ErrnoException) => {
      const gatewayAddress = error.code === "ENOTFOUND" && plane.components.gateways?.resolveHostname(host, port);
      if (gatewayAddress) return gatewayAddress;
      throw plane.listeners.dns ? explainLookupError(plane.evidence.checkContext, error, host, namespace) : error;
    });
    return pods.streamingRuntime.connect(address, port).catch(async (error: Error) => {
      throw await explainConnectError(plane.evidence.checkContext, error, { host, address, port });
    });
  };

  const access: HostAccess = {
    async forwardGateway(...listener) {
      const { gateways } = plane.components;
      if (!gateways) throw badRequest("unable to forward port because this cluster does not serve the Gateway API");
      await waitForControllers(plane.time);
      // Fail now, rather than at the first connection.
      gateways.locateListener(...listener);
      return access.listen(`Gateway ${listener.join(" ")}`, () => gateways.dialListener(...listener));
    },
    dial: (host, port, namespace) =>
      open(() =>
        recordOutcome(
          plane.evidence.failedConnections,
          `${namespace} ${host} ${port}`,
          connectTo(host, port, namespace),
        ),
      ),
    listen(key, connect, port = 0) {
      const existing = ports.get(key);
      if (existing) return existing;
      if (ports.size >= MAX_PORTS) throw badRequest(`the limit of ${MAX_PORTS} forwarded ports has been reached`);
      const listening = listenTcp("127.0.0.1", port, (socket) => forwardSocket(socket, connect)).then(closeWithCluster);
      ports.set(key, listening);
      listening.catch(() => ports.delete(key));
      return listening;
    },
  };
  return access;
}
