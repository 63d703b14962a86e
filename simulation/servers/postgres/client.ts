/** The clients `psql` and `pg_isready`. */

import { posix } from "node:path";
import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { openInput } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import type { SqlReply } from "../sql/channel.js";
import { askPassword, isInteractive, readScript, readTerminal, type SqlInput } from "../sql/input.js";
import { writeAll } from "../sql/output.js";
import { PING_RESULTS } from "../sql/real-ping.js";
import { isPasswordMissing } from "./access.js";
import { connect, type PostgresConnection, type PostgresTarget, ping, resolveTarget } from "./connection.js";
import { formatAligned, formatCommandTag, formatError, formatUnaligned } from "./format.js";

const CONNECTION_OPTIONS = "h,host: p,port: U,username: d,dbname: q,quiet V,version";
const PSQL_OPTIONS = `${CONNECTION_OPTIONS} c,command: f,file: v,set,variable: l,list t,tuples-only A,no-align F,field-separator: w,no-password W,password X,no-psqlrc n,no-readline`;

/** psql's exit codes. `scriptError` means that ON_ERROR_STOP ended a script. */
const EXIT = { ok: 0, error: 1, connectionError: 2, scriptError: 3 };
const SYNTAX_ERROR_CODE = "1064 ";
const MAX_INCLUDE_DEPTH = 20;
const QUIT_COMMANDS = ["\\q", "\\quit", "exit", "quit"];
const TRANSACTION_MARKS = { open: "*", failed: "!", none: "" };
/** Selects PostgreSQL's syntax in the SQL helpers that are shared with the MySQL client. */
const IS_POSTGRES = true;

/**
 * A psql session. Methods that run SQL or commands return an exit code. Their `location` parameter is the prefix for
 * error messages, such as `psql:init.sql:3: `.
 */
class Psql {
  private connection!: PostgresConnection;
  private target!: PostgresTarget;
  private transaction: SqlReply["transaction"];
  private stopsOnError: boolean;
  /** The folder of the file that is being read. */
  private folder = ".";

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {
    this.stopsOnError = options.values("v").some((assignment) => /^ON_ERROR_STOP=(?:1|on|true)$/i.test(assignment));
  }

  /** Replaces the current connection. Returns an error message on failure. */
  async login(target: PostgresTarget, promptsForPassword = false): Promise<string | undefined> {
    const password = promptsForPassword
      ? await askPassword(this.process, `Password for user ${target.user}: `)
      : target.password;
    const result = await connect(this.process, { ...target, password });
    if (typeof result === "string") {
      const mayPrompt = !promptsForPassword && !this.options.has("w");
      return mayPrompt && isPasswordMissing(result) ? this.login(target, true) : result;
    }
    this.close();
    this.connection = result;
    this.target = { ...target, password };
    this.transaction = undefined;
    return undefined;
  }

  close(): void {
    this.connection?.channel.close();
  }

  /** Formats a prompt such as `shop=#`. */
  prompt(pendingSql: string, openQuote: string): string {
    const inputMark = openQuote.at(-1) ?? (pendingSql ? "-" : "=");
    const roleMark = this.connection.isSuperuser ? "#" : ">";
    return `${this.target.database}${inputMark}${TRANSACTION_MARKS[this.transaction ?? "none"]}${roleMark} `;
  }

  private async printStatus(text: string): Promise<void> {
    if (!this.options.has("q")) await this.process.stdout.write(`${text}\n`);
  }

  private printRows(reply: SqlReply): Promise<void> {
    const { options, process } = this;
    const isTuplesOnly = options.has("t");
    const lines = options.has("A")
      ? formatUnaligned(reply, isTuplesOnly, options.value("F"))
      : formatAligned(reply, isTuplesOnly);
    return writeAll(process.stdout, lines);
  }

  /** Sends a statement or backslash command to the server, and prints the reply. */
  private async query(sql: string, { location = "", printsTag = true } = {}): Promise<number> {
    const { stderr } = this.process;
    const reply = await this.connection.channel.query(sql, true);
    if (!reply) {
      await stderr.write("server closed the connection unexpectedly\nconnection to server was lost\n");
      return EXIT.connectionError;
    }
    const { error, notice, tag, count, columns } = reply;
    const isBackslashCommand = sql.startsWith("\\");
    this.transaction = reply.transaction;
    if (notice) await stderr.write(`${location}${isBackslashCommand ? "" : "NOTICE:  "}${notice}\n`);
    this.reportCertainty(reply);
    if (error) {
      const message = isBackslashCommand ? error.message : formatError(sql, error);
      return writeAndReturn(stderr, `${location}${message}\n`, EXIT.error);
    }
    if (columns) await this.printRows(reply);
    if (printsTag && tag && tag !== "SELECT") await this.printStatus(formatCommandTag(tag, count));
    return EXIT.ok;
  }

  /** No skipped statement causes invalid syntax, unless the script has needed its result to write the SQL. */
  private reportCertainty({ error, notice }: SqlReply): void {
    const supervisor = this.process.trace?.supervisor;
    if (notice?.startsWith("mockube skipped a statement") && supervisor?.isOutputCaptured(this.process))
      supervisor.addGap({ kind: "content", name: this.process.args[0] }, true);
    if (error?.summary && error.code.startsWith(SYNTAX_ERROR_CODE)) supervisor?.recordCertainFailure();
  }

  private async reconnect(args: readonly string[], location: string): Promise<number> {
    const { process, target } = this;
    const [database = target.database, user = target.user] = args.map((arg) => arg.replaceAll('"', ""));
    const error = await this.login({ ...target, database, user });
    if (error) {
      await process.stderr.write(`${location}\\connect: ${error}`);
      // A script must not continue in the wrong database.
      return isInteractive(process) ? EXIT.error : EXIT.connectionError;
    }
    await this.printStatus(`You are now connected to database "${database}" as user "${user}".`);
    return EXIT.ok;
  }

  private async runBackslashCommand(line: string, location = "", includeDepth = 0): Promise<number> {
    const [name, ...args] = line.replace(/;$/, "").split(/\s+/);
    if (name === "\\g" || name === "\\q") return EXIT.ok;
    if (name === "\\c" || name === "\\connect") return this.reconnect(args, location);
    if (name === "\\echo") return writeAndReturn(this.process.stdout, `${args.join(" ").replaceAll("'", "")}\n`);
    const included = this.findIncludedFile(name, args);
    if (included && includeDepth < MAX_INCLUDE_DEPTH) return this.runFile(included, includeDepth + 1);
    if (name === "\\set" && args[0] === "ON_ERROR_STOP") {
      this.stopsOnError = !["off", "0", "false"].includes(args[1]);
      return EXIT.ok;
    }
    // The server answers the commands that describe objects, and refuses all others.
    return this.query([name, ...args].join(" "), { location });
  }

  /** Returns undefined for another command, and for a path with a variable, which is not simulated. */
  private findIncludedFile(command: string, [word = ""]: readonly string[]): string | undefined {
    if (word.startsWith(":")) return undefined;
    const path = word.replace(/^'(.*)'$/, "$1");
    if (command === "\\i" || command === "\\include") return path;
    if (command !== "\\ir" && command !== "\\include_relative") return undefined;
    return posix.isAbsolute(path) ? path : posix.join(this.folder, path);
  }

  private async runFile(path: string, includeDepth = 0): Promise<number> {
    const inputs = readScript(this.process, openInput(this.process, path), IS_POSTGRES);
    const outerFolder = this.folder;
    this.folder = posix.dirname(path);
    const code = await this.runInputs(inputs, path === "-" ? "<stdin>" : path, includeDepth);
    this.folder = outerFolder;
    return code;
  }

  private async runInput({ sql, command, isLast }: SqlInput, location: string, includeDepth: number): Promise<number> {
    if (sql && command === "\\g") return this.query(sql, { location });
    // The server refuses the other commands that send a statement, and notes what that might have created.
    if (sql && command) return this.query(`${command}\n${sql}`, { location });
    if (command) return this.runBackslashCommand(command, location, includeDepth);
    return sql ? this.query(isLast ? sql : `${sql};`, { location }) : EXIT.ok;
  }

  async runInputs(inputs: AsyncIterable<SqlInput>, fileName?: string, includeDepth = 0): Promise<number> {
    for await (const input of inputs) {
      if (input.command && QUIT_COMMANDS.includes(input.command)) break;
      const [, lastLine] = input.lineRange;
      const location = fileName ? `psql:${fileName}:${lastLine}: ` : "";
      const code = await this.runInput(input, location, includeDepth);
      if (code === EXIT.connectionError) return code;
      if (code !== EXIT.ok && this.stopsOnError) return EXIT.scriptError;
    }
    return EXIT.ok;
  }

  /** Runs the argument of `-c`, whose statements form one transaction. */
  private async runCommandOption(text: string): Promise<number> {
    if (text.startsWith("\\")) return this.runBackslashCommand(text);
    const statements: string[] = [];
    for await (const { sql } of readScript(this.process, text, IS_POSTGRES)) {
      // Keep the semicolon, because error messages quote the statement as it was typed.
      if (sql) statements.push(text.includes(`${sql};`) ? `${sql};` : sql);
    }

    const needsTransaction = statements.length > 1 && !this.transaction && !this.connection.channel.isForeign;
    let code = needsTransaction ? await this.query("BEGIN", { printsTag: false }) : EXIT.ok;
    if (code !== EXIT.ok) return code;
    for (const sql of statements) {
      code = await this.query(sql);
      if (code !== EXIT.ok) break;
    }
    const commitCode = needsTransaction ? await this.query("COMMIT", { printsTag: false }) : EXIT.ok;
    return commitCode === EXIT.ok ? code : commitCode;
  }

  /** Runs `-l` or each `-c`, and then each `-f` unless something has failed. */
  async runOptions(): Promise<number> {
    const { options, process } = this;
    const commands = options.has("l") ? ["\\l"] : options.values("c");
    let exitCode = EXIT.ok;
    for (const command of commands) {
      const code = await this.runCommandOption(command);
      if (code !== EXIT.ok) exitCode = code;
    }
    for (const path of options.values("f")) {
      if (path !== "-" && !process.files.kind(path))
        return writeAndReturn(process.stderr, `psql: error: ${path}: No such file or directory\n`, EXIT.error);
      if (exitCode === EXIT.ok) exitCode = await this.runFile(path);
    }
    return exitCode;
  }
}

export const psql =
  (version: string): Program =>
  async (process) => {
    const options = readOptions(process.args, PSQL_OPTIONS);
    if (options.has("V")) return writeAndReturn(process.stdout, `psql (PostgreSQL) ${version}\n`);
    const client = new Psql(process, options);
    const target = resolveTarget(process, options);
    const error = typeof target === "string" ? target : await client.login(target, options.has("W"));
    if (error) return writeAndReturn(process.stderr, `psql: error: ${error}`, EXIT.connectionError);
    try {
      if (["c", "f", "l"].some(options.has)) return await client.runOptions();
      if (!isInteractive(process)) return await client.runInputs(readScript(process, process.stdin, IS_POSTGRES));
      await process.stdout.write(`psql (${version}, simulated by mockube)\n\n`);
      return await client.runInputs(readTerminal(process, IS_POSTGRES, client.prompt.bind(client)));
    } finally {
      client.close();
    }
  };

export const pgIsReady =
  (version: string): Program =>
  async (process) => {
    const options = readOptions(process.args, `${CONNECTION_OPTIONS} t,timeout:`);
    if (options.has("V")) return writeAndReturn(process.stdout, `pg_isready (PostgreSQL) ${version}\n`);
    const target = resolveTarget(process, options);
    // Exit code 3 means that no attempt was made.
    if (typeof target === "string") return writeAndReturn(process.stderr, `pg_isready: error: ${target}`, 3);
    const result = await ping(process, { ...target, connectTimeoutSeconds: Number(options.value("t") ?? 3) });
    const text = `${target.host}:${target.port} - ${result}\n`;
    return writeAndReturn(process.stdout, options.has("q") ? "" : text, PING_RESULTS.indexOf(result));
  };
