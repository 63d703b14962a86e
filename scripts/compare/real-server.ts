/** Starts a real server as a child process. */
import { type SpawnOptionsWithoutStdio, spawn } from "node:child_process";
import { once } from "node:events";

export interface RealServerProcess {
  readonly exited: Promise<unknown>;
  signal(name: "TERM" | "KILL"): void;
}

/** Resolves when the server's output matches `ready`. If the server exits first, the error contains its output. */
export async function startRealServer(
  [program, ...args]: readonly string[],
  ready: RegExp,
  options: SpawnOptionsWithoutStdio = {},
): Promise<RealServerProcess> {
  const child = spawn(program, args, options);
  const exited = once(child, "close");
  let log = "";
  let isReady = false;
  await new Promise<void>((resolve, reject) => {
    for (const output of [child.stdout, child.stderr])
      output.on("data", (bytes) => {
        if (isReady) return;
        log += bytes;
        isReady = ready.test(log);
        if (isReady) resolve();
      });
    exited.then(() => reject(new Error(`${program} did not start:\n${log}`)), reject);
  });
  return { exited, signal: (signal) => child.kill(`SIG${signal}`) };
}
