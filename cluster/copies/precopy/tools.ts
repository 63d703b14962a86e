/** Runs GNU's `find` and `cp`, which take a fraction of Node's CPU time for each file. */
import { execFile, spawnSync } from "node:child_process";
import type { Logger } from "../../../client/component/types.js";
import type { TreeChanges } from "./reuse.js";

/** File names are bytes, and latin1 keeps each of them. */
const spawnOptions = () =>
  ({ encoding: "latin1", maxBuffer: 64 * 1024 * 1024, env: { ...process.env, LC_ALL: "C" } }) as const;
const BLOCK_BYTES = 512;
const MAX_ERROR_LENGTH = 1000;

/** Files may disappear meanwhile, as those of a deleted pod do. */
function assertSuccess(argv: readonly string[], status: unknown, stderr: string, log: Logger): void {
  const output = stderr.slice(0, MAX_ERROR_LENGTH);
  log.debug({ argv, status, stderr: output }, "ran a command to copy volumes");
  const lines = stderr.trimEnd().split("\n");
  if (status === 0 || (status === 1 && lines.every((line) => line.endsWith(": No such file or directory")))) return;
  throw new Error(`${argv[0]} failed (${status}): ${output}`);
}

/** Settles only once the command has ended, so that nothing writes to a folder that is being removed. */
async function run(argv: readonly string[], log: Logger, signal?: AbortSignal): Promise<string> {
  signal?.throwIfAborted();
  const [status, stdout, stderr] = await new Promise<[unknown, string, string]>((resolve) => {
    const kill = (): void => void child.kill("SIGKILL");
    const child = execFile("setpriv", ["--pdeathsig=KILL", ...argv], spawnOptions(), (error, ...output) => {
      signal?.removeEventListener("abort", kill);
      resolve([error ? (error.code ?? error.signal) : 0, ...output]);
    });
    signal?.addEventListener("abort", kill);
  });
  signal?.throwIfAborted();
  assertSuccess(argv, status, stderr, log);
  return stdout;
}

export interface TreeSize {
  readonly entries: number;
  /** The space on the disk. */
  readonly bytes: number;
}

export async function measureTree(folder: string, log: Logger): Promise<TreeSize> {
  const blocks = (await run(["find", folder, "-printf", "%b "], log)).trimEnd().split(" ");
  return { entries: blocks.length, bytes: blocks.reduce((sum, count) => sum + Number(count), 0) * BLOCK_BYTES };
}

/** Creates `target` with what `copyTree` preserves. */
export async function copyInBackground(
  source: string,
  target: string,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  await run(
    ["cp", "-RPT", "--preserve=mode,ownership,timestamps,links", "--reflink=auto", source, target],
    log,
    signal,
  );
}

/** It is synchronous, so that the result still holds when the caller uses it. */
export function findChanges(folder: string, sinceNs: bigint, log: Logger): TreeChanges {
  const seconds = String(sinceNs).replace(/\d{9}$/, ".$&");
  const tests: Record<keyof TreeChanges, string> = {
    changedFolders: `-type d -newerct @${seconds}`,
    changedFiles: `-newerct @${seconds}`,
    unusual: "( -type d ! -perm -700 -o ! -type d,f,l )",
    hardLinked: "-type f -links +1",
  };
  const expression = Object.entries(tests).map(([kind, test]) => `${test} -printf ${kind}/%P\\0`);
  const args = [folder, ...expression.join(" -o ").split(" ")];
  const { status, error, stdout, stderr } = spawnSync("find", args, spawnOptions());
  if (error) throw error;
  assertSuccess(["find", ...args], status, stderr, log);

  const lines = stdout.split("\0");
  const list = (kind: keyof TreeChanges): string[] =>
    lines.filter((line) => line.startsWith(`${kind}/`)).map((line) => line.slice(kind.length).replace(/\/$/, ""));
  return {
    changedFolders: list("changedFolders"),
    changedFiles: list("changedFiles"),
    unusual: list("unusual"),
    hardLinked: list("hardLinked"),
  };
}
