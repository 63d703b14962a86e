import WebSocket from "ws";
import type { Cluster } from "../../cluster/index.js";
import { contextFor } from "./http.js";

export interface Ended {
  /** The output so far, from both streams. */
  readonly text: string;
  readonly code: number;
}

export interface Exec {
  type(text: string): void;
  /** Resolves when the output contains this text. */
  says(text: string): Promise<void>;
  readonly ended: Promise<Ended>;
}

interface Status {
  readonly status: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message: string }[] };
}

/** The exit code. Throws the server's message if the command could not start. */
function codeOf({ status, message, details }: Status): number {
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
): Exec {
  const query = new URLSearchParams({ stdin: "true", stdout: "true", stderr: "true" });
  for (const word of command) query.append("command", word);
  const options = { secureContext: contextFor(ca), headers: { authorization: `Bearer ${token}` } };
  const socket = new WebSocket(
    `${url.replace("https", "wss")}/api/v1/namespaces/default/pods/${pod}/exec?${query}`,
    ["v5.channel.k8s.io"],
    options,
  );
  let [text, status] = ["", ""];
  let heard = (): void => {};
  socket.on("message", (bytes: Buffer) => {
    if (bytes[0] === 3) status += bytes.subarray(1);
    else text += bytes.subarray(1);
    heard();
  });
  const opened = new Promise<void>((resolve) => socket.once("open", resolve));
  const ended = new Promise<Ended>((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", () => {
      try {
        resolve({ text, code: codeOf(JSON.parse(status)) });
      } catch (error) {
        reject(error);
      }
    });
  });
  return {
    ended,
    type: (typed) => void opened.then(() => socket.send(Buffer.concat([Buffer.of(0), Buffer.from(typed)]))),
    says: (awaited) =>
      new Promise((resolve) => {
        heard = () => text.includes(awaited) && resolve();
        heard();
      }),
  };
}

/** Runs a shell script in a pod. */
export const sh = (cluster: Cluster, pod: string, script: string): Promise<Ended> =>
  exec(cluster, pod, ["sh", "-c", script]).ended;
