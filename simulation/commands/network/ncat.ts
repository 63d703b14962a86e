/** Nmap's netcat. */
import type { Program } from "../../kernel/program.js";
import { withErrorReporting } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { readChunks } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { type ClientConnection, connect, HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";
import { listen, parsePort, relayStdio } from "./nc.js";

const DEFAULT_PORT = "31337";

/** Returns the command to run for each incoming connection (`--sh-exec` or `--exec`), or an empty list for none. */
function connectionCommand(options: CommandOptions): string[] {
  const shellCommand = options.value("c");
  if (shellCommand !== undefined) return ["/bin/sh", "-c", shellCommand];
  return options.value("e")?.split(" ") ?? [];
}

export const ncat: Program = withErrorReporting(async (process) => {
  const options = readOptions(
    process.args,
    "l,listen k,keep-open v,verbose u,udp c,sh-exec: e,exec: w,wait: i,idle-timeout: m,max-conns: p,source-port: n,nodns --recv-only --send-only 4 6 z",
  );
  const { stdout, stderr } = process;
  if (options.has("l")) {
    const port = parsePort(options.value("p") ?? options.operands.at(-1) ?? DEFAULT_PORT);
    const message = (host = "0.0.0.0"): string => `Ncat: Listening on ${host}:${port}`;
    return listen(process, options, port, connectionCommand(options), message);
  }

  const [host = "", port = DEFAULT_PORT] = options.operands;
  let connection: ClientConnection;
  try {
    connection = await connect(process, host, parsePort(port));
  } catch (error) {
    if (error instanceof NameResolutionError)
      return writeAndReturn(stderr, `Ncat: Could not resolve hostname "${host}": ${error.reason}. QUITTING.\n`, 2);
    if (error instanceof HostUnreachableError) return writeAndReturn(stderr, `Ncat: ${error.message}.\n`, 1);
    throw error;
  }

  if (options.has("recv-only")) {
    for await (const bytes of readChunks(connection.input)) await stdout.write(bytes);
    connection.end();
  } else if (options.has("z")) {
    // `-z` only tests whether the port is open.
    connection.end();
  } else {
    await relayStdio(process, connection);
  }
  return 0;
});
