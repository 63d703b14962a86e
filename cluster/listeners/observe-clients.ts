import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { canAdvance } from "../../client/clock/clock.js";
import { isInProcessSocket } from "../../server/transport/connection.js";
import type { ClusterTime } from "../plane/types.js";
import { isSkipping } from "../time/skipping/clock.js";

/** Lets a manual or skipping clock see the clients of an API server, and any wait see whether one is watching. */
export function observeClients({ clock, outsideClients }: ClusterTime, server: Server, isReady: () => boolean): void {
  const isTimed = canAdvance(clock);
  if (isSkipping(clock)) clock.clientTracker.observeServer(server, isReady);
  const observe = (request: IncomingMessage, response: ServerResponse | Socket): void => {
    // The requests of simulated pods are counted work, and must not bring real time into a replay.
    if (isInProcessSocket(request.socket)) return;
    if (isTimed) outsideClients.observe(request, response);
    else outsideClients.observeUntimed(request, response);
  };
  // Prepend the listeners, because the server's handler may respond synchronously.
  server.prependListener("request", observe).prependListener("upgrade", observe);
}
