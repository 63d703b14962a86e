/**
 * `mockube up --detach` runs the same command line again in a process of its own, whose output goes to a log file. That
 * process reports over Node's IPC channel when the cluster is ready.
 */

import { type SpawnOptions, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { closeSync, existsSync, openSync, readFileSync, renameSync, writeSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { FlagValues } from "../../cluster/options/flags/types.js";
import { LOG_FILE } from "../../cluster/state/cleanup.js";
import { makeFolder, removeEmptyFolders } from "../../cluster/state/make-folder.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { UserError } from "../../host/user-error.js";
import { linesOf, printStderr, sanitizeLine, warn } from "../output/print.js";
import { errorLines } from "../output/print-error.js";
import { needsUserNamespace } from "../process/real-images.js";
import { untilSignal } from "../process/signals.js";
import type { StartReport } from "../selection/status.js";

/** The environment variable that passes the log path to the background process. */
const LOG_VARIABLE = "MOCKUBE_DETACHED_LOG";
const INTERRUPTED_EXIT_CODE = 130;

/** The background process's link to the command that started it. */
export interface Launcher {
  /** The path of the log file. */
  readonly logPath: string;
  /** The settings of the config file, which this process cannot reread, because it may have been a pipe. */
  readonly config: Promise<FlagValues | undefined>;
  /** Resolves if the command is interrupted or killed before the cluster is ready. */
  readonly whenAbandoned: Promise<void>;
  isAbandoned(): boolean;
  /** Has the command print a notice at once. It prints the log only after the start. */
  announce(notice: string): void;
  /** Tells the command that the cluster is ready. */
  reportReady(report: StartReport): void;
  /** Sends a fatal error to the launcher and rethrows it. The log alone is not enough, because the disk may be full. */
  fail(error: unknown): Promise<never>;
}

/** What the command sends to the background process. A config can be too large for an environment variable. */
type LauncherMessage = { readonly config?: FlagValues } | "cancel";

interface StartNotice {
  readonly notice: string;
}

interface StartFailure {
  readonly errorLines: readonly string[];
}

/** Returns the link to the launching command, or undefined if this is not a background process. */
export function findLauncher(): Launcher | undefined {
  const logPath = process.env[LOG_VARIABLE];
  if (logPath === undefined || !process.send) return undefined;
  delete process.env[LOG_VARIABLE];

  let isReported = false;
  let isAbandoned = false;
  const abandoned = Promise.withResolvers<void>();
  const config = new Promise<FlagValues | undefined>((resolve, reject) => {
    const abandon = (): void => {
      isAbandoned = true;
      abandoned.resolve();
      reject(new UserError("the start was interrupted"));
    };
    if (!process.connected) abandon();
    process.once("disconnect", () => {
      if (!isReported) abandon();
    });
    process.on("message", (message: LauncherMessage) => {
      if (message !== "cancel") return resolve(message.config);
      abandon();
      process.disconnect?.();
    });
  });
  return {
    logPath,
    config,
    whenAbandoned: abandoned.promise,
    isAbandoned: () => isAbandoned,
    announce: (notice) => void process.send?.({ notice } satisfies StartNotice, () => {}),
    reportReady(report) {
      isReported = true;
      // The empty callback ignores a failed send. Without it, sending on a closed channel would crash the process.
      process.send?.(report, () => {});
    },
    async fail(error) {
      await new Promise((resolve) => process.send?.({ errorLines: errorLines(error) } satisfies StartFailure, resolve));
      throw error;
    },
  };
}

/**
 * Starts the cluster in a background process, and prints that process's warnings and errors. Resolves to the start
 * report, or to the exit code if the start failed. `state` is undefined for an in-memory cluster. `beforePrinting` is
 * called once the start has succeeded or failed. `args` is the command line of the background process, and
 * `flags` are its effective options.
 */
export async function startDetached(
  state: string | undefined,
  config: FlagValues | undefined,
  beforePrinting: () => void,
  args: readonly string[] = process.argv.slice(2),
  flags = config,
): Promise<StartReport | number> {
  const createdFolders = state === undefined ? [] : await makeFolder(state);
  // Log to a temporary file until the cluster is ready. Another cluster may be running in the state folder, and its log
  // must not be overwritten.
  const startLog = path.join(state ?? os.tmpdir(), `${LOG_FILE}.${randomBytes(6).toString("hex")}`);
  const log = state === undefined ? startLog : path.join(state, LOG_FILE);
  const logFd = openSync(startLog, "ax", 0o600);

  const errors: string[] = [];
  const result = await runUntilReady({ args, flags }, logFd, log, config, errors).catch((error: Error) => {
    errors.push(`mockube: the background process failed: ${error.message}`);
    return 1;
  });

  beforePrinting();
  const logText = existsSync(startLog) ? readFileSync(startLog, "utf8").trim() : "";
  if (logText) printStderr(...linesOf(logText));

  // The start failed, or the cluster was already running. Print any errors that were not in the log, and remove the
  // temporary log.
  if (typeof result === "number" || result.wasRunning) {
    printStderr(...errors.filter((line) => !logText.includes(sanitizeLine(line).trim())));
    closeSync(logFd);
    removeFileSync(startLog);
    await removeEmptyFolders(createdFolders);
    return result;
  }

  try {
    writeSync(logFd, `mockube is ready (${new Date().toISOString()}, process ${result.status.pid})\n`);
    renameSync(startLog, log);
  } catch (error) {
    warn(`the log is in ${startLog}: ${(error as Error).message}`);
  }
  closeSync(logFd);
  return result;
}

/**
 * Spawns the background process, and resolves to its start report or exit code. Appends its error messages to `errors`.
 */
async function runUntilReady(
  { args, flags }: { readonly args: readonly string[]; readonly flags: FlagValues | undefined },
  logFd: number,
  logPath: string,
  config: FlagValues | undefined,
  errors: string[],
): Promise<StartReport | number> {
  const nodeArgs = [...process.execArgv, process.argv[1], ...args];
  const options: SpawnOptions = {
    detached: true,
    windowsHide: true,
    stdio: ["ignore", logFd, logFd, "ipc"],
    env: { ...process.env, [LOG_VARIABLE]: logPath, NO_COLOR: "1", FORCE_COLOR: undefined },
  };
  const namespace = needsUserNamespace(flags) ? await import("../../runtimes/oci/user-namespace.js") : undefined;
  const child = namespace
    ? await namespace.spawnInUserNamespace([process.execPath, ...nodeArgs], options, warn)
    : spawn(process.execPath, nodeArgs, options);
  if (child.pid !== undefined) child.send({ config } satisfies LauncherMessage, () => {});
  let isInterrupted = false;
  void untilSignal().then(() => {
    isInterrupted = true;
    // Cancel with a message, because Windows processes cannot handle signals.
    child.send("cancel", () => {});
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.on("message", (report: StartReport | StartNotice | StartFailure) => {
      if ("notice" in report) return warn(report.notice);
      if ("errorLines" in report) {
        errors.push(...report.errorLines);
        return;
      }
      if (isInterrupted) return;
      child.disconnect();
      child.unref();
      resolve(report);
    });
    // Unlike "exit", "close" is emitted after the last message.
    child.once("close", (code, signal) => {
      if (signal) reject(new Error(`it was killed by ${signal}`));
      else resolve(isInterrupted ? INTERRUPTED_EXIT_CODE : code || 1);
    });
  });
}
