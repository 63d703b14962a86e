/**
 * The names of Redis's directives, with "replica" for "slave". Sources: config.c of the branches 2.2 to 7.4, and
 * `CONFIG GET` on 8.8.
 */
const NAMES = `
  acl-pubsub-default aclfile acllog-max-len active-defrag-cycle-max active-defrag-cycle-min active-defrag-ignore-bytes
  active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper active-expire-effort
  activedefrag activerehashing always-show-logo aof-disable-auto-gc aof-load-corrupt-tail-max-size aof-load-truncated
  aof-rewrite-cpulist aof-rewrite-incremental-fsync aof-timestamp-enabled aof-use-rdb-preamble aof_rewrite_cpulist
  appenddirname appendfilename appendfsync appendonly array-slice-size array-sparse-kmax array-sparse-kmin
  auto-aof-rewrite-min-size auto-aof-rewrite-percentage bgsave-cpulist bgsave_cpulist bind bind-source-addr
  bio-cpulist bio_cpulist busy-reply-threshold client-default-resp client-output-buffer-limit
  client-query-buffer-limit cluster-allow-pubsubshard-when-down cluster-allow-reads-when-down
  cluster-allow-replica-migration cluster-announce-bus-port cluster-announce-hostname cluster-announce-human-nodename
  cluster-announce-ip cluster-announce-port cluster-announce-tls-port cluster-compatibility-sample-ratio
  cluster-config-file cluster-enabled cluster-link-sendbuf-limit cluster-migration-barrier cluster-node-timeout
  cluster-ping-interval cluster-port cluster-preferred-endpoint-type cluster-replica-no-failover
  cluster-replica-validity-factor cluster-require-full-coverage cluster-slot-migration-handoff-max-lag-bytes
  cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout
  cluster-slot-migration-write-pause-timeout cluster-slot-stats-enabled crash-log-enabled crash-memcheck-enabled
  daemonize databases dbfilename dir disable-thp dynamic-hz enable-debug-command enable-module-command
  enable-protected-configs glueoutputbuf gopher-enabled hash-max-listpack-entries hash-max-listpack-value
  hash-max-ziplist-entries hash-max-ziplist-value hash-max-zipmap-entries hash-max-zipmap-value
  hide-user-data-from-log hll-sparse-max-bytes hz ignore-warnings include io-threads io-threads-do-reads
  jemalloc-bg-thread key-load-delay key-memory-histograms latency-monitor-threshold latency-tracking
  latency-tracking-info-percentiles lazyexpire-nested-arbitrary-keys lazyfree-lazy-eviction lazyfree-lazy-expire
  lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush lfu-decay-time lfu-log-factor
  list-compress-depth list-max-listpack-size list-max-ziplist-entries list-max-ziplist-size list-max-ziplist-value
  loading-process-events-interval-bytes loadmodule locale-collate logfile loglevel lookahead lua-enable-deprecated-api
  lua-replicate-commands lua-time-limit masterauth masteruser max-new-connections-per-cycle
  max-new-tls-connections-per-cycle maxclients maxmemory maxmemory-clients maxmemory-eviction-tenacity
  maxmemory-policy maxmemory-samples min-replicas-max-lag min-replicas-to-write no-appendfsync-on-rewrite
  notify-keyspace-events oom-score-adj oom-score-adj-values pidfile port prefetch-batch-max-size proc-title-template
  propagation-error-behavior protected-mode proto-max-bulk-len rdb-del-sync-files rdb-key-save-delay
  rdb-save-incremental-fsync rdbchecksum rdbcompression really-use-vm rename-command repl-backlog-size
  repl-backlog-ttl repl-disable-tcp-nodelay repl-diskless-load repl-diskless-sync repl-diskless-sync-delay
  repl-diskless-sync-max-replicas repl-ping-replica-period repl-rdb-channel repl-timeout replica-announce-ip
  replica-announce-port replica-announced replica-full-sync-buffer-limit replica-ignore-disk-write-errors
  replica-ignore-maxmemory replica-lazy-flush replica-priority replica-read-only replica-serve-stale-data replicaof
  req-res-logfile requirepass sanitize-dump-payload save sentinel server-cpulist server_cpulist set-max-intset-entries
  set-max-listpack-entries set-max-listpack-value set-proc-title shutdown-on-sigint shutdown-on-sigterm
  shutdown-timeout slowlog-entry-max-argc slowlog-entry-max-string-len slowlog-log-slower-than slowlog-max-len
  socket-mark-id stop-writes-on-bgsave-error stream-idmp-duration stream-idmp-maxsize stream-node-max-bytes
  stream-node-max-entries supervised syslog-enabled syslog-facility syslog-ident tcp-backlog tcp-keepalive timeout
  tls-auth-clients tls-auth-clients-user tls-ca-cert-dir tls-ca-cert-file tls-cert-file tls-ciphers tls-ciphersuites
  tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-cluster tls-dh-params-file tls-key-file
  tls-key-file-pass tls-port tls-prefer-server-ciphers tls-protocols tls-replication tls-session-cache-size
  tls-session-cache-timeout tls-session-caching tracking-table-max-keys unixsocket unixsocketperm use-exit-on-panic
  user vm-enabled vm-max-memory vm-max-threads vm-page-size vm-pages vm-swap-file vset-force-single-threaded-execution
  watchdog-period zset-max-listpack-entries zset-max-listpack-value zset-max-ziplist-entries zset-max-ziplist-value
`;
const DIRECTIVES = new Set(NAMES.trim().split(/\s+/));
/** A module's setting is `module.name`, except for the modules that come with Redis 8. */
const MODULE_SETTING = /^(?:[\w-]+\.|(?:search|ts|bf|cf|json)-)[\w.-]+$/;

/** Whether some version of Redis has the directive. */
export const isDirective = (name: string): boolean => DIRECTIVES.has(name) || MODULE_SETTING.test(name);
