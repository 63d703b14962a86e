/**
 * What a Redis or Valkey has only in memory, apart from its keys, and how a new process gets it back. Pure.
 * Sources: the pages of INFO, CONFIG SET and ACL SETUSER on redis.io.
 */

type RedisFields = Readonly<Record<string, string | undefined>>;

export interface RedisSetup {
  /** Empty if the server has no `CONFIG` command. */
  readonly config: RedisFields;
  /** The lines of `ACL LIST`. */
  readonly users: readonly string[];
}

/** Snapshots store this, so a change needs a new `format`. */
export interface RedisState extends RedisSetup {
  readonly format: 1;
  /** Whether it is a replica that is in step with its primary, or was about to be. */
  readonly followsPrimary: boolean;
  readonly hasHealthyCluster: boolean;
}

/** A replica whose link has been down for longer is not expected to get it back. */
const LINK_DOWN_SECONDS = 10;

export const parseInfo = (text: string): RedisFields =>
  Object.fromEntries(text.matchAll(/^([^#:\r\n]+):(.*)$/gm).map(([, name, value]) => [name, value]));

export const parseConfig = (items: readonly string[]): RedisFields =>
  Object.fromEntries(items.flatMap((name, index) => (index % 2 === 0 ? [[name, items[index + 1]]] : [])));

export const isSentinel = (info: RedisFields): boolean => (info.redis_mode ?? info.server_mode) === "sentinel";

export function followsPrimary(info: RedisFields): boolean {
  if (info.role !== "slave") return false;
  if (info.master_link_status === "up" || info.master_sync_in_progress === "1") return true;
  const downSeconds = Number(info.master_link_down_since_seconds);
  // The value is -1 if the link has never been up.
  return (downSeconds >= 0 ? downSeconds : Number(info.uptime_in_seconds)) <= LINK_DOWN_SECONDS;
}

/**
 * Lists the directives for what must be right from the start. A former replica would otherwise drop its keys for those of
 * its former primary.
 */
export function listStartDirectives(info: RedisFields, { hasOwnKeys }: { readonly hasOwnKeys: boolean }): string[] {
  const appendOnly = `appendonly ${hasOwnKeys && info.aof_enabled === "1" ? "yes" : "no"}`;
  // A cluster's roles are in its own file.
  if (info.cluster_enabled === "1") return [appendOnly];
  if (info.role === "slave") return [appendOnly, `replicaof ${info.master_host} ${info.master_port}`];
  const acceptsNoOne = Number.parseInt(info.redis_version ?? "", 10) >= 7;
  return acceptsNoOne ? [appendOnly, "replicaof no one"] : [appendOnly];
}

const userNameOf = (line: string): string => line.split(" ")[1];

/** The default user comes last, because mockube's own connection may lose its rights with that. */
function planUsers(wanted: readonly string[], current: readonly string[]): string[][] {
  const names = wanted.map(userNameOf);
  const deleted = current.map(userNameOf).filter((name) => !names.includes(name));
  const changed = wanted.filter((line) => !current.includes(line));
  changed.sort((a, b) => Number(userNameOf(a) === "default") - Number(userNameOf(b) === "default"));
  return [
    ...deleted.map((name) => ["ACL", "DELUSER", name]),
    ...changed.map((line) => ["ACL", "SETUSER", userNameOf(line), "reset", ...line.split(" ").slice(2)]),
  ];
}

/** Lists the commands that turn one setup into the other. Their first three words are no secret. */
export function planRestore(wanted: RedisSetup, current: RedisSetup): string[][] {
  const changed = Object.entries(wanted.config).filter(([name, value]) => (current.config[name] ?? value) !== value);
  return [
    ...changed.map(([name, value = ""]) => ["CONFIG", "SET", name, value]),
    ...(wanted.users.length > 0 ? planUsers(wanted.users, current.users) : []),
  ];
}
