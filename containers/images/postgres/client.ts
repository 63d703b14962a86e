/** The clients `psql` and `pg_isready`. */
import type { Process, Program } from "../../program.js";
import { type CommandOptions, readOptions } from "../../shell/options.js";
import { openInput } from "../../shell/streams.js";
import { textWidth } from "../../shell/terminal/width.js";
import { readUsers } from "../../shell/users.js";
import { dialSql, dialSqlSocket, SqlChannel, type SqlReply } from "../sql/channel.js";
import { askPassword, isInteractive, readScript, readTerminal, type SqlInput } from "../sql/input.js";
import { columnWidths, pad, writeAll } from "../sql/output.js";
import { writeAndReturn } from "../write.js";
import { POSTGRES_PORT, POSTGRES_SOCKETS } from "./server.js";

const CONNECTION_OPTIONS = "h,host: p,port: U,username: d,dbname: q,quiet V,version";
const PSQL_OPTIONS = `${CONNECTION_OPTIONS} c,command: f,file: v,set,variable: l,list t,tuples-only A,no-align F,field-separator: w,no-password W,password X,no-psqlrc n,no-readline`;

interface PostgresTarget {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string | undefined;
  readonly database: string;
  readonly timeout: number | undefined;
}

/** Parses a database name, which can also be a URL or a connection string such as `host=db user=app`. */
function parseConnection(name: string): Record<string, string | undefined> {
  if (/^postgres(?:ql)?:\/\//.test(name)) {
    const { hostname, port, username, password, pathname } = new URL(name);
    const parts = { host: hostname, port, user: username, password, dbname: pathname.slice(1) };
    return Object.fromEntries(Object.entries(parts).map(([key, value]) => [key, decodeURIComponent(value)]));
  }
  const pairs = [...name.matchAll(/(\w+)\s*=\s*(?:'([^']*)'|(\S*))/g)].map(([, key, a, b]) => [key, a ?? b]);
  return pairs.length > 0 ? Object.fromEntries(pairs) : { dbname: name };
}

function resolveTarget({ env, files }: Process, options: CommandOptions): PostgresTarget {
  const operands = [...options.rest];
  const given = parseConnection(options.value("d") ?? operands.shift() ?? env.get("PGDATABASE") ?? "");
  const account = readUsers(files).find(({ fields }) => Number(fields[2]) === files.user.uid)?.name;
  const user = given.user || options.value("U") || operands[0] || env.get("PGUSER") || account || "postgres";
  return {
    host: given.host || options.value("h") || env.get("PGHOST") || POSTGRES_SOCKETS,
    port: Number(given.port || options.value("p") || env.get("PGPORT") || POSTGRES_PORT),
    user,
    database: given.dbname || (options.has("l") ? "postgres" : user),
    password: given.password || env.get("PGPASSWORD"),
    timeout: Number(given.connect_timeout ?? env.get("PGCONNECT_TIMEOUT")) || undefined,
  };
}

const dial = (process: Process, { host, port, timeout }: PostgresTarget) =>
  host.startsWith("/") ? dialSqlSocket(process, port) : dialSql(process, host, port, timeout);

/** Connects and logs in. Returns an error message on failure. */
async function connect(
  process: Process,
  target: PostgresTarget,
): Promise<(SqlReply & { channel: SqlChannel }) | string> {
  const { host, port, user, password, database } = target;
  const isSocket = host[0] === "/";
  const channel = await dial(process, target);
  const address = channel instanceof SqlChannel ? channel.connection.address : channel.address;
  if (!address) return `could not translate host name "${host}" to address: Name or service not known\n`;
  const where = isSocket
    ? `on socket "${host}/.s.PGSQL.${port}"`
    : `at "${host}"${address === host ? "" : ` (${address})`}, port ${port}`;
  const failed = (reason: string): string => `connection to server ${where} failed: ${reason}\n`;
  if (!(channel instanceof SqlChannel))
    return failed(
      isSocket
        ? "No such file or directory\n\tIs the server running locally and accepting connections on that socket?"
        : `Connection ${channel.isTimeout ? "timed out" : "refused"}\n\tIs the server running on that host and accepting TCP/IP connections?`,
    );
  const reply = await channel.login({ user, password, database, isSocket });
  if (!reply.error) return { ...reply, channel };
  channel.close();
  if (!password && process.files.kind(process.env.get("PGPASSFILE") ?? `${process.env.get("HOME")}/.pgpass`))
    await process.stderr.write("psql: the password file is not simulated by mockube; set PGPASSWORD instead\n");
  return failed(reply.error.message.replace(/^(?!fe_)/, "FATAL:  "));
}

const centered = (text: string, width: number): string => " ".repeat(Math.max(0, width - textWidth(text)) >> 1) + text;

class Psql {
  session!: SqlReply & { channel: SqlChannel };
  transaction: SqlReply["transaction"];
  private stopsOnError: boolean;

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
    public target: PostgresTarget,
  ) {
    this.stopsOnError = options.values("v").some((assignment) => /^ON_ERROR_STOP=(?:1|on|true)$/i.test(assignment));
  }

  /** Logs in, prompting for the password if `shouldPrompt` is set. Returns an error message on failure. */
  async login(target: PostgresTarget, shouldPrompt = false): Promise<string | undefined> {
    const password = shouldPrompt
      ? await askPassword(this.process, `Password for user ${target.user}: `)
      : target.password;
    const session = await connect(this.process, { ...target, password });
    if (typeof session === "string")
      return session.includes("fe_sendauth") && !shouldPrompt && !this.options.has("w")
        ? this.login(target, true)
        : session;
    this.session?.channel.close();
    [this.session, this.target, this.transaction] = [session, { ...target, password }, undefined];
    return undefined;
  }

  private *format({ columns = [], rows = [], title, footer }: SqlReply): Generator<string> {
    const isTuplesOnly = this.options.has("t");
    const names = columns.map(({ name }) => name);
    const count = `(${rows.length} row${rows.length === 1 ? "" : "s"})`;
    const ending = isTuplesOnly ? "" : (footer ?? [count]).map((line) => `${line}\n`).join("");
    if (this.options.has("A")) {
      for (const row of isTuplesOnly ? rows : [...(title ? [[title]] : []), names, ...rows])
        yield `${row.join(this.options.value("F") ?? "|")}\n`;
      return yield ending;
    }
    const widths = columnWidths([names, ...rows], "");
    const rule = widths.map((width) => "-".repeat(width + 2)).join("+");
    if (title && !isTuplesOnly) yield `${centered(title, rule.length)}\n`;
    if (!isTuplesOnly)
      yield ` ${names.map((name, i) => pad(centered(name, widths[i]), widths[i])).join(" | ")} \n${rule}\n`;
    for (const row of rows)
      yield ` ${row.map((cell, i) => pad(cell ?? "", i === row.length - 1 && !columns[i].isNumber ? 0 : widths[i], columns[i].isNumber)).join(" | ")}\n`;
    yield `${ending}\n`;
  }

  /** Runs a statement, and prints its result. Returns 1 after an error, and 2 if the connection is lost. */
  async query(sql: string, prefix = "", isSilent = false): Promise<number> {
    const { stdout, stderr } = this.process;
    const reply = await this.session.channel.query(sql, true);
    if (!reply)
      return writeAndReturn(stderr, "server closed the connection unexpectedly\nconnection to server was lost\n", 2);
    const { error, notice, tag, count, columns } = reply;
    const isCommand = sql[0] === "\\";
    this.transaction = reply.transaction;
    if (notice) await stderr.write(`${prefix}${isCommand ? "" : "NOTICE:  "}${notice}\n`);
    if (error) {
      const text = isCommand
        ? error.message
        : `ERROR:  ${error.message.replace(/$/m, () => formatErrorPosition(sql, error.at))}`;
      return writeAndReturn(stderr, `${prefix}${text}\n`, 1);
    }
    if (columns) await writeAll(stdout, this.format(reply));
    if (tag && tag !== "SELECT" && !isSilent && !this.options.has("q"))
      await stdout.write(`${tag}${tag === "INSERT" ? " 0" : ""}${count === undefined ? "" : ` ${count}`}\n`);
    return 0;
  }

  private async command(line: string, prefix: string, depth: number): Promise<number> {
    const { process, target } = this;
    const [word, ...args] = line.replace(/;$/, "").split(/\s+/);
    const printUnlessQuiet = (text: string) => writeAndReturn(process.stdout, this.options.has("q") ? "" : `${text}\n`);
    if (word === "\\c" || word === "\\connect") {
      const [database = target.database, user = target.user] = args.map((arg) => arg.replaceAll('"', ""));
      const problem = await this.login({ ...target, database, user });
      return problem
        ? writeAndReturn(process.stderr, `${prefix}\\connect: ${problem}`, isInteractive(process) ? 1 : 2)
        : printUnlessQuiet(`You are now connected to database "${database}" as user "${user}".`);
    }
    if (word === "\\echo") return writeAndReturn(process.stdout, `${args.join(" ").replaceAll("'", "")}\n`);
    if (word === "\\i" && depth < 20)
      return this.run(readScript(process, openInput(process, args[0]), true), args[0], depth + 1);
    if (word !== "\\set" || args[0] !== "ON_ERROR_STOP")
      return word === "\\g" ? 0 : this.query([word, ...args].join(" "), prefix);
    this.stopsOnError = !/^(?:off|0|false)$/.test(args[1]);
    return 0;
  }

  /** Runs statements and backslash commands, and returns psql's exit code. */
  async run(inputs: AsyncIterable<SqlInput>, file?: string, depth = 0): Promise<number> {
    for await (const { sql, command, lines } of inputs) {
      if (/^(?:\\q|\\quit|exit|quit)$/.test(command ?? "")) return 0;
      const prefix = file ? `psql:${file}:${lines[1]}: ` : "";
      // only \g sends an unterminated statement; with other commands, psql keeps waiting for the semicolon
      const isSent = sql !== "" && (command === undefined || command === "\\g");
      let code = 0;
      if (isSent) code = await this.query(command ? sql : `${sql};`, prefix);
      else if (command) code = await this.command(command, prefix, depth);
      if (code === 2 || (code !== 0 && this.stopsOnError)) return code === 2 ? 2 : 3;
    }
    return 0;
  }

  /** Runs the argument of `-c`, whose statements form one transaction. */
  async runText(text: string): Promise<number> {
    if (text[0] === "\\") return text === "\\q" ? 0 : this.command(text, "", 0);
    const statements: string[] = [];
    for await (const { sql } of readScript(this.process, text, true)) if (sql) statements.push(sql);
    const isImplicit = statements.length > 1 && !this.transaction && !this.session.channel.isForeign;
    if (isImplicit) await this.query("BEGIN", "", true);
    let code = 0;
    for (const sql of statements) code ||= await this.query(text.includes(`${sql};`) ? `${sql};` : sql);
    return (isImplicit && (await this.query("COMMIT", "", true))) || code;
  }
}

/** Formats the two lines that point at an error's position. libpq shows at most 60 characters. */
function formatErrorPosition(sql: string, at: number | undefined): string {
  if (at === undefined) return "";
  const before = sql.slice(0, at).split("\n");
  const [line, column] = [sql.split("\n")[before.length - 1], before[before.length - 1].length];
  const end = Math.min(line.length, Math.max(60, column + 10));
  const start = Math.max(0, end - 60);
  const head = `LINE ${before.length}: ${start > 0 ? "..." : ""}`;
  return `\n${head}${line.slice(start, end)}${end < line.length ? "..." : ""}\n${"^".padStart(head.length + column - start + 1)}`;
}

export const psql =
  (version: string): Program =>
  async (process) => {
    const options = readOptions(process.args, PSQL_OPTIONS);
    if (options.has("V")) return writeAndReturn(process.stdout, `psql (PostgreSQL) ${version}\n`);
    const client = new Psql(process, options, resolveTarget(process, options));
    const problem = await client.login(client.target, options.has("W"));
    if (problem) return writeAndReturn(process.stderr, `psql: error: ${problem}`, 2);
    try {
      let code = 0;
      for (const text of options.has("l") ? ["\\l"] : options.values("c")) code = (await client.runText(text)) || code;
      for (const file of options.values("f")) {
        if (file !== "-" && !process.files.kind(file))
          return await writeAndReturn(process.stderr, `psql: error: ${file}: No such file or directory\n`, 1);
        code ||= await client.run(readScript(process, openInput(process, file), true), file === "-" ? "<stdin>" : file);
      }
      if (["c", "f", "l"].some(options.has)) return code;
      if (!isInteractive(process)) return await client.run(readScript(process, process.stdin, true));
      await process.stdout.write(`psql (${version}, simulated by mockube)\n\n`);
      const marks = { open: "*", failed: "!", none: "" };
      const prompt = (pending: string, open: string): string =>
        `${client.target.database}${open.slice(-1) || (pending ? "-" : "=")}${marks[client.transaction ?? "none"]}${client.session.server?.isSuperuser ? "#" : ">"} `;
      return await client.run(readTerminal(process, true, prompt));
    } finally {
      client.session.channel.close();
    }
  };

export const isReady =
  (version: string): Program =>
  async (process) => {
    const options = readOptions(process.args, `${CONNECTION_OPTIONS} t,timeout:`);
    if (options.has("V")) return writeAndReturn(process.stdout, `pg_isready (PostgreSQL) ${version}\n`);
    const target = resolveTarget(process, options);
    const channel = await dial(process, { ...target, timeout: Number(options.value("t") ?? 3) });
    const isReachable = channel instanceof SqlChannel;
    if (isReachable) channel.close();
    const text = `${target.host}:${target.port} - ${isReachable ? "accepting connections" : "no response"}\n`;
    return writeAndReturn(process.stdout, options.has("q") ? "" : text, isReachable ? 0 : 2);
  };
