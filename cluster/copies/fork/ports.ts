import type { ListeningPort } from "../../network/tcp-listener.js";

/** The most ports that are remembered. The system chooses from about 14,000. */
const MAX_REMEMBERED_PORTS = 4000;

/**
 * The ports that a cluster and its forks have had. No port is used twice: forks share certificate and token, so a
 * client that a test has left running could otherwise continue in another test's cluster.
 */
export class PortHistory {
  readonly #had = new Set<number>();

  /** `listen` listens at any free port. Error: the operating system's. */
  async take(listen: () => Promise<ListeningPort>): Promise<ListeningPort> {
    const again: ListeningPort[] = [];
    try {
      for (;;) {
        const listener = await listen();
        if (!this.#had.has(listener.port)) {
          this.#add(listener.port);
          return listener;
        }
        // kept open until another port is found, so that the system does not offer it again
        again.push(listener);
      }
    } finally {
      for (const listener of again) listener.close();
    }
  }

  #add(port: number): void {
    this.#had.add(port);
    for (const oldest of this.#had) {
      if (this.#had.size <= MAX_REMEMBERED_PORTS) break;
      this.#had.delete(oldest);
    }
  }
}
