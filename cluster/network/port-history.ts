import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { ListeningPort } from "./tcp-listener.js";

/**
 * The size limit of the port history. It stays well below the roughly 14,000 ports that the operating system picks
 * from.
 */
const MAX_REMEMBERED_PORTS = 4000;

/**
 * Remembers the ports that a cluster and its forks have used, to avoid reusing them. All forks accept the same
 * credentials. If a port were reused, a client left running by one test could connect to another test's fork.
 */
export class PortHistory {
  readonly #used = new BoundedMap<number, true>(MAX_REMEMBERED_PORTS);

  /** Calls `listen`, which picks any free port, until it returns one that was not used before. */
  async listenOnUnusedPort(listen: () => Promise<ListeningPort>): Promise<ListeningPort> {
    const rejected: ListeningPort[] = [];
    try {
      for (;;) {
        const listener = await listen();
        if (!this.#used.has(listener.port)) {
          this.#used.set(listener.port, true);
          return listener;
        }
        // Keep this port open until an unused one is found, so that the operating system does not offer it again.
        rejected.push(listener);
      }
    } finally {
      for (const listener of rejected) listener.close();
    }
  }
}
