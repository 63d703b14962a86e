/** `redis-cli --cluster`: makes, checks and changes a Redis Cluster. Source: clusterManagerCommands in redis-cli.c. */

import type { Process } from "../../../kernel/program.js";
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import { writeAndReturn } from "../../../lib/io/write.js";
import { RedisConnectionError } from "../client.js";
import { formatRawReply } from "../format.js";
import type { RedisOptions } from "../options.js";
import { parseAddress } from "./address.js";
import { check, showSummary } from "./check.js";
import { addNode, create, deleteNode } from "./create.js";
import { ClusterManager, hostPortOf, ManagerError } from "./nodes.js";
import { rebalance, reshard } from "./reshard.js";

interface ManagerCommand {
  /** The minimum number of arguments. */
  readonly min: number;
  /** The maximum number of arguments. Default: no limit. */
  readonly max?: number;
  /** Runs the subcommand. If it resolves to false, redis-cli exits with code 1. */
  run(manager: ClusterManager, args: readonly string[]): Promise<boolean>;
}

/** Implements `--cluster call`, which runs a Redis command on every node. */
async function call(manager: ClusterManager, [address, ...args]: readonly string[]): Promise<boolean> {
  await manager.load(...parseAddress([address]));
  await manager.print(`>>> Calling ${args.join(" ")}\n`);
  for (const node of manager.nodes) {
    const isReplica = Boolean(node.masterId);
    const isExcluded = manager.option(isReplica ? "only-masters" : "only-replicas") !== undefined;
    if (isExcluded) continue;
    await manager.print(`${hostPortOf(node)}: ${formatRawReply(await node.client.request(args))}\n`);
  }
  return true;
}

const COMMANDS: Readonly<Record<string, ManagerCommand>> = {
  create: { min: 1, run: create },
  check: {
    min: 1,
    async run(manager, args) {
      await manager.load(...parseAddress(args));
      await showSummary(manager);
      return check(manager);
    },
  },
  info: {
    min: 1,
    async run(manager, args) {
      await manager.load(...parseAddress(args));
      await showSummary(manager);
      return true;
    },
  },
  reshard: { min: 1, run: reshard },
  rebalance: { min: 1, run: rebalance },
  "add-node": { min: 2, max: 2, run: addNode },
  "del-node": { min: 2, max: 2, run: deleteNode },
  call: { min: 2, run: call },
};
/** Subcommands of the real redis-cli that mockube does not have. */
const UNSIMULATED_SUBCOMMANDS = new Set(["fix", "set-timeout", "import", "backup", "help"]);

/** Runs a `--cluster` subcommand and returns the exit code. */
export async function runClusterSubcommand(
  process: Process,
  options: RedisOptions,
  [name, ...args]: readonly string[],
): Promise<number> {
  if (UNSIMULATED_SUBCOMMANDS.has(name))
    return writeAndReturn(process.stderr, `redis-cli: ${notSimulatedMessage(`--cluster ${name}`)}\n`, 1);
  const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (!command) return writeAndReturn(process.stderr, "Unknown --cluster subcommand\n", 1);
  if (args.length < command.min || args.length > (command.max ?? Number.POSITIVE_INFINITY))
    return writeAndReturn(process.stderr, "[ERR] Wrong number of arguments for specified --cluster sub command\n", 1);

  const manager = new ClusterManager(process, options);
  try {
    return (await command.run(manager, args)) ? 0 : 1;
  } catch (error) {
    if (!(error instanceof ManagerError || error instanceof RedisConnectionError)) throw error;
    return writeAndReturn(process.stderr, error.message, 1);
  } finally {
    manager.close();
  }
}
