/** The reply to `INFO`. Source: server.c, genRedisInfoString. */
import type { RedisServer } from "./server.js";
import { BACKLOG_SIZE } from "./stream.js";

type InfoSection = Readonly<Record<string, string | number>>;

const seconds = (ms: number): number => Math.floor(ms / 1000);

/** Formats a size, such as `1.05M`. */
function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes}B`;
  if (bytes < 1024 ** 2) return `${(bytes / 1024).toFixed(2)}K`;
  if (bytes < 1024 ** 3) return `${(bytes / 1024 ** 2).toFixed(2)}M`;
  return `${(bytes / 1024 ** 3).toFixed(2)}G`;
}

/**
 * The interval at which a real master pings its replicas. It is used only to compute `master_last_io_seconds_ago`.
 * Source: repl-ping-replica-period.
 */
const PING_SECONDS = 10;

/** Describes a replica's link to its master. Returns undefined if the server is a master. */
function masterLinkFields({ link, stream, process, config }: RedisServer): InfoSection | undefined {
  if (!link.master) return undefined;
  const now = process.now();
  const isUp = link.state === "connected";
  const downSeconds = link.downSince === undefined ? -1 : seconds(now - link.downSince);
  return {
    master_host: link.master.host,
    master_port: link.master.port,
    master_link_status: isUp ? "up" : "down",
    master_last_io_seconds_ago: isUp ? seconds(now - link.lastReceivedAt) % PING_SECONDS : -1,
    master_sync_in_progress: link.state === "sync" ? 1 : 0,
    slave_read_repl_offset: stream.offset,
    slave_repl_offset: stream.offset,
    ...(isUp ? {} : { master_link_down_since_seconds: downSeconds }),
    slave_priority: config.get("replica-priority"),
    slave_read_only: config.get("replica-read-only") === "no" ? 0 : 1,
    replica_announced: 1,
  };
}

function replication(server: RedisServer): InfoSection {
  const { stream, replicas } = server;
  const linkFields = masterLinkFields(server);
  const replicaEntries = replicas
    .list()
    .map(({ session, port, acknowledged }, i) => [
      `slave${i}`,
      `ip=${session.host},port=${port},state=online,offset=${acknowledged},lag=0`,
    ]);
  return {
    role: linkFields ? "slave" : "master",
    ...linkFields,
    connected_slaves: replicaEntries.length,
    ...Object.fromEntries(replicaEntries),
    master_failover_state: "no-failover",
    master_replid: stream.id,
    master_replid2: stream.formerId,
    master_repl_offset: stream.hasBacklog ? stream.offset : 0,
    second_repl_offset: stream.formerEnd,
    repl_backlog_active: Number(stream.hasBacklog),
    repl_backlog_size: BACKLOG_SIZE,
    repl_backlog_first_byte_offset: stream.hasBacklog ? stream.offset - stream.length + 1 : 0,
    repl_backlog_histlen: stream.hasBacklog ? stream.length : 0,
  };
}

const SECTIONS: Readonly<Record<string, (server: RedisServer) => InfoSection>> = {
  Server: ({ version, process, runId, config, startedAt, cluster }) => ({
    redis_version: version,
    redis_git_sha1: "00000000",
    redis_git_dirty: 0,
    redis_mode: cluster ? "cluster" : "standalone",
    os: "Linux x86_64",
    arch_bits: 64,
    process_id: process.pid,
    run_id: runId,
    tcp_port: config.get("port"),
    server_time_usec: process.now() * 1000,
    uptime_in_seconds: seconds(process.now() - startedAt),
    uptime_in_days: Math.floor(seconds(process.now() - startedAt) / 86_400),
    hz: config.get("hz"),
    executable: "/data/redis-server",
    config_file: process.args[1]?.startsWith("-") ? "" : (process.args[1] ?? ""),
  }),
  Clients: ({ sessions, replicas, config, blockedClients }) => ({
    connected_clients: sessions.size - replicas.list().length,
    maxclients: config.get("maxclients"),
    blocked_clients: blockedClients.size,
  }),
  Memory: ({ dataSize, totalMemory, config }) => ({
    used_memory: totalMemory,
    used_memory_human: formatBytes(totalMemory),
    used_memory_dataset: dataSize,
    maxmemory: config.get("maxmemory"),
    maxmemory_human: formatBytes(Number(config.get("maxmemory"))),
    maxmemory_policy: config.get("maxmemory-policy"),
  }),
  Persistence: ({ disk, config }) => ({
    loading: 0,
    rdb_changes_since_last_save: disk.unsavedChanges,
    rdb_bgsave_in_progress: Number(disk.isSaving),
    rdb_last_save_time: disk.savedAt,
    rdb_last_bgsave_status: disk.lastSaveSucceeded ? "ok" : "err",
    rdb_saves: disk.saves,
    aof_enabled: Number(config.get("appendonly") === "yes"),
    aof_rewrite_in_progress: 0,
    aof_last_write_status: disk.aofError ? "err" : "ok",
  }),
  Stats: ({ connections, commands }) => ({
    total_connections_received: connections,
    total_commands_processed: commands,
  }),
  Replication: replication,
  CPU: () => ({ used_cpu_sys: "0.010000", used_cpu_user: "0.010000" }),
  Modules: () => ({}),
  Errorstats: () => ({}),
  Cluster: ({ cluster }) => ({ cluster_enabled: Number(cluster !== undefined) }),
  Keyspace: ({ databases }) => {
    const fields: Record<string, string> = {};
    for (const [i, db] of databases.entries()) {
      const keyCount = db.entries().size;
      if (keyCount > 0) fields[`db${i}`] = `keys=${keyCount},expires=${db.withExpiry},avg_ttl=0`;
    }
    return fields;
  },
};

const ALL_SECTIONS = /^(?:all|default|everything)$/i;

/** Builds the `INFO` reply for the named sections, or for all sections if none is named. */
export function info(server: RedisServer, names: readonly string[]): string {
  const isSelected = (section: string): boolean =>
    names.length === 0 || names.some((name) => ALL_SECTIONS.test(name) || name.toLowerCase() === section.toLowerCase());
  const shown = Object.entries(SECTIONS).flatMap(([section, getFields]) => {
    if (!isSelected(section)) return [];
    const lines = Object.entries(getFields(server)).map(([name, value]) => `${name}:${value}\r\n`);
    return [`# ${section}\r\n${lines.join("")}`];
  });
  return shown.join("\r\n");
}
