import type { Duplex } from "node:stream";
import type { NetworkStack } from "../program.js";

/**
 * The network for a user's own program: an error in one of its listeners goes to `fail`, and not to the other end of
 * the connection.
 */
export function guarded(network: NetworkStack, fail: (error: unknown) => void): NetworkStack {
  const guard = (connection: Duplex): Duplex => {
    const emit = connection.emit.bind(connection) as (event: string | symbol, ...args: unknown[]) => boolean;
    connection.emit = (event: string | symbol, ...args: unknown[]): boolean => {
      try {
        return emit(event, ...args);
      } catch (error) {
        connection.destroy();
        fail(error);
        return false;
      }
    };
    return connection;
  };
  return {
    ...network,
    listen: (port, accept) =>
      network.listen(port, (connection) => {
        try {
          accept(guard(connection));
        } catch (error) {
          connection.destroy();
          fail(error);
        }
      }),
    connect: async (address, port) => guard(await network.connect(address, port)),
  };
}
