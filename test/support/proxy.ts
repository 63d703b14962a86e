import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { createServer as createSecureServer } from "node:https";
import {
  type AddressInfo,
  connect,
  createServer as createPlainServer,
  type Server as PlainServer,
  type Socket,
} from "node:net";
import type { Duplex } from "node:stream";

export interface RunningProxy {
  readonly port: number;
  /** The requests so far, with their credentials. */
  readonly asked: string[];
  stop(): Promise<void>;
}

async function listening(server: Server | PlainServer, asked: string[], open: Set<Duplex>): Promise<RunningProxy> {
  server.on("connection", (socket: Socket) => open.add(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    asked,
    stop: () =>
      new Promise((resolve) => {
        for (const socket of open) socket.destroy();
        server.close(() => resolve());
      }),
  };
}

function join(client: Duplex, port: number, open: Set<Duplex>): void {
  const onward = connect(port, "127.0.0.1");
  open.add(onward);
  onward.on("error", () => client.destroy()).on("close", () => client.destroy());
  client.on("error", () => onward.destroy()).on("close", () => onward.destroy());
  client.pipe(onward).pipe(client);
}

/**
 * An HTTP proxy on loopback that always connects to `port`. `refusal`: the first line of its answer, if it refuses
 * everything.
 */
export function httpProxy(
  port: () => number,
  { tls, refusal }: { tls?: { key: string; cert: string }; refusal?: string } = {},
): Promise<RunningProxy> {
  const asked: string[] = [];
  const open = new Set<Duplex>();
  const note = ({ method, url, headers }: IncomingMessage): void =>
    void asked.push(
      [method, url, ...(headers["proxy-authorization"] ? [headers["proxy-authorization"]] : [])].join(" "),
    );
  const forward: RequestListener = (request, response) => {
    note(request);
    response.setHeader("content-type", "application/json").end("{}");
  };
  const server = tls ? createSecureServer(tls, forward) : createServer(forward);
  server.on("connect", (request, socket) => {
    note(request);
    if (refusal !== undefined) return socket.end(`${refusal}\r\n\r\n`);
    socket.write("HTTP/1.1 200 Connection established\r\nvia: test\r\n\r\n");
    join(socket, port(), open);
  });
  return listening(server, asked, open);
}

/** A SOCKS5 proxy on loopback that always connects to `port`. `answer`: its reply code. */
export function socksProxy(
  port: () => number,
  { login, answer = 0 }: { login?: string; answer?: number } = {},
): Promise<RunningProxy> {
  const asked: string[] = [];
  const open = new Set<Duplex>();
  const server = createPlainServer((socket) => {
    const steps: ((bytes: Buffer) => void)[] = [
      () => socket.write(Buffer.from([5, login === undefined ? 0 : 2])),
      (bytes) => {
        const name = bytes.subarray(2, 2 + (bytes[1] ?? 0));
        const said = `${name}:${bytes.subarray(3 + name.length)}`;
        asked.push(said);
        socket.write(Buffer.from([1, said === login ? 0 : 1]));
      },
      (bytes) => {
        const host = bytes[3] === 3 ? bytes.subarray(5, -2).toString() : [...bytes.subarray(4, -2)].join(".");
        asked.push(`${host}:${bytes.readUInt16BE(bytes.length - 2)}`);
        socket.off("data", next).write(Buffer.from([5, answer, 0, 1, 127, 0, 0, 1, 0, 9]));
        if (answer === 0) join(socket, port(), open);
      },
    ];
    if (login === undefined) steps.splice(1, 1);
    const next = (bytes: Buffer): void => steps.shift()?.(bytes);
    socket.on("data", next).on("error", () => {});
  });
  return listening(server, asked, open);
}
