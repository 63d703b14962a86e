/** The clients `mysql` and `mysqladmin`. */
import type { Process, Program } from "../../program.js";
import type { CommandOptions } from "../../shell/options.js";
import { openInput } from "../../shell/streams.js";
import { textWidth } from "../../shell/terminal/width.js";
import { dialSql, dialSqlSocket, SqlChannel, type SqlReply } from "../sql/channel.js";
import { readText } from "../sql/entrypoint.js";
import { askPassword, isInteractive, readScript, readTerminal, type SqlInput } from "../sql/input.js";
import { columnWidths, pad, writeAll } from "../sql/output.js";
import type { SqlDialect } from "../sql/tokens.js";
import { writeAndReturn } from "../write.js";
import { versionLine } from "./messages.js";
import { MYSQL_SOCKET, parsePort, readClientOptions } from "./settings.js";

/** The connection options, in the notation of `parseOptionSpec`. Those after `V,version` are accepted and ignored. */
export const CONNECTION_OPTIONS = `h,host: P,port: u,user: p,password:: --protocol: --connect-timeout,connect_timeout: V,version S,socket: C,compress
  --ssl:: --skip-ssl --ssl-mode: --ssl-verify-server-cert:: --get-server-public-key --default-character-set,default_character_set: --max-allowed-packet,max_allowed_packet: w,wait::`;
const CLIENT_OPTIONS = `${CONNECTION_OPTIONS} e,execute: D,database: t,table B,batch N,skip-column-names s,silent r,raw E,vertical f,force A,no-auto-rehash n,unbuffered --comments`;

/** Connects and logs in. On failure there is no channel, and the reply has the error. */
export async function connectMysql(
  process: Process,
  options: CommandOptions,
  database?: string,
): Promise<SqlReply & { channel?: SqlChannel }> {
  const { env, files, args } = process;
  const host = options.value("h") ?? env.get("MYSQL_HOST") ?? "localhost";
  const isSocket = host === "localhost" && options.value("protocol")?.toLowerCase() !== "tcp";
  // The simulated socket is a file that contains the server's port.
  const port = parsePort(
    options.value("P") ??
      (isSocket && files.kind(MYSQL_SOCKET) ? readText(process, MYSQL_SOCKET) : env.get("MYSQL_TCP_PORT")),
  );
  const promptsForPassword = args.includes("-p") || args.includes("--password");
  const password = promptsForPassword
    ? await askPassword(process, "Enter password: ")
    : (options.value("p") ?? env.get("MYSQL_PWD"));
  const timeout = Number(options.value("connect-timeout")) || undefined;
  const channel = await (isSocket ? dialSqlSocket(process, port) : dialSql(process, host, port, timeout));
  if (channel instanceof SqlChannel) {
    const reply = await channel.login({ user: options.value("u") ?? "root", password, database, isSocket });
    if (reply.error) channel.close();
    return reply.error ? reply : { ...reply, channel };
  }
  // The numbers in parentheses are system errors: ENOENT (2), ETIMEDOUT (110), ECONNREFUSED (111) and EAI_NONAME (-2).
  const [code, message] = isSocket
    ? [2002, `Can't connect to local MySQL server through socket '${MYSQL_SOCKET}' (2)`]
    : channel.address
      ? [2003, `Can't connect to MySQL server on '${host}:${port}' (${channel.isTimeout ? 110 : 111})`]
      : [2005, `Unknown MySQL server host '${host}' (-2)`];
  return { error: { code: `${code} (HY000)`, message } };
}

const formatRowCount = (count: number): string => `${count} row${count === 1 ? "" : "s"}`;

function* formatRows(
  reply: SqlReply,
  style: "table" | "vertical" | "tabs",
  options: CommandOptions,
): Generator<string> {
  const { columns = [], rows = [] } = reply;
  // `-N` or a repeated `-s` hides the column names.
  const hasNames = !options.has("N") && options.values("s").length < 2;
  const names = columns.map(({ name }) => name);
  if (rows.length === 0) return;
  if (style === "vertical") {
    const width = Math.max(...names.map(textWidth));
    const stars = "*".repeat(27);
    const labels = names.map((name) => (hasNames ? `${name.padStart(width)}: ` : ""));
    for (const [rowIndex, row] of rows.entries()) {
      const fields = row.map((cell, i) => `${labels[i]}${cell ?? "NULL"}\n`);
      yield `${stars} ${rowIndex + 1}. row ${stars}\n${fields.join("")}`;
    }
  } else if (style === "tabs") {
    const escapeCell = (cell: string): string =>
      options.has("r") ? cell : cell.replace(/[\\\t\n]/g, (char) => JSON.stringify(char).slice(1, -1));
    for (const row of hasNames ? [names, ...rows] : rows)
      yield `${row.map((cell) => escapeCell(cell ?? "NULL")).join("\t")}\n`;
  } else {
    const widths = columnWidths(hasNames ? [names, ...rows] : rows, "NULL").map((width, i) =>
      Math.min(1024, Math.max(width, columns[i].isRequired ? 0 : "NULL".length)),
    );
    const formatRow = (cells: readonly (string | null)[]): string =>
      `| ${cells.map((cell, i) => pad(cell ?? "NULL", widths[i], cells !== names && columns[i].isNumber)).join(" | ")} |\n`;
    const border = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+\n`;
    yield hasNames ? border + formatRow(names) + border : border;
    for (const row of rows) yield formatRow(row);
    yield border;
  }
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

export const mysqlClient =
  (dialect: SqlDialect): Program =>
  async (process) => {
    const { stdout, stderr } = process;
    const isMariadb = dialect.product === "MariaDB";
    const options = readClientOptions(process, "mysql", CLIENT_OPTIONS);
    if (options.has("V")) return writeAndReturn(stdout, versionLine("mysql", dialect));
    if (!isMariadb && process.args.some((arg) => /^(?:-p|--password=)./.test(arg)))
      await stderr.write("mysql: [Warning] Using a password on the command line interface can be insecure.\n");
    const requestedDatabase = options.rest[0] ?? options.value("D");
    let { channel, error, server, database } = await connectMysql(process, options, requestedDatabase);
    if (!channel) return writeAndReturn(stderr, `ERROR ${error?.code}: ${error?.message}\n`, 1);
    const isTerminal = isInteractive(process) && !options.has("B");
    const isInteractiveSession = isTerminal && !options.has("e");
    const style = options.has("t") || (isTerminal && !options.has("s")) ? "table" : "tabs";
    /** Runs statements. Returns an exit code if the client must exit, or undefined to continue. */
    const run = async (inputs: AsyncIterable<SqlInput>, depth = 0): Promise<number | undefined> => {
      for await (const { sql, command = "", lines } of inputs) {
        const [word, argument] = command.split(/\s+/);
        if (/^(?:exit|quit|\\q)$/i.test(word)) return 0;
        if (/^source$/i.test(word) && depth < 20) {
          const code = await run(readScript(process, openInput(process, argument), false), depth + 1);
          if (code !== undefined) return code;
          continue;
        }
        const statement = /^use$/i.test(word) ? `USE \`${argument?.replaceAll("`", "")}\`` : sql;
        // The remaining client commands are `use`, `\g` or `\G` (send), and `\c` (cancel). Plain SQL has no command.
        const isSupportedCommand = /^(?:use|\\g|\\c|)$/i.test(word);
        if (isSupportedCommand && (statement === "" || word === "\\c")) continue;
        const unsupportedReply = {
          error: { code: "1235 (42000)", message: `the command ${word} is not simulated by mockube` },
        };
        const reply: SqlReply = (isSupportedCommand ? await channel.query(statement, false) : unsupportedReply) ?? {
          error: { code: "2013 (HY000)", message: "Lost connection to MySQL server during query" },
        };
        database = reply.database;
        if (reply.notice?.startsWith("mockube")) await stderr.write(`${reply.notice}\n`);
        if (reply.error) {
          await stderr.write(
            `ERROR ${reply.error.code}${isInteractiveSession ? "" : ` at line ${lines[0]}`}: ${reply.error.message}\n`,
          );
          if (!isInteractiveSession && !options.has("f")) return 1;
          continue;
        }
        await writeAll(stdout, formatRows(reply, word === "\\G" || options.has("E") ? "vertical" : style, options));
        if (isInteractiveSession) await stdout.write(summarize(reply, isMariadb ? "(0.000 sec)" : "(0.00 sec)"));
      }
      return undefined;
    };
    const prompt = (pending: string, open: string): string => {
      if (pending) return `${open || "-"}> `.padStart(7);
      return isMariadb ? `MariaDB [${database ?? "(none)"}]> ` : "mysql> ";
    };
    try {
      const script = options.has("e") ? options.values("e").join(" ") : process.stdin;
      if (!isInteractiveSession) return (await run(readScript(process, script, false))) ?? 0;
      await stdout.write(
        `Welcome to the ${dialect.product} monitor.  Commands end with ; or \\g.\nServer version: ${server?.version}, simulated by mockube\n\n`,
      );
      await run(readTerminal(process, false, prompt));
      return await writeAndReturn(stdout, "Bye\n");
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
    const [command = "--help"] = options.rest;
    if (command !== "ping" && command !== "status")
      return writeAndReturn(process.stderr, `${name}: ${command} is not simulated by mockube\n`, 1);
    const { channel, error, server } = await connectMysql(process, options);
    channel?.close();
    if (!error) {
      await process.stdout.write(`${command === "ping" ? "mysqld is alive" : `Uptime: ${server?.uptime ?? 0}`}\n`);
      if (command === "status")
        await process.stderr.write(`${name}: the other counters are not simulated by mockube\n`);
      const extraCommand = options.rest.find((word) => word !== command);
      return extraCommand
        ? writeAndReturn(process.stderr, `${name}: ${extraCommand} is not simulated by mockube\n`, 1)
        : 0;
    }
    await process.stderr.write(
      `${name}: connect to server at '${options.value("h") ?? "localhost"}' failed\nerror: '${error.message}'\n`,
    );
    // `ping` succeeds on error 1045 (access denied), because the server did respond.
    return command === "ping" && error.code.startsWith("1045") ? 0 : 1;
  };
