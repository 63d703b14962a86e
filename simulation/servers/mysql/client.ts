/** The clients `mysql` and `mysqladmin`. */

import { MYSQL_SOCKET, PACKAGE_SOCKET } from "../../../containers/databases/mysql.js";
import { runUnobserved } from "../../files/observer.js";
import { readUsers } from "../../files/users.js";
import { isRelayed } from "../../kernel/network/virtual-network.js";
import type { Process, Program } from "../../kernel/program.js";
import { warnOfIgnored } from "../../kernel/unsimulated.js";
import type { CommandOptions } from "../../lib/command-line/options.js";
import { openInput } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { textWidth } from "../../lib/terminal/width.js";
import { dialSql, dialSqlSocket, SqlChannel, type SqlDialFailure, type SqlReply } from "../sql/channel.js";
import { askPassword, isInteractive, readScript, readTerminal, type SqlInput } from "../sql/input.js";
import { columnWidths, pad, writeAll } from "../sql/output.js";
import { pingRealMysql, reportMissingSocket } from "../sql/real-ping.js";
import type { SqlDialect } from "../sql/tokens.js";
import { versionLine } from "./messages.js";
import { ERROR_NUMBERS } from "./runtime-files.js";
import { hasCustomMainConfig, isMariadbImage, parsePort, readClientOptions } from "./settings.js";

/** The connection options, in the notation of `parseOptionSpec`. Those after `V,version` have no effect. */
export const CONNECTION_OPTIONS = `h,host: P,port: u,user: p,password:: --protocol: --connect-timeout,connect_timeout: S,socket: V,version C,compress
  --ssl:: --skip-ssl --ssl-mode: --ssl-verify-server-cert:: --get-server-public-key --default-character-set,default_character_set: --max-allowed-packet,max_allowed_packet: w,wait::`;
const CLIENT_OPTIONS = `${CONNECTION_OPTIONS} e,execute: D,database: t,table B,batch N,skip-column-names s,silent r,raw E,vertical f,force A,no-auto-rehash n,unbuffered --comments`;

/** The `isPostgres` argument of the helpers that this client shares with `psql`. */
const IS_POSTGRES = false;
/** How deeply `source` commands may be nested. */
const MAX_SOURCE_DEPTH = 20;
const MAX_COLUMN_WIDTH = 1024;

const clientError = (code: number, message: string): SqlReply => ({ error: { code: `${code} (HY000)`, message } });

function connectionError(failure: SqlDialFailure, host: string, port: number, socket: string): SqlReply {
  // The numbers in parentheses are system errors: ENOENT (2), ETIMEDOUT (110), ECONNREFUSED (111) or getaddrinfo's.
  const code = failure.socketError?.code;
  if (code)
    return clientError(
      2002,
      `Can't connect to local MySQL server through socket '${socket}' (${ERROR_NUMBERS[code] ?? code})`,
    );
  if (failure.lookupError)
    return clientError(2005, `Unknown MySQL server host '${host}' (${failure.lookupError.errno})`);
  return clientError(2003, `Can't connect to MySQL server on '${host}:${port}' (${failure.isTimeout ? 110 : 111})`);
}

/** Lists the options without effect that could have changed the outcome. */
function listIgnored({ args }: Process, { has, value }: CommandOptions, isConnected: boolean): string[] {
  const ignored = args.some((arg) => /^--max.allowed.packet/.test(arg)) ? ["--max-allowed-packet"] : [];
  if (!isConnected) return has("w") ? [...ignored, "--wait"] : ignored;
  if (/^verify/i.test(value("ssl-mode") ?? "")) ignored.push("--ssl-mode");
  if (/^(|1|on|true)$/i.test(value("ssl-verify-server-cert") ?? "off")) ignored.push("--ssl-verify-server-cert");
  if (!/^utf8/i.test(value("default-character-set") ?? "utf8")) ignored.push("--default-character-set");
  return ignored;
}

/** Without `-u`, the client logs in under the name of its account in the container. */
function defaultUser({ files, env }: Process): string {
  const { uid } = files.user;
  if (uid === 0) return "root";
  const account = readUsers(files).find(({ id }) => id === uid);
  return account?.name ?? env.get("USER") ?? env.get("LOGNAME") ?? env.get("LOGIN") ?? "UNKNOWN_USER";
}

function defaultSocket(process: Process): string {
  const { files, env } = process;
  const usesPackageDefault = runUnobserved(files, () => hasCustomMainConfig(process) && files.kind(PACKAGE_SOCKET));
  return env.get("MYSQL_UNIX_PORT") ?? (usesPackageDefault ? PACKAGE_SOCKET : MYSQL_SOCKET);
}

/** `localhost` means the socket. MariaDB takes a port on the command line as a request for TCP, but MySQL does not. */
function usesSocket(process: Process, options: CommandOptions, host: string): boolean {
  const impliesTcp = isMariadbImage(process) && process.args.some((arg) => /^(?:-P|--port)/.test(arg));
  const protocol = options.value("protocol") ?? (impliesTcp ? "tcp" : "socket");
  return host === "localhost" && protocol.toLowerCase() !== "tcp";
}

/** Connects and logs in. On failure there is no channel, and the reply has the error. */
export async function connectMysql(
  process: Process,
  options: CommandOptions,
  database?: string,
  needsLogin = true,
): Promise<SqlReply & { channel?: SqlChannel }> {
  const { env, args } = process;
  const host = options.value("h") ?? env.get("MYSQL_HOST") ?? "localhost";
  const isSocket = usesSocket(process, options, host);
  const socket = options.value("S") ?? defaultSocket(process);
  const port = parsePort(options.value("P") ?? env.get("MYSQL_TCP_PORT"));
  const promptsForPassword = args.includes("-p") || args.includes("--password");
  const password = promptsForPassword
    ? await askPassword(process, "Enter password: ")
    : (options.value("p") ?? env.get("MYSQL_PWD"));

  const timeout = Number(options.value("connect-timeout")) || undefined;
  const channel = await (isSocket ? dialSqlSocket(process, socket, port) : dialSql(process, host, port, timeout));
  await warnOfIgnored(process, listIgnored(process, options, channel instanceof SqlChannel));
  if (!(channel instanceof SqlChannel)) {
    if (isSocket && !needsLogin) reportMissingSocket(process, socket);
    return connectionError(channel, host, port, socket);
  }
  if (!needsLogin && isRelayed(channel.connection.stream)) return pingRealMysql(process, channel, timeout);

  const user = options.value("u") ?? defaultUser(process);
  const reply = await channel.login({ user, password, database, isSocket }, needsLogin);
  if (reply.error) channel.close();
  return reply.error ? reply : { ...reply, channel };
}

const formatRowCount = (count: number): string => `${count} row${count === 1 ? "" : "s"}`;

function* formatVertically({ columns = [], rows = [] }: SqlReply, hasNames: boolean): Generator<string> {
  const names = columns.map(({ name }) => name);
  const width = Math.max(...names.map(textWidth));
  const stars = "*".repeat(27);
  const labels = names.map((name) => (hasNames ? `${name.padStart(width)}: ` : ""));
  for (const [rowIndex, row] of rows.entries()) {
    const fields = row.map((cell, i) => `${labels[i]}${cell ?? "NULL"}\n`);
    yield `${stars} ${rowIndex + 1}. row ${stars}\n${fields.join("")}`;
  }
}

function* formatWithTabs({ columns = [], rows = [] }: SqlReply, hasNames: boolean, isRaw: boolean): Generator<string> {
  const names = columns.map(({ name }) => name);
  const escapeCell = (cell: string): string =>
    isRaw ? cell : cell.replace(/[\\\t\n]/g, (char) => JSON.stringify(char).slice(1, -1));
  for (const row of hasNames ? [names, ...rows] : rows)
    yield `${row.map((cell) => escapeCell(cell ?? "NULL")).join("\t")}\n`;
}

function* formatTable({ columns = [], rows = [] }: SqlReply, hasNames: boolean): Generator<string> {
  const names = columns.map(({ name }) => name);
  const widths = columnWidths(hasNames ? [names, ...rows] : rows, "NULL").map((width, i) =>
    Math.min(MAX_COLUMN_WIDTH, Math.max(width, columns[i].isRequired ? 0 : "NULL".length)),
  );
  const formatRow = (cells: readonly (string | null)[]): string => {
    const isHeader = cells === names;
    const paddedCells = cells.map((cell, i) => pad(cell ?? "NULL", widths[i], !isHeader && columns[i].isNumber));
    return `| ${paddedCells.join(" | ")} |\n`;
  };

  const border = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+\n`;
  yield hasNames ? border + formatRow(names) + border : border;
  for (const row of rows) yield formatRow(row);
  yield border;
}

/** Formats the summary that the interactive client prints after a statement. */
function summarize({ tag, rows, count, matched, records = 0 }: SqlReply, time: string): string {
  if (tag === "USE") return "Database changed\n";
  if (rows) return `${rows.length > 0 ? `${formatRowCount(rows.length)} in set` : "Empty set"} ${time}\n\n`;
  const inserted =
    tag === "INSERT" && records !== 1
      ? `Records: ${records}  Duplicates: ${Math.max(0, records - Number(count))}  Warnings: 0\n`
      : "";
  const updated = matched === undefined ? "" : `Rows matched: ${matched}  Changed: ${count}  Warnings: 0\n`;
  return `Query OK, ${formatRowCount(count ?? records)} affected ${time}\n${inserted}${updated}\n`;
}

/** A `mysql` client that has logged in. */
class MysqlClientSession {
  private readonly isMariadb: boolean;
  /** Whether the client runs in a terminal, and not in batch mode (`-B`). */
  private readonly isTerminal: boolean;
  /** Whether the user types the statements at a prompt. */
  private readonly isInteractive: boolean;

  constructor(
    private readonly process: Process,
    private readonly dialect: SqlDialect,
    private readonly options: CommandOptions,
    private readonly channel: SqlChannel,
    private database: SqlReply["database"],
  ) {
    this.isMariadb = dialect.product === "MariaDB";
    this.isTerminal = isInteractive(process) && !options.has("B");
    this.isInteractive = this.isTerminal && !options.has("e");
  }

  /** Runs the statements from `-e`, standard input or the terminal, and returns the exit code. */
  async run(server: SqlReply["server"]): Promise<number> {
    const { process, dialect, options } = this;
    if (!this.isInteractive) {
      const script = options.has("e") ? options.values("e").join(" ") : process.stdin;
      return (await this.runInputs(readScript(process, script, IS_POSTGRES))) ?? 0;
    }
    await process.stdout.write(
      `Welcome to the ${dialect.product} monitor.  Commands end with ; or \\g.\nServer version: ${server?.version}, simulated by mockube\n\n`,
    );
    await this.runInputs(readTerminal(process, IS_POSTGRES, this.prompt));
    return writeAndReturn(process.stdout, "Bye\n");
  }

  private prompt = (pendingSql: string, openQuote: string): string => {
    if (pendingSql) return `${openQuote || "-"}> `.padStart("mysql> ".length);
    return this.isMariadb ? `MariaDB [${this.database ?? "(none)"}]> ` : "mysql> ";
  };

  /** Returns an exit code if the client must exit, or undefined to continue. */
  private async runInputs(inputs: AsyncIterable<SqlInput>, sourceDepth = 0): Promise<number | undefined> {
    for await (const input of inputs) {
      const code = await this.runInput(input, sourceDepth);
      if (code !== undefined) return code;
    }
    return undefined;
  }

  private async runInput({ sql, command = "", lineRange }: SqlInput, sourceDepth: number): Promise<number | undefined> {
    const { process } = this;
    const [word, argument] = command.split(/\s+/);
    if (/^(?:exit|quit|\\q)$/i.test(word)) return 0;
    if (/^source$/i.test(word) && sourceDepth < MAX_SOURCE_DEPTH)
      return this.runInputs(readScript(process, openInput(process, argument), IS_POSTGRES), sourceDepth + 1);

    const statement = /^use$/i.test(word) ? `USE \`${argument?.replaceAll("`", "")}\`` : sql;
    // The remaining client commands are `use`, `\g` or `\G` (send), and `\c` (cancel). Plain SQL has no command.
    const isSupportedCommand = /^(?:use|\\g|\\c|)$/i.test(word);
    if (isSupportedCommand && (statement === "" || word === "\\c")) return undefined;

    const reply: SqlReply = isSupportedCommand
      ? await this.query(statement)
      : { error: { code: "1235 (42000)", message: `the command ${word} is not simulated by mockube` } };
    this.database = reply.database;
    await this.printReply(reply, lineRange[0], word === "\\G");

    const stopsOnError = !this.isInteractive && !this.options.has("f");
    return reply.error && stopsOnError ? 1 : undefined;
  }

  private async query(statement: string): Promise<SqlReply> {
    const reply = await this.channel.query(statement, IS_POSTGRES);
    return reply ?? clientError(2013, "Lost connection to MySQL server during query");
  }

  private async printReply(reply: SqlReply, line: number, isVertical: boolean): Promise<void> {
    const { stdout, stderr } = this.process;
    if (reply.notice?.startsWith("mockube")) await stderr.write(`${reply.notice}\n`);
    if (reply.error) {
      const location = this.isInteractive ? "" : ` at line ${line}`;
      await stderr.write(`ERROR ${reply.error.code}${location}: ${reply.error.message}\n`);
      return;
    }
    await writeAll(stdout, this.formatRows(reply, isVertical));
    if (this.isInteractive) await stdout.write(summarize(reply, this.isMariadb ? "(0.000 sec)" : "(0.00 sec)"));
  }

  private formatRows(reply: SqlReply, isVertical: boolean): Iterable<string> {
    const { options } = this;
    if (!reply.rows?.length) return [];
    // `-N` or a repeated `-s` hides the column names.
    const hasNames = !options.has("N") && options.values("s").length < 2;
    if (isVertical || options.has("E")) return formatVertically(reply, hasNames);
    const isTable = options.has("t") || (this.isTerminal && !options.has("s"));
    return isTable ? formatTable(reply, hasNames) : formatWithTabs(reply, hasNames, options.has("r"));
  }
}

export const mysqlClient =
  (dialect: SqlDialect): Program =>
  async (process) => {
    const { stdout, stderr } = process;
    const isMariadb = dialect.product === "MariaDB";
    const options = readClientOptions(process, "mysql", CLIENT_OPTIONS);
    if (options.has("V")) return writeAndReturn(stdout, versionLine("mysql", dialect));
    if (!isMariadb && process.args.some((arg) => /^(?:-p|--password=)./.test(arg)))
      await stderr.write("mysql: [Warning] Using a password on the command line interface can be insecure.\n");

    const requestedDatabase = options.operands[0] ?? options.value("D");
    const { channel, error, server, database } = await connectMysql(process, options, requestedDatabase);
    if (!channel) return writeAndReturn(stderr, `ERROR ${error?.code}: ${error?.message}\n`, 1);
    try {
      return await new MysqlClientSession(process, dialect, options, channel, database).run(server);
    } finally {
      channel.close();
    }
  };

export const mysqladmin =
  (dialect: SqlDialect): Program =>
  async (process) => {
    const name = process.args[0].replace(/.*\//, "");
    const options = readClientOptions(process, "mysqladmin", `${CONNECTION_OPTIONS} s,silent`);
    if (options.has("V")) return writeAndReturn(process.stdout, versionLine(name, dialect));
    const [command = "--help"] = options.operands;
    const rejectCommand = (word: string): Promise<number> =>
      writeAndReturn(process.stderr, `${name}: ${word} is not simulated by mockube\n`, 1);
    if (command !== "ping" && command !== "status") return rejectCommand(command);

    const { channel, error, server } = await connectMysql(process, options, undefined, command !== "ping");
    channel?.close();
    if (error) {
      const text = `${name}: connect to server at '${options.value("h") ?? "localhost"}' failed\nerror: '${error.message}'\n`;
      // The result may be unknown even if the client was told to print no error.
      if (options.has("s")) process.trace?.onOutput(error.message);
      else await process.stderr.write(text);
      // `ping` succeeds on an error of the server, such as 1045 (access denied). Those from 2000 to 2999 are the client's.
      return command === "ping" && !error.code.startsWith("2") ? 0 : 1;
    }

    if (command === "ping") {
      await process.stdout.write("mysqld is alive\n");
    } else {
      await process.stdout.write(`Uptime: ${server?.uptime ?? 0}\n`);
      await process.stderr.write(`${name}: the other counters are not simulated by mockube\n`);
    }
    const extraCommand = options.operands.find((word) => word !== command);
    return extraCommand ? rejectCommand(extraCommand) : 0;
  };
