/** redis-cli: runs one command, the lines of a pipe, or a session. */

import type { Process, Program } from "../../kernel/program.js";
import type { Descriptor, Terminal } from "../../kernel/streams/descriptor.js";
import { readTextLines, toBinaryString } from "../../lib/io/bytes.js";
import { openInput, readAll } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { Editor, INTERRUPTED } from "../../shell/interactive/editor.js";
import { RedisClient, RedisConnectionError } from "./client.js";
import { formatRawReply, formatReply } from "./format.js";
import { runClusterSubcommand } from "./manager/index.js";
import { type RedisOptions, readOptions } from "./options.js";
import { RedisError, type RedisReply, splitCommandLine } from "./protocol.js";
import { isUnsimulated } from "./unsimulated.js";

/** Whether the reply is a multi-line report, which is printed unquoted. */
const isReport = ([name = "", subcommand = ""]: readonly string[]): boolean =>
  /^info$/i.test(name) ||
  (/^cluster$/i.test(name) && /^(?:info|nodes)$/i.test(subcommand)) ||
  (/^client$/i.test(name) && /^(?:list|info)$/i.test(subcommand));

class RedisConsole {
  private isInteractive = false;
  /** The highest exit code of the lines so far. */
  private exitCode = 0;

  constructor(
    private readonly process: Process,
    private readonly options: RedisOptions,
    private readonly client: RedisClient,
    private readonly isRaw: boolean,
  ) {}

  private async printReply(args: readonly string[], reply: RedisReply): Promise<void> {
    let text: string;
    if (isReport(args) && typeof reply === "string") text = reply;
    else if (this.isRaw) text = `${formatRawReply(reply)}\n`;
    else text = formatReply(reply);
    if (isUnsimulated(reply)) this.process.trace?.onOutput(text);
    await this.process.stdout.write(Buffer.from(text, "latin1"));
  }

  /** Sends a command and returns the reply. In cluster mode, follows redirections to other nodes first. */
  private async sendCommand(args: readonly string[]): Promise<RedisReply> {
    const { client, options, process } = this;
    for (;;) {
      const reply = await client.request(args);
      const redirect = options.isFollowing && (await client.followRedirect(reply));
      if (!redirect) {
        client.reportCommand(args, reply);
        return reply;
      }
      if (this.isInteractive)
        await process.stdout.write(
          `-> Redirected to slot [${redirect.slot}] located at ${client.host}:${client.port}\n`,
        );
    }
  }

  /** Runs a command as often as `-r` says, and returns the exit code. Throws RedisConnectionError. */
  async run(args: readonly string[]): Promise<number> {
    const { client, options, process } = this;
    let exitCode = 0;
    for (let i = 0; i < options.repeat; i++) {
      if (i > 0 && options.interval > 0) await process.sleep(options.interval * 1000);
      await client.ensureConnected();
      const reply = await this.sendCommand(args);
      await this.printReply(args, reply);
      if ((reply instanceof RedisError && options.isStrict) || isUnsimulated(reply)) exitCode = 1;
      // After SUBSCRIBE or PSUBSCRIBE, print published messages until the connection ends.
      if (/^p?subscribe$/i.test(args[0]) && !(reply instanceof RedisError)) {
        for (;;) await this.printReply(args, await client.readReply());
      }
    }
    return exitCode;
  }

  /** Runs an input line. Returns false if it ends the session. */
  async runLine(text: string): Promise<boolean> {
    const args = splitCommandLine(toBinaryString(text));
    if (!args) await this.process.stdout.write("Invalid argument(s)\n");
    else if (/^(?:quit|exit)$/i.test(args[0] ?? "")) return false;
    else if (/^clear$/i.test(args[0] ?? "")) await this.process.stdout.write("\x1b[H\x1b[2J");
    else if (args.length > 0)
      try {
        this.exitCode = Math.max(this.exitCode, await this.run(args));
      } catch (error) {
        if (!(error instanceof RedisConnectionError)) throw error;
        await this.process.stderr.write(error.message);
      }
    return true;
  }

  private get prompt(): string {
    const { host, port, db, isInTransaction, isConnected } = this.client;
    return isConnected
      ? `${host}:${port}${db > 0 ? `[${db}]` : ""}${isInTransaction ? "(TX)" : ""}> `
      : "not connected> ";
  }

  /** Runs the lines of standard input, and returns the highest exit code. Throws RedisConnectionError. */
  async runPipedLines(): Promise<number> {
    await this.client.ensureConnected();
    for await (const line of readTextLines(this.process, openInput(this.process, "-"))) {
      const shouldContinue = await this.runLine(line);
      if (!shouldContinue) break;
    }
    return this.exitCode;
  }

  /** Runs a session in a terminal. The session starts even if the server is unreachable. */
  async runInteractive(terminal: Descriptor & { readonly terminal: Terminal }): Promise<void> {
    await this.client.ensureConnected().catch((error: unknown) => {
      if (!(error instanceof RedisConnectionError)) throw error;
      return this.process.stderr.write(error.message);
    });

    const editor = new Editor(this.process, terminal);
    this.isInteractive = true;
    for (;;) {
      const text = await editor.read(this.prompt);
      if (text === undefined || text === INTERRUPTED) return;
      editor.addToHistory(text);
      if (!(await this.runLine(text))) return;
    }
  }
}

async function scanKeys(process: Process, client: RedisClient, pattern: string): Promise<number> {
  await client.ensureConnected();
  const reply = await client.request(["SCAN", "0", "MATCH", pattern]);
  const [, keys = []] = Array.isArray(reply) ? reply : [];
  if (Array.isArray(keys) && keys.length > 0) await process.stdout.write(Buffer.from(`${keys.join("\n")}\n`, "latin1"));
  return 0;
}

/** Runs the command in the arguments. Without one, reads commands from the terminal or from standard input. */
async function runCommands(process: Process, options: RedisOptions, client: RedisClient): Promise<number> {
  const input = process.descriptors.get(0);
  const isRaw = options.isRaw ?? process.descriptors.get(1)?.terminal === undefined;
  const redisConsole = new RedisConsole(process, options, client, isRaw);

  const args = options.command.map(toBinaryString);
  // With `-x`, standard input is the last argument.
  if (options.isLastRead) args.push((await readAll(process, process.stdin)).toString("latin1"));
  if (args.length > 0) return await redisConsole.run(args);
  if (!input?.terminal) return await redisConsole.runPipedLines();
  await redisConsole.runInteractive(input as Descriptor & { readonly terminal: Terminal });
  return 0;
}

const PASSWORD_WARNING =
  "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.\n";

const USAGE = "\nUsage: redis-cli [OPTIONS] [cmd [arg [arg ...]]]\n";

/** Works with one server, and reports a connection error as exit code 1. */
async function runClient(process: Process, options: RedisOptions): Promise<number> {
  const client = new RedisClient(process, options);
  try {
    if (options.isScan) return await scanKeys(process, client, options.pattern ?? "*");
    return await runCommands(process, options, client);
  } catch (error) {
    if (!(error instanceof RedisConnectionError)) throw error;
    return writeAndReturn(process.stderr, error.message, 1);
  } finally {
    client.close();
  }
}

export const redisCli =
  (version: string): Program =>
  async (process) => {
    let options: RedisOptions;
    try {
      options = readOptions(process.args, process.env, version);
    } catch (error) {
      return writeAndReturn(process.stderr, `${(error as Error).message}\n`, 1);
    }
    if (options.asks) {
      const usage = options.asks === "help" ? USAGE : "";
      return writeAndReturn(process.stdout, `redis-cli ${version}\n${usage}`);
    }
    if (options.password !== undefined && !options.isSilent) await process.stderr.write(PASSWORD_WARNING);
    if (options.cluster) return runClusterSubcommand(process, options, options.cluster);
    return runClient(process, options);
  };
