import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { freePort, terminate } from "./server.js";

const CLI = fileURLToPath(new URL("../cli/main.js", import.meta.url));

interface StartedClass {
  readonly pid: number;
  readonly startMs: number;
  /** The folder of the class. */
  readonly folder: string;
}

/** Runs `mockube class` during `work`. */
export async function withClass<T>(learners: number, work: (started: StartedClass) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(path.join(os.tmpdir(), "mockube-bench-"));
  const started = performance.now();
  const flags = [
    "--learners",
    String(learners),
    "--state",
    folder,
    "--port",
    String(await freePort()),
    "--pace",
    "instant",
  ];
  const child = spawn(process.execPath, [CLI, "class", ...flags], { stdio: ["ignore", "pipe", "ignore"] });
  try {
    await new Promise<void>((resolve, reject) => {
      child.stdout.setEncoding("utf8").on("data", (text: string) => text.includes("is ready") && resolve());
      child.on("exit", () => reject(new Error("the class ended before it was ready")));
    });
    return await work({ pid: child.pid as number, startMs: performance.now() - started, folder });
  } finally {
    await terminate(child);
    await rm(folder, { recursive: true, force: true });
  }
}
