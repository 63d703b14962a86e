/**
 * Each fork has its own port, but some clients, such as those in a container, can reach only the parent cluster's port.
 * They can access a fork there, under `/mockube/forks/ID/`.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { ControlPlane } from "../types.js";

export const FORK_PATH_PREFIX = "/mockube/forks/";

/** Intercepts the server's requests, and forwards those under FORK_PATH_PREFIX to the fork's server. */
export function routeForkRequests(server: Server, { forks }: Pick<ControlPlane, "forks">): void {
  for (const event of ["request", "upgrade"]) {
    const listeners = server.listeners(event);
    server.removeAllListeners(event);
    server.on(event, (request: IncomingMessage, response: ServerResponse | Socket, ...rest: unknown[]) => {
      const { url = "" } = request;
      const idEnd = url.startsWith(FORK_PATH_PREFIX) ? url.indexOf("/", FORK_PATH_PREFIX.length) : -1;
      const fork = idEnd < 0 ? undefined : forks.get(url.slice(FORK_PATH_PREFIX.length, idEnd));
      if (!fork) {
        for (const listen of listeners) listen.call(server, request, response, ...rest);
        return;
      }
      request.url = url.slice(idEnd);
      response.once("close", fork.hold());
      fork.server().then(
        (forkServer) => forkServer.emit(event, request, response, ...rest),
        () => response.destroy(),
      );
    });
  }
}
