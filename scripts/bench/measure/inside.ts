import WebSocket from "ws";
import type { BenchApi, BenchDocument } from "../api.js";
import { load, withCpu } from "../load.js";
import { inNamespace } from "../objects.js";
import { pause } from "../server.js";
import { type Measurement, scaled } from "../types.js";

/** A pod that runs a shell script. */
export const scriptPod = (name: string, script: string): BenchDocument => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: {
    terminationGracePeriodSeconds: 0,
    restartPolicy: "Never",
    containers: [{ name: "main", image: "busybox:1.36", command: ["sh", "-c", script] }],
  },
});

export async function start(api: BenchApi, pods: string, pod: BenchDocument): Promise<void> {
  const { metadata } = await api.json("POST", pods, pod);
  await api.until(pods, pod.metadata.name, metadata.resourceVersion, ({ status }) =>
    ["Running", "Succeeded"].includes(status?.phase),
  );
}

/** Runs a command in a pod on its own connection, like kubectl; resolves to its output. */
export function exec({ access }: BenchApi, pod: string, command: readonly string[]): Promise<string> {
  const query = command.map((word) => `command=${encodeURIComponent(word)}`).join("&");
  const { ca, cert, key, token, insecure } = access;
  const socket = new WebSocket(
    `${access.url.replace(/^http/, "ws")}${pod}/exec?stdout=1&${query}`,
    "v5.channel.k8s.io",
    {
      ca,
      cert,
      key,
      rejectUnauthorized: !insecure,
      perMessageDeflate: false,
      headers: token ? { Authorization: `Bearer ${token}` } : {},
    },
  );
  return new Promise((resolve, reject) => {
    let output = "";
    // the first byte names the channel: 1 is standard output
    socket.on("message", (data: Buffer) => {
      if (data[0] === 1) output += data.toString("utf8", 1);
    });
    socket.on("error", reject);
    socket.on("close", () => resolve(output));
  });
}

/** How many commands can run in a pod in a second. */
export const execs: Measurement = {
  name: "exec",
  run: (bench) =>
    bench.withSubject((subject) =>
      inNamespace(subject.api, "exec", async (ns) => {
        const { api } = subject;
        const pods = `/api/v1/namespaces/${ns}/pods`;
        await start(api, pods, scriptPod("inside", "sleep 100000"));
        const count = scaled(2000, bench);
        const [{ rate, latency }, cpuMs] = await withCpu(subject, () =>
          load(bench.workers, count, async () => {
            const output = await exec(api, `${pods}/inside`, ["echo", "hello"]);
            if (output !== "hello\n") throw new Error(`echo said ${JSON.stringify(output)}`);
          }),
        );
        return [
          { name: "exec of echo in a pod", unit: "/s" as const, value: rate, latency, cpuMs: cpuMs && cpuMs / count },
        ];
      }),
    ),
};

const LINE = "x".repeat(99);
/** The time in seconds in which the client starts to follow the log. */
const HEAD_START = 3;
const POLL_INTERVAL_MS = 50;
const TIMEOUT_MS = 120_000;

/** The cost of following a long log. */
export const logs: Measurement = {
  name: "logs",
  run: (bench) =>
    bench.withSubject((subject) =>
      inNamespace(subject.api, "logs", async (ns) => {
        const { api, rss } = subject;
        const pods = `/api/v1/namespaces/${ns}/pods`;
        const bytes = scaled(100_000_000, bench);
        const script = `sleep ${HEAD_START}; yes ${LINE} | head -c ${bytes}; echo done`;
        /** The highest memory use until `isDone`. */
        const peakMemory = async (isDone: () => boolean): Promise<number> => {
          const deadline = performance.now() + TIMEOUT_MS;
          for (let peak = 0; ; await pause(POLL_INTERVAL_MS)) {
            peak = Math.max(peak, (await rss()) ?? 0);
            if (isDone()) return peak;
            if (performance.now() > deadline) throw new Error(`this takes longer than ${TIMEOUT_MS / 1000} s`);
          }
        };
        // first without a client that follows the log, to measure the difference
        await start(api, pods, scriptPod("unheard", script));
        let isWritten = false;
        const written = api
          .until(pods, "unheard", "0", ({ status }) => status?.phase === "Succeeded")
          .then(() => {
            isWritten = true;
          });
        const before = await peakMemory(() => isWritten);
        await written;
        await start(api, pods, scriptPod("heard", script));
        let read = 0;
        let from = performance.now();
        const stop = await api.stream(`${pods}/heard/log?follow=true`, (chunk) => {
          if (read === 0) from = performance.now();
          read += chunk.length;
        });
        const during = await peakMemory(() => read >= bytes);
        const ms = performance.now() - from;
        stop();
        const megabytes = Math.round(bytes / 1e6);
        return [
          { name: `${megabytes} MB of log, written and followed`, unit: "ms" as const, value: ms },
          { name: "memory while it is written", unit: "MB" as const, value: before / 1e6 },
          { name: "memory while it is followed, too", unit: "MB" as const, value: during / 1e6 },
        ];
      }),
    ),
};
