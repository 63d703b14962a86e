/**
 * Each fork has its own port, but some clients, such as those in a container, can reach only the parent cluster's port.
 * They can access a fork there, under `/mockube/forks/ID/`.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { FROM_PAGE_HEADER } from "../../server/http/control.js";
import type { ClusterCopies } from "../plane/types.js";

export const FORK_PATH_PREFIX = "/mockube/forks/";

/** Splits `/mockube/forks/ID/PATH` into the fork's ID and `/PATH`. Returns undefined for any other URL. */
function parseForkUrl(url: string): { readonly id: string; readonly urlInFork: string } | undefined {
  if (!url.startsWith(FORK_PATH_PREFIX)) return undefined;
  const idEnd = url.indexOf("/", FORK_PATH_PREFIX.length);
  if (idEnd < 0) return undefined;
  return { id: url.slice(FORK_PATH_PREFIX.length, idEnd), urlInFork: url.slice(idEnd) };
}

/** Intercepts the server's requests, and forwards those under FORK_PATH_PREFIX to the fork's server. */
export function routeForkRequests(server: Server, { leasedForks }: ClusterCopies): void {
  for (const event of ["request", "upgrade"]) {
    const listeners = server.listeners(event);
    server.removeAllListeners(event);
    server.on(event, (request: IncomingMessage, response: ServerResponse | Socket, ...rest: unknown[]) => {
      const target = parseForkUrl(request.url ?? "");
      const fork = target && leasedForks.get(target.id);
      if (!fork || request.headers[FROM_PAGE_HEADER]) {
        for (const listen of listeners) listen.call(server, request, response, ...rest);
        return;
      }

      request.url = target.urlInFork;
      // Keep the fork from expiring while it serves this request.
      const releaseFork = fork.hold();
      response.once("close", releaseFork);
      fork.server().then(
        (forkServer) => forkServer.emit(event, request, response, ...rest),
        () => response.destroy(),
      );
    });
  }
}
