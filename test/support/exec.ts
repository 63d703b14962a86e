import WebSocket from "ws";
import type { Cluster } from "../../cluster/index.js";
import { secureContextFor } from "./http.js";

export interface ExecResult {
  /** The output so far, from both streams. */
  readonly text: string;
  readonly code: number;
}

export interface ExecSession {
  type(text: string | Uint8Array): void;
  /** Ends the command's standard input. */
  endInput(): void;
  /** Drops the connection, as a killed kubectl does. `ended` then rejects. */
  disconnect(): void;
  /** Resolves when the output contains this text. */
  waitForOutput(text: string): Promise<void>;
  readonly ended: Promise<ExecResult>;
}

interface Status {
  readonly status: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message: string }[] };
}

/** The exit code. Throws the server's message if the command could not start. */
function exitCodeOf({ status, message, details }: Status): number {
  if (status === "Success") return 0;
  const cause = details?.causes?.find(({ reason }) => reason === "ExitCode");
  if (!cause) throw new Error(message);
  return Number(cause.message);
}

/** Runs a command in a pod of the namespace `default`, like `kubectl exec -i`. */
export function exec(
  { url, ca, token }: Pick<Cluster, "url" | "ca" | "token">,
  pod: string,
  command: readonly string[],
): ExecSession {
  const query = new URLSearchParams({ stdin: "true", stdout: "true", stderr: "true" });
  for (const word of command) query.append("command", word);
  const options = { secureContext: secureContextFor(ca), headers: { authorization: `Bearer ${token}` } };
  const socket = new WebSocket(
    `${url.replace("https", "wss")}/api/v1/namespaces/default/pods/${pod}/exec?${query}`,
    ["v5.channel.k8s.io"],
    options,
  );
  let [text, status] = ["", ""];
  let onOutput = (): void => {};
  socket.on("message", (bytes: Buffer) => {
    if (bytes[0] === 3) status += bytes.subarray(1);
    else text += bytes.subarray(1);
    onOutput();
  });
  const opened = new Promise<void>((resolve) => socket.once("open", resolve));
  const ended = new Promise<ExecResult>((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", () => {
      try {
        resolve({ text, code: exitCodeOf(JSON.parse(status)) });
      } catch (error) {
        reject(error);
      }
    });
  });
  return {
    ended,
    type: (typed) => void opened.then(() => socket.send(Buffer.concat([Buffer.of(0), Buffer.from(typed)]))),
    endInput: () => void opened.then(() => socket.send(Buffer.of(255, 0))),
    disconnect: () => void opened.then(() => socket.terminate()),
    waitForOutput: (awaited) =>
      new Promise((resolve) => {
        onOutput = () => text.includes(awaited) && resolve();
        onOutput();
      }),
  };
}

/** Runs a shell script in a pod. */
export const sh = (cluster: Cluster, pod: string, script: string): Promise<ExecResult> =>
  exec(cluster, pod, ["sh", "-c", script]).ended;
