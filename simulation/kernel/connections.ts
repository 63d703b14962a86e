import type { Duplex } from "node:stream";

/** Tracks a container's connections, so that they can be closed when it exits, even if a program has leaked them. */
export class ContainerConnections {
  private readonly open = new Set<Duplex>();

  track<T extends Duplex>(connection: T): T {
    this.open.add(connection);
    connection.once("close", () => this.open.delete(connection));
    return connection;
  }

  list(): Duplex[] {
    return [...this.open];
  }

  /** Closes all connections. Peers still receive buffered data, and their later writes fail. */
  closeAll(): void {
    for (const connection of this.open) {
      if (connection.destroyed) continue;
      const destroy = (): void => void connection.destroy();
      connection.on("error", destroy);
      connection.on("data", destroy);
      connection.resume();
      connection.end();
    }
    this.open.clear();
  }
}
