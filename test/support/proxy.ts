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
  readonly requests: string[];
  stop(): Promise<void>;
}

async function listen(server: Server | PlainServer, requests: string[], open: Set<Duplex>): Promise<RunningProxy> {
  server.on("connection", (socket: Socket) => open.add(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    requests,
    stop: () =>
      new Promise((resolve) => {
        for (const socket of open) socket.destroy();
        server.close(() => resolve());
      }),
  };
}

function tunnel(client: Duplex, port: number, open: Set<Duplex>): void {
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
  const requests: string[] = [];
  const open = new Set<Duplex>();
  const record = ({ method, url, headers }: IncomingMessage): void =>
    void requests.push(
      [method, url, ...(headers["proxy-authorization"] ? [headers["proxy-authorization"]] : [])].join(" "),
    );
  const forward: RequestListener = (request, response) => {
    record(request);
    response.setHeader("content-type", "application/json").end("{}");
  };
  const server = tls ? createSecureServer(tls, forward) : createServer(forward);
  server.on("connect", (request, socket) => {
    record(request);
    if (refusal !== undefined) return socket.end(`${refusal}\r\n\r\n`);
    socket.write("HTTP/1.1 200 Connection established\r\nvia: test\r\n\r\n");
    tunnel(socket, port(), open);
  });
  return listen(server, requests, open);
}

/** A SOCKS5 proxy on loopback that always connects to `port`. `answer`: its reply code. */
export function socksProxy(
  port: () => number,
  { login, answer = 0 }: { login?: string; answer?: number } = {},
): Promise<RunningProxy> {
  const requests: string[] = [];
  const open = new Set<Duplex>();
  const server = createPlainServer((socket) => {
    const steps: ((bytes: Buffer) => void)[] = [
      () => socket.write(Buffer.from([5, login === undefined ? 0 : 2])),
      (bytes) => {
        const name = bytes.subarray(2, 2 + (bytes[1] ?? 0));
        const credentials = `${name}:${bytes.subarray(3 + name.length)}`;
        requests.push(credentials);
        socket.write(Buffer.from([1, credentials === login ? 0 : 1]));
      },
      (bytes) => {
        const host = bytes[3] === 3 ? bytes.subarray(5, -2).toString() : [...bytes.subarray(4, -2)].join(".");
        requests.push(`${host}:${bytes.readUInt16BE(bytes.length - 2)}`);
        socket.off("data", next).write(Buffer.from([5, answer, 0, 1, 127, 0, 0, 1, 0, 9]));
        if (answer === 0) tunnel(socket, port(), open);
      },
    ];
    if (login === undefined) steps.splice(1, 1);
    const next = (bytes: Buffer): void => steps.shift()?.(bytes);
    socket.on("data", next).on("error", () => {});
  });
  return listen(server, requests, open);
}
