import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";

const exec = promisify(execFile);

/** A figure of scripts/bench/go, whose run.go describes the fields. */
export interface GoFigure {
  readonly perSecond?: number;
  readonly ms?: number;
  readonly cpuMs?: number;
  readonly clientCpuMs?: number;
  readonly connections?: number;
}
export type GoFigures = Readonly<Record<string, GoFigure>>;

/** The built load generator of scripts/bench/go. */
export interface GoLoad {
  /** Runs it with these flags; rejects with its error message. */
  run(...flags: string[]): Promise<GoFigures>;
  remove(): Promise<void>;
}

/**
 * Builds scripts/bench/go from the sources in `folder`. Needs Go; the first build gets the modules from Go's module
 * proxy.
 */
export async function buildGoLoad(folder: string): Promise<GoLoad> {
  const home = await mkdtemp(path.join(os.tmpdir(), "mockube-bench-go-"));
  const file = path.join(home, "bench");
  await exec("go", ["build", "-o", file, "."], { cwd: folder });
  const run = async (...flags: string[]): Promise<GoFigures> =>
    JSON.parse((await exec(file, flags)).stdout) as GoFigures;
  return {
    run,
    remove: () => rm(home, { recursive: true, force: true }),
  };
}
