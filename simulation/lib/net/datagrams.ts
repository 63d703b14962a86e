/** A connected UDP socket as a stream. */
import { Duplex } from "node:stream";
import type { Datagrams, NetworkAddress } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";

const ANY_FREE_PORT = 0;

/** Wraps a UDP socket as a stream in which each read or write is one datagram. */
function streamTo(peer: NetworkAddress, getSocket: () => Datagrams): Duplex {
  const stream: Duplex = new Duplex({
    read() {},
    write(message: Uint8Array, _encoding, done) {
      getSocket()
        .send(message, peer.address, peer.port)
        .then((hasListener) => done(hasListener ? null : new SystemError("ECONNREFUSED")), done);
    },
    destroy(error, done) {
      getSocket().close();
      done(error);
    },
  });
  // Avoid an unhandled error event. The program sees the failure when it next reads or writes.
  stream.on("error", () => {});
  return stream;
}

export function connectUdp({ machine }: Process, address: string, port: number): Duplex {
  const stream = streamTo({ address, port }, () => socket);
  const socket = machine.network.bind(ANY_FREE_PORT, (message, from) => {
    if (from.port === port) stream.push(message);
  });
  return stream;
}

/** Waits for the first message to a port, and returns a stream to its sender. Throws SystemError EADDRINUSE. */
export function acceptUdp(process: Process, port: number): Promise<Duplex> {
  let stream: Duplex | undefined;
  let peer: NetworkAddress | undefined;
  return process.until(
    new Promise((resolve) => {
      const socket = process.machine.network.bind(port, (message, from) => {
        peer ??= from;
        if (from.address !== peer.address || from.port !== peer.port) return;
        if (!stream) {
          stream = streamTo(peer, () => socket);
          resolve(stream);
        }
        stream.push(message);
      });
    }),
  );
}
