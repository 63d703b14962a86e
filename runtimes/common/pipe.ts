/** Joins two connections, for the ports and tunnels that carry raw TCP. */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";

type WriteCallback = (error?: NodeJS.ErrnoException | null) => void;

const NOTHING = Buffer.alloc(0);

/** TLS, Unix sockets and tunnels have no reset, and are only closed. */
function reset(connection: Duplex & { resetAndDestroy?(): void }): void {
  try {
    if (connection.resetAndDestroy && !connection.destroyed) return void connection.resetAndDestroy();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_INVALID_HANDLE_TYPE") throw error;
  }
  connection.destroy();
}

/**
 * Node destroys a socket when a write fails, along with a response that the kernel still holds. After this call, such a
 * write stays pending instead, and the socket can be read to its end.
 */
function divertWriteErrors(socket: Socket, onError: (error: NodeJS.ErrnoException) => void): void {
  const { _write: write, _writev: writev, _final: final } = socket;
  const divert =
    (done: WriteCallback): WriteCallback =>
    (error) =>
      error && !socket.destroyed ? onError(error) : done(error);
  socket._write = (chunk, encoding, done) => write.call(socket, chunk, encoding, divert(done));
  socket._writev = (chunks, done) => writev?.call(socket, chunks, divert(done));
  socket._final = (done) => final.call(socket, divert(done));
}

function pipeOneWay(from: Duplex, to: Duplex): () => void {
  const isPlainSocket = from instanceof Socket && !("encrypted" in from);
  let failure: NodeJS.ErrnoException | null = from.errored;
  from.allowHalfOpen = true;
  from.on("error", (error) => {
    failure ??= error;
    from.destroy();
  });
  if (isPlainSocket)
    divertWriteErrors(from, (error) => {
      failure ??= error;
      to.unpipe(from).resume();
      if (from.readableEnded || to.destroyed) from.destroy();
    });

  const onEnd = (): void => {
    if (!isPlainSocket) return void to.end();
    // libuv reports a reset that arrives together with data as an orderly end. An empty write reveals it.
    if (from.writable) from.write(NOTHING);
    setImmediate(() => (failure ? from.destroy() : to.end()));
  };
  if (from.readableEnded) onEnd();
  else from.on("end", onEnd);

  const onClose = (): void => {
    from.unpipe(to);
    // A peer may read its response only after it has sent everything.
    to.unpipe(from).resume();
    while (to.writable && from.readableLength > 0) {
      const rest: unknown = from.read();
      if (rest === null) break;
      to.write(rest);
    }
    if (failure?.code === "ECONNRESET" && to.writable) afterWrites(to, () => reset(to));
    else if (from.readableEnded || to.writableEnded) to.end(() => to.destroy());
    else afterWrites(to, () => to.destroy());
  };
  if (from.closed) process.nextTick(onClose);
  else from.on("close", onClose).pipe(to, { end: false });
  return () => void from.off("end", onEnd).off("close", onClose).unpipe(to);
}

function afterWrites(connection: Duplex, next: () => void): void {
  if (connection.writableLength === 0) next();
  else connection.write(NOTHING, next);
}

/** Like `pipeBothWays`, but returns a function that separates the connections again, without closing either. */
export function pipeSeparably(first: Duplex, second: Duplex): () => void {
  const directions = [pipeOneWay(first, second), pipeOneWay(second, first)];
  return () => {
    for (const separate of directions) separate();
  };
}

/** Pipes two connections to each other, including half-closes and resets, which follow the data that preceded them. */
export const pipeBothWays = (first: Duplex, second: Duplex): void => void pipeSeparably(first, second);
