/** Nmap's netcat. */
import type { Program } from "../../program.js";
import { withErrorReporting } from "../complain.js";
import { readOptions } from "../options.js";
import { readChunks } from "../streams.js";
import { type ClientConnection, connect, NameError, Unreachable } from "./connection.js";
import { exchange, listen, parsePort } from "./nc.js";

const DEFAULT_PORT = "31337";

export const ncat: Program = withErrorReporting(async (process) => {
  const options = readOptions(
    process.args,
    "l,listen k,keep-open v,verbose u,udp c,sh-exec: e,exec: w,wait: i,idle-timeout: m,max-conns: p,source-port: n,nodns --recv-only --send-only 4 6 z",
  );
  const { stdout, stderr } = process;
  const shellCommand = options.value("c");
  const program = options.value("e");
  const command =
    shellCommand !== undefined ? ["/bin/sh", "-c", shellCommand] : program !== undefined ? program.split(" ") : [];
  if (options.has("l")) {
    const port = parsePort(options.value("p") ?? options.rest.at(-1) ?? DEFAULT_PORT);
    return listen(process, options, port, command, `Ncat: Listening on 0.0.0.0:${port}`);
  }
  const [host = "", port = DEFAULT_PORT] = options.rest;
  let connection: ClientConnection;
  try {
    connection = await connect(process, host, parsePort(port));
  } catch (error) {
    if (!(error instanceof NameError || error instanceof Unreachable)) throw error;
    const isUnknownHost = error instanceof NameError;
    await stderr.write(
      isUnknownHost
        ? `Ncat: Could not resolve hostname "${host}": Name or service not known. QUITTING.\n`
        : `Ncat: ${error.message}.\n`,
    );
    return isUnknownHost ? 2 : 1;
  }
  if (options.has("recv-only")) for await (const bytes of readChunks(connection.input)) await stdout.write(bytes);
  else if (!options.has("z")) await exchange(process, connection, undefined, connection.end);
  connection.end();
  return 0;
});
