/**
 * Opens sockets in another network namespace through a short-lived helper process, which passes them back to mockube.
 */

import { type ChildProcess, spawn } from "node:child_process";
import type { Socket as DatagramSocket } from "node:dgram";
import type { Server, Socket } from "node:net";
import type { Logger } from "../../client/component/types.js";
import { COMMAND_TIMEOUT_MS, logCommand } from "./commands.js";
import { type NamespaceFiles, namespacesOf, toEnterArguments } from "./namespace-files.js";
import type { NamespaceTools } from "./tools.js";

/**
 * The source code of the helper process, for `node -e`. The helper must close each server after passing it to mockube,
 * or the helper would keep accepting connections itself. It must also never read from a socket.
 */
const SCRIPT = `
const { connect, createServer } = require("node:net");
process.on("message", ({ id, what, port, address, localAddress, localPort }) => {
  const fail = ({ code }) => process.send({ id, code });
  if (what === "listen") {
    const server = createServer().on("error", fail);
    server.listen(port, address, () => process.send({ id }, server, () => server.close()));
  } else if (what === "bind") {
    const socket = require("node:dgram").createSocket("udp4").on("error", fail);
    socket.bind(port, address, () => process.send({ id }, socket, () => socket.close()));
  } else if (what === "knock") {
    const socket = connect({ port, host: address, localAddress, localPort }).on("error", () => {});
    setTimeout(() => process.send({ id }, () => socket.destroy()), 1);
  } else {
    const socket = connect({ port, host: address, localAddress, localPort }, () => process.send({ id }, socket));
    socket.on("error", fail).pause();
  }
});
process.on("SIGTERM", () => {}).on("SIGHUP", () => {});
// Node emits no "disconnect" while a socket that was passed on is unacknowledged, so the end of the input is the sign.
process.stdin.on("close", () => process.exit()).resume();
`;
/** How long the idle helper process is kept for further requests, because starting it is slow. */
const IDLE_MS = 5000;
/** This is longer than the kernel's timeout for a connection attempt, so a helper is killed only if it hangs. */
const REQUEST_TIMEOUT_MS = 2 * COMMAND_TIMEOUT_MS;

interface BrokerResponse {
  readonly id: number;
  readonly code?: string;
}

/** Opens sockets in the network namespace. `address` defaults to 127.0.0.1. The methods reject with system errors. */
export interface SocketBroker {
  listen(port: number, address?: string): Promise<Server>;
  /** Opens a UDP port. */
  bindUdp(port: number, address?: string): Promise<DatagramSocket>;
  connect(port: number, address?: string, localAddress?: string, localPort?: number): Promise<Socket>;
  /** Sends only the first packet of a connection. */
  knock(port: number, address: string, localAddress: string, localPort: number): Promise<void>;
  /** Stops the helper process. The next request restarts it. */
  close(): void;
}

interface BrokerOptions {
  readonly log?: Logger | undefined;
  readonly idleMs?: number;
  /** Called if the helper process ends by itself. Its requests fail, and the next request restarts it. */
  onLost?(reason: string): void;
}

/** Creates a broker for a network namespace, which is given by its files or by a PID in it. */
export function createSocketBroker(
  { nsenter }: NamespaceTools,
  owner: number | NamespaceFiles,
  { log, idleMs = IDLE_MS, onLost }: BrokerOptions = {},
): SocketBroker {
  const pendingRequests = new Map<number, (response: Omit<BrokerResponse, "id">, handle?: unknown) => void>();
  let child: ChildProcess | undefined;
  let idleTimer: NodeJS.Timeout | undefined;
  let lastId = 0;

  function close(): void {
    child?.stdin?.destroy();
    if (child?.connected) child.disconnect();
    child = undefined;
    clearTimeout(idleTimer);
    for (const settle of pendingRequests.values()) settle({ code: "ECONNABORTED" });
  }

  function start(): ChildProcess {
    const files = typeof owner === "number" ? namespacesOf(owner) : owner;
    const helper = spawn(
      nsenter,
      [...toEnterArguments(files), "--preserve-credentials", process.execPath, "-e", SCRIPT],
      {
        cwd: "/",
        env: {},
        stdio: ["pipe", "ignore", "pipe", "ipc"],
        detached: true,
      },
    );
    helper.on("message", ({ id, code }: BrokerResponse, handle) => pendingRequests.get(id)?.({ code }, handle));
    const logEnd = logCommand(log, helper.spawnargs.slice(0, -1), helper.pid);
    (helper.stdin as Socket | null)?.unref();
    let errorOutput = "";
    (helper.stderr as Socket | null)?.unref().on("data", (chunk) => (errorOutput ||= String(chunk).trim()));
    const onEnd = (reason: string): void => {
      logEnd(reason, errorOutput);
      if (child !== helper) return;
      close();
      onLost?.(errorOutput || reason);
    };
    helper.on("error", ({ message }) => onEnd(message));
    helper.on("exit", (code, signal) => onEnd(signal ?? `exit code ${code}`));
    return helper;
  }

  /** Creates a method that requests a socket from the helper process. */
  const createRequestMethod =
    <T>(what: "listen" | "bind" | "connect" | "knock") =>
    (port: number, address = "127.0.0.1", localAddress?: string, localPort?: number): Promise<T> => {
      clearTimeout(idleTimer);
      child ??= start();
      child.channel?.ref();
      child.ref();
      const id = ++lastId;
      child.send({ id, what, port, address, localAddress, localPort });
      const deadline = setTimeout(() => child?.kill("SIGKILL"), REQUEST_TIMEOUT_MS).unref();
      return new Promise((resolve, reject) => {
        pendingRequests.set(id, ({ code }, handle) => {
          clearTimeout(deadline);
          pendingRequests.delete(id);
          if (pendingRequests.size === 0 && child) {
            // An idle helper must not keep mockube running.
            child.channel?.unref();
            child.unref();
            idleTimer = setTimeout(close, idleMs).unref();
          }
          if (code) reject(Object.assign(new Error(`port ${port} of the sandbox: ${code}`), { code }));
          else resolve(handle as T);
        });
      });
    };
  return {
    listen: createRequestMethod("listen"),
    bindUdp: createRequestMethod("bind"),
    connect: createRequestMethod("connect"),
    knock: createRequestMethod("knock"),
    close,
  };
}
