import { ignoreSystemError } from "../../errors.js";
import { folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { listFiles, makeFolders, writeAndReturn } from "../../lib/io/write.js";
import { assignDataOwner } from "../../servers/database/data-owner.js";
import { refusesRealData } from "../../servers/database/real-data.js";
import { pgIsReady, psql } from "../../servers/postgres/client.js";
import {
  dataDirNotEmptyError,
  initdbOutput,
  NO_PASSWORD_ERROR,
  oldDataLayoutError,
  type PostgresBuild,
  SKIPPING_INITIALIZATION,
  shutdownLog,
  startupLog,
  TRUST_WARNING,
} from "../../servers/postgres/messages.js";
import { defaultDataFolderOf, migratePinnedData, POSTGRES_HOME } from "../../servers/postgres/pinned-data.js";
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
} from "../../servers/postgres/server.js";
import { readConfiguration } from "../../servers/postgres/settings.js";
import { findReplicaFile, pgBasebackup } from "../../servers/postgres/standby.js";
import { POSTGRES_STARTUP_RULES } from "../../servers/postgres/startup-rules.js";
import { describeNonEmptyFolder } from "../../servers/sql/attempts.js";
import {
  listInitScripts,
  markPendingScripts,
  readEnvSetting,
  runFirstStart,
  runInitScriptFiles,
} from "../../servers/sql/entrypoint.js";
import { passesStartupRules } from "../../servers/sql/startup-rules.js";
import { readSeed } from "../../servers/sql/store.js";
import { isAtLeast, resolveVersion } from "../../servers/versions.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";
import { createStubLayer, POSTGRES_TOOLS } from "./present.js";

const RELEASES = [
  "18.1",
  "17.7",
  "16.11",
  "15.15",
  "14.20",
  "13.23",
  "12.22",
  "11.22",
  "10.23",
  "9.6.24",
  "9.5.25",
  "9.4.26",
];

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

/** Starts a temporary server with `command`, and runs the init scripts against it. Returns the exit code. */
function runInitScripts(
  process: Process,
  build: PostgresBuild,
  command: readonly string[],
  user: string,
  database: string,
): Promise<number> {
  // At this point the real entry point runs as the OS user postgres, which psql uses as its default database user.
  // PGUSER provides a default here instead.
  const env = new Map([["PGUSER", user], ...process.env, ["POSTGRES_USER", user], ["POSTGRES_DB", database]]);
  if (!env.get("PGPASSWORD"))
    env.set("PGPASSWORD", readEnvSetting(process, "POSTGRES_PASSWORD")?.split(/\r?\n/)[0] ?? "");
  const { settings } = readConfiguration(process, command, dataFolderOf(process, command));
  const [socketFolder = POSTGRES_SOCKET_DIR] = socketFoldersOf(settings);
  const psqlCommand = ["psql", "-v", "ON_ERROR_STOP=1", "-h", socketFolder, "-U", user, "-d", database];
  const port = env.get("PGPORT") ?? `${POSTGRES_PORT}`;
  const printLine = (text: string): Promise<void> => process.stdout.write(`${text}\n`);
  return runServer(process, build, [command[0], "-p", port, ...command.slice(1)], (server) =>
    runInitScriptFiles(server, psqlCommand, env, printLine),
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
  if (
    !(await passesStartupRules(POSTGRES_STARTUP_RULES, "setup", {
      process,
      dialect: dialectOf(build),
      args: command,
      folder: dataDir,
    }))
  )
    return 1;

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
    const code = await runInitScripts(process, build, command, user, database);
    if (code !== 0) return code;
  }

  await stdout.write("waiting for server to shut down....");
  const isFastShutdown = true;
  await stderr.write(shutdownLog(setupTime, TEMPORARY_SERVER_PID, isFastShutdown));
  return writeAndReturn(stdout, " done\nserver stopped\n\nPostgreSQL init process complete; ready for start up.\n\n");
}

/** Docker's entry point of the image. Source: github.com/docker-library/postgres. */
const entrypoint =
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
    ignoreSystemError(() => makeFolders(process.files, POSTGRES_SOCKET_DIR));
    if (readSeed(process, dataDir)?.checksMode) restrictDataFolder(process, dataDir);
    const startup = { process, dialect: dialectOf(build), args: command, folder: dataDir };
    if (!(await passesStartupRules(POSTGRES_STARTUP_RULES, "entrypoint", startup))) return 1;
    const isInitialized =
      (process.files.kind(`${dataDir}/PG_VERSION`) ?? findReplicaFile(process, dataDir)) !== undefined;
    const code = isInitialized
      ? await writeAndReturn(process.stdout, SKIPPING_INITIALIZATION)
      : await runFirstStart(process, () => setUp(process, build, command, dataDir));
    return code === 0 ? process.become(command) : code;
  };

const postgres =
  (build: PostgresBuild): Program =>
  (process) => {
    const [, first] = process.args;
    if (first === "-V" || first === "--version")
      return writeAndReturn(process.stdout, `postgres (PostgreSQL) ${build.version}\n`);
    if (/^(?:--help|--single|--describe-config|-C)$/.test(first))
      return writeAndReturn(process.stderr, `postgres: ${first} is not simulated by mockube\n`, 1);
    return runServer(process, build, process.args);
  };

function buildPostgresImage(tag: string, hasDigest: boolean): Image {
  const version = resolveVersion(tag, RELEASES);
  const major = version.split(".")[0];
  const isVersionUnknown = hasDigest && !/^\d/.test(tag);
  const build = { version, isAlpine: tag.includes("alpine"), hasDigest, isVersionUnknown };
  const clients = {
    pg_basebackup: pgBasebackup(Number(major) >= 12),
    pg_isready: pgIsReady(version),
    psql: psql(version),
  };
  const programs = { ...clients, postgres: postgres(build) };
  const debianLayers = [
    createStubLayer(`usr/lib/postgresql/${major}/bin`, POSTGRES_TOOLS),
    createProgramLayer(programs, `lib/postgresql/${major}/bin`),
    createProgramLayer(clients, "bin"),
  ];

  const uid = build.isAlpine ? 70 : 999;
  const account = { users: [`postgres:x:${uid}:${uid}::${POSTGRES_HOME}:/bin/bash`], groups: [`postgres:x:${uid}:`] };
  const postgresOwnership = { mode: 0o777, uid, gid: uid };
  const layer = folder({
    "docker-entrypoint-initdb.d": folder({}),
    run: folder({ postgresql: folder({}, { ...postgresOwnership, mode: 0o3777 }) }),
    var: folder({ lib: folder({ postgresql: folder({ data: folder({}, postgresOwnership) }, postgresOwnership) }) }),
  });
  const system = build.isAlpine ? alpineSystem("", account, ["sh", "ash", "bash"]) : debianSystem(tag, account);

  return {
    hasOwnWireProtocol: true,
    entrypoint: ["docker-entrypoint.sh"],
    command: ["postgres"],
    env: {
      PG_MAJOR: major,
      PG_VERSION: version,
      PGDATA: defaultDataFolderOf(version),
    },
    // Source: the Dockerfiles and docker-entrypoint.sh in github.com/docker-library/postgres.
    omittedEnv:
      `DOCKER_PG_LLVM_DEPS GOSU_VERSION LANG OSSP_UUID_SHA256 OSSP_UUID_VERSION PG_SHA256 DATABASE_ALREADY_EXISTS \
OLD_DATABASES PGPASSWORD POSTGRES_HOST_AUTH_METHOD POSTGRES_INITDB_ARGS POSTGRES_PASSWORD`.split(" "),
    stopSignal: "INT",
    layer: mergeLayers(
      system,
      createProgramLayer({ ...programs, "docker-entrypoint.sh": entrypoint(build) }),
      ...(build.isAlpine ? [] : debianLayers),
      layer,
    ),
  };
}

export const POSTGRES: ImageCatalogue = { "library/postgres": buildPostgresImage };
