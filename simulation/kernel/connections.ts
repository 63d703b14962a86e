import type { Duplex } from "node:stream";

/** The peer still receives buffered data, and its later writes fail. */
export function closeAfterExit(connection: Duplex): void {
  if (connection.destroyed) return;
  const destroy = (): void => void connection.destroy();
  connection.on("error", destroy);
  connection.on("data", destroy);
  connection.resume();
  connection.end();
}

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

  closeAll(): void {
    for (const connection of this.open) closeAfterExit(connection);
    this.open.clear();
  }
}
