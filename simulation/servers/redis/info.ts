/** The reply to `INFO`. Source: server.c, genRedisInfoString. */
import type { CommandHost } from "./command.js";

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
function masterLinkFields({
  master,
  masterLink,
  replicationStream,
  process,
  config,
}: CommandHost): InfoSection | undefined {
  if (!master) return undefined;
  const now = process.now();
  const isUp = masterLink.state === "connected";
  const downSeconds = masterLink.downSince === undefined ? -1 : seconds(now - masterLink.downSince);
  return {
    master_host: master.host,
    master_port: master.port,
    master_link_status: isUp ? "up" : "down",
    master_last_io_seconds_ago: isUp ? seconds(now - masterLink.lastReceivedAt) % PING_SECONDS : -1,
    master_sync_in_progress: masterLink.state === "sync" ? 1 : 0,
    slave_read_repl_offset: replicationStream.offset,
    slave_repl_offset: replicationStream.offset,
    ...(isUp ? {} : { master_link_down_since_seconds: downSeconds }),
    slave_priority: config.get("replica-priority"),
    slave_read_only: config.get("replica-read-only") === "no" ? 0 : 1,
    replica_announced: 1,
  };
}

function replication(server: CommandHost): InfoSection {
  const { replicationStream, replicas } = server;
  const linkFields = masterLinkFields(server);
  const replicaEntries = replicas
    .list()
    .map(({ session, port, ackOffset }, i) => [
      `slave${i}`,
      `ip=${session.replicaHost},port=${port},state=online,offset=${ackOffset},lag=0`,
    ]);
  return {
    role: linkFields ? "slave" : "master",
    ...linkFields,
    connected_slaves: replicaEntries.length,
    ...Object.fromEntries(replicaEntries),
    master_failover_state: "no-failover",
    master_replid: replicationStream.id,
    master_replid2: replicationStream.formerId,
    master_repl_offset: replicationStream.hasBacklog ? replicationStream.offset : 0,
    second_repl_offset: replicationStream.formerEndOffset,
    repl_backlog_active: Number(replicationStream.hasBacklog),
    repl_backlog_size: replicationStream.backlogSize(),
    repl_backlog_first_byte_offset: replicationStream.hasBacklog
      ? replicationStream.offset - replicationStream.backlogLength + 1
      : 0,
    repl_backlog_histlen: replicationStream.hasBacklog ? replicationStream.backlogLength : 0,
  };
}

const SECTIONS: Readonly<Record<string, (server: CommandHost) => InfoSection>> = {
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
  Persistence: ({ persistence, config }) => ({
    loading: 0,
    rdb_changes_since_last_save: persistence.unsavedChanges,
    rdb_bgsave_in_progress: Number(persistence.isSaving),
    rdb_last_save_time: persistence.lastSaveSeconds,
    rdb_last_bgsave_status: persistence.lastSaveSucceeded ? "ok" : "err",
    rdb_saves: persistence.saveCount,
    aof_enabled: Number(config.get("appendonly") === "yes"),
    aof_rewrite_in_progress: 0,
    aof_last_write_status: persistence.aofError ? "err" : "ok",
  }),
  Stats: ({ totalConnections, totalCommandsReceived }) => ({
    total_connections_received: totalConnections,
    total_commands_processed: totalCommandsReceived,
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
      if (keyCount > 0) fields[`db${i}`] = `keys=${keyCount},expires=${db.volatileKeyCount},avg_ttl=0`;
    }
    return fields;
  },
};

const ALL_SECTIONS = /^(?:all|default|everything)$/i;

/** Builds the `INFO` reply for the named sections, or for all sections if none is named. */
export function info(server: CommandHost, names: readonly string[]): string {
  const isSelected = (section: string): boolean =>
    names.length === 0 || names.some((name) => ALL_SECTIONS.test(name) || name.toLowerCase() === section.toLowerCase());
  const shown = Object.entries(SECTIONS).flatMap(([section, getFields]) => {
    if (!isSelected(section)) return [];
    const lines = Object.entries(getFields(server)).map(([name, value]) => `${name}:${value}\r\n`);
    return [`# ${section}\r\n${lines.join("")}`];
  });
  return shown.join("\r\n");
}
