/** Busybox's `nc` and `telnet`. */
import type { Duplex } from "node:stream";
import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { readableDescriptor, writableDescriptor } from "../../kernel/streams/descriptor.js";
import { toByteSink, toByteSource } from "../../kernel/streams/node-streams.js";
import { printError, printErrorAndReturn } from "../../lib/command-line/complain.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { CommandError, type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { resolveAddresses } from "../../lib/dns/resolver.js";
import { readChunks } from "../../lib/io/streams.js";
import {
  type ClientConnection,
  connect,
  HostUnreachableError,
  NameResolutionError,
  OperationTimeoutError,
  withTimeout,
  wrapConnection,
} from "../../lib/net/connection.js";
import { acceptUdp, connectUdp } from "../../lib/net/datagrams.js";

/**
 * Copies stdin to the connection and the connection to stdout, until the peer closes it or sends nothing for
 * `timeoutMs`. `onStdinEnd` is called at the end of stdin.
 */
export async function exchange(
  process: Process,
  { input, output }: ClientConnection,
  timeoutMs: number | undefined,
  onStdinEnd: () => void,
): Promise<void> {
  const sending = (async () => {
    for await (const bytes of readChunks(process.stdin)) await output.write(bytes);
    onStdinEnd();
  })();
  // Ignore write errors, because the peer may close the connection before stdin ends.
  sending.catch(() => {});
  try {
    const receive = () => withTimeout(process, timeoutMs, input.read());
    for (let bytes = await receive(); bytes; bytes = await receive()) await process.stdout.write(bytes);
  } catch (error) {
    if (!(error instanceof OperationTimeoutError)) throw error;
  }
}

/** Connects stdin and stdout to the connection, and sends EOF to the peer when stdin ends. */
export async function relayStdio(process: Process, connection: ClientConnection, timeoutMs?: number): Promise<void> {
  await exchange(process, connection, timeoutMs, connection.end);
  connection.end();
}

/** Returns the timeout of `-w` in milliseconds, if there is one. */
export function parseTimeout(options: CommandOptions): number | undefined {
  const text = options.value("w");
  return text === undefined ? undefined : parseDuration(text);
}

/** Relays the standard streams over UDP, which has no EOF in either direction. */
async function relayUdp(
  process: Process,
  options: CommandOptions,
  host: string,
  port: number,
  command: readonly string[],
): Promise<number> {
  const [address] = await resolveAddresses(process, host);
  if (address === undefined) return printErrorAndReturn(process, `bad address '${host}'`, 1);
  const stream = connectUdp(process, address, port);
  const connection = wrapConnection(process, stream, address);
  try {
    if (options.has("v")) await process.stderr.write(`${host} (${address}:${port}) open\n`);
    // `-z` only scans the port.
    if (options.has("z")) return 0;
    if (command.length > 0) await runOnConnection(process, connection, command);
    else await relayStdio(process, connection, parseTimeout(options));
    return 0;
  } finally {
    stream.destroy();
  }
}

/** Runs a program with the connection as its standard streams. */
async function runOnConnection(process: Process, connection: ClientConnection, args: readonly string[]): Promise<void> {
  const descriptors = new Map([
    ...process.descriptors,
    [0, readableDescriptor(toByteSource(connection.stream))],
    [1, writableDescriptor(toByteSink(connection.stream))],
  ]);
  await process.until(process.run({ args, descriptors, supervisor: null }).exited);
  connection.end();
}

/** Attaches the connection to `command`, or to the standard streams if there is no command. */
function attach(process: Process, connection: ClientConnection, command: readonly string[]): Promise<void> {
  return command.length > 0 ? runOnConnection(process, connection, command) : relayStdio(process, connection);
}

/** Accepts and serves one client, or one after another with `-k` or `-ll`. */
export async function listen(
  process: Process,
  options: CommandOptions,
  port: number,
  command: readonly string[] = [],
  listeningMessage = (host = "[::]"): string => `listening on ${host}:${port} ...`,
): Promise<number> {
  process.checkpoint?.transfer?.onPeer();
  if (options.has("u")) {
    const stream = await acceptUdp(process, port);
    try {
      const connection = wrapConnection(process, stream, "");
      await attach(process, connection, command);
      return 0;
    } finally {
      stream.destroy();
    }
  }

  const pendingConnections: Duplex[] = [];
  let notify = (): void => {};
  const accept = (stream: Duplex): void => {
    pendingConnections.push(stream);
    notify();
  };
  // An operand that is a number is the port.
  const host = options.value("s") ?? options.operands.find((operand) => !/^\d+$/.test(operand));
  const stopListening = process.machine.network.listen(port, accept, host === undefined ? undefined : [host]);
  if (options.has("v")) await process.stderr.write(`${listeningMessage(host)}\n`);
  try {
    do {
      if (pendingConnections.length === 0)
        await process.until(
          new Promise<void>((resolve) => {
            notify = resolve;
          }),
        );
      const connection = wrapConnection(process, pendingConnections.shift() as Duplex, "");
      await attach(process, connection, command);
    } while (options.has("k") || options.values("l").length > 1);
    return 0;
  } finally {
    stopListening();
  }
}

/** Returns the message for a network error. Rethrows any other error. */
function describeNetworkError(error: unknown, host: string, port: number): string {
  if (error instanceof NameResolutionError) return `bad address '${host}'`;
  if (error instanceof HostUnreachableError) return `${host} (${error.address}:${port}): ${error.message}`;
  if (error instanceof OperationTimeoutError) return "timed out";
  if (error instanceof SystemError) return error.message;
  throw error;
}

async function relayTcp(
  process: Process,
  options: CommandOptions,
  host: string,
  port: number,
  command: readonly string[],
): Promise<number> {
  try {
    const connection = await withTimeout(process, parseTimeout(options), connect(process, host, port));
    if (options.has("v")) await process.stderr.write(`${host} (${connection.address}:${port}) open\n`);
    if (options.has("z")) connection.end();
    else await attach(process, connection, command);
    return 0;
  } catch (error) {
    const text = describeNetworkError(error, host, port);
    // A port scan (`-z`) prints closed ports only with `-v`.
    if (!options.has("z") || options.has("v") || error instanceof NameResolutionError) await printError(process, text);
    return 1;
  }
}

export const parsePort = (text: string | undefined): number => {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new UsageError(`bad port '${text ?? ""}'`);
  return port;
};

/** Yields the ports of operands such as `80` and `8080-8090`. */
export function* eachPort(operands: readonly string[]): Generator<number> {
  for (const operand of operands) {
    const [first, last = first] = operand.split("-");
    for (let port = parsePort(first); port <= parsePort(last); port++) yield port;
  }
}

export const nc: Program = async (process) => {
  const execIndex = process.args.indexOf("-e");
  const command = execIndex < 0 ? [] : process.args.slice(execIndex + 1);
  const options = readOptions(execIndex < 0 ? process.args : process.args.slice(0, execIndex), "lp:w:vzknuNi:s:q:4");
  const [host, ...ports] = options.operands;
  if (options.has("l")) return listen(process, options, parsePort(options.value("p") ?? ports[0] ?? host), command);
  if (host === undefined || ports.length === 0) throw new UsageError("usage: nc [-lvz] [-w SEC] HOST PORT");
  const tryPort = options.has("u") ? relayUdp : relayTcp;
  // The command succeeds if at least one port does.
  let code = 1;
  for (const port of eachPort(ports)) code = Math.min(code, await tryPort(process, options, host, port, command));
  return code;
};

export const telnet: Program = async (process) => {
  const [host, port = "23"] = process.args.slice(1).filter((word) => !word.startsWith("-"));
  if (host === undefined) throw new UsageError("usage: telnet HOST [PORT]");
  try {
    const connection = await connect(process, host, parsePort(port));
    await process.stdout.write(`Connected to ${host}\n\n`);
    await relayStdio(process, connection);
    await process.stdout.write("Connection closed by foreign host\n");
    return 1;
  } catch (error) {
    if (error instanceof NameResolutionError) throw new CommandError(`bad address '${host}'`);
    if (!(error instanceof HostUnreachableError)) throw error;
    throw new CommandError(`can't connect to remote host (${error.address}): ${error.message}`);
  }
};
