/** OpenBSD's nc, from the package `netcat-openbsd` of Debian and Alpine. */
import type { Duplex } from "node:stream";
import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../program.js";
import { withErrorReporting } from "../complain.js";
import { type CommandOptions, readOptions, UsageError } from "../options.js";
import { isGnu } from "../users.js";
import { type ClientConnection, dial, OperationTimeoutError, withTimeout, wrapConnection } from "./connection.js";
import { connectUdp } from "./datagrams.js";
import { resolveAddresses } from "./dns/resolver.js";
import { exchange, listen, parsePort } from "./nc.js";
import { parseDuration } from "./sleep.js";

/** Service names by port number, as in /etc/services. */
const SERVICES: Readonly<Record<number, string>> = {
  21: "ftp",
  22: "ssh",
  23: "telnet",
  25: "smtp",
  53: "domain",
  80: "http",
  110: "pop3",
  143: "imap2",
  389: "ldap",
  443: "https",
  993: "imaps",
  3306: "mysql",
  5432: "postgresql",
  5672: "amqp",
  6379: "redis",
  8080: "http-alt",
};

async function relay(
  process: Process,
  options: CommandOptions,
  connection: ClientConnection,
  timeoutMs: number | undefined,
): Promise<void> {
  try {
    await exchange(process, connection, timeoutMs, () => {
      // With -N or -q, close the sending side when standard input ends.
      if (options.has("N") || options.has("q")) connection.end();
    });
  } finally {
    connection.stream.destroy();
  }
}

/**
 * Sends a test datagram, and resolves to false if the destination reports that the port is closed. Source: udptest of
 * OpenBSD's netcat.c.
 */
const isUdpPortOpen = (process: Process, stream: Duplex): Promise<boolean> =>
  process.until(new Promise((resolve) => stream.write("X", (error) => resolve(!error))));

async function connectTo(process: Process, options: CommandOptions, host: string, port: number): Promise<boolean> {
  const logVerbose = async (text: string): Promise<void> => {
    if (options.has("v")) await process.stderr.write(`${text}\n`);
  };
  const timeoutOption = options.value("w");
  const timeoutMs = timeoutOption === undefined ? undefined : parseDuration(timeoutOption);
  for (const address of await resolveAddresses(process, host)) {
    const hostLabel = address === host ? host : `${host} (${address})`;
    if (options.has("u")) {
      const stream = connectUdp(process, address, port);
      // UDP has no handshake, so `-v` probes the port before it reports success.
      if (options.has("v") && !(await isUdpPortOpen(process, stream))) return false;
      await logVerbose(`Connection to ${hostLabel} ${port} port [udp/${SERVICES[port] ?? "*"}] succeeded!`);
      if (options.has("z")) stream.destroy();
      else await relay(process, options, wrapConnection(process, stream, address), timeoutMs);
      return true;
    }
    try {
      const connection = wrapConnection(
        process,
        await withTimeout(process, timeoutMs, dial(process, address, port)),
        address,
      );
      await logVerbose(`Connection to ${hostLabel} ${port} port [tcp/${SERVICES[port] ?? "*"}] succeeded!`);
      if (options.has("z")) connection.stream.destroy();
      else await relay(process, options, connection, timeoutMs);
      return true;
    } catch (error) {
      if (error instanceof OperationTimeoutError)
        await logVerbose(
          `nc: connect to ${hostLabel} port ${port} (tcp) timed out: ${isGnu(process.files) ? "Operation now in progress" : "Operation in progress"}`,
        );
      else if (error instanceof SystemError)
        await logVerbose(`nc: connect to ${hostLabel} port ${port} (tcp) failed: ${error.message}`);
      else throw error;
    }
  }
  return false;
}

export const openNetcat: Program = withErrorReporting(async (process) => {
  const options = readOptions(process.args, "46bCDdFhI:i:klM:m:NnO:P:p:q:rSs:T:tuV:vW:w:Zz");
  const [host, ...ports] = options.rest;
  if (options.has("l")) {
    const port = parsePort(options.value("p") ?? ports[0] ?? host);
    return listen(process, options, port, [], `Listening on 0.0.0.0 ${port}`);
  }
  if (host === undefined || ports.length === 0) throw new UsageError("missing port number");
  if ((await resolveAddresses(process, host)).length === 0) {
    const reason = isGnu(process.files) ? "Name or service not known" : "Name does not resolve";
    await process.stderr.write(`nc: getaddrinfo for host "${host}" port ${ports[0]}: ${reason}\n`);
    return 1;
  }
  let hasConnected = false;
  for (const text of ports) {
    const [first, last = first] = text.split("-");
    for (let port = parsePort(first); port <= parsePort(last); port++)
      if (await connectTo(process, options, host, port)) hasConnected = true;
  }
  return hasConnected ? 0 : 1;
});
