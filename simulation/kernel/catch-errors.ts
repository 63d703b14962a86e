/** Confines errors in a program's callbacks to its container. Uncaught, they would crash the Node process. */
import { captureRejectionSymbol } from "node:events";
import type { Duplex } from "node:stream";
import type { NetworkStack } from "../../containers/contract/index.js";

type OnError = (error: unknown) => void;

/** Calls a callback, which may be asynchronous, and passes its error to `onError`. */
export function callCatching(callback: () => unknown, onError: OnError): void {
  try {
    const result = callback();
    if (result instanceof Promise) result.catch(onError);
  } catch (error) {
    onError(error);
  }
}

/** Keeps Node from reporting the promise's rejection as unhandled. Code that awaits it still gets the error. */
export function markHandled<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => {});
  return promise;
}

/** Wraps a network stack so that errors thrown by listeners go to `onError`, instead of into the peer's code. */
export function catchListenerErrors(network: NetworkStack, onError: OnError): NetworkStack {
  const abort = (connection: Duplex, error: unknown): void => {
    connection.destroy();
    onError(error);
  };
  /** Catches the errors of a connection's event listeners, both thrown errors and rejected promises. */
  const watch = (connection: Duplex): Duplex => {
    const emit: (event: string | symbol, ...args: unknown[]) => boolean = connection.emit.bind(connection);
    connection.emit = (event: string | symbol, ...args: unknown[]): boolean => {
      try {
        return emit(event, ...args);
      } catch (error) {
        abort(connection, error);
        return false;
      }
    };
    connection[captureRejectionSymbol] = (error: Error): void => abort(connection, error);
    return connection;
  };
  return {
    ...network,
    listen(port, accept, hosts) {
      const acceptCatching = (connection: Duplex): void =>
        callCatching(
          () => accept(watch(connection)),
          (error) => abort(connection, error),
        );
      return network.listen(port, acceptCatching, hosts);
    },
    bind: (port, receive) => network.bind(port, (message, from) => callCatching(() => receive(message, from), onError)),
    connect: async (address, port) => watch(await network.connect(address, port)),
  };
}
