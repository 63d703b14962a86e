/** healthcheck.sh of the MariaDB image, which probes call. Source: runs of that script. */

import type { Program } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { isPortOpen } from "../../lib/net/listener.js";
import { parsePort, readServerSettings } from "./settings.js";

/** With these, the check passes as soon as the simulated server listens. */
const SIMULATED_OPTION = /^--(?:connect|innodb_(?:initialized|buffer_pool_loaded)|mariadbupgrade|su-mysql|su=mysql)$/;
const OTHER_OPTION = /^--(?:galera_(?:online|ready)$|replication|su|datadir|defaults-|no-(?:defaults|connect)$)/;

export const healthcheck: Program = async (process) => {
  const { stderr } = process;
  const [, ...words] = process.args;
  if (words.length === 0) return writeAndReturn(stderr, "At least one argument required\n", 1);
  const other = words.find((word) => !SIMULATED_OPTION.test(word));
  if (other !== undefined && !OTHER_OPTION.test(other))
    return writeAndReturn(stderr, `healthcheck unknown option or test '${other.replace(/^--/, "")}'\n`, 1);

  const port = parsePort(readServerSettings(process).get("port"));
  // The real script asks the server whether it has TCP turned on, so any bind address will do.
  const isOpen =
    (await isPortOpen(process, port)) || (await isPortOpen(process, port, process.machine.network.address));
  if (!isOpen && !words.includes("--no-connect")) return 1;
  return other === undefined ? 0 : writeAndReturn(stderr, `healthcheck.sh: ${notSimulatedMessage(other)}\n`, 1);
};
