/**
 * Decides whether a Redis Cluster node serves a command or redirects the client. Source: getNodeByQuery and
 * clusterRedirectClient in cluster.c.
 */
import type { RedisCommand } from "../command.js";
import { hashSlot } from "./slots.js";
import type { ClusterView } from "./view.js";

const allArgs = (args: readonly string[]): readonly string[] => args;
const firstTwo = (args: readonly string[]): readonly string[] => args.slice(0, 2);
const everyOther = (args: readonly string[]): readonly string[] => args.filter((_, i) => i % 2 === 0);
const butLast = (args: readonly string[]): readonly string[] => args.slice(0, -1);
const entriesForCommands = (names: string, keys: typeof allArgs): [string, typeof allArgs][] =>
  names.split(" ").map((name) => [name, keys]);

/** Maps each multi-key command to a function that picks the keys from its arguments. */
const MULTI_KEY_COMMANDS = new Map([
  ...entriesForCommands("DEL EXISTS UNLINK TOUCH MGET SDIFF SINTER SUNION SDIFFSTORE SINTERSTORE SUNIONSTORE", allArgs),
  ...entriesForCommands("RENAME RENAMENX LMOVE RPOPLPUSH SMOVE", firstTwo),
  ...entriesForCommands("MSET MSETNX", everyOther),
  ...entriesForCommands("BLPOP BRPOP", butLast),
]);

export const extractKeys = ({ name, hasKey }: RedisCommand, args: readonly string[]): readonly string[] =>
  hasKey ? (MULTI_KEY_COMMANDS.get(name)?.(args) ?? args.slice(0, 1)) : [];

interface RoutedRequest {
  readonly keys: readonly string[];
  readonly isWrite: boolean;
  /** Whether the client's previous command was `ASKING`. */
  readonly isAsking: boolean;
  /** Whether the client has sent `READONLY`, which lets a replica serve its reads. */
  readonly allowsReplicaReads: boolean;
  /** Whether this node stores the key. */
  hasKey(key: string): boolean;
}

/** The redirection error, or undefined if this node serves the command. */
export function findRedirection(
  view: ClusterView,
  { keys, isWrite, isAsking, allowsReplicaReads, hasKey }: RoutedRequest,
): string | undefined {
  if (keys.length === 0) return undefined;
  const slot = hashSlot(keys[0]);
  const owner = view.ownerOf(slot);
  if (!owner) return "CLUSTERDOWN Hash slot not served";
  if (keys.some((key) => hashSlot(key) !== slot)) return "CROSSSLOT Keys in request don't hash to the same slot";
  if (view.state === "fail") return "CLUSTERDOWN The cluster is down";

  // While a slot migrates, its keys are divided between two nodes.
  const migrationTarget = view.nodes.get(view.migrating.get(slot) ?? "");
  const missingKeyCount = keys.filter((key) => !hasKey(key)).length;
  if (migrationTarget && missingKeyCount > 0)
    return missingKeyCount < keys.length
      ? "TRYAGAIN Multiple keys request during rehashing of slot"
      : `ASK ${slot} ${migrationTarget.host}:${migrationTarget.port}`;
  if (view.importing.has(slot) && isAsking)
    return keys.length > 1 && missingKeyCount > 0
      ? "TRYAGAIN Multiple keys request during rehashing of slot"
      : undefined;

  const { me } = view;
  const canServeAsReplica = allowsReplicaReads && !isWrite && me.main === owner.id;
  if (owner === me || canServeAsReplica) return undefined;
  return `MOVED ${slot} ${owner.host}:${owner.port}`;
}
