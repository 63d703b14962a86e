/** The messages between the `kube-apiserver` process and the `etcd` process: JSON, one on each line. */
import type { Socket } from "node:net";
import { StringDecoder } from "node:string_decoder";

/**
 * The start request, which is the only message sent to the `etcd` process. Closing the connection stops the API server.
 */
export interface EnvtestStart {
  /** The command-line arguments of `kube-apiserver`. */
  readonly words: readonly string[];
  readonly cwd: string;
  /** The value of MOCKUBE_CONTROLLERS. */
  readonly controllers?: string;
  readonly kubernetesVersion?: string;
  /** How long each get and list is delayed. */
  readonly latencyMs?: number;
}

export type EnvtestMessage =
  /** The folders to remove if envtest is killed. */
  | { readonly folders: readonly string[] }
  /** The time at which envtest read the `default` namespace. See serving-certs.ts. */
  | { readonly seen: number }
  | { readonly stderr: string }
  /** The API server answers requests. */
  | { readonly ready: true }
  /** The API server has ended with this exit code. This is the last message. */
  | { readonly exit: number };

export const sendMessage = (connection: Socket, message: EnvtestStart | EnvtestMessage): void =>
  void connection.write(`${JSON.stringify(message)}\n`);

export function readMessages(connection: Socket, onMessage: (line: EnvtestStart | EnvtestMessage) => void): void {
  const decoder = new StringDecoder("utf8");
  let rest = "";
  connection.on("data", (bytes: Buffer) => {
    const lines = (rest + decoder.write(bytes)).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) onMessage(JSON.parse(line));
  });
}

/** The environment variable through which the `kube-apiserver` script passes the Kubernetes version. */
export const VERSION_VARIABLE = "MOCKUBE_ENVTEST_VERSION";
/** The variable for the request latency, in milliseconds. */
export const LATENCY_VARIABLE = "MOCKUBE_ENVTEST_LATENCY";
