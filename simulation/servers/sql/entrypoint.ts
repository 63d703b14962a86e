/** Code shared by the entry points of the database images. Sources: github.com/docker-library/mysql, /postgres. */

import { INCOMPLETE_DATA_PREFIX } from "../../../containers/contract/index.js";
import { waitForChild } from "../../kernel/child.js";
import type { Process, ProcessStart } from "../../kernel/program.js";
import { UNSIMULATED_CODE } from "../../kernel/stubs.js";
import { type Gap, Supervisor } from "../../kernel/supervision/supervisor.js";
import { CommandError } from "../../lib/command-line/options.js";
import { readText } from "../../lib/io/streams.js";
import { listFiles } from "../../lib/io/write.js";
import { descriptorsWithoutLock } from "../database/lock.js";
import { EXITED_EARLY, type InitShell } from "./init-shell.js";
import { SqlInitialization } from "./initialization.js";
import { readSeed, type SqlSeed, writeSeed } from "./store.js";

/**
 * Returns the value of the first of these environment variables that is set. For each `NAME`, the value may instead
 * come from the file that `NAME_FILE` points to.
 */
export function readEnvSetting(process: Process, ...names: readonly string[]): string | undefined {
  for (const name of names) {
    const value = process.env.get(name);
    const path = process.env.get(`${name}_FILE`);
    if (value && path) throw new CommandError(`both ${name} and ${name}_FILE are set (but are exclusive)`);
    if (path && process.files.kind(path) !== "file") throw new CommandError(`${path}: No such file or directory`);
    if (value) return value;
    if (path) return readText(process, path).replace(/\n+$/, "");
  }
  return undefined;
}

/**
 * Lists the environment variables whose effect is not simulated: non-empty ones that match `pattern`, and TZ unless it
 * is UTC.
 */
export function listIgnoredVariables({ env }: Process, pattern: RegExp): string[] {
  const names = [...env.keys()].filter((name) => env.get(name) && pattern.test(name));
  return /^(?:Etc\/)?UTC$/.test(env.get("TZ") || "UTC") ? names : [...names, "TZ"];
}

const MAX_REPORTED_TABLES = 5;

/**
 * Reports, in the log and to `mockube check`, the init scripts that were not run completely, and the data that is
 * missing as a result. Call it at every start of the server, because the volume outlives the pod that ran them.
 */
export async function reportInitScripts(
  process: Process,
  folder: string,
  {
    skippedScripts = [],
    incompleteData = [],
    hasPendingScripts,
  }: Pick<SqlSeed, "skippedScripts" | "incompleteData" | "hasPendingScripts">,
): Promise<void> {
  const reports = process.trace?.supervisor.options.knowledge.servers;
  if (reports) reports.unfinishedFolder = hasPendingScripts && folder;
  for (const path of skippedScripts) process.skip(path);
  if (incompleteData.length === 0) return;
  await process.stderr.write(`mockube skipped ${INCOMPLETE_DATA_PREFIX}${incompleteData.join(", ")}\n`);
  const ellipsis = incompleteData.length > MAX_REPORTED_TABLES ? ", …" : "";
  process.skip(INCOMPLETE_DATA_PREFIX + incompleteData.slice(0, MAX_REPORTED_TABLES).join(", ") + ellipsis);
}

export const INIT_SCRIPT = /\.(sh|sql|sql\.gz|sql\.(?:bz2|xz|zst))$/;

export const listInitScripts = ({ files }: Process): string[] => listFiles(files, "/docker-entrypoint-initdb.d");

/** What an entry point adds to a new seed. Both are written at once, so that no crash can come between them. */
export const markPendingScripts = (process: Process): Pick<SqlSeed, "hasPendingScripts"> =>
  listInitScripts(process).some((path) => INIT_SCRIPT.test(path)) ? { hasPendingScripts: true } : {};

/** Runs the setup of a new data directory, for which copies and graceful stops of the cluster wait. */
export async function runFirstStart(process: Process, setUp: () => Promise<number>): Promise<number> {
  const reports = process.trace?.supervisor.options.knowledge.servers;
  if (!reports || listInitScripts(process).length === 0) return setUp();
  reports.isInFirstStart = true;
  try {
    return await setUp();
  } finally {
    reports.isInFirstStart = false;
  }
}

/**
 * Runs a script under its own supervisor (see kernel/supervision), so that an unsimulated command in it calls
 * `onGap` instead of ending the server. Returns nothing if the supervisor abandoned the script.
 */
async function runScript(process: Process, start: ProcessStart, onGap: (gap: Gap) => void) {
  const knowledge = process.trace?.supervisor.options.knowledge;
  let isAbandoned = false;
  const onAbandon = (): void => {
    isAbandoned = true;
    // A negative PID addresses the whole process group, which the script leads.
    process.machine.signal(-child.pid, "KILL");
  };
  const supervisor = knowledge && new Supervisor({ knowledge, streams: process.descriptors, onGap, onAbandon });
  const child = process.run({ descriptors: descriptorsWithoutLock(process), ...start, supervisor, leads: true });
  const code = await waitForChild(process, child);
  supervisor?.finish(code);
  return isAbandoned ? {} : { code, isCertain: supervisor?.hasCertainError ?? true };
}

/**
 * Runs one init script, and records in `state` what was skipped. Returns 0 if the initialization may continue, or else
 * the entry point's exit code. Without `start`, the whole script is skipped.
 */
async function runOrSkipScript(
  process: Process,
  state: SqlInitialization,
  path: string,
  start: ProcessStart | undefined,
): Promise<number> {
  const onGap = ({ kind }: Gap): void => {
    state.hasSkipped = true;
    if (kind === "program") state.skippedNames.add("*");
  };
  state.hasInvalidSql = false;
  const hadSkipped = state.hasSkipped;
  const { code, isCertain } = start ? await runScript(process, start, onGap) : {};
  if (state.hasSkipped && !hadSkipped) state.skippedScripts.add(path);
  // process.skip() records the skip, and returns false if skipping is not allowed.
  if (state.hasSkipped && !hadSkipped && !process.skip(path)) return UNSIMULATED_CODE;
  if (code === 0) return 0;
  // After a skip, only invalid SQL is fatal, because the skip may have caused any other failure.
  if (code !== undefined && (!state.hasSkipped || (state.hasInvalidSql && isCertain))) return code;

  if (!process.skip(path)) return UNSIMULATED_CODE;
  state.hasSkipped = true;
  state.skippedScripts.add(path);
  state.incompleteData.add(path);
  state.skippedNames.add("*");
  await process.stderr.write(
    `mockube skipped the rest of ${path}: it needs something that is not simulated by mockube\n`,
  );
  return 0;
}

/** Runs one init script as a command of the entry point's shell. Returns as `runOrSkipScript`, or EXITED_EARLY. */
export async function runInShell(
  process: Process,
  state: SqlInitialization,
  shell: InitShell,
  path: string,
  command: string | undefined,
): Promise<number> {
  const code = await runOrSkipScript(
    process,
    state,
    path,
    command === undefined ? undefined : shell.plan(command, path),
  );
  return code === 0 && shell.hasExited && !state.incompleteData.has(path) ? EXITED_EARLY : code;
}

interface InitializingServer {
  readonly process: Process;
  readonly folder: string;
  initialization: SqlInitialization | undefined;
}

/** Calls `run` for each file until it returns a code other than 0, and records what was skipped in the seed. */
export async function forEachInitScript(
  server: InitializingServer,
  paths: readonly string[],
  run: (state: SqlInitialization, path: string, extension: string | undefined) => Promise<number>,
): Promise<number> {
  const { process } = server;
  const state = new SqlInitialization();
  server.initialization = state;
  if (process.trace) process.trace.supervisor.options.knowledge.servers.hasRunInitScripts = true;

  for (const path of paths) {
    const [, extension] = INIT_SCRIPT.exec(path) ?? [];
    const code = await run(state, path, extension);
    if (code !== 0) return code;
  }

  const seed = readSeed(process, server.folder);
  const gaps = state.hasSkipped && {
    skippedScripts: [...state.skippedScripts],
    incompleteData: [...state.incompleteData],
    skippedNames: [...state.skippedNames],
  };
  if (seed) writeSeed(process, server.folder, { ...seed, ...gaps, hasPendingScripts: undefined });
  return 0;
}
