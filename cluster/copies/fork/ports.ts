import type { ListeningPort } from "../../network/tcp-listener.js";

/** The size limit of the port history. The operating system picks from about 14,000 ports. */
const MAX_REMEMBERED_PORTS = 4000;

/**
 * The ports that a cluster and its forks have used. No port is used twice: forks share certificate and token, so a
 * client that a test has left running could otherwise continue in another test's cluster.
 */
export class PortHistory {
  readonly #used = new Set<number>();

  /** Calls `listen`, which picks any free port, until it returns one that was not used before. */
  async listenOnUnusedPort(listen: () => Promise<ListeningPort>): Promise<ListeningPort> {
    const rejected: ListeningPort[] = [];
    try {
      for (;;) {
        const listener = await listen();
        if (!this.#used.has(listener.port)) {
          this.#add(listener.port);
          return listener;
        }
        // kept open until another port is found, so that the system does not offer it again
        rejected.push(listener);
      }
    } finally {
      for (const listener of rejected) listener.close();
    }
  }

  #add(port: number): void {
    this.#used.add(port);
    for (const oldest of this.#used) {
      if (this.#used.size <= MAX_REMEMBERED_PORTS) break;
      this.#used.delete(oldest);
    }
  }
}
