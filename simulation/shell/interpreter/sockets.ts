/** `/dev/tcp/HOST/PORT` and `/dev/udp/HOST/PORT`, which bash opens as connections. */
import { SystemError } from "../../errors.js";
import { markInherited } from "../../kernel/connect.js";
import { type Descriptor, refCounted } from "../../kernel/streams/descriptor.js";
import { toByteSink, toByteSource } from "../../kernel/streams/node-streams.js";
import { requireAddresses } from "../../lib/dns/resolver.js";
import { dialHost, HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";
import { connectUdp } from "../../lib/net/datagrams.js";
import { ShellError } from "../errors.js";
import type { Shell } from "../state/shell.js";

const SOCKET = /^\/dev\/(tcp|udp)\/([^/]+)\/(\d+)$/;

export const isSocket = ({ isBash }: Shell, path: string): boolean => isBash && SOCKET.test(path);

/** Opens a `/dev/tcp` or `/dev/udp` path as a connection. Throws ShellError. */
export async function openSocket(shell: Shell, path: string): Promise<Descriptor> {
  const [, protocol, host, port] = SOCKET.exec(path) ?? [];
  try {
    const stream =
      protocol === "tcp"
        ? (await dialHost(shell.process, host, Number(port))).stream
        : await openUdpSocket(shell, host, Number(port));
    stream.on("error", () => {});
    markInherited(stream);
    const close = (): void => {
      stream.end();
      stream.resume();
    };
    return { source: toByteSource(stream), sink: toByteSink(stream), ...refCounted(close) };
  } catch (error) {
    if (error instanceof NameResolutionError) {
      await shell.printError(`${host}: ${error.reason}`);
      throw new ShellError(`${path}: Invalid argument`, 1);
    }
    if (!(error instanceof HostUnreachableError || error instanceof SystemError)) throw error;
    await shell.printStderr(`${shell.name}: connect: ${error.message}\n`);
    throw new ShellError(`${path}: ${error.message}`, 1);
  }
}

async function openUdpSocket({ process }: Shell, host: string, port: number): Promise<ReturnType<typeof connectUdp>> {
  const [address] = await requireAddresses(process, host);
  return connectUdp(process, address, port);
}
