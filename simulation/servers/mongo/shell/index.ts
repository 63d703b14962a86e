/** mongosh, the MongoDB shell. It runs scripts, piped input or an interactive session. */

import { SystemError } from "../../../errors.js";
import type { Process, Program } from "../../../kernel/program.js";
import type { Descriptor, Terminal } from "../../../kernel/streams/descriptor.js";
import { notSimulatedMessage, unsimulatedOrUnknown, warnOfIgnored } from "../../../kernel/unsimulated.js";
import { queryRecords } from "../../../lib/dns/resolver.js";
import { readTextLines } from "../../../lib/io/bytes.js";
import { writeAndReturn } from "../../../lib/io/write.js";
import { HostUnreachableError, NameResolutionError } from "../../../lib/net/connection.js";
import { Allocation } from "../../../lib/process/memory.js";
import { Editor, INTERRUPTED } from "../../../shell/interactive/editor.js";
import { MongoClient, MongoNetworkError } from "../client.js";
import { splitHost } from "../config.js";
import { type MongoDocument, objectId } from "../values.js";
import { createConstructors } from "./constructors.js";
import { MongoshCursor } from "./cursor.js";
import { MongoshDatabase } from "./db.js";
import { inspectValue } from "./inspect.js";
import type { ShellServer } from "./object.js";
import { type MongoshOptions, readMongoshOptions } from "./options.js";
import { parseScript } from "./parser.js";
import { ReplicaSetHelper } from "./rs.js";
import { ScriptRunner } from "./run.js";
import { createJsonGlobals, toBson } from "./serialization.js";
import { ScriptSyntaxError } from "./tokens.js";
import type { ScriptStatement } from "./tree.js";
import { numberOf, ScriptError, ScriptObject, type ScriptValue, valueToString } from "./values.js";

/** Thrown by `quit(code)`. */
class Quit extends Error {
  constructor(readonly exitCode: number) {
    super();
  }
}

/** Unlike JavaScript, mongosh gives a top-level function declaration a value. */
const withFunctionValues = (statements: readonly ScriptStatement[]): ScriptStatement[] =>
  statements.flatMap((statement): ScriptStatement[] =>
    statement.kind === "declare" && statement.keyword === "function"
      ? [statement, { kind: "expression", value: { kind: "value", value: `[Function: ${statement.name}]` } }]
      : [statement],
  );

const MAX_PRIMARY_POLLS = 20;
const PRIMARY_POLL_MS = 100;

/** Connects to `host`. If `isReplicaSet` is true and another member is the primary, connects to that member instead. */
async function connectThrough(process: Process, host: string, isSet: boolean): Promise<MongoClient> {
  const client = await MongoClient.connect(process, ...splitHost(host));
  // Poll, because members that have just started may still be electing a primary.
  for (let i = 0; ; i++) {
    const { setName, primary, me, isreplicaset } = await client.runCommand("admin", { hello: 1 });
    client.isSetMember = setName !== undefined || isreplicaset === true;
    // Stay on this server if it is standalone, is the primary, or was addressed directly.
    if (setName === undefined || primary === me || (primary !== undefined && !isSet)) return client;
    if (typeof primary === "string") {
      client.close();
      const toPrimary = await MongoClient.connect(process, ...splitHost(primary));
      toPrimary.isSetMember = true;
      return toPrimary;
    }
    if (i === MAX_PRIMARY_POLLS) return client;
    await process.sleep(PRIMARY_POLL_MS);
  }
}

/** Connects to a server, or to the primary of a replica set. Throws NameResolutionError or MongoNetworkError. */
async function connectToPrimary(process: Process, { hosts, isReplicaSet }: MongoshOptions): Promise<MongoClient> {
  let lastError: unknown;
  for (const host of hosts) {
    try {
      return await connectThrough(process, host, isReplicaSet);
    } catch (error) {
      if (!(error instanceof NameResolutionError || error instanceof HostUnreachableError)) throw error;
      lastError = error;
    }
  }
  throw lastError;
}

/** Logs in if the user has given a name. Returns the error that ends the shell. */
async function logIn(client: MongoClient, { login }: MongoshOptions): Promise<string | undefined> {
  if (login?.unsimulated) return `MongoshUnimplementedError: ${notSimulatedMessage(login.unsimulated)}\n`;
  // Without a login, only a server that answers nothing ends the shell.
  const command = login ? { authenticate: 1, user: login.user, pwd: login.password } : { ping: 1 };
  const { ok, errmsg } = await client.runCommand(login?.db ?? "admin", command);
  return ok === 1 ? undefined : `MongoServerError: ${String(errmsg)}\n`;
}

/** Returns the role that the prompt shows, given the server's reply to `hello`. */
function promptRole({ isWritablePrimary, secondary }: MongoDocument): string {
  if (isWritablePrimary) return "primary";
  return secondary ? "secondary" : "other";
}

class Mongosh implements ShellServer {
  readonly isLegacy: boolean;
  /** The cursor that `it` continues. */
  private lastCursor: MongoshCursor | undefined;
  private readonly runner: ScriptRunner;
  private readonly replies = new WeakSet<object>();
  private hasPrintedReply = false;

  constructor(
    private readonly process: Process,
    private readonly client: MongoClient,
    options: MongoshOptions,
  ) {
    this.isLegacy = options.isLegacy;
    this.runner = new ScriptRunner(
      { ...this.createGlobals(), db: new MongoshDatabase(this, options.db) },
      { turn: () => process.turn(), onCaughtRefusal: (error) => this.printError(error) },
    );
  }

  /** The name of the current database. Scripts can change it by assigning to `db`. */
  private get db(): string {
    return valueToString(this.runner.globals.read("db"));
  }

  /** Creates the global variables that scripts can use. */
  private createGlobals(): Readonly<Record<string, ScriptValue>> {
    const { process } = this;
    const print = async (...values: readonly ScriptValue[]): Promise<undefined> => {
      const texts = await Promise.all(
        values.map((value) => (value === undefined && !this.isLegacy ? "" : this.formatValue(value))),
      );
      await process.stdout.write(`${texts.join(" ")}\n`);
      return undefined;
    };
    const quit = (code: ScriptValue): never => {
      throw new Quit(numberOf(code ?? 0));
    };
    return {
      ...createConstructors(process),
      ...createJsonGlobals(this.isLegacy),
      console: { log: print, error: print },
      exit: quit,
      print,
      printjson: this.isLegacy ? (value) => print(value) : print,
      quit,
      rs: new ReplicaSetHelper(this),
      sleep: async (ms) => void (await process.sleep(numberOf(ms))),
      ...(this.isLegacy ? { tojson: inspectValue } : {}),
    };
  }

  newObjectId = (): MongoDocument => objectId(this.process);

  async runCommand(db: string, command: MongoDocument): Promise<MongoDocument> {
    const { skippedScript, ...reply } = await this.client.runCommand(db, toBson(command));
    if (typeof skippedScript === "string")
      await this.process.stderr.write(
        `mockube skipped what is not simulated in ${skippedScript}: data may be missing\n`,
      );
    this.replies.add(reply);
    if (reply.ok === 1) return reply;
    throw new ScriptError(`MongoServerError[${String(reply.codeName)}]`, String(reply.errmsg), reply);
  }

  private async formatValue(value: ScriptValue): Promise<string> {
    if (this.replies.has(Object(value)) && !this.hasPrintedReply) {
      this.hasPrintedReply = true;
      if (this.client.isSetMember)
        await warnOfIgnored(this.process, ["$clusterTime and the other bookkeeping in replies"]);
    }
    return inspectValue(value instanceof ScriptObject ? await value.displayValue() : value);
  }

  /** Runs a shell command that is not JavaScript, such as `use` or `show`. */
  private async tryShellCommand(line: string): Promise<string | undefined> {
    if (line.trim() === "it") return (await this.lastCursor?.displayValue()) || "no cursor";
    const [, word, name = ""] = /^\s*(use|show)\s+([\w-]+)\s*;?\s*$/.exec(line) ?? [];
    if (word === "use") {
      if (name === this.db && !this.isLegacy) return `already on db ${name}`;
      this.runner.globals.assign("db", new MongoshDatabase(this, name));
      return `switched to db ${name}`;
    }
    if (word !== "show") return undefined;
    if (!/^(?:dbs|databases|collections|tables)$/.test(name))
      throw new ScriptError("MongoshUnimplementedError", unsimulatedOrUnknown(`show ${name}`));
    const { databases, cursor } = /^(?:dbs|databases)$/.test(name)
      ? await this.runCommand("admin", { listDatabases: 1 })
      : await this.runCommand(this.db, { listCollections: 1 });
    const found = (databases ?? (cursor as MongoDocument).firstBatch) as readonly MongoDocument[];
    if (databases) await warnOfIgnored(this.process, ["the sizes of databases"]);
    return found
      .map((entry) => String(entry.name))
      .sort((a, b) => a.localeCompare(b, "en"))
      .join("\n");
  }

  private evaluate(text: string): Promise<ScriptValue> {
    const statements = parseScript(text);
    return this.runner.run(this.isLegacy ? statements : withFunctionValues(statements));
  }

  /** Runs a script, and shows its last value. Throws ScriptError, ScriptSyntaxError or Quit. */
  async run(text: string, { showsResult = true } = {}): Promise<void> {
    const value = (await this.tryShellCommand(text)) ?? (await this.evaluate(text));
    if (value instanceof MongoshCursor) this.lastCursor = value;
    if (showsResult && value !== undefined) await this.process.stdout.write(`${await this.formatValue(value)}\n`);
  }

  private async printError(error: unknown): Promise<void> {
    if (error instanceof ScriptSyntaxError) await this.process.stderr.write(`SyntaxError: ${error.message}\n`);
    else if (error instanceof ScriptError) await this.process.stderr.write(`${error.errorName}: ${error.message}\n`);
    else throw error;
  }

  /** Runs a script and returns the exit code. */
  async runReportingErrors(text: string, { showsResult = true } = {}): Promise<number> {
    try {
      await this.run(text, { showsResult });
      return 0;
    } catch (error) {
      await this.printError(error);
      return 1;
    }
  }

  /** Runs input line by line. An incomplete statement continues on the next line. */
  async runLines(readLine: (isContinuation: boolean) => Promise<string | undefined>): Promise<void> {
    let text = "";
    const memory = new Allocation(this.process);
    for (let line = await readLine(false); line !== undefined; line = await readLine(text !== "")) {
      text += `${line}\n`;
      memory.resize(text.length);
      await this.process.turn();
      if (/^\s*(?:exit|quit)\s*;?\s*$/.test(text)) return;
      try {
        if (text.trim() !== "") await this.run(text);
      } catch (error) {
        if (error instanceof ScriptSyntaxError && error.isIncomplete) continue;
        await this.printError(error);
      }
      text = "";
    }
    if (text.trim() !== "") await this.runReportingErrors(text);
  }

  async runInteractive(terminal: Descriptor & { readonly terminal: Terminal }): Promise<void> {
    const editor = new Editor(this.process, terminal);
    await this.runLines(async (isContinuation) => {
      const hello = await this.client.runCommand("admin", { hello: 1 });
      const setPrefix = hello.setName === undefined ? "" : `${String(hello.setName)} [direct: ${promptRole(hello)}] `;
      const line = await editor.read(isContinuation ? "... " : `${setPrefix}${this.db}> `);
      if (line === INTERRUPTED) return undefined;
      if (line !== undefined) editor.addToHistory(line);
      return line;
    });
  }
}

async function runShell(process: Process, options: MongoshOptions, client: MongoClient): Promise<number> {
  const shell = new Mongosh(process, client, options);
  const scripts = [
    ...options.scripts,
    ...options.files.map((path) => Buffer.from(process.files.read(path)).toString()),
  ];
  for (const [index, script] of scripts.entries()) {
    // Only the last `--eval` prints its value.
    const code = await shell.runReportingErrors(script, { showsResult: index === options.scripts.length - 1 });
    if (code !== 0) return code;
  }
  if (scripts.length > 0) return 0;

  const input = process.descriptors.get(0);
  if (input?.terminal) await shell.runInteractive(input as Descriptor & { readonly terminal: Terminal });
  else {
    const lines = readTextLines(process, process.stdin);
    await shell.runLines(async () => (await lines.next()).value);
  }
  return 0;
}

/** Looks up SRV records, without the DNS search list. Returns their targets as `host:port`, or else Node's error code. */
async function lookUpSeedList(process: Process, name: string): Promise<string[] | string> {
  const { records, failure } = await queryRecords(process, name, "SRV");
  if (failure) return failure === "NXDOMAIN" ? "ENOTFOUND" : `E${failure}`;
  return records.map(({ fields: [, , port, host] }) => `${host}:${port}`);
}

/** Formats a network or system error that ends the shell. Rethrows any other error. */
function formatFatalError(error: unknown, { hosts }: MongoshOptions): string {
  if (error instanceof NameResolutionError) return `MongoNetworkError: ${error.message}\n`;
  if (error instanceof HostUnreachableError) {
    const code = error.cause instanceof SystemError ? error.cause.code : "";
    const [, port] = splitHost(hosts[0]);
    return `MongoNetworkError: connect ${code} ${error.address}:${port}\n`;
  }
  if (error instanceof MongoNetworkError) return `MongoNetworkError: ${error.message}\n`;
  if (error instanceof SystemError) return `Error: ${error.code}: ${error.message}\n`;
  throw error;
}

export const mongosh =
  (version: string, { isLegacy = false } = {}): Program =>
  async (process) => {
    let options = readMongoshOptions(process.args, isLegacy);
    if (options.infoFlag === "version") return writeAndReturn(process.stdout, `${version}\n`);
    if (options.infoFlag)
      return writeAndReturn(
        process.stdout,
        "  $ mongosh [options] [db address] [file names (ending in .js or .mongodb)]\n",
      );
    await warnOfIgnored(process, options.ignoredOptions);

    let client: MongoClient | undefined;
    try {
      if (options.isSrv) {
        // Source: MongoDB's specification "Initial DNS Seedlist Discovery".
        const [domain] = splitHost(options.hosts[0]);
        const name = `_mongodb._tcp.${domain}`;
        const hosts = await lookUpSeedList(process, name);
        if (typeof hosts === "string")
          return await writeAndReturn(process.stderr, `Error: querySrv ${hosts} ${name}\n`, 1);
        options = { ...options, hosts };
      }
      client = await connectToPrimary(process, options);
      const loginError = await logIn(client, options);
      if (loginError) return await writeAndReturn(process.stderr, loginError, 1);
      return await runShell(process, options, client);
    } catch (error) {
      if (error instanceof Quit) return error.exitCode;
      return writeAndReturn(process.stderr, formatFatalError(error, options), 1);
    } finally {
      client?.close();
    }
  };
