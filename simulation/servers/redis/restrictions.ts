/** The settings that keep a server from running a command, and those whose effect on it is not simulated. */

import type { Duplex } from "node:stream";
import { isLoopback } from "../../kernel/loopback.js";
import type { SocketPeer } from "../../kernel/network/routes.js";
import { isStalled } from "../../kernel/network/stalls.js";
import type { CommandHost, RedisCommand } from "./command.js";
import { type RedisConfig, RedisConfigError } from "./config.js";
import { RedisError } from "./protocol.js";
import { unsimulatedCommandError } from "./unsimulated.js";

/** These commands do not depend on any data. */
const HEALTH_CHECK = /^(?:AUTH|CLIENT|HELLO|PING|QUIT|SHUTDOWN)$/;

type GovernsCommand = (config: RedisConfig, name: string, args: readonly string[]) => boolean;

const UNSIMULATED_SETTINGS: readonly (readonly [what: string, governs: GovernsCommand])[] = [
  ["a configuration from standard input", (config) => config.readsStandardInput],
  ["Sentinel", (config, name) => config.values.has("sentinel") && !HEALTH_CHECK.test(name)],
  [
    "tls-cluster",
    ({ values }, name) =>
      values.get("tls-cluster") === "yes" && values.get("cluster-enabled") === "yes" && !HEALTH_CHECK.test(name),
  ],
  [
    "tls-replication",
    ({ values }, name) =>
      values.get("tls-replication") === "yes" && values.get("replicaof") !== "" && !HEALTH_CHECK.test(name),
  ],
  [
    "notify-keyspace-events",
    ({ values }, name, args) =>
      Boolean(values.get("notify-keyspace-events")) &&
      ((name === "SUBSCRIBE" && args.some((channel) => channel.startsWith("__key"))) ||
        (name === "PSUBSCRIBE" && args.some((pattern) => /^(?:__key|_{0,2}(?:ke?)?[*?[\\])/.test(pattern)))),
  ],
];

/** Returns the setting that governs a command, but is not simulated. */
export const findUnsimulatedSetting = (
  { config, users }: CommandHost,
  { name }: RedisCommand,
  args: readonly string[],
): string | undefined =>
  users.unsimulated ?? UNSIMULATED_SETTINGS.find(([, governs]) => governs(config, name, args))?.[0];

/** The simulated commands that have the flag `stale` in the reply to COMMAND. */
const ALLOWED_WHEN_STALE =
  /^(?:AUTH|CLIENT|CLUSTER|COMMAND|CONFIG|DISCARD|ECHO|EXEC|HELLO|INFO|LASTSAVE|MULTI|PUBLISH|P?(?:UN)?SUBSCRIBE|QUIT|READ(?:ONLY|WRITE)|REPLCONF|REPLICAOF|ROLE|SELECT|SHUTDOWN|SLAVEOF|TIME)$/;

/** Applies `replica-serve-stale-data` and `min-replicas-to-write`. Throws RedisError. */
export function assertReplicationAllows(
  { config, master, masterLink, replicas }: CommandHost,
  name: string,
  isWrite: boolean,
): void {
  if (master) {
    const refusesStale = masterLink.state !== "connected" && config.get("replica-serve-stale-data") === "no";
    if (refusesStale && !ALLOWED_WHEN_STALE.test(name))
      throw new RedisError("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.");
    return;
  }
  const needed = isWrite ? Number(config.get("min-replicas-to-write")) : 0;
  if (!(needed > 0) || config.get("min-replicas-max-lag") === "0") return;
  const connections = replicas.list().flatMap(({ session }) => session.connection ?? []);
  if (connections.length < needed) throw new RedisError("NOREPLICAS Not enough good replicas to write.");
  // Simulated replicas send no heartbeats, from which a real master knows their lag.
  if (connections.filter((connection) => !isStalled(connection)).length < needed)
    throw unsimulatedCommandError("the lag of an unreachable replica under min-replicas-to-write");
}

/** Returns the error with which a server in protected mode closes a new connection. The real one adds advice. */
export function findProtectedModeError(server: CommandHost, connection: Duplex): string | undefined {
  const { config, users, isVersionAtLeast } = server;
  const { remoteAddress = "127.0.0.1" } = connection as Partial<SocketPeer>;
  if (config.get("protected-mode") !== "yes" || isLoopback(remoteAddress)) return undefined;
  if (!users.find("default")?.hasNoPassword || (!isVersionAtLeast(7) && config.explicitNames.has("bind")))
    return undefined;
  const reason = isVersionAtLeast(7)
    ? " and no password is set for the default user"
    : ", no bind address was specified, no authentication password is requested to clients";
  return `DENIED Redis is running in protected mode because protected mode is enabled${reason}. In this mode connections are only accepted from the loopback interface.`;
}

/** Maps each name in `rename-command` to its original command, or to "" if it is gone. Throws RedisConfigError. */
export function planAliases(config: RedisConfig, isKnownCommand: (name: string) => boolean): Map<string, string> {
  const aliases = new Map<string, string>();
  const resolve = (name: string): string => aliases.get(name) ?? (isKnownCommand(name) ? name : "");
  for (const words of config.list("rename-command")) {
    const [from, to] = words.map((word) => word.toUpperCase());
    const original = resolve(from);
    const fail = (problem: string): Error =>
      new RedisConfigError(`>>> 'rename-command ${words[0]} "${words[1]}"'\n${problem}`);
    if (original === "") throw fail("No such command in rename-command");
    aliases.set(from, "");
    if (resolve(to) !== "") throw fail("Target command name already exists");
    if (to !== "") aliases.set(to, original);
  }
  return aliases;
}
