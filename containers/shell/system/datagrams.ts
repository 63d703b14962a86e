/** A connected UDP socket as a stream. */
import { Duplex } from "node:stream";
import { SystemError } from "../../errors.js";
import type { Datagrams, Process } from "../../program.js";

interface UdpPeer {
  readonly address: string;
  readonly port: number;
}

/** Each write is one message, and so is each read. */
function streamTo(other: UdpPeer, port: () => Datagrams): Duplex {
  const stream: Duplex = new Duplex({
    read() {},
    write(message: Uint8Array, _encoding, done) {
      port()
        .send(message, other.address, other.port)
        .then((isHeard) => done(isHeard ? null : new SystemError("ECONNREFUSED")), done);
    },
    destroy(error, done) {
      port().close();
      done(error);
    },
  });
  // the program's reads and writes report the error
  stream.on("error", () => {});
  return stream;
}

export function connectUdp({ machine }: Process, address: string, port: number): Duplex {
  const stream = streamTo({ address, port }, () => own);
  const own = machine.network.bind(0, (message, from) => void (from.port === port && stream.push(message)));
  return stream;
}

/** Waits for the first message to a port, and returns a stream to its sender. Throws SystemError EADDRINUSE. */
export function acceptUdp(process: Process, port: number): Promise<Duplex> {
  let stream: Duplex | undefined;
  let other: UdpPeer | undefined;
  return process.until(
    new Promise((resolve) => {
      const own = process.machine.network.bind(port, (message, from) => {
        other ??= from;
        if (from.address !== other.address || from.port !== other.port) return;
        if (!stream) {
          stream = streamTo(other, () => own);
          resolve(stream);
        }
        stream.push(message);
      });
    }),
  );
}
