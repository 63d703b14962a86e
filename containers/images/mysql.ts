import { randomBytes } from "node:crypto";
import type { ProcessFiles } from "../files/files.js";
import { file, folder } from "../files/layer.js";
import type { Process, Program } from "../program.js";
import { assignDataOwner } from "./data-owner.js";
import { debianSystem } from "./debian.js";
import type { Image, ImageCatalogue } from "./image.js";
import { isPortOpen } from "./listener.js";
import { mysqladmin, mysqlClient } from "./mysql/client.js";
import { logFormatOf } from "./mysql/messages.js";
import { imageSetting, initialize, mysqld, runServer } from "./mysql/server.js";
import { parsePort, readServerSettings } from "./mysql/settings.js";
import { listScripts, runScripts } from "./sql/entrypoint.js";
import { passesStartupRules, predatesStartupRules } from "./sql/startup-rules.js";
import { isAtLeast, type SqlDialect } from "./sql/tokens.js";
import { installed, layers } from "./system.js";
import { resolveVersion, UNKNOWN_TAG } from "./versions.js";
import { writeAndReturn } from "./write.js";

const RELEASES = {
  MySQL: ["9.5.0", "9.4.0", "8.4.7", "8.0.44", "5.7.44", "5.6.51", "5.5.62"],
  MariaDB: ["12.1.2", "12.0.2", "11.8.5", "11.4.9", "10.11.15", "10.6.24", "10.5.29", "10.4.34", "10.3.39", "5.5.64"],
};

/** The PID of the temporary server that the entry point starts to initialize the database. */
const TEMPORARY_SERVER_PID = 82;

/**
 * Whether the data directory has files that make `mysqld --initialize` fail. MySQL 8 ignores lost+found, and MariaDB
 * ignores all files.
 */
function hasBlockingFiles(
  { files }: Process,
  { product, version }: SqlDialect,
  settings: ReadonlyMap<string, string>,
): boolean {
  const dataDir = settings.get("datadir") as string;
  if (product !== "MySQL" || !isAtLeast(version, "5.7") || files.kind(dataDir) !== "directory") return false;
  const ignoresLostAndFound = isAtLeast(version, "8") || settings.has("ignore_db_dir");
  const ignored = [settings.get("ignore_db_dir"), ignoresLostAndFound && "lost+found"];
  return files.names(dataDir).some((name) => name[0] !== "." && !ignored.includes(name));
}

/**
 * The image's docker-entrypoint.sh. On first start, it initializes the data directory and runs the init scripts on a
 * temporary server. It then replaces itself with the command. Source: github.com/docker-library/mysql and /mariadb.
 */
const entrypoint =
  (dialect: SqlDialect, server: string): Program =>
  async (process) => {
    const [, ...words] = process.args;
    const command = words[0]?.startsWith("-") ? [server, ...words] : words;
    const isServer = command[0] === "mysqld" || command[0] === "mariadbd";
    const wantsHelp = command.some((word) => /^(?:-V|--version|--help|-\?)$/.test(word));
    if (!isServer || wantsHelp) return process.become(command);
    const logLine = (text: string, level = "Note"): Promise<void> =>
      process.stdout.write(
        `${new Date(process.now()).toISOString().slice(0, 19).replace("T", " ")}+00:00 [${level}] [Entrypoint]: ${text}\n`,
      );
    const { files, stdout, stderr } = process;
    const { product, version } = dialect;
    const logFormat = logFormatOf(dialect);
    const startedMessage = `Entrypoint script for ${product} Server ${logFormat.packageOf(version)} started.`;
    await logLine(startedMessage);
    if (files.user.uid === 0) {
      await logLine("Switching to dedicated user 'mysql'");
      await logLine(startedMessage);
    }
    const settings = readServerSettings(process, command);
    const dataDir = settings.get("datadir") as string;
    assignDataOwner(files, dataDir, "mysql");
    // If the system database exists, the data directory is already initialized.
    if (files.kind(`${dataDir}/mysql`) === "directory") return process.become(command);
    const setting = (name: string) => imageSetting(process, dialect, name);
    const passwordVariables = [
      "ROOT_PASSWORD",
      product === "MySQL" ? "ALLOW_EMPTY_PASSWORD" : "ALLOW_EMPTY_ROOT_PASSWORD",
      "RANDOM_ROOT_PASSWORD",
    ];
    if (![...passwordVariables, "ALLOW_EMPTY_PASSWORD", "ROOT_PASSWORD_HASH"].some(setting)) {
      const variableList = passwordVariables.map((name) => `\n    - ${product.toUpperCase()}_${name}`).join("");
      await logLine("Database is uninitialized and password option is not specified", "ERROR");
      return writeAndReturn(
        stdout,
        `    You need to specify one of the following as an environment variable:${variableList}\n`,
        1,
      );
    }
    const startup = { process, dialect, args: command, folder: dataDir };
    if (!(await passesStartupRules("setup", startup))) return 1;
    await logLine("Initializing database files");
    const logValues = { version, ms: process.now(), pid: TEMPORARY_SERVER_PID, port: 0 };
    const notEmptyErrors = ["--initialize specified but the data directory has files in it. Aborting.", "Aborting"];
    if (hasBlockingFiles(process, dialect, settings))
      return writeAndReturn(stderr, logFormat.errors(logValues.ms, notEmptyErrors), 1);
    const wantsRandomPassword = setting("RANDOM_ROOT_PASSWORD");
    const password = wantsRandomPassword ? randomBytes(24).toString("base64") : (setting("ROOT_PASSWORD") ?? "");
    if (!(await passesStartupRules("firstLogin", startup))) {
      // When the real entry point fails here, it has created only the root account. Remove the variables for the other
      // user and database, so that `initialize` does the same.
      for (const name of process.env.keys()) if (/^MYSQL_(?:DATABASE|USER)/.test(name)) process.env.delete(name);
      initialize(process, dialect, dataDir, password);
      return 1;
    }
    initialize(process, dialect, dataDir, password);
    await stderr.write(logFormat.initialized(logValues));
    await logLine("Database files initialized");
    await logLine("Starting temporary server");
    await stderr.write(logFormat.started(logValues));
    await logLine("Temporary server started.");
    if (wantsRandomPassword) await logLine(`GENERATED ROOT PASSWORD: ${password}`);
    const database = setting("DATABASE");
    // The user is created only if a password is set too.
    const user = setting("PASSWORD") && setting("USER");
    if (database) await logLine(`Creating database ${database}`);
    if (user) await logLine(`Creating user ${user}`);
    if (user && database) await logLine(`Giving user ${user} access to schema ${database}`);
    await stdout.write("\n");
    if (listScripts(process).length > 0) {
      const client = [product.toLowerCase(), "-uroot", "-hlocalhost", ...(database ? [database] : [])];
      const env = new Map([...process.env, ["MYSQL_PWD", password]]);
      const code = await runServer(
        process,
        dialect,
        [...command, "--read-only=0", "--super-read-only=0"],
        (temporaryServer) => runScripts(temporaryServer, client, env, logLine),
      );
      if (code !== 0) return code;
    }
    await logLine("Stopping temporary server");
    await stderr.write(logFormat.stopped(logValues));
    await logLine("Temporary server stopped");
    await stdout.write("\n");
    await logLine(`${product} init process done. Ready for start up.`);
    await stdout.write("\n");
    return process.become(command);
  };

/** The image's own health check, for probes of MariaDB. */
const healthcheck: Program = async (process) =>
  (await isPortOpen(process, parsePort(readServerSettings(process).get("port")))) ? 0 : 1;

/** MariaDB's names for MySQL's programs. Since version 11, the MariaDB image no longer has the MySQL names. */
const MARIADB_NAMES = { mysql: "mariadb", mysqladmin: "mariadb-admin", mysqld: "mariadbd" };

/**
 * Links `mysql`, `mysqladmin` and `mysqld` to MariaDB's programs if an earlier mockube release created the data
 * directory, because its pod may rely on those names.
 */
function restoreMysqlNames(root: ProcessFiles): void {
  const customFolders = root.mounts().flatMap(({ path }) => (root.kind(`${path}/ibdata1`) ? path : []));
  if (!["/var/lib/mysql", ...customFolders].some((path) => predatesStartupRules(root, path))) return;
  for (const [oldName, name] of Object.entries(MARIADB_NAMES))
    if (!root.kind(`/usr/bin/${oldName}`)) root.makeLink(`/usr/bin/${oldName}`, `/bin/${name}`);
}

function image(product: "MySQL" | "MariaDB", tag: string): Image {
  const isVersionUnknown = tag === UNKNOWN_TAG;
  const dialect = { product, isPostgres: false, isVersionUnknown, version: resolveVersion(tag, RELEASES[product]) };
  const isMariadb = product === "MariaDB";
  const hasMysqlNames = !isMariadb || isVersionUnknown || !isAtLeast(dialect.version, "11");
  const mysqlPrograms = { mysql: mysqlClient(dialect), mysqladmin: mysqladmin(dialect), mysqld: mysqld(dialect) };
  const programs = isMariadb
    ? {
        ...(hasMysqlNames ? mysqlPrograms : {}),
        mariadb: mysqlPrograms.mysql,
        "mariadb-admin": mysqlPrograms.mysqladmin,
        mariadbd: mysqlPrograms.mysqld,
      }
    : mysqlPrograms;
  const writable = folder({}, { mode: 0o1777, uid: 999, gid: 999 });
  const layer = folder({
    "docker-entrypoint-initdb.d": folder({}),
    etc: folder({
      mysql: folder({ "conf.d": folder({}), "my.cnf": file("[mysqld]\n!includedir /etc/mysql/conf.d/\n") }),
    }),
    run: folder({ mysqld: writable }),
    var: folder({ lib: folder({ mysql: writable }) }),
  });
  const system = debianSystem("", { users: ["mysql:x:999:999::/home/mysql:/bin/bash"], groups: ["mysql:x:999:"] }, [
    "curl",
  ]);
  const server = isMariadb ? "mariadbd" : "mysqld";
  const scripts = {
    "docker-entrypoint.sh": entrypoint(dialect, server),
    ...(isMariadb ? { "healthcheck.sh": healthcheck } : {}),
  };
  return {
    entrypoint: ["docker-entrypoint.sh"],
    command: [server],
    prepareFiles: hasMysqlNames ? undefined : restoreMysqlNames,
    env: { [`${product.toUpperCase()}_VERSION`]: dialect.version },
    layer: layers(system, installed(programs, "bin"), installed(scripts), layer),
  };
}

export const MYSQL: ImageCatalogue = {
  "library/mysql": (tag) => image("MySQL", tag),
  "library/mariadb": (tag) => image("MariaDB", tag),
};
