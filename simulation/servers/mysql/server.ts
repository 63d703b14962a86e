/** Simulates mysqld: initializes its data directory and accounts, sets its variables, and serves clients. */

import { SEED_FILE } from "../../../containers/databases/database.js";
import { markRefusedDriver } from "../../kernel/network/drivers.js";
import type { Process, Program } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import { readText } from "../../lib/io/streams.js";
import { initializeFolder, listFiles, makeFolders, replaceFile, writeAndReturn } from "../../lib/io/write.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { tryLockFile } from "../database/lock.js";
import { refusesRealData } from "../database/real-data.js";
import { refusesIncompleteData, requireFiles } from "../database/required-files.js";
import { keepChanges, loadOnce } from "../kept-settings.js";
import { createUser, DEFAULT_PLUGIN, MISSING_PLUGIN, type SqlUser, SUPERUSER, userKey } from "../sql/accounts.js";
import { GREETING } from "../sql/channel.js";
import { reportInitScripts } from "../sql/entrypoint.js";
import { listSocketAddresses, type SqlFlavor, SqlServer } from "../sql/server.js";
import { type PasswordSource, watchPasswords } from "../sql/stale-passwords.js";
import { passesStartupRules, predatesStartupRules, type SqlStartup } from "../sql/startup-rules.js";
import { listLostFiles, readSeed, type SqlSeed, writeSeed } from "../sql/store.js";
import type { SqlDialect } from "../sql/tokens.js";
import { isAtLeast } from "../versions.js";
import { authenticate, UNSIMULATED_SETTINGS } from "./access.js";
import { addGtidVariables } from "./gtids.js";
import { readImageEnv, variablesFor } from "./image-variables.js";
import { fullVersion, logFormatOf, versionLine } from "./messages.js";
import { defaultPluginOf, gtidDefaultsOf, missingPluginOf } from "./option-rules.js";
import { MysqlReplica } from "./replication.js";
import { planRuntimeFiles } from "./runtime-files.js";
import { createReport, MYSQL_PORT, parsePort, readBindHosts, readServerSettings } from "./settings.js";
import { sendBinlog } from "./source.js";
import { hasEntrypointChange, MYSQL_STARTUP_RULES } from "./startup-rules.js";
import { executeMysql } from "./statements.js";
import { checkRelease, listUnknownEffects, upgradeSeed } from "./upgrade.js";
import { toVariables } from "./variable-types.js";
import { defaultSqlMode, readPersistedVariables } from "./variables.js";

export type LoadedMysqlConfig = { readonly settings: Map<string, string>; readonly hosts: string[] };

/** MySQL's system accounts, each with the first version that has it. */
const MYSQL_ACCOUNTS = { "mysql.infoschema": "8", "mysql.session": "5.7", "mysql.sys": "5.7" };
/** The first releases whose images create accounts for healthcheck.sh. Source: github.com/MariaDB/mariadb-docker. */
const HEALTH_ACCOUNT_RELEASES = ["10.4.30", "10.5.21", "10.6.14", "10.9.7", "10.10.5", "10.11.4", "11.0.2"];

function listPasswordSources(process: Process, dialect: SqlDialect): PasswordSource[] {
  const setting = (name: string) => readImageEnv(process, dialect, name);
  const root = ["RANDOM_ROOT_PASSWORD", "ROOT_PASSWORD_HASH"].some(setting) ? "" : "root";
  const user = setting("USER")?.replace(/^root$/, "") ?? "";
  return [
    [root, variablesFor(dialect, "ROOT_PASSWORD")],
    [user, variablesFor(dialect, "PASSWORD")],
  ];
}

/** The built-in system accounts, and those of healthcheck.sh. No password matches their hash. */
function lockedAccounts(dialect: SqlDialect): SqlUser[] {
  const { product, version } = dialect;
  const firstVersionByAccount = product === "MariaDB" ? { "mariadb.sys": "10.4" } : MYSQL_ACCOUNTS;
  const builtIn = Object.entries(firstVersionByAccount)
    .filter(([, firstVersion]) => isAtLeast(version, firstVersion))
    .map(([name]) => ({ name, host: "localhost" }));
  const hasHealthAccounts = product === "MariaDB" && hasEntrypointChange(dialect, HEALTH_ACCOUNT_RELEASES);
  const healthHosts = hasHealthAccounts ? ["127.0.0.1", "::1", "localhost"] : [];
  const accounts = [...builtIn, ...healthHosts.map((host) => ({ name: "healthcheck", host }))];
  return accounts.map((account) => ({ ...account, password: "*", grants: {} }));
}

/** Creates the accounts that the environment asks for. */
function createAccounts(process: Process, dialect: SqlDialect, rootPassword: string | undefined) {
  const setting = (name: string) => readImageEnv(process, dialect, name);
  const account = (
    name: string,
    host: string,
    password: string,
    hash: string | undefined,
    grants: SqlUser["grants"],
  ) => ({
    ...createUser(name, host, password, grants),
    ...(hash && { password: hash }),
  });
  const roots = ["localhost", setting("ROOT_HOST") ?? "%"].map((host) =>
    account("root", host, rootPassword ?? setting("ROOT_PASSWORD") ?? "", setting("ROOT_PASSWORD_HASH"), SUPERUSER),
  );

  const users: SqlUser[] = [];
  const [database, name, password = ""] = [setting("DATABASE"), setting("USER"), setting("PASSWORD")];
  const hash = setting("PASSWORD_HASH");
  if (name && (password || hash) && name !== "root")
    users.push(
      account(name, setting("USER_HOST") ?? "%", password, hash, database ? { [`${database}.*`]: ["ALL"] } : {}),
    );

  // With a host, the variables are the login at that source instead.
  const replicator = !setting("MASTER_HOST") && setting("REPLICATION_USER");
  const [secret = "", secretHash] = ["REPLICATION_PASSWORD", "REPLICATION_PASSWORD_HASH"].map(setting);
  const replicators = replicator
    ? [account(replicator, "%", secret, secretHash, { "*.*": ["REPLICATION SLAVE"] })]
    : [];
  return { unlogged: roots, users: [...users, ...replicators] };
}

/** Creates the system database. `args` is the server's command line. */
export function initialize(
  { process, dialect, args, folder }: SqlStartup,
  rootPassword?: string,
  marks?: Partial<SqlSeed>,
): SqlSeed {
  const database = readImageEnv(process, dialect, "DATABASE");
  const { unlogged, users } = createAccounts(process, dialect, rootPassword);
  const isNew = !predatesStartupRules(process.files, folder);
  const plugin = (isNew && defaultPluginOf(readServerSettings(process, args), dialect)) || undefined;
  const accounts = [...unlogged, ...users].map((user) => ({ ...user, plugin }));
  const databases = ["information_schema", "mysql", "performance_schema", "sys", ...(database ? [database] : [])];
  const catalog = Object.fromEntries([
    ...[...lockedAccounts(dialect), ...accounts].map((user) => [userKey(user), user]),
    ...databases.map((databaseName) => [`database:${databaseName}`, { name: databaseName }]),
  ]);
  const seed = {
    ...marks,
    release: `${dialect.product} ${dialect.version}`,
    catalog,
    enforcesStartupRules: isNew,
    enforcesSettings: isNew,
    isVersionUnknown: dialect.isVersionUnknown || undefined,
    logged: [...(database ? [`database:${database}`] : []), ...users.map(userKey)],
  };
  initializeFolder(process.files, folder, 0o750, () => {
    makeFolders(process.files, `${folder}/mysql`, 0o750);
    writeSeed(process, folder, seed);
  });
  return seed;
}

function createFlavor(replica: () => MysqlReplica): SqlFlavor {
  return {
    async greet({ connection }) {
      // Send real clients an error packet (code 1040) instead of a handshake, so that they print its message.
      const body = Buffer.concat([Buffer.of(0xff, 0x10, 0x04), Buffer.from(GREETING)]);
      // The server speaks first, so it cannot tell who has connected. Only the runtime of a real client takes note.
      markRefusedDriver(connection.stream);
      // The packet header is a three-byte length and a sequence number.
      connection.stream.write(Buffer.concat([Buffer.of(body.length, 0, 0, 0), body, Buffer.from("\n")]));
      return true;
    },
    authenticate,
    execute: (session, tokens) => executeMysql(session, tokens, replica()),
    async serve(session, channel, request) {
      if (!("backup" in request)) return sendBinlog(session, channel, request);
      // Take the session's lock, which stays held while xtrabackup copies the files.
      await session.server.store.open();
      await session.lock();
      const { variables } = session.server;
      const binlog =
        variables.get("@@log_bin") === 1
          ? `${variables.get("binlog file")}\t${session.server.binlog.endPosition()}`
          : undefined;
      const { HOST, LOG_FILE = "", LOG_POS = 4 } = replica().source ?? {};
      await channel.send({
        binlog,
        source: HOST && `CHANGE MASTER TO MASTER_LOG_FILE='${LOG_FILE}', MASTER_LOG_POS=${LOG_POS};`,
      });
    },
  };
}

const DEFAULTS = {
  port: MYSQL_PORT,
  server_id: 1,
  max_connections: 151,
  read_only: 0,
  super_read_only: 0,
  // SQL dumps save and restore the following variables.
  autocommit: 1,
  foreign_key_checks: 1,
  unique_checks: 1,
  sql_notes: 1,
  note_verbosity: "basic",
  sql_log_bin: 1,
  time_zone: "SYSTEM",
  character_set_client: "utf8mb4",
  character_set_results: "utf8mb4",
  collation_connection: "utf8mb4_general_ci",
};

function setVariables(server: SqlServer, settings: ReadonlyMap<string, string>): void {
  const { variables, process, dialect, folder } = server;
  const { files, machine } = process;
  const logsBinaryByDefault = dialect.product === "MySQL" && isAtLeast(dialect.version, "8");
  if (!files.kind(`${folder}/auto.cnf`))
    replaceFile(process, `${folder}/auto.cnf`, `[auto]\nserver-uuid=${process.random.uuid()}\n`);
  const logName = settings.get("log_bin");
  const configured = toVariables(settings, dialect);
  const imageEnv = [...process.env].filter(([name]) => name.startsWith(`${dialect.product.toUpperCase()}_`));
  server.unsimulated.add(UNSIMULATED_SETTINGS, [...configured, ...imageEnv]);
  const values = {
    ...DEFAULTS,
    ...gtidDefaultsOf(dialect),
    sql_mode: defaultSqlMode(dialect),
    ...Object.fromEntries(configured),
    ...readPersistedVariables(server),
    log_bin: Number(
      (logName !== undefined || logsBinaryByDefault) &&
        !settings.has("skip_log_bin") &&
        !settings.has("disable_log_bin"),
    ),
    hostname: machine.hostname,
    server_uuid: readText(process, `${folder}/auto.cnf`).split("=")[1]?.trim() ?? "",
    version: fullVersion(dialect),
  };
  for (const [name, value] of Object.entries(values)) variables.set(`@@${name}`, value);
  if (values.super_read_only) variables.set("@@read_only", 1);
  variables
    .set(DEFAULT_PLUGIN, defaultPluginOf(settings, dialect))
    .set(MISSING_PLUGIN, missingPluginOf(settings, dialect));
  addGtidVariables(server);
  // `--log-bin` without a value arrives as "1". With a value, its folder and extension are dropped.
  const binlogBaseName =
    logName === "1" ? `${machine.hostname}-bin` : (logName?.replace(/^.*\/|\..*$/g, "") ?? "binlog");
  variables.set("version()", values.version).set("last_insert_id()", 0).set("binlog file", `${binlogBaseName}.000001`);
}

/**
 * Locks the data directory, retrying once per second while another server holds it. Returns false after the last retry.
 * Source: InnoDB's os_file_create, which tries for 100 s, and Aria's ma_control_file_open
 */
async function lockDataDirectory(process: Process, dialect: SqlDialect, folder: string): Promise<boolean> {
  const isMariadb = dialect.product === "MariaDB";
  const maxRetries = isMariadb ? 30 : 100;
  const text = isMariadb
    ? `mariadbd: Can't lock aria control file '${folder}/aria_log_control' for exclusive use, error: 11. Will retry for 30 seconds`
    : "Unable to lock ./ibdata1 error: 11";
  for (let retries = 0; !tryLockFile(process, `${folder}/ibdata1`); retries++) {
    if (retries === maxRetries) return false;
    // MariaDB logs only the first failure.
    if (!isMariadb || retries === 0)
      await process.stderr.write(logFormatOf(dialect).formatMessages(process.now(), [text]));
    await process.sleep(1000);
  }
  return true;
}

/** Runs a server. With `runInitScripts`, it is the entry point's temporary server, which exits after that callback. */
export async function runServer(
  process: Process,
  dialect: SqlDialect,
  args: readonly string[],
  runInitScripts?: (server: SqlServer) => Promise<number>,
): Promise<number> {
  const { files, stderr } = process;
  const load = (): LoadedMysqlConfig => ({
    settings: readServerSettings(process, args),
    hosts: runInitScripts ? [] : readBindHosts(process, args, dialect.product === "MariaDB"),
  });
  const { settings, hosts } = runInitScripts ? load() : loadOnce(process, load);
  const folder = settings.get("datadir") as string;
  const port = parsePort(settings.get("port"));
  const logFormat = logFormatOf(dialect);
  const logValues = () => ({
    version: dialect.version,
    pid: process.pid,
    port,
    socket: settings.get("socket"),
    ms: process.now(),
  });
  const abort = (...texts: string[]): Promise<number> =>
    writeAndReturn(stderr, logFormat.formatMessages(process.now(), [...texts, "Aborting"]), 1);

  if (await refusesRealData(process, folder)) return 1;
  if (await refusesIncompleteData(process, folder, listLostFiles(process, folder))) return 1;
  const startup = { process, dialect, args, folder };
  if (!(await passesStartupRules(MYSQL_STARTUP_RULES, "server", startup))) return 1;
  makeFolders(files, folder, 0o750);
  if (!(await lockDataDirectory(process, dialect, folder))) return abort("Cannot open datafile './ibdata1'");

  // The seed records a data directory's initial accounts and databases. Create one if it is missing, as it is in
  // directories from earlier mockube releases.
  const seed = readSeed(process, folder) ?? initialize(startup);
  const versionError = checkRelease(seed, dialect);
  if (versionError) {
    // A placeholder must not take over and become ready.
    process.trace?.supervisor.release();
    return abort(versionError);
  }
  const upgradedSeed = upgradeSeed(seed, dialect);
  if (upgradedSeed) writeSeed(process, folder, upgradedSeed);
  // Some copies drop an empty folder.
  const systemDatabase = listFiles(files, `${folder}/mysql`).length > 0 ? ["mysql"] : [];
  requireFiles(process, folder, [SEED_FILE, "ibdata1", ...systemDatabase]);

  const flavor = createFlavor(() => replica);
  const server = new SqlServer(process, dialect, flavor, folder, seed);
  const note = (text: string) => stderr.write(logFormat.formatMessages(process.now(), [text], "Note"));
  const replica: MysqlReplica = new MysqlReplica(server, note);
  setVariables(server, settings);
  if (!runInitScripts) keepChanges(process, `mysql:${port}`, server.variables);

  const runtimeFiles = planRuntimeFiles(startup, settings, abort);
  const onPortInUse = (): Promise<number> => writeAndReturn(stderr, logFormat.portInUseLog(logValues()), 1);
  return server.listen(port, hosts, runtimeFiles, onPortInUse, async () => {
    if (runInitScripts) return runInitScripts(server);
    const waitForStopSignal = trapStopSignals(process);
    const report = createReport(process, dialect, args, settings);
    await reportServer(process, {
      ...report,
      ignored: [...(report.ignored ?? []), ...listUnknownEffects(seed, dialect)],
    });
    await stderr.write(server.unsimulated.describe());
    await reportInitScripts(process, folder, seed);
    watchPasswords(server, seed, () => listPasswordSources(process, dialect));
    const skipsStart = ["@@skip_slave_start", "@@skip_replica_start"].some((name) => server.variables.get(name));
    replica.start(`mysql-replica:${port}`, !skipsStart);
    const addresses = listSocketAddresses(process, hosts);
    await stderr.write(logFormat.startupLog({ ...logValues(), port: hosts.length > 0 ? port : 0, addresses }));
    await waitForStopSignal();
    return writeAndReturn(stderr, logFormat.shutdownLog(logValues()));
  });
}

export const mysqld =
  (dialect: SqlDialect): Program =>
  async (process) => {
    const { args, stdout, stderr } = process;
    const path = `/usr/sbin/${args[0].replace(/.*\//, "")}`;
    if (args.includes("-V") || args.includes("--version")) return writeAndReturn(stdout, versionLine(path, dialect));
    const unsupportedFlag = args.find((arg) => /^(?:-\?|--help|--initialize|--validate-config)/.test(arg));
    if (unsupportedFlag) return writeAndReturn(stderr, `mysqld: ${unsupportedFlag} is not simulated by mockube\n`, 1);
    return runServer(process, dialect, args);
  };
