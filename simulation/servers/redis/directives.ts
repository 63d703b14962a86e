/**
 * The names of Redis's directives, with "replica" for "slave". Sources: config.c of the branches 2.2 to 7.4, and
 * `CONFIG GET` on 8.8.
 */
const OLD_NAMES = `
  active-defrag-cycle-max active-defrag-cycle-min active-defrag-ignore-bytes active-defrag-max-scan-fields
  active-defrag-threshold-lower active-defrag-threshold-upper active-expire-effort activedefrag activerehashing
  always-show-logo aof-load-truncated aof-rewrite-incremental-fsync aof-use-rdb-preamble aof_rewrite_cpulist
  appendfilename appendfsync appendonly auto-aof-rewrite-min-size auto-aof-rewrite-percentage bgsave_cpulist bind
  bio_cpulist client-default-resp client-output-buffer-limit client-query-buffer-limit cluster-allow-reads-when-down
  cluster-allow-replica-migration cluster-announce-bus-port cluster-announce-ip cluster-announce-port
  cluster-announce-tls-port cluster-config-file cluster-enabled cluster-migration-barrier cluster-node-timeout
  cluster-replica-no-failover cluster-replica-validity-factor cluster-require-full-coverage crash-log-enabled
  crash-memcheck-enabled daemonize databases dbfilename dir disable-thp dynamic-hz glueoutputbuf gopher-enabled
  hash-max-ziplist-entries hash-max-ziplist-value hash-max-zipmap-entries hash-max-zipmap-value hll-sparse-max-bytes
  hz ignore-warnings include io-threads io-threads-do-reads jemalloc-bg-thread key-load-delay
  latency-monitor-threshold lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del
  lazyfree-lazy-user-del lazyfree-lazy-user-flush lfu-decay-time lfu-log-factor list-compress-depth
  list-max-ziplist-entries list-max-ziplist-size list-max-ziplist-value loadmodule logfile loglevel
  lua-enable-deprecated-api lua-replicate-commands lua-time-limit masterauth maxclients maxmemory
  maxmemory-eviction-tenacity maxmemory-policy maxmemory-samples min-replicas-max-lag min-replicas-to-write
  no-appendfsync-on-rewrite notify-keyspace-events oom-score-adj oom-score-adj-values pidfile port proc-title-template
  protected-mode proto-max-bulk-len rdb-del-sync-files rdb-key-save-delay rdb-save-incremental-fsync rdbchecksum
  rdbcompression really-use-vm rename-command repl-backlog-size repl-backlog-ttl repl-disable-tcp-nodelay
  repl-diskless-load repl-diskless-sync repl-diskless-sync-delay repl-ping-replica-period repl-timeout
  replica-announce-ip replica-announce-port replica-announced replica-ignore-maxmemory replica-lazy-flush
  replica-priority replica-read-only replica-serve-stale-data replicaof req-res-logfile requirepass
  sanitize-dump-payload save sentinel server_cpulist set-max-intset-entries set-proc-title slowlog-log-slower-than
  slowlog-max-len stop-writes-on-bgsave-error stream-node-max-bytes stream-node-max-entries supervised syslog-enabled
  syslog-facility syslog-ident tcp-backlog tcp-keepalive timeout tracking-table-max-keys unixsocket unixsocketperm
  use-exit-on-panic vm-enabled vm-max-memory vm-max-threads vm-page-size vm-pages vm-swap-file watchdog-period
  zset-max-ziplist-entries zset-max-ziplist-value
`;
const ADDED_IN_6 = `
  acl-pubsub-default aclfile acllog-max-len masteruser tls-auth-clients tls-ca-cert-dir tls-ca-cert-file tls-cert-file
  tls-ciphers tls-ciphersuites tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-cluster
  tls-dh-params-file tls-key-file tls-key-file-pass tls-port tls-prefer-server-ciphers tls-protocols tls-replication
  tls-session-cache-size tls-session-cache-timeout tls-session-caching user
`;
const ADDED_IN_7 = `
  aof-disable-auto-gc aof-rewrite-cpulist aof-timestamp-enabled appenddirname bgsave-cpulist bind-source-addr
  bio-cpulist busy-reply-threshold cluster-allow-pubsubshard-when-down cluster-announce-hostname
  cluster-announce-human-nodename cluster-link-sendbuf-limit cluster-ping-interval cluster-port
  cluster-preferred-endpoint-type enable-debug-command enable-module-command enable-protected-configs
  hash-max-listpack-entries hash-max-listpack-value hide-user-data-from-log latency-tracking
  latency-tracking-info-percentiles list-max-listpack-size loading-process-events-interval-bytes locale-collate
  max-new-connections-per-cycle max-new-tls-connections-per-cycle maxmemory-clients propagation-error-behavior
  repl-diskless-sync-max-replicas replica-ignore-disk-write-errors server-cpulist set-max-listpack-entries
  set-max-listpack-value shutdown-on-sigint shutdown-on-sigterm shutdown-timeout socket-mark-id
  zset-max-listpack-entries zset-max-listpack-value
`;
const ADDED_IN_8 = `
  aof-load-corrupt-tail-max-size array-slice-size array-sparse-kmax array-sparse-kmin
  cluster-compatibility-sample-ratio cluster-slot-migration-handoff-max-lag-bytes
  cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout
  cluster-slot-migration-write-pause-timeout cluster-slot-stats-enabled key-memory-histograms
  lazyexpire-nested-arbitrary-keys lookahead prefetch-batch-max-size repl-rdb-channel replica-full-sync-buffer-limit
  slowlog-entry-max-argc slowlog-entry-max-string-len stream-idmp-duration stream-idmp-maxsize tls-auth-clients-user
  vset-force-single-threaded-execution
`;
const FIRST_MAJOR_VERSIONS = new Map(
  Object.entries({ 0: OLD_NAMES, 6: ADDED_IN_6, 7: ADDED_IN_7, 8: ADDED_IN_8 }).flatMap(([major, names]) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => [name, Number(major)] as const),
  ),
);
/** A module's setting is `module.name`, except for the modules that come with Redis 8. */
const MODULE_SETTING = /^(?:[\w-]+\.|(?:search|ts|bf|cf|json)-)[\w.-]+$/;

/** Whether some release up to this major version has the directive. */
export function isDirective(name: string, major: number): boolean {
  const first = FIRST_MAJOR_VERSIONS.get(name);
  return first === undefined ? MODULE_SETTING.test(name) : first <= major;
}
