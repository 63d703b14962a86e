/** Gives the value of a setting the spelling that SHOW has. Pure. The names were recorded from PostgreSQL 18. */

/** This includes the enumerations that have `on` and `off` among their values. */
const BOOLEANS = new Set(
  `allow_alter_system archive_mode array_nulls autovacuum backslash_quote bonjour check_function_bodies \
compute_query_id constraint_exclusion data_sync_retry db_user_namespace debug_parallel_query debug_pretty_print \
debug_print_parse debug_print_plan debug_print_rewritten default_transaction_deferrable \
default_transaction_read_only enable_async_append enable_bitmapscan enable_distinct_reordering enable_gathermerge \
enable_group_by_reordering enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan \
enable_indexscan enable_material enable_memoize enable_mergejoin enable_nestloop enable_parallel_append \
enable_parallel_hash enable_partition_pruning enable_partitionwise_aggregate enable_partitionwise_join \
enable_presorted_aggregate enable_self_join_elimination enable_seqscan enable_sort enable_tidscan \
escape_string_warning event_triggers exit_on_error fsync full_page_writes geqo gss_accept_delegation hot_standby \
hot_standby_feedback huge_pages jit krb_caseins_users lo_compat_privileges log_checkpoints log_connections \
log_disconnections log_duration log_executor_stats log_hostname log_lock_failures log_lock_waits log_parser_stats \
log_planner_stats log_recovery_conflict_waits log_replication_commands log_statement_stats log_truncate_on_rotation \
logging_collector md5_password_warnings parallel_leader_participation quote_all_identifiers recovery_prefetch \
recovery_target_inclusive restart_after_crash row_security ssl ssl_passphrase_command_supports_reload \
ssl_prefer_server_ciphers standard_conforming_strings summarize_wal sync_replication_slots synchronize_seqscans \
synchronous_commit syslog_sequence_numbers syslog_split_messages track_activities track_commit_timestamp \
track_cost_delay_timing track_counts track_io_timing track_wal_io_timing transform_null_equals update_process_title \
vacuum_truncate wal_compression wal_init_zero wal_log_hints wal_receiver_create_temp_slot wal_recycle`.split(" "),
);
/** The other enumerations whose values are in lower case. */
const ENUMERATIONS = new Set(
  `bytea_output client_min_messages debug_logical_replication_streaming default_toast_compression \
default_transaction_isolation dynamic_shared_memory_type file_copy_method icu_validation_level intervalstyle \
io_method log_error_verbosity log_min_error_statement log_min_messages log_statement password_encryption \
plan_cache_mode recovery_init_sync_method recovery_target_action session_replication_role shared_memory_type \
stats_fetch_consistency syslog_facility track_functions wal_level wal_sync_method xmlbinary xmloption`.split(" "),
);

export function normalizeValue(name: string, text: string): string {
  const value = text.toLowerCase();
  if (name === "wal_level" && /^(?:archive|hot_standby)$/.test(value)) return "replica";
  if (!BOOLEANS.has(name)) return ENUMERATIONS.has(name) ? value : text;
  // Any prefix of these words that is not ambiguous will do.
  const isPrefixOf = (...words: string[]): boolean =>
    /^(?!o?$)/.test(value) && words.some((word) => word.startsWith(value));
  if (isPrefixOf("on", "true", "yes", "1")) return "on";
  return isPrefixOf("off", "false", "no", "0") ? "off" : value;
}
