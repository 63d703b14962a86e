import { spawn } from "node:child_process";
import os from "node:os";
import path from "node:path";
import * as build from "../support/build.js";

/** The folder of a `mockube` executable built from the current sources. */
export const buildOnce = (): string => path.join(build.buildOnce(), "bin");

export interface Ended {
  /** Exit code, or the signal's name. */
  readonly code: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Started {
  readonly pid: number;
  readonly output: () => string;
  readonly ended: Promise<Ended>;
  kill(signal: NodeJS.Signals): void;
  /** Resolves when stdout has shown this; rejects when the process ends before. */
  shows(pattern: RegExp): Promise<RegExpExecArray>;
}

interface Surroundings {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string;
}

/** Starts `mockube ARGS` in a child process, isolated from the user's home folder. */
export function mockube(args: readonly string[], { cwd, env, input }: Surroundings = {}): Started {
  const child = spawn(path.join(buildOnce(), "mockube"), args, {
    cwd: cwd ?? os.tmpdir(),
    env: { ...process.env, NO_COLOR: "1", KUBECONFIG: undefined, ...env },
    stdio: [input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
  });
  let stdout = "";
  let stderr = "";
  const watchers = new Set<() => void>();
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
    for (const look of watchers) look();
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  child.stdin?.end(input);
  const ended = new Promise<Ended>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code, signal) => resolve({ code: code ?? signal, stdout, stderr }));
  });
  return {
    pid: child.pid ?? 0,
    output: () => stdout,
    ended,
    kill: (signal) => void child.kill(signal),
    shows: (pattern) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          const found = pattern.exec(stdout);
          if (!found) return;
          watchers.delete(look);
          resolve(found);
        };
        watchers.add(look);
        look();
        ended.then(
          (end) => reject(new Error(`ended with ${end.code} before ${pattern}: ${end.stdout}${end.stderr}`)),
          reject,
        );
      }),
  };
}

/** `mockube ARGS` from start to end. */
export const run = (args: readonly string[], surroundings?: Surroundings): Promise<Ended> =>
  mockube(args, surroundings).ended;
