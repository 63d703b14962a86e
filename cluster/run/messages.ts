/** The protocol between `mockube run` and the cluster: newline-delimited JSON. */
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";

/** A file of a volume. `content` is in base64. */
export interface RunFile {
  readonly path: string;
  readonly mode: number;
  readonly content: string;
}

export type RunMount = { readonly path: string; readonly subPath?: string } & (
  | { readonly kind: "files"; readonly files: readonly RunFile[] }
  /** A folder or a file on the machine of the cluster. */
  | { readonly kind: "folder"; readonly folder: string }
  /** A file that the kubelet writes, such as `/etc/resolv.conf`. */
  | { readonly kind: "file"; readonly content: string }
  | { readonly kind: "image" }
);

/** The container that the process replaces. */
export interface RunContainer {
  readonly pod: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly hostname: string;
  readonly address: string;
  readonly mounts: readonly RunMount[];
  /** The TCP port numbers that the container's spec mentions in `ports`, in probes or in lifecycle hooks. */
  readonly ports: readonly number[];
}

export interface RequestedPort {
  readonly port: number;
  /** Whether the container or a Service declares the port. */
  readonly isNamed: boolean;
  /** The connection comes from inside the pod, as with port forwarding, so it may reach 127.0.0.1. */
  readonly isLocal: boolean;
}

/**
 * Messages from the cluster to `mockube run`. The `start` field is an ID that changes whenever the process is started,
 * so that late messages about an earlier process can be ignored.
 */
export type ToProcess =
  /** The first message. `run` is the session's ID. */
  | { readonly type: "hello"; readonly run: string }
  | { readonly type: "start"; readonly start: number; readonly container: RunContainer }
  /** A volume's files have changed. `mount` is an index into the container's `mounts`. */
  | { readonly type: "files"; readonly mount: number; readonly files: readonly RunFile[] }
  | { readonly type: "signal"; readonly start: number; readonly signal: "SIGTERM" | "SIGKILL" }
  /** A client is connecting to a pod port. `mockube run` replies with a `run/accept` request or a `refused` message. */
  | ({ readonly type: "connect"; readonly id: number } & RequestedPort)
  /** The ports of all Services and their endpoints. */
  | { readonly type: "ports"; readonly ports: readonly number[] }
  /** A DNS response in base64; absent if there was none. */
  | { readonly type: "answer"; readonly id: number; readonly message?: string | undefined };

/** Messages from `mockube run` to the cluster. */
export type FromProcess =
  /** `bytes` is in base64. */
  | { readonly type: "output"; readonly start: number; readonly stream: "stdout" | "stderr"; readonly bytes: string }
  /** The process exited. `isLast` is true if `mockube run` is exiting too. */
  | { readonly type: "exit"; readonly start: number; readonly code: number; readonly isLast: boolean }
  | { readonly type: "refused"; readonly id: number }
  /** A DNS query in base64. */
  | { readonly type: "ask"; readonly id: number; readonly message: string };

/**
 * Exchanges JSON messages over a connection, and returns the send function. A message that cannot be handled closes the
 * connection.
 */
export function exchangeMessages<In, Out>(
  connection: Duplex,
  onMessage: (message: In) => void,
): (message: Out) => void {
  const lines = createInterface({ input: connection });
  lines.on("error", () => connection.destroy());
  lines.on("close", () => connection.destroy());
  lines.on("line", (line) => {
    try {
      onMessage(JSON.parse(line));
    } catch {
      connection.destroy();
    }
  });
  return (message) => {
    if (connection.writable) connection.write(`${JSON.stringify(message)}\n`);
  };
}

function pipeOneWay(from: Duplex, to: Duplex): void {
  from.allowHalfOpen = true;
  from.on("error", () => from.destroy());
  // If `from` ended normally, let `to` flush its buffered bytes before destroying it.
  from.on("close", () => (from.readableEnded ? to.end(() => to.destroy()) : to.destroy()));
  from.pipe(to);
}

/** Pipes two connections to each other, including half-closes. */
export function pipeBothWays(first: Duplex, second: Duplex): void {
  pipeOneWay(first, second);
  pipeOneWay(second, first);
  if (first.destroyed || second.destroyed) {
    first.destroy();
    second.destroy();
  }
}
