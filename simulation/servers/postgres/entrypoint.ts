/** The entry point of the postgres image, which initializes a new database, and the `postgres` command. */

import { NO_PASSWORD_ERROR, oldDataLayoutError, POSTGRES_HOME } from "../../../containers/databases/postgres.js";
import { tryCall } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { listFiles, makeFolders, writeAndReturn } from "../../lib/io/write.js";
import { assignDataOwner } from "../database/data-owner.js";
import { refusesRealData } from "../database/real-data.js";
import { describeNonEmptyFolder } from "../sql/attempts.js";
import {
  forEachInitScript,
  listInitScripts,
  markPendingScripts,
  readEnvSetting,
  runFirstStart,
  runInShell,
} from "../sql/entrypoint.js";
import { EXITED_EARLY, InitShell } from "../sql/init-shell.js";
import type { SqlInitialization } from "../sql/initialization.js";
import { passesStartupRules } from "../sql/startup-rules.js";
import { readSeed } from "../sql/store.js";
import { isAtLeast } from "../versions.js";
import {
  dataDirNotEmptyError,
  initdbOutput,
  type PostgresBuild,
  SKIPPING_INITIALIZATION,
  shutdownLog,
  startupLog,
  TRUST_WARNING,
} from "./messages.js";
import { migratePinnedData } from "./pinned-data.js";
import {
  dataFolderOf,
  describeAssumedVersion,
  dialectOf,
  initialize,
  POSTGRES_PORT,
  POSTGRES_SOCKET_DIR,
  restrictDataFolder,
  runServer,
  socketFoldersOf,
} from "./server.js";
import { readConfiguration } from "./settings.js";
import { findReplicaFile } from "./standby.js";
import { POSTGRES_STARTUP_RULES } from "./startup-rules.js";

/** The PID of the temporary server that the entry point starts to initialize the database. */
const TEMPORARY_SERVER_PID = 48;

/** The last releases whose images required no password, from November 2019. */
const LAST_PASSWORDLESS_RELEASES = ["12.1", "11.6", "10.11", "9.6.16", "9.5.20", "9.4.25"];

function allowsNoPassword(version: string): boolean {
  // Find the last passwordless release of this major version. If none is listed, the major version is either older than
  // all listed ones (no password needed) or newer (password required).
  const lastPasswordless = LAST_PASSWORDLESS_RELEASES.find((release) =>
    version.startsWith(release.replace(/\d+$/, "")),
  );
  return lastPasswordless === undefined ? !isAtLeast(version, "10") : isAtLeast(lastPasswordless, version);
}

/** Lists the default data directories of all versions that have a database. */
function findDefaultData({ files }: Process): string[] {
  const folders = [
    POSTGRES_HOME,
    `${POSTGRES_HOME}/data`,
    ...listFiles(files, POSTGRES_HOME).map((path) => `${path}/docker`),
  ];
  return folders.filter((candidate) => files.kind(`${candidate}/PG_VERSION`));
}

/**
 * Lists the folders with data of earlier versions. Since version 18, the image refuses to initialize its default data
 * directory if there are any.
 */
function findOldData(process: Process, { version }: PostgresBuild, dataDir: string): string[] {
  if (dataDir !== `${POSTGRES_HOME}/${Number.parseInt(version, 10)}/docker`) return [];
  const found = findDefaultData(process);
  const isMounted = process.files.mounts().some(({ path }) => path === `${POSTGRES_HOME}/data`);
  return found.length === 0 && isMounted ? [`${POSTGRES_HOME}/data (unused mount/volume)`] : found;
}

/** Returns the error message if the entry point or initdb would refuse to initialize `dataDir`. */
function findSetupError(process: Process, build: PostgresBuild, dataDir: string): string | undefined {
  const { files } = process;
  const oldData = findOldData(process, build, dataDir);
  if (oldData.length > 0) return oldDataLayoutError(oldData) + describeAssumedVersion(build);

  const lacksRequiredPassword =
    !allowsNoPassword(build.version) &&
    !readEnvSetting(process, "POSTGRES_PASSWORD") &&
    process.env.get("POSTGRES_HOST_AUTH_METHOD") !== "trust";
  if (lacksRequiredPassword) return NO_PASSWORD_ERROR;

  const existingFiles = files.may(dataDir, "read") ? files.names(dataDir) : [];
  if (existingFiles.length === 0) return undefined;
  process.reportAttempt(describeNonEmptyFolder(dataDir, existingFiles));
  return dataDirNotEmptyError(dataDir, existingFiles);
}

/** What the entry point defines for the scripts that it sources. pg_ctl is not simulated, and says so. */
const SCRIPT_DEFINITIONS = `set -eo pipefail
DATABASE_ALREADY_EXISTS=
docker_process_sql() { psql -v ON_ERROR_STOP=1 -h "$mockube_socket_folder" -U "$POSTGRES_USER" -d "$POSTGRES_DB" "$@"; }
docker_temp_server_start() { pg_ctl start; }
docker_temp_server_stop() { pg_ctl stop; }
psql=(docker_process_sql)`;

/** The shell commands for the kinds of file that are run. Those without one are not simulated. */
const SCRIPT_COMMANDS = new Map([
  ["sh", '"$f"'],
  ["sql", 'docker_process_sql -f "$f"'],
  ["sql.gz", 'gunzip -c "$f" | docker_process_sql'],
  ["sql.xz", undefined],
  ["sql.zst", undefined],
]);

function readScriptEnv(process: Process, user: string, database: string): Map<string, string> {
  // The real entry point runs as the account postgres, which is then psql's default user. This one stays root.
  const env = new Map([["PGUSER", "postgres"], ...process.env, ["POSTGRES_USER", user], ["POSTGRES_DB", database]]);
  for (const name of ["POSTGRES_PASSWORD", "POSTGRES_INITDB_ARGS"]) env.set(name, readEnvSetting(process, name) ?? "");
  for (const name of ["USER", "DB", "PASSWORD", "INITDB_ARGS"]) env.delete(`POSTGRES_${name}_FILE`);
  if (!env.get("PGPASSWORD")) env.set("PGPASSWORD", env.get("POSTGRES_PASSWORD")?.split(/\r?\n/)[0] ?? "");
  return env;
}

/** The Debian image has the locale en_US.utf8, in which `init_a.sql` comes before `init.sql`, and `a` before `B`. */
function orderInitScripts(process: Process, { isAlpine }: PostgresBuild): string[] {
  const { env } = process;
  const paths = listInitScripts(process);
  const locale = env.get("LC_ALL") || env.get("LC_COLLATE") || (env.get("LANG") ?? "en_US.utf8");
  if (isAlpine || !/^en_US\.utf-?8$/i.test(locale)) return paths;
  return paths.toSorted(new Intl.Collator("en-US", { ignorePunctuation: true }).compare);
}

/** Starts a temporary server with `command`, and runs the init scripts against it. Returns the exit code. */
function runInitScripts(
  process: Process,
  build: PostgresBuild,
  command: readonly string[],
  env: ReadonlyMap<string, string>,
): Promise<number> {
  const { settings } = readConfiguration(process, command, dataFolderOf(process, command));
  const [socketFolder = POSTGRES_SOCKET_DIR] = socketFoldersOf(settings);
  const shell = new InitShell(process, env, SCRIPT_DEFINITIONS, { mockube_socket_folder: socketFolder });
  const announce = (text: string) => process.stdout.write(`/usr/local/bin/docker-entrypoint.sh: ${text}\n`);
  const runFile = async (state: SqlInitialization, path: string, extension = ""): Promise<number> => {
    if (!SCRIPT_COMMANDS.has(extension)) {
      await announce(`ignoring ${path}`);
      return 0;
    }
    const isSourced = extension === "sh" && !process.files.may(path, "execute");
    await announce(`${isSourced ? "sourcing" : "running"} ${path}`);
    return runInShell(process, state, shell, path, isSourced ? '. "$f"' : SCRIPT_COMMANDS.get(extension));
  };
  const port = env.get("PGPORT") ?? `${POSTGRES_PORT}`;
  return runServer(process, build, [command[0], "-p", port, ...command.slice(1)], (server) =>
    forEachInitScript(server, orderInitScripts(process, build), runFile),
  );
}

/** Initializes the database, and runs the init scripts against a temporary server. */
async function setUp(
  process: Process,
  build: PostgresBuild,
  command: readonly string[],
  dataDir: string,
): Promise<number> {
  const { stdout, stderr } = process;
  const setupError = findSetupError(process, build, dataDir);
  if (setupError !== undefined) return writeAndReturn(stderr, setupError, 1);
  const startup = { process, dialect: dialectOf(build), args: command, folder: dataDir };
  if (!(await passesStartupRules(POSTGRES_STARTUP_RULES, "setup", startup))) return 1;

  if (process.trace?.supervisor.options.knowledge.isInForeignVolume(dataDir))
    await stderr.write(
      `mockube skipped a step that could have filled ${dataDir}, so this server starts as a new, empty primary\n`,
    );
  for (const unused of findDefaultData(process))
    await stderr.write(
      `mockube: like the real image, this server starts empty in ${dataDir}, and does not use the data in ${unused}\n`,
    );
  initialize(process, build, dataDir, markPendingScripts(process));
  const setupTime = process.now();
  await stdout.write(initdbOutput(dataDir, build));
  await stderr.write(TRUST_WARNING);

  await stdout.write("waiting for server to start....");
  await stderr.write(
    startupLog(setupTime, TEMPORARY_SERVER_PID, build, [
      `Unix socket "${POSTGRES_SOCKET_DIR}/.s.PGSQL.${POSTGRES_PORT}"`,
    ]),
  );
  const user = readEnvSetting(process, "POSTGRES_USER") ?? "postgres";
  const database = readEnvSetting(process, "POSTGRES_DB") ?? user;
  await stdout.write(` done\nserver started\n${database === "postgres" ? "" : "CREATE DATABASE\n\n"}\n`);

  if (listInitScripts(process).length === 0) {
    await stdout.write("/usr/local/bin/docker-entrypoint.sh: ignoring /docker-entrypoint-initdb.d/*\n\n");
  } else {
    const code = await runInitScripts(process, build, command, readScriptEnv(process, user, database));
    if (code !== 0) return code;
  }

  await stdout.write("waiting for server to shut down....");
  const isFastShutdown = true;
  await stderr.write(shutdownLog(setupTime, TEMPORARY_SERVER_PID, isFastShutdown));
  return writeAndReturn(stdout, " done\nserver stopped\n\nPostgreSQL init process complete; ready for start up.\n\n");
}

/** Docker's entry point of the image. Source: github.com/docker-library/postgres. */
export const entrypoint =
  (build: PostgresBuild): Program =>
  async (process) => {
    const [, ...words] = process.args;
    const command = words[0]?.startsWith("-") ? ["postgres", ...words] : words;
    const startsServer = command[0] === "postgres" && !/^(?:-V|--version|--help)$/.test(command[1] ?? "");
    if (!startsServer) return process.become(command);

    const dataDir = dataFolderOf(process, command);
    if (await refusesRealData(process, dataDir)) return 1;
    await migratePinnedData(process, build, dataDir);
    assignDataOwner(process.files, dataDir, "postgres");
    tryCall(() => makeFolders(process.files, POSTGRES_SOCKET_DIR));
    if (readSeed(process, dataDir)?.checksMode) restrictDataFolder(process, dataDir);
    const startup = { process, dialect: dialectOf(build), args: command, folder: dataDir };
    if (!(await passesStartupRules(POSTGRES_STARTUP_RULES, "entrypoint", startup))) return 1;
    const isInitialized =
      (process.files.kind(`${dataDir}/PG_VERSION`) ?? findReplicaFile(process, dataDir)) !== undefined;
    const code = isInitialized
      ? await writeAndReturn(process.stdout, SKIPPING_INITIALIZATION)
      : await runFirstStart(process, () => setUp(process, build, command, dataDir));
    if (code === EXITED_EARLY) return 0;
    return code === 0 ? process.become(command) : code;
  };

export const postgres =
  (build: PostgresBuild): Program =>
  (process) => {
    const [, first] = process.args;
    if (first === "-V" || first === "--version")
      return writeAndReturn(process.stdout, `postgres (PostgreSQL) ${build.version}\n`);
    if (/^(?:--help|--single|--describe-config|-C)$/.test(first))
      return writeAndReturn(process.stderr, `postgres: ${first} is not simulated by mockube\n`, 1);
    return runServer(process, build, process.args);
  };
