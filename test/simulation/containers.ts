/** A container runtime for tests, with a manual clock. */

import { request } from "node:http";
import { PassThrough } from "node:stream";
import { onTestFinished } from "vitest";
import { toReference } from "../../api/machinery/image-reference.js";
import { manualClock } from "../../client/clock/clock.js";
import type { ContainerConfig, RunningContainer } from "../../containers/contract/index.js";
import { createContainers } from "../../simulation/runtime/index.js";
import { readBuffered } from "../support/streams.js";
import { collector } from "./boot.js";

export const START = Date.parse("2026-01-02T03:04:05Z");

export interface Started {
  readonly container: RunningContainer;
  readonly out: { readonly text: string };
  readonly error: { readonly text: string };
}

export type ContainerSettings = Omit<Partial<ContainerConfig>, "env" | "image"> & { readonly image?: string };

export interface Page {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: string;
}

/** `stateFolder`: a folder of the machine, for tests that mount folders. */
export function cluster(state = "/nowhere", options = {}) {
  const clock = manualClock(START);
  const containers = createContainers({ clock, stateFolder: state, ask: async () => new Uint8Array(), ...options });
  return {
    clock,
    containers,
    start(config: ContainerSettings & { readonly env?: Readonly<Record<string, string>> }): Started {
      const [out, error] = [collector(), collector()];
      const { env = {}, image = "busybox:1.36", ...rest } = config;
      const container = containers.start({
        image: toReference(image),
        env: new Map(Object.entries(env)),
        hostname: "web-0",
        address: "10.244.1.2",
        mounts: [],
        startedAt: clock.now(),
        stdout: out.sink!,
        stderr: error.sink!,
        ...rest,
      });
      return { container, out, error };
    },
    /** Sends an HTTP request to a server in a container. */
    async get(
      path: string,
      port = 80,
      options: { readonly method?: string; readonly headers?: Record<string, string>; readonly body?: string } = {},
    ): Promise<Page> {
      const connection = await containers.connect("10.244.1.2", port);
      const { method = "GET", headers = {}, body } = options;
      return new Promise((resolve, reject) => {
        const asked = request(
          { createConnection: () => connection as never, host: "10.244.1.2", port, path, method, headers },
          async (response) => {
            const chunks: Buffer[] = await response.toArray();
            connection.destroy();
            resolve({
              status: response.statusCode ?? 0,
              headers: response.headers,
              body: Buffer.concat(chunks).toString(),
            });
          },
        );
        asked.on("error", reject);
        asked.end(body);
      });
    },
  };
}

/** Runs a command in a container to its end. */
export async function execute(
  container: RunningContainer,
  command: readonly string[],
): Promise<{ code: number; out: string; error: string }> {
  const [stdout, stderr] = [new PassThrough({ highWaterMark: 1e8 }), new PassThrough({ highWaterMark: 1e8 })];
  const code = await container.exec(command, { stdout, stderr }).exited;
  return { code, out: String(readBuffered(stdout)), error: String(readBuffered(stderr)) };
}

/** Runs a script in a new container of an official image, as `kubectl exec` does. */
export async function runScript(image: string, script: string): ReturnType<typeof execute> {
  const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
  onTestFinished(() => container.kill());
  return execute(container, ["sh", "-c", script]);
}

/** What a user sees who types these lines. */
export async function typed(
  container: RunningContainer,
  command: readonly string[],
  lines: readonly string[],
): Promise<string> {
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  const running = container.exec(command, { stdin, stdout }, { columns: 120, rows: 40 });
  for (const line of lines) {
    await container.whenIdle();
    stdin.write(`${line}\r`);
  }
  await running.exited;
  return String(readBuffered(stdout)).replaceAll("\r\n", "\n");
}
