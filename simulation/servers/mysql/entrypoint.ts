import { posix } from "node:path";
import { PACKAGE_SOCKET } from "../../../containers/databases/mysql.js";
import { tryCall } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { makeFolders, writeAndReturn } from "../../lib/io/write.js";
import { assignDataOwner } from "../database/data-owner.js";
import { refusesRealData } from "../database/real-data.js";
import { describeNonEmptyFolder } from "../sql/attempts.js";
import { listInitScripts, markPendingScripts, runFirstStart } from "../sql/entrypoint.js";
import { EXITED_EARLY } from "../sql/init-shell.js";
import { passesStartupRules } from "../sql/startup-rules.js";
import type { SqlDialect } from "../sql/tokens.js";
import { isAtLeast } from "../versions.js";
import { ROOT_PASSWORD_SETTINGS, readImageEnv, variablesFor } from "./image-variables.js";
import { runInitScripts } from "./init-scripts.js";
import { logFormatOf, type MysqlLogValues } from "./messages.js";
import { pidFileOf, socketPathOf } from "./runtime-files.js";
import { initialize, runServer } from "./server.js";
import { lacksIncludedFolder, listStrayOptionFiles, readServerSettings } from "./settings.js";
import { MYSQL_STARTUP_RULES } from "./startup-rules.js";

/** The PID of the temporary server that the entry point starts to initialize the database. */
const TEMPORARY_SERVER_PID = 82;
const NOT_EMPTY_ERRORS = ["--initialize specified but the data directory has files in it. Aborting.", "Aborting"];

/**
 * Lists the files in the data directory that make `mysqld --initialize` fail. MySQL 8 ignores lost+found, and MariaDB
 * ignores all files.
 */
function listBlockingFiles(
  { files }: Process,
  { product, version }: SqlDialect,
  settings: ReadonlyMap<string, string>,
): string[] {
  const dataDir = settings.get("datadir") as string;
  if (product !== "MySQL" || !isAtLeast(version, "5.7") || files.kind(dataDir) !== "directory") return [];
  const ignoresLostAndFound = isAtLeast(version, "8") || settings.has("ignore_db_dir");
  const ignored = [settings.get("ignore_db_dir"), ignoresLostAndFound && "lost+found"];
  return files.names(dataDir).filter((name) => name[0] !== "." && !ignored.includes(name));
}

/** One run of the entry point for a command that starts the server. */
class MysqlEntrypoint {
  constructor(
    private readonly process: Process,
    private readonly dialect: SqlDialect,
    private readonly command: readonly string[],
  ) {}

  async run(): Promise<number> {
    const { process, command } = this;
    await this.logStart();

    const settings = readServerSettings(process, command);
    await this.noteLenientOptionFiles();
    const dataDir = settings.get("datadir") as string;
    if (await refusesRealData(process, dataDir)) return 1;
    assignDataOwner(process.files, dataDir, "mysql");
    const startup = { process, dialect: this.dialect, args: command, folder: dataDir };
    if (!(await passesStartupRules(MYSQL_STARTUP_RULES, "entrypoint", startup))) return 1;
    // MariaDB's entry point does not create these folders. If they cannot be created, the server reports it.
    if (this.dialect.product === "MySQL") {
      for (const path of [socketPathOf(settings), pidFileOf(settings)])
        tryCall(() => makeFolders(process.files, posix.dirname(path)));
    }

    const hasSystemDatabase = process.files.kind(`${dataDir}/mysql`) === "directory";
    if (!hasSystemDatabase) {
      const code = await runFirstStart(process, () => this.setUpDatabase(dataDir, settings));
      if (code === EXITED_EARLY) return 0;
      if (code !== 0) return code;
    }
    // As on a real server, the folder has a file, so it survives a copy that drops empty folders.
    const logTable = `${dataDir}/mysql/general_log.CSV`;
    tryCall(() => process.files.kind(logTable) ?? process.files.write(logTable, "", { mode: 0o640 }));
    this.linkPackageSocket(socketPathOf(settings));
    return process.become(command);
  }

  private linkPackageSocket(socket: string): void {
    const { files } = this.process;
    if (this.dialect.product !== "MySQL" || socket === PACKAGE_SOCKET) return;
    tryCall(() => files.remove(PACKAGE_SOCKET));
    tryCall(() => files.makeLink(PACKAGE_SOCKET, socket));
  }

  /** Reads an environment variable of the image: `USER` stands for `MYSQL_USER` or `MARIADB_USER`. */
  private setting = (name: string): string | undefined => readImageEnv(this.process, this.dialect, name);

  private log = (text: string, level = "Note"): Promise<void> => {
    const time = new Date(this.process.now()).toISOString().slice(0, 19).replace("T", " ");
    return this.process.stdout.write(`${time}+00:00 [${level}] [Entrypoint]: ${text}\n`);
  };

  private async logStart(): Promise<void> {
    const { product, version } = this.dialect;
    const message = `Entrypoint script for ${product} Server ${logFormatOf(this.dialect).packageOf(version)} started.`;
    await this.log(message);
    if (this.process.files.user.uid === 0) {
      await this.log("Switching to dedicated user 'mysql'");
      await this.log(message);
    }
  }

  /** Does the work of the first start, and returns an exit code. */
  private async setUpDatabase(dataDir: string, settings: ReadonlyMap<string, string>): Promise<number> {
    const { process, dialect, command } = this;
    const backup = listInitScripts(process).find((path) => /\.tar\.(?:gz|xz|zst)$/.test(path));
    if (backup && dialect.product === "MariaDB")
      return writeAndReturn(process.stderr, `${notSimulatedMessage(`restoring the backup ${backup}`)}\n`, 1);
    if (![...ROOT_PASSWORD_SETTINGS, "ROOT_PASSWORD_HASH"].some(this.setting)) return this.reportMissingPassword();
    const startup = { process, dialect, args: command, folder: dataDir };
    if (!(await passesStartupRules(MYSQL_STARTUP_RULES, "setup", startup))) return 1;

    await this.noteLenientSetup(settings);
    await this.log("Initializing database files");
    const logFormat = logFormatOf(dialect);
    const logValues = { version: dialect.version, ms: process.now(), pid: TEMPORARY_SERVER_PID, port: 0 };
    const blocking = listBlockingFiles(process, dialect, settings);
    if (blocking.length > 0) {
      process.reportAttempt(describeNonEmptyFolder(dataDir, blocking));
      return writeAndReturn(process.stderr, logFormat.formatMessages(logValues.ms, NOT_EMPTY_ERRORS), 1);
    }

    const isRandom = Boolean(this.setting("RANDOM_ROOT_PASSWORD"));
    const password = isRandom ? process.random.bytes(24).toString("base64") : (this.setting("ROOT_PASSWORD") ?? "");
    if (!(await passesStartupRules(MYSQL_STARTUP_RULES, "firstLogin", startup))) {
      // When MySQL's entry point fails here, it has created only the root account. Remove the variables for the other
      // user and database, so that `initialize` does the same.
      const isDropped = (name: string): boolean => /^MYSQL_(?:DATABASE|USER)/.test(name) && dialect.product === "MySQL";
      for (const name of process.env.keys().filter(isDropped)) process.env.delete(name);
      initialize(startup, password, markPendingScripts(process));
      return 1;
    }
    initialize(startup, password, markPendingScripts(process));
    await process.stderr.write(logFormat.initializationLog(logValues));
    await this.log("Database files initialized");

    await this.logTemporaryServerStart(logValues);
    if (isRandom) await this.log(`GENERATED ROOT PASSWORD: ${password}`);
    const database = this.setting("DATABASE");
    await this.logDatabaseAndUser(database);
    if (listInitScripts(process).length > 0) {
      const code = await this.runInitScripts(password, settings);
      if (code !== 0) return code;
    }
    await this.logEndOfSetup(logValues);
    return 0;
  }

  /** Names a reason for which the real entry point would fail or act differently, and this one does not. */
  private noteLeniency(what: string): Promise<void> {
    return this.process.stderr.write(`docker-entrypoint.sh: not simulated by mockube, and ignored: ${what}\n`);
  }

  private async noteLenientOptionFiles(): Promise<void> {
    const { process, dialect } = this;
    for (const path of listStrayOptionFiles(process, dialect))
      await this.noteLeniency(`that the image may not read ${path}`);
    if (lacksIncludedFolder(process)) await this.noteLeniency("that the image stops without /etc/mysql/conf.d");
  }

  private async noteLenientSetup(settings: ReadonlyMap<string, string>): Promise<void> {
    if (this.dialect.product !== "MySQL") return;
    // A replica whose step for cloning was skipped must still start.
    if (/^(?:1|on|true)$/i.test(settings.get("super_read_only") ?? ""))
      await this.noteLeniency("that super_read_only stops the setup of an empty data directory");
    for (const name of ["ROOT_PASSWORD", "USER", "PASSWORD"]) {
      if (/['\\]/.test(this.setting(name) ?? ""))
        await this.noteLeniency(`that the image reads a quote or a backslash in MYSQL_${name} as SQL`);
    }
  }

  private async reportMissingPassword(): Promise<number> {
    const variableList = ROOT_PASSWORD_SETTINGS.map((name) => `\n    - ${variablesFor(this.dialect, name)[0]}`).join(
      "",
    );
    await this.log("Database is uninitialized and password option is not specified", "ERROR");
    return writeAndReturn(
      this.process.stdout,
      `    You need to specify one of the following as an environment variable:${variableList}\n`,
      1,
    );
  }

  private async logTemporaryServerStart(logValues: MysqlLogValues): Promise<void> {
    await this.log("Starting temporary server");
    await this.process.stderr.write(logFormatOf(this.dialect).startupLog(logValues));
    await this.log("Temporary server started.");
  }

  private async logDatabaseAndUser(database: string | undefined): Promise<void> {
    // The user is created only if a password is set too.
    const user = this.setting("PASSWORD") && this.setting("USER");
    if (database) await this.log(`Creating database ${database}`);
    if (user) await this.log(`Creating user ${user}`);
    if (user && database) await this.log(`Giving user ${user} access to schema ${database}`);
    await this.process.stdout.write("\n");
  }

  private runInitScripts(rootPassword: string, settings: ReadonlyMap<string, string>): Promise<number> {
    const { process, dialect, command, log } = this;
    this.linkPackageSocket(socketPathOf(settings));
    const serverCommand = [...command, "--read-only=0", "--super-read-only=0"];
    return runServer(process, dialect, serverCommand, (server) =>
      runInitScripts(server, { settings, rootPassword, log }),
    );
  }

  private async logEndOfSetup(logValues: MysqlLogValues): Promise<void> {
    const { stdout, stderr } = this.process;
    await this.log("Stopping temporary server");
    await stderr.write(logFormatOf(this.dialect).shutdownLog(logValues));
    await this.log("Temporary server stopped");
    await stdout.write("\n");
    await this.log(`${this.dialect.product} init process done. Ready for start up.`);
    await stdout.write("\n");
  }
}

/**
 * The image's docker-entrypoint.sh. On first start, it initializes the data directory and runs the init scripts on a
 * temporary server. It then replaces itself with the command. Source: github.com/docker-library/mysql and /mariadb.
 */
export const mysqlEntrypoint =
  (dialect: SqlDialect, server: string): Program =>
  async (process) => {
    const [, ...words] = process.args;
    const command = words[0]?.startsWith("-") ? [server, ...words] : words;
    const isServer = command[0] === "mysqld" || command[0] === "mariadbd";
    const wantsHelp = command.some((word) => /^(?:-V|--version|--help|-\?)$/.test(word));
    if (!isServer || wantsHelp) return process.become(command);
    return new MysqlEntrypoint(process, dialect, command).run();
  };
