import { readFile } from "node:fs/promises";
import path from "node:path";
import { WebSocket } from "ws";
import { SOCKET_PROTOCOL, type TerminalMessage } from "../../../ui/protocol/terminal.js";
import { withClass } from "../classes.js";
import { latencyOf, withCpu } from "../load.js";
import { cpuOf, pause, rssOf } from "../server.js";
import { type Measurement, scaled } from "../types.js";

const SECONDS = 60;
const LINE = "kubectl get pods -A";
/** A fast typist. */
const KEY_MS = 150;
/** How long a learner reads what a command has printed. */
const READ_MS = 5000;

interface TypedTimes {
  /** From a key to its echo, in milliseconds. */
  readonly keys: number[];
  /** From Enter to the next prompt. */
  readonly commands: number[];
}

/** Opens a learner's terminal as the web UI does, and waits for the prompt. Rejects if the class has no terminals. */
async function openTerminal(link: string) {
  const { origin, hash } = new URL(link);
  const socket = new WebSocket(`${origin.replace("http", "ws")}/terminal`, [SOCKET_PROTOCOL, hash.slice(1)], {
    origin,
  });
  const send = (message: TerminalMessage): void => socket.send(JSON.stringify(message));
  let onOutput = (_: string): void => {};
  socket.on("message", (data) => {
    const text = String(data);
    send({ read: text.length });
    onOutput(text);
  });
  /** Resolves when the text from now on ends with this. */
  const waitForOutput = (end: string): Promise<void> =>
    new Promise((resolve) => {
      let output = "";
      onOutput = (text) => {
        output += text;
        if (output.endsWith(end)) resolve();
      };
    });
  const prompt = waitForOutput("$ ");
  await new Promise((resolve, reject) => socket.on("open", resolve).on("error", reject));
  send({ columns: 120, rows: 30 });
  await prompt;
  return {
    /** Types keys, and returns how long it takes until the output ends with `end`. */
    async type(keys: string, end: string): Promise<number> {
      const from = performance.now();
      const echoed = waitForOutput(end);
      send({ keys });
      await echoed;
      return performance.now() - from;
    },
    close: () => socket.close(),
  };
}

/** One learner, who types a command, reads what it prints, and types it again. */
async function work(link: string, offsetMs: number, durationMs: number, times: TypedTimes): Promise<void> {
  const terminal = await openTerminal(link);
  await pause(offsetMs);
  const until = performance.now() + durationMs;
  while (performance.now() < until) {
    for (const key of LINE) {
      const ms = await terminal.type(key, key);
      times.keys.push(ms);
      await pause(KEY_MS - ms);
    }
    times.commands.push(await terminal.type("\r", "$ "));
    await pause(Math.min(READ_MS, until - performance.now()));
  }
  terminal.close();
}

/** A class in which all learners type into the terminals of their pages, and run kubectl there. */
export const terminals: Measurement = {
  name: "terminals",
  async run(bench) {
    if (!bench.coldStart) return [];
    const learners = scaled(30, bench);
    return withClass(learners, async ({ pid, folder }) => {
      const links = (await readFile(path.join(folder, "links.txt"), "utf8")).match(/http\S+/g) ?? [];
      const times: TypedTimes = { keys: [], commands: [] };
      const cycle = LINE.length * KEY_MS + READ_MS;
      const all = () =>
        Promise.all(links.map((link, i) => work(link, (i * cycle) / learners, scaled(SECONDS * 1000, bench), times)));
      const [, cpu] = await withCpu({ cpu: () => cpuOf(pid) }, all);
      const rss = await rssOf(pid);
      const [keys, commands] = [latencyOf(times.keys), latencyOf(times.commands)];
      const note = `each types \`${LINE}\`, and reads for ${READ_MS / 1000} seconds`;
      return [
        {
          name: `${learners} terminals: the slowest echo of 100 keys`,
          unit: "ms",
          value: keys.p99,
          latency: keys,
          cpuMs: cpu && cpu / times.keys.length,
          note,
        },
        { name: `${learners} terminals: a kubectl command`, unit: "ms", value: commands.p50, latency: commands },
        { name: `${learners} terminals: memory`, unit: "MB", value: rss === undefined ? null : rss / 1e6 },
      ];
    });
  },
};
