/** What the image's entry point does with a new data directory. Source: github.com/docker-library/mongo. */

import { SystemError, tryCall } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { CommandError } from "../../lib/command-line/options.js";
import { listenWhile } from "../../lib/net/listener.js";
import { listInitScripts, readEnvSetting, runFirstStart, runInShell } from "../sql/entrypoint.js";
import { InitShell } from "../sql/init-shell.js";
import { SqlInitialization } from "../sql/initialization.js";
import { isAtLeast } from "../versions.js";
import { dataRecordChange, readDataRecord, seriesOf } from "./compatibility.js";
import { DEFAULT_PORT } from "./config.js";
import { MongoCommandServer } from "./dispatch.js";
import type { MongoSettings } from "./server.js";
import type { MongoChange, MongoStore } from "./store.js";
import { rootUserChange } from "./users.js";
import { digestOf } from "./values.js";

const INIT_SCRIPTS = "/docker-entrypoint-initdb.d";

/** Returns the root user's name and password, if both are set. Throws CommandError. */
export function readRootUser(process: Process): [name: string, password: string] | undefined {
  const name = readEnvSetting(process, "MONGO_INITDB_ROOT_USERNAME");
  const password = readEnvSetting(process, "MONGO_INITDB_ROOT_PASSWORD");
  if (name && password) return [name, password];
  if (!name && !password) return undefined;
  throw new CommandError(
    "missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD'\n       both must be specified for a user to be created",
  );
}

/**
 * Stores changes, or keeps them in memory if the directory is not writable. Members with the same data give them the
 * same IDs, so that their logs still agree.
 */
function record(store: MongoStore, changes: readonly Omit<MongoChange, "id">[]): void {
  const entries = changes.map((change) => ({
    id: digestOf(JSON.stringify([store.lastId, changes, change])).slice(0, 12),
    ...change,
  }));
  const append = () => store.appendToOplog(entries, { isLimited: false });
  tryCall(append, () => {
    for (const entry of entries) store.apply(entry, 0);
  });
}

/** The entry point sources every shell script, which can therefore use its variables and functions. */
const defineForScripts = (client: string): string => `set -euo pipefail
mongo=(${client} --host 127.0.0.1 --port ${DEFAULT_PORT} --quiet)
mongoShell=${client}
originalArgOne=mongod
TMPDIR=\${TMPDIR:-/tmp}
[ -z "$MONGO_INITDB_ROOT_USERNAME" ] || rootAuthDatabase=admin
_js_escape() { jq -n --arg text "$1" '$text'; }`;

/** Runs the scripts against a server without access control, and returns an exit code. */
async function runInitScripts(
  process: Process,
  store: MongoStore,
  settings: MongoSettings,
  paths: readonly string[],
): Promise<number> {
  const [port, hosts] = [DEFAULT_PORT, ["127.0.0.1"]];
  // Without a root user, the entry point keeps the flag --replSet. It always removes that setting from a file.
  const keepsSet = !readRootUser(process) && process.args.some((arg) => /^--replSet(?:=|$)/.test(arg));
  const set = keepsSet ? settings.set : undefined;
  const temporary = { ...settings, port, hosts, set, requiresAuthentication: false, unsimulated: undefined };
  const server = new MongoCommandServer(process, store, temporary);
  const client = isAtLeast(settings.version, "6.0") ? "mongosh" : "mongo";
  const database = process.env.get("MONGO_INITDB_DATABASE") || "test";
  const [name = "", password = ""] = readRootUser(process) ?? [];
  const env = new Map(process.env).set("MONGO_INITDB_DATABASE", database);
  env.set("MONGO_INITDB_ROOT_USERNAME", name).set("MONGO_INITDB_ROOT_PASSWORD", password);
  env.delete("MONGO_INITDB_ROOT_USERNAME_FILE");
  env.delete("MONGO_INITDB_ROOT_PASSWORD_FILE");
  const shell = new InitShell(process, env, defineForScripts(client), { dbPath: settings.folder });
  const state = new SqlInitialization();
  for (const path of readDataRecord(store)?.skippedScripts ?? []) state.skippedScripts.add(path);
  const runAll = async (): Promise<number> => {
    for (const path of paths) {
      await process.stdout.write(`/usr/local/bin/docker-entrypoint.sh: running ${path}\n`);
      const command = path.endsWith(".js") ? '"${mongo[@]}" "$MONGO_INITDB_DATABASE" "$f"' : '. "$f"';
      const code = await runInShell(process, state, shell, path, command);
      if (code !== 0) return code;
    }
    const gaps = { skippedScripts: [...state.skippedScripts], incompleteData: [...state.incompleteData] };
    record(store, [dataRecordChange({ ...readDataRecord(store), ...gaps, hasPendingScripts: undefined })]);
    return 0;
  };
  try {
    return await listenWhile(process, port, (connection) => server.links.accept(connection), runAll, hosts);
  } finally {
    server.close();
  }
}

/**
 * Records the version of new data, creates the root user and runs the init scripts. Returns an exit code. The data of
 * mockube 1.x gets the version and the user too, because those releases stored neither.
 */
export async function initializeData(
  process: Process,
  store: MongoStore,
  settings: MongoSettings,
  isFromEntrypoint: boolean,
): Promise<number> {
  if (readDataRecord(store)) return 0;
  const { knownVersion, folder } = settings;
  // The entry point takes this folder for a sign of data, even if it is only an empty volume.
  const hasEntrypoint = isFromEntrypoint && !process.files.kind(`${folder}/journal`);
  const isOld = store.oplogLength > 0 || process.files.kind(`${folder}/replset.json`) !== undefined;
  const scripts = hasEntrypoint ? listInitScripts(process).filter((path) => /\.(?:sh|js)$/.test(path)) : [];
  const runsScripts = scripts.length > 0 && !isOld && process.files.may(folder, "write");
  const rootUser = hasEntrypoint || isOld ? tryReadRootUser(process) : undefined;
  // A skipped step might have added scripts.
  const isIncomplete = hasEntrypoint && process.trace?.supervisor.options.knowledge.isInForeignVolume(INIT_SCRIPTS);
  const skippedScripts = [...(runsScripts ? [] : scripts), ...(isIncomplete ? [INIT_SCRIPTS] : [])];
  const scriptState = { skippedScripts, hasPendingScripts: runsScripts || undefined, comparesDigests: true } as const;
  const version = knownVersion && seriesOf(knownVersion);
  // The record is last, so that the next start repeats all of this after a crash.
  record(store, [...(rootUser ? [rootUserChange(...rootUser)] : []), dataRecordChange({ version, ...scriptState })]);
  return runsScripts ? runFirstStart(process, () => runInitScripts(process, store, settings, scripts)) : 0;
}

/** Only the entry point fails on variables that are incomplete. */
function tryReadRootUser(process: Process): ReturnType<typeof readRootUser> {
  try {
    return readRootUser(process);
  } catch (error) {
    if (error instanceof CommandError || error instanceof SystemError) return undefined;
    throw error;
  }
}
