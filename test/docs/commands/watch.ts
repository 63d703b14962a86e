import { spawn } from "node:child_process";
import { expect } from "vitest";
import { normal } from "./markdown.js";

/** A running `kubectl get --watch`. */
export interface RunningWatch {
  /** Resolves when the server has accepted the watch. */
  established(): Promise<void>;
  /** The normalized output so far. */
  lines(): string[];
  stop(): void;
}

/** Starts a document's watch without its time limit, which a busy machine could exceed. */
export function startWatch(command: string, env: NodeJS.ProcessEnv): RunningWatch {
  const [program, ...args] = command.split(" ").filter((arg) => !arg.startsWith("--request-timeout="));
  // at this verbosity, kubectl logs each response
  const child = spawn(program, [...args, "-v=6"], { env });
  let [stdout, stderr] = ["", ""];
  child.stdout.on("data", (data) => {
    stdout += data;
  });
  child.stderr.on("data", (data) => {
    stderr += data;
  });
  return {
    established: async () => await expect.poll(() => stderr).toMatch(/watch=true.*200 OK/),
    lines: () => stdout.split("\n").map(normal),
    stop: () => void child.kill(),
  };
}
