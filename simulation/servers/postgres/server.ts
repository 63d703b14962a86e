/** The PostgreSQL server: its data directory, logins, and psql's backslash commands. ../README.md compares PGlite. */

import { posix } from "node:path";
import { SEED_FILE } from "../../../containers/databases/database.js";
import { markRefusedDriver } from "../../kernel/network/drivers.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown, reportServer } from "../../kernel/server-report.js";
import { isNotSimulatedError, notSimulatedMessage } from "../../kernel/unsimulated.js";
import { readText } from "../../lib/io/streams.js";
import { initializeFolder, writeAndReturn } from "../../lib/io/write.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { tryLockFile } from "../database/lock.js";
import { refusesRealData } from "../database/real-data.js";
import { refusesIncompleteData, requireFiles } from "../database/required-files.js";
import type { RuntimeFile } from "../database/runtime-files.js";
import { commandLineKey, loadOnce } from "../kept-settings.js";
import {
  createUser,
  DEFAULT_PLUGIN,
  isGranted,
  type SqlDatabase,
  type SqlUser,
  SUPERUSER,
  userKey,
} from "../sql/accounts.js";
import { GREETING, type SqlReply, tableReply } from "../sql/channel.js";
import type { SqlContext } from "../sql/context.js";
import { readEnvSetting, reportInitScripts } from "../sql/entrypoint.js";
import { fail } from "../sql/errors.js";
import { listSocketAddresses, type SqlFlavor, SqlServer } from "../sql/server.js";
import { watchPasswords } from "../sql/stale-passwords.js";
import { formatToleratedError, passesStartupRules, predatesStartupRules } from "../sql/startup-rules.js";
import { listLostFiles, readSeed, type SqlSeed, writeSeed } from "../sql/store.js";
import { readTableName, type SqlTable, tableKey } from "../sql/tables.js";
import type { SqlDialect } from "../sql/tokens.js";
import { formatType } from "../sql/types.js";
import { isAtLeast } from "../versions.js";
import { authenticate, type HbaRules, isClientError, UNSIMULATED_SETTINGS } from "./access.js";
import { formatDefaultRules, PASSWORD_METHODS, parseHba } from "./hba.js";
import {
  dataFormatVersionOf,
  fatalLog,
  findDataFormatError,
  fullVersion,
  logLine,
  type PostgresBuild,
  portInUseLog,
  shutdownLog,
  startupLog,
} from "./messages.js";
import { findOptionValue } from "./option.js";
import { migratePinnedData } from "./pinned-data.js";
import { createReport, hbaFileOf, listenHostsOf, readConfiguration, readOptionalFile } from "./settings.js";
import { asReplica, describeReplica, findReplicaFile, isStandbyFile } from "./standby.js";
import { POSTGRES_STARTUP_RULES } from "./startup-rules.js";
import { checkSyntax } from "./syntax.js";
import { executePostgresSet } from "./variables.js";

export const POSTGRES_PORT = 5432;
export const POSTGRES_SOCKET_DIR = "/var/run/postgresql";

const SHARED_FOLDER_HINT = `Give a Deployment one replica and the strategy Recreate: ${notSimulatedMessage("a second server on one data directory")}. A real one may start, and corrupt the data.`;

export const socketFileIn = (folder: string, port: number): string => `${folder}/.s.PGSQL.${port}`;

/** Omits abstract sockets, which have no file. */
export const socketFoldersOf = (settings: ReadonlyMap<string, string>): string[] =>
  (settings.get("unix_socket_directories") ?? POSTGRES_SOCKET_DIR)
    .split(",")
    .map((item) => item.trim().replaceAll('"', ""))
    .filter((item) => /^[^@]/.test(item));

export const dialectOf = ({ version, isVersionUnknown }: PostgresBuild): SqlDialect => ({
  product: "PostgreSQL",
  isPostgres: true,
  version,
  isVersionUnknown,
});

/** What an image with a digest and no version in its tag adds to an error about versions. */
export const describeAssumedVersion = ({ version, isVersionUnknown }: PostgresBuild): string =>
  isVersionUnknown
    ? `mockube takes an image with a digest for PostgreSQL ${version}. Add a tag with its version, as in postgres:17@sha256:….\n`
    : "";

const defaultEncryptionOf = ({ version }: PostgresBuild): string =>
  isAtLeast(version, "14") ? "scram-sha-256" : "md5";

/** Returns the methods that POSTGRES_INITDB_ARGS sets, and the password_encryption that initdb derives from them. */
function readInitdbOptions(process: Process) {
  const args = ["initdb", ...(readEnvSetting(process, "POSTGRES_INITDB_ARGS") ?? "").replace(/["']/g, "").split(/\s+/)];
  const both = findOptionValue(args, "A", "auth") ?? "trust";
  const longOption = (name: string) => findOptionValue(args, `-${name}`, name);
  const local = longOption("auth-local") ?? both;
  const host = longOption("auth-host") ?? both.replace("peer", "ident");
  const encryption = ["scram-sha-256", "md5"].find((method) => method === local || method === host);
  return { local, host, encryption };
}

export const dataFolderOf = ({ env }: Process, args: readonly string[]): string =>
  findOptionValue(args, "D", "data-directory") ?? env.get("PGDATA") ?? "/var/lib/postgresql/data";

/** Gives the data directory mode 0700, as initdb and the entry point do. Returns false if the user may not. */
export function restrictDataFolder({ files }: Process, folder: string): boolean {
  const { uid } = files.user;
  const mayChange = files.may(folder, "write") && (uid === 0 || uid === files.stat(folder).uid);
  if (mayChange) files.setMode(folder, 0o700);
  return mayChange;
}

/** Creates the superuser and the database that the environment asks for. */
export function initialize(process: Process, build: PostgresBuild, folder: string, marks?: Partial<SqlSeed>): SqlSeed {
  const { files, env } = process;
  const isNew = !predatesStartupRules(files, folder);
  const { local, host, encryption } = readInitdbOptions(process);
  const passwordMethod = encryption ?? defaultEncryptionOf(build);
  // initdb reads only the first line of its password file.
  const [password] = (readEnvSetting(process, "POSTGRES_PASSWORD") ?? "").split(/\r?\n/);
  const user = createUser(readEnvSetting(process, "POSTGRES_USER") ?? "postgres", "%", password, SUPERUSER);
  const databases = ["postgres", "template0", "template1", readEnvSetting(process, "POSTGRES_DB") ?? user.name];
  const catalog = Object.fromEntries([
    [userKey(user), { ...user, plugin: isNew && passwordMethod === "md5" ? "md5" : undefined }],
    ...databases.map((name) => [`database:${name}`, { name, owner: user.name }]),
  ]);
  const hostMethod =
    readConfiguration(process, process.args, folder).settings.get("password_encryption") === "md5"
      ? "md5"
      : passwordMethod;
  const method = env.get("POSTGRES_HOST_AUTH_METHOD") || (password ? hostMethod : "trust");
  const seed = {
    ...marks,
    release: `PostgreSQL ${build.version}`,
    catalog,
    enforcesStartupRules: isNew,
    enforcesSettings: isNew,
    checksAccess: isNew,
  };
  const config = `listen_addresses = '*'\nmax_connections = 100\n${encryption ? `password_encryption = ${encryption}\n` : ""}`;
  initializeFolder(files, folder, 0o700, () => {
    files.write(`${folder}/pg_hba.conf`, formatDefaultRules(local, host, method), { mode: 0o600 });
    files.write(`${folder}/postgresql.conf`, config, { mode: 0o600 });
    const checksMode = seed.enforcesStartupRules && restrictDataFolder(process, folder);
    writeSeed(process, folder, { ...seed, checksMode });
    files.write(`${folder}/PG_VERSION`, `${dataFormatVersionOf(build)}\n`, { mode: 0o600 });
  });
  return seed;
}

function describeTable(context: SqlContext): SqlReply {
  const name = readTableName(context);
  const table =
    context.catalog.get<SqlTable>(tableKey(name)) ?? fail("other", `Did not find any relation named "${name.name}".`);
  const rows = table.columns.map(({ name, type, isRequired, default: columnDefault }) => {
    return [name, formatType(type), "", isRequired ? "not null" : "", columnDefault?.text ?? ""];
  });
  const kinds = { "PRIMARY KEY": "PRIMARY KEY, ", UNIQUE: "UNIQUE CONSTRAINT, ", INDEX: "" };
  const indexes = table.indexes.toSorted(
    (a, b) => Number(b.kind === "PRIMARY KEY") - Number(a.kind === "PRIMARY KEY") || a.name.localeCompare(b.name),
  );
  const footer = indexes.map(({ name, kind, columns }) => `    "${name}" ${kinds[kind]}btree (${columns.join(", ")})`);
  return {
    ...tableReply(["Column", "Type", "Collation", "Nullable", "Default"], rows),
    title: `Table "public.${table.name}"`,
    footer: footer.length > 0 ? ["Indexes:", ...footer] : [],
  };
}

function roleAttributes(user: SqlUser): string {
  if (isGranted(user, "ALL")) return "Superuser";
  return user.cannotLogin ? "Cannot login" : "";
}

/**
 * Runs a psql command such as `\dt`. The real psql would query the system tables. Those are not simulated, so the
 * server answers the command itself.
 */
function runBackslashCommand(context: SqlContext): SqlReply {
  const { tokens, catalog, database } = context;
  const command = tokens.next().text;
  tokens.take("+");
  const titledTable = (title: string, names: string[], rows: string[][]): SqlReply => ({
    ...tableReply(names, rows),
    title,
  });
  if (command === "d" && tokens.peekKeyword() !== "") return describeTable(context);
  if (command === "l" || command === "list") {
    const rows = catalog.list<SqlDatabase>("database:").map(({ name, owner }) => [name, owner, "UTF8"]);
    const footer = [`(${rows.length} rows; locales and privileges are not simulated by mockube)`];
    return { ...titledTable("List of databases", ["Name", "Owner", "Encoding"], rows), footer };
  }
  if (command === "du") {
    const rows = catalog.list<SqlUser>("user:").map((user) => [user.name, roleAttributes(user)]);
    return { ...titledTable("List of roles", ["Role name", "Attributes"], rows), footer: [] };
  }
  const listsTables = (command === "dt" || command === "d") && tokens.peekKeyword() === "";
  if (!listsTables) fail("notSimulated", `the command ${tokens.text.split("\n", 1)[0]}`);
  const rows = catalog.list<SqlTable>(`table:${database}.`).map(({ name, owner }) => ["public", name, "table", owner]);
  return rows.length > 0
    ? titledTable("List of relations", ["Schema", "Name", "Type", "Owner"], rows)
    : { notice: "Did not find any relations." };
}

/** Reads pg_hba.conf now, and again at each SIGHUP. A copy of the server continues with the text that it had read. */
function loadHbaRules(process: Process, path: string): () => HbaRules {
  const key = `${commandLineKey(process)} ${path}`;
  let text = (process.takeSetting(key) as string | undefined) ?? readOptionalFile(process, path);
  let rules = text === undefined ? undefined : parseHba(text);
  process.keepSetting(key, () => (text === undefined ? undefined : { value: text, isChange: false }));
  process.on("HUP", () => {
    const newText = readOptionalFile(process, path) ?? "";
    const newRules = parseHba(newText);
    // The server keeps its rules if the new ones are invalid.
    if (newRules.length > 0 && !newRules.some(({ error }) => error)) [text, rules] = [newText, newRules];
  });
  return () => rules;
}

const FLAVOR: Omit<SqlFlavor, "authenticate"> = {
  async greet({ connection: { input, stream } }) {
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      // mockube's own clients speak JSON instead of PostgreSQL's protocol.
      if (bytes[0] === "{".charCodeAt(0)) {
        input.unread(bytes);
        stream.write(`${GREETING}\n`);
        return true;
      }
      markRefusedDriver(stream);
      // A real client starts with an 8-byte request for encryption. Decline it, then answer the next message with an
      // error.
      if (bytes.length === 8) {
        stream.write("N");
        continue;
      }
      const fields = Buffer.from(`SFATAL\0VFATAL\0C0A000\0M${GREETING}\0\0`);
      // An error message starts with "E" and a four-byte length that includes itself.
      const header = Buffer.of("E".charCodeAt(0), 0, 0, 0, fields.length + 4);
      stream.write(Buffer.concat([header, fields]));
      break;
    }
    return false;
  },
  async logRefusedLogin(worker, message) {
    // The real server may have accepted a login that is not simulated.
    if (isClientError(message) || isNotSimulatedError(message)) return;
    await worker.stderr.write(logLine(worker.now(), worker.pid, message, "FATAL"));
  },
  checkSyntax,
  async execute(session, tokens) {
    const context = session.contextOf(tokens);
    if (tokens.take("\\")) return runBackslashCommand(context);
    if (tokens.take("SET")) return executePostgresSet(session, tokens);
    if (!tokens.take("SHOW")) return undefined;
    const name = tokens.readIdentifier();
    tokens.expectEnd();
    return tableReply(
      [name],
      [[String(context.lookUpConstant(`@@${name}`) ?? fail("notSimulated", `the setting ${name}`))]],
    );
  },
};

function planSocketFiles(
  process: Process,
  dataFolder: string,
  socketFolder: string,
  port: number,
  mode: number,
): RuntimeFile[] {
  const { pid, stderr } = process;
  const path = socketFileIn(posix.resolve(process.files.folder, dataFolder, socketFolder), port);
  const content = `${[pid, dataFolder, Math.floor(process.now() / 1000), port, socketFolder].join("\n")}\n`;
  const abortWith =
    (text: string) =>
    ({ message }: Error) =>
      writeAndReturn(
        stderr,
        fatalLog(process.now(), pid, `${text}: ${message}`, "LOG", "database system is shut down"),
        1,
      );
  return [
    {
      kind: "file",
      path: `${path}.lock`,
      mode: 0o600,
      content,
      abort: abortWith(`could not create lock file "${path}.lock"`),
    },
    { kind: "socket", path, mode, abort: abortWith(`could not bind Unix address "${path}"`) },
  ];
}

/** Runs a server. With `runInitScripts`, it is the entry point's temporary server, which exits after that callback. */
export async function runServer(
  process: Process,
  build: PostgresBuild,
  args: readonly string[],
  runInitScripts?: (server: SqlServer) => Promise<number>,
): Promise<number> {
  const { files, stderr, pid } = process;
  const folder = dataFolderOf(process, args);
  const dialect = dialectOf(build);
  if (await refusesRealData(process, folder)) return 1;
  if (await refusesIncompleteData(process, folder, listLostFiles(process, folder))) return 1;
  await migratePinnedData(process, build, folder);
  if (!(await passesStartupRules(POSTGRES_STARTUP_RULES, "server", { process, dialect, args, folder }))) return 1;
  const abort = (text: string, level: string, followUp: string) =>
    writeAndReturn(stderr, fatalLog(process.now(), pid, text, level, followUp), 1);

  const storedFormatVersion = files.kind(`${folder}/PG_VERSION`)
    ? readText(process, `${folder}/PG_VERSION`).trim()
    : dataFormatVersionOf(build);
  const detail = findDataFormatError(storedFormatVersion, build.version);
  if (detail) {
    await stderr.write(describeAssumedVersion(build));
    return abort("database files are incompatible with server", "DETAIL", detail);
  }

  // A data directory from an earlier mockube release has no seed (the initial users and databases), so create one.
  const seed = readSeed(process, folder) ?? initialize(process, build, folder);
  if (!tryLockFile(process, `${folder}/postmaster.pid`)) {
    const hint = `Is another postmaster (PID 1) running in data directory "${folder}"?`;
    // A real server sees the lock only if its holder is among the processes of its own container.
    if (process.machine.processes().some((other) => other.pid !== pid && posix.basename(other.args[0]) === "postgres"))
      return abort('lock file "postmaster.pid" already exists', "HINT", hint);
    // A placeholder must not take over and become ready.
    process.trace?.supervisor.release();
    return abort('lock file "postmaster.pid" already exists', "HINT", SHARED_FOLDER_HINT);
  }
  requireFiles(process, folder, [SEED_FILE, "PG_VERSION"]);

  const load = (): ReadonlyMap<string, string> => readConfiguration(process, args, folder).settings;
  const settings = runInitScripts ? load() : loadOnce(process, load);
  const port = Number(settings.get("port") ?? process.env.get("PGPORT") ?? POSTGRES_PORT);
  const replicaFile = findReplicaFile(process, folder);
  const hbaFile = hbaFileOf(settings, folder);
  const hbaRules = loadHbaRules(process, hbaFile);
  const flavor: SqlFlavor = {
    ...FLAVOR,
    authenticate: (owner, login, host) => authenticate(owner, hbaRules(), login, host),
  };
  const server = new SqlServer(process, dialect, replicaFile ? asReplica(flavor, replicaFile) : flavor, folder, seed);
  const report = createReport(process, settings, folder);
  server.unsimulated.add(
    UNSIMULATED_SETTINGS,
    (report.ignored ?? []).map((name) => [name, settings.get(name)]),
  );
  const visibleSettings = {
    server_version: build.version,
    data_directory: folder,
    max_connections: 100,
    password_encryption: defaultEncryptionOf(build),
    ...Object.fromEntries(settings),
    port,
  };
  for (const [name, value] of Object.entries(visibleSettings)) server.variables.set(`@@${name}`, value);
  server.variables
    .set(DEFAULT_PLUGIN, /^(?:md5|on)$/.test(visibleSettings.password_encryption) ? "md5" : "")
    .set("version()", fullVersion(build))
    .set("pg_is_in_recovery()", isStandbyFile(replicaFile) ? "t" : "f");

  const onPortInUse = (): Promise<number> => writeAndReturn(stderr, portInUseLog(process.now(), pid, build, port), 1);
  const hosts = runInitScripts ? [] : listenHostsOf(settings);
  const socketFolders = socketFoldersOf(settings);
  const mode = Number((settings.get("unix_socket_permissions") ?? "0777").replace(/^0(?=\d)/, "0o")) || 0o777;
  const entries = socketFolders.flatMap((socketFolder) => planSocketFiles(process, folder, socketFolder, port, mode));
  const isCertain = isConfigurationKnown(process, report) && !predatesStartupRules(files, folder);
  return server.listen(port, hosts, { entries, isCertain }, onPortInUse, async () => {
    if (runInitScripts) return runInitScripts(server);
    const nextStopSignal = trapStopSignals(process);
    await reportServer(process, report);
    await stderr.write(server.unsimulated.describe());
    const restrictsLogins = hbaRules()?.some(({ method }) => method !== "trust" && !PASSWORD_METHODS.includes(method));
    if (server.isExempt(undefined) && (restrictsLogins || settings.has("hba_file")))
      await stderr.write(formatToleratedError(`${hbaFile}, if the first superuser gives its password`));
    await reportInitScripts(process, folder, seed);
    watchPasswords(server, seed, () => {
      const user = readEnvSetting(process, "POSTGRES_USER") ?? "postgres";
      return hbaRules()?.some(({ method }) => PASSWORD_METHODS.includes(method)) ? [[user, ["POSTGRES_PASSWORD"]]] : [];
    });
    const addresses = listSocketAddresses(process, hosts).map(
      (ip) => `IPv${ip.includes(":") ? 6 : 4} address "${ip}", port ${port}`,
    );
    const sockets = socketFolders.map((socketFolder) => `Unix socket "${socketFileIn(socketFolder, port)}"`);
    await stderr.write(startupLog(process.now(), pid, build, [...addresses, ...sockets]));
    if (replicaFile) await stderr.write(describeReplica(replicaFile));
    const signal = await nextStopSignal();
    return writeAndReturn(stderr, shutdownLog(process.now(), pid, signal !== "TERM"));
  });
}
