/**
 * The `etcd` launcher for envtest. It answers health checks immediately, and loads mockube while envtest
 * waits. The API server runs in this process once `kube-apiserver` connects.
 */
import { writeSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import path from "node:path";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { holdIpv6Loopback } from "../../host/ports/ipv6-loopback.js";

/** The name of the protocol between `kube-apiserver` and `etcd`, for the HTTP upgrade. */
export const UPGRADE_PROTOCOL = "mockube-apiserver";

export interface Etcd {
  readonly dataDir: string;
  /** Sets the handler for API server connections, including those that arrived earlier. */
  onApiServer(serve: (connection: Socket) => void): void;
  close(): void;
}

/** Returns the last value of a flag. As in Go, the flag has one or two dashes, and its value follows `=` or a space. */
function flagValue(args: readonly string[], name: string, defaultValue: string): string {
  let value = defaultValue;
  args.forEach((arg, index) => {
    const [, flagName, inlineValue] = /^--?([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (flagName === name) value = inlineValue ?? args[index + 1] ?? "";
  });
  return value;
}

const VERSION = "3.6.5";
const RESPONSES: Readonly<Record<string, string>> = {
  "/health": '{"health":"true","reason":""}',
  "/version": `{"etcdserver":"${VERSION}","etcdcluster":"3.6.0","storage":"3.6.0"}`,
};

/**
 * Starts the etcd launcher's HTTP listener. Exits the process after `--version`, or if listening fails. The API server
 * itself is started by host.ts.
 */
export async function startEtcdLauncher(args: readonly string[], printError: (line: string) => void): Promise<Etcd> {
  if (args.some((arg) => /^--?version$/.test(arg))) {
    writeSync(1, `etcd Version: ${VERSION}\n`);
    process.exit();
  }
  try {
    return await startEtcd(args);
  } catch (error) {
    printError(`etcd: ${(error as Error).message}`);
    process.exit(1);
  }
}

/** Listens at the address in the flags. Rejects with the system error if that fails. */
async function startEtcd(args: readonly string[]): Promise<Etcd> {
  const url = new URL(flagValue(args, "listen-client-urls", "http://localhost:2379").split(",")[0]);
  if (url.protocol !== "http:") throw new Error(`TLS is not supported, so it cannot listen at ${url}`);

  // Connections are queued until `onApiServer` replaces this handler.
  const waiting: Socket[] = [];
  let serve = (connection: Socket): void => void waiting.push(connection);
  const server = createServer((request, response) => {
    const body = RESPONSES[request.url ?? ""];
    response.writeHead(body ? 200 : 404, {
      "content-type": body ? "application/json" : "text/plain; charset=utf-8",
    });
    response.end(body ?? "404 page not found\n");
  });
  server.on("upgrade", (request, connection: Socket) => {
    if (request.headers.upgrade !== UPGRADE_PROTOCOL) return void connection.destroy();
    connection.write(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${UPGRADE_PROTOCOL}\r\n\r\n`);
    serve(connection);
  });

  const hostWithoutBrackets = url.hostname.replace(/^\[(.*)\]$/, "$1");
  const port = Number(url.port || 80);
  await assertNoListener(hostWithoutBrackets, port);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject).listen(port, hostWithoutBrackets, resolve);
  });
  const ipv6 = await holdIpv6Loopback(server, (server.address() as AddressInfo).address, port);
  return {
    dataDir: path.resolve(flagValue(args, "data-dir", "default.etcd")),
    onApiServer(handler) {
      serve = handler;
      for (const connection of waiting.splice(0)) handler(connection);
    },
    close() {
      ipv6?.close();
      server.close();
      server.closeAllConnections();
    },
  };
}
