/**
 * Converts the text of a server's options to the values of its variables. Pure. The names and values were recorded from
 * MySQL 5.7 and 8.4, and from MariaDB 10.11.
 */

import type { SqlDialect } from "../sql/tokens.js";
import type { SqlScalar } from "../sql/types.js";
import { isAtLeast } from "../versions.js";

const BOOLEANS = new Set(
  `activate_all_roles_on_login allow_suspicious_udfs aria_encrypt_tables aria_page_checksum auto_generate_certs \
autocommit automatic_sp_privileges avoid_temporal_upgrade big_tables binlog_alter_two_phase \
binlog_annotate_row_events binlog_direct_non_transactional_updates binlog_encryption binlog_expire_logs_auto_purge \
binlog_gtid_simple_recovery binlog_optimize_thread_scheduling binlog_order_commits \
binlog_rotate_encryption_master_key_at_startup binlog_rows_query_log_events binlog_transaction_compression \
caching_sha2_password_auto_generate_rsa_keys check_proxy_users column_compression_zlib_wrap core_file \
create_admin_listener_thread debug_no_thread_alarm default_table_encryption disconnect_on_expired_password \
encrypt_binlog encrypt_tmp_disk_tables encrypt_tmp_files end_markers_in_json explicit_defaults_for_timestamp flush \
foreign_key_checks general_log global_connection_memory_tracking group_replication_start_on_boot \
gtid_ignore_duplicates gtid_strict_mode ignore_builtin_innodb innodb_adaptive_flushing innodb_adaptive_hash_index \
innodb_alter_copy_bulk innodb_api_disable_rowlock innodb_api_enable_binlog innodb_api_enable_mdl \
innodb_buffer_pool_dump_at_shutdown innodb_buffer_pool_dump_now innodb_buffer_pool_in_core_dump \
innodb_buffer_pool_in_core_file innodb_buffer_pool_load_abort innodb_buffer_pool_load_at_startup \
innodb_buffer_pool_load_now innodb_checksums innodb_cmp_per_index_enabled innodb_compression_default \
innodb_deadlock_detect innodb_dedicated_server innodb_defragment innodb_disable_sort_file_cache innodb_doublewrite \
innodb_encrypt_log innodb_encrypt_temporary_tables innodb_extend_and_initialize innodb_file_format_check \
innodb_file_per_table innodb_flush_sync innodb_force_load_corrupted innodb_force_primary_key \
innodb_ft_enable_diag_print innodb_ft_enable_stopword innodb_immediate_scrub_data_uncompressed innodb_large_prefix \
innodb_locks_unsafe_for_binlog innodb_log_checkpoint_now innodb_log_checksums innodb_log_compressed_pages \
innodb_log_file_buffering innodb_log_file_mmap innodb_log_writer_threads innodb_numa_interleave \
innodb_optimize_fulltext_only innodb_prefix_index_cluster_optimization innodb_print_all_deadlocks \
innodb_print_ddl_logs innodb_random_read_ahead innodb_read_only innodb_read_only_compressed innodb_redo_log_encrypt \
innodb_rollback_on_timeout innodb_snapshot_isolation innodb_stats_auto_recalc innodb_stats_include_delete_marked \
innodb_stats_on_metadata innodb_stats_persistent innodb_stats_traditional innodb_status_output \
innodb_status_output_locks innodb_strict_mode innodb_support_xa innodb_table_locks innodb_undo_log_encrypt \
innodb_undo_log_truncate innodb_use_atomic_writes innodb_use_fdatasync innodb_use_native_aio \
innodb_validate_tablespace_paths keep_files_on_create large_pages local_infile log_bin log_bin_compress \
log_bin_trust_function_creators log_bin_use_v1_row_events log_builtin_as_identified_by_password \
log_queries_not_using_indexes log_raw log_replica_updates log_slave_updates log_slow_admin_statements log_slow_extra \
log_slow_query log_slow_replica_statements log_slow_slave_statements log_statements_unsafe_for_binlog log_syslog \
log_syslog_include_pid low_priority_updates master_verify_checksum myisam_use_mmap mysql56_temporal_format \
mysql_native_password_proxy_users new offline_mode old old_alter_table old_passwords partial_revokes \
password_require_current performance_schema performance_schema_show_processlist \
persist_sensitive_variables_in_plaintext persisted_globals_load print_identified_with_as_hex \
query_cache_strip_comments query_cache_wlock_invalidate read_only relay_log_purge relay_log_recovery \
replica_allow_batching replica_compressed_protocol replica_preserve_commit_order replica_sql_verify_checksum \
replicate_annotate_row_events replication_optimize_for_static_plugin_config replication_sender_observe_commit_only \
require_secure_transport restrict_fk_on_non_standard_key rpl_semi_sync_master_enabled \
rpl_semi_sync_master_wait_no_slave rpl_semi_sync_slave_delay_master rpl_semi_sync_slave_enabled secure_auth \
select_into_disk_sync session_track_schema session_track_state_change sha256_password_auto_generate_rsa_keys \
sha256_password_proxy_users show_compatibility_56 show_create_table_verbosity \
show_gipk_in_create_table_and_information_schema show_old_temporals skip_grant_tables skip_name_resolve \
skip_networking skip_replica_start skip_show_database skip_slave_start slave_allow_batching \
slave_compressed_protocol slave_preserve_commit_order slave_sql_verify_checksum slow_query_log \
source_verify_checksum sql_generate_invisible_primary_key sql_log_bin sql_notes sql_require_primary_key \
sql_safe_updates ssl_session_cache_mode standard_compliant_cte strict_password_validation super_read_only sync_frm \
system_versioning_insert_history table_encryption_privilege_check tcp_nodelay temptable_use_mmap \
thread_pool_dedicated_listener thread_pool_exact_stats tls_certificates_enforced_validation transaction_read_only \
tx_read_only unique_checks userstat windowing_use_high_precision wsrep_auto_increment_control wsrep_causal_reads \
wsrep_certify_nonpk wsrep_convert_lock_to_trx wsrep_desync wsrep_dirty_reads wsrep_drupal_282555_workaround \
wsrep_gtid_mode wsrep_load_data_splitting wsrep_log_conflicts wsrep_on wsrep_recover wsrep_restart_slave \
wsrep_slave_fk_checks wsrep_slave_uk_checks wsrep_sst_donor_rejects_queries xa_detach_on_prepare`.split(" "),
);

/** The values of each enumeration, in the order of their numbers. */
type Enumerations = Readonly<Record<string, string>>;

const SHARED_ENUMERATIONS: Enumerations = {
  binlog_checksum: "NONE CRC32",
  binlog_format: "MIXED STATEMENT ROW",
  binlog_row_image: "MINIMAL NOBLOB FULL",
  completion_type: "NO_CHAIN CHAIN RELEASE",
  concurrent_insert: "NEVER AUTO ALWAYS",
  delay_key_write: "OFF ON ALL",
  innodb_change_buffering: "none inserts deletes changes purges all",
  innodb_default_row_format: "redundant compact dynamic",
  innodb_flush_method: "fsync O_DSYNC littlesync nosync O_DIRECT O_DIRECT_NO_FSYNC",
  innodb_stats_method: "nulls_equal nulls_unequal nulls_ignored",
  query_cache_type: "OFF ON DEMAND",
  rpl_semi_sync_master_wait_point: "AFTER_SYNC AFTER_COMMIT",
  session_track_transaction_info: "OFF STATE CHARACTERISTICS",
  slave_exec_mode: "STRICT IDEMPOTENT",
  thread_handling: "one-thread-per-connection no-threads pool-of-threads",
  transaction_isolation: "READ-UNCOMMITTED READ-COMMITTED REPEATABLE-READ SERIALIZABLE",
  updatable_views_with_limit: "NO YES",
};
const MYSQL_ENUMERATIONS: Enumerations = {
  ...SHARED_ENUMERATIONS,
  binlog_error_action: "IGNORE_ERROR ABORT_SERVER",
  binlog_row_metadata: "MINIMAL FULL",
  enforce_gtid_consistency: "OFF ON WARN",
  event_scheduler: "OFF ON DISABLED",
  explain_format: "TRADITIONAL TRADITIONAL_STRICT TREE JSON",
  group_replication_consistency: "EVENTUAL BEFORE_ON_PRIMARY_FAILOVER BEFORE AFTER BEFORE_AND_AFTER",
  gtid_mode: "OFF OFF_PERMISSIVE ON_PERMISSIVE ON",
  innodb_doublewrite: "OFF ON DETECT_ONLY DETECT_AND_RECOVER",
  internal_tmp_disk_storage_engine: "MyISAM InnoDB",
  internal_tmp_mem_storage_engine: "MEMORY TempTable",
  log_timestamps: "UTC SYSTEM",
  master_info_repository: "FILE TABLE",
  myisam_stats_method: "nulls_unequal nulls_equal nulls_ignored",
  relay_log_info_repository: "FILE TABLE",
  replica_exec_mode: "STRICT IDEMPOTENT",
  replica_parallel_type: "DATABASE LOGICAL_CLOCK",
  session_track_gtids: "OFF OWN_GTID ALL_GTIDS",
  slave_parallel_type: "DATABASE LOGICAL_CLOCK",
  ssl_fips_mode: "OFF ON STRICT",
  terminology_use_previous: "NONE BEFORE_8_0_26 BEFORE_8_2_0",
  transaction_write_set_extraction: "OFF MURMUR32 XXHASH64",
};
const MARIADB_ENUMERATIONS: Enumerations = {
  ...SHARED_ENUMERATIONS,
  alter_algorithm: "DEFAULT COPY INPLACE NOCOPY INSTANT",
  aria_group_commit: "none hard soft",
  aria_log_purge_type: "immediate external at_flush",
  aria_stats_method: "nulls_unequal nulls_equal nulls_ignored",
  aria_sync_log_dir: "NEVER NEWFILE ALWAYS",
  binlog_row_metadata: "NO_LOG MINIMAL FULL",
  column_compression_zlib_strategy: "DEFAULT_STRATEGY FILTERED HUFFMAN_ONLY RLE FIXED",
  event_scheduler: "OFF ON DISABLED ORIGINAL",
  histogram_type: "SINGLE_PREC_HB DOUBLE_PREC_HB JSON_HB",
  innodb_checksum_algorithm: "crc32 strict_crc32 full_crc32 strict_full_crc32",
  innodb_compression_algorithm: "none zlib lz4 lzo lzma bzip2 snappy",
  innodb_deadlock_report: "off basic full",
  innodb_encrypt_tables: "OFF ON FORCE",
  innodb_instant_alter_column_allowed: "never add_last add_drop_reorder",
  innodb_linux_aio: "auto io_uring aio",
  myisam_stats_method: "NULLS_UNEQUAL NULLS_EQUAL NULLS_IGNORED",
  old_alter_table: "DEFAULT COPY INPLACE NOCOPY INSTANT",
  plugin_maturity: "unknown experimental alpha beta gamma stable",
  replicate_events_marked_for_skip: "REPLICATE FILTER_ON_SLAVE FILTER_ON_MASTER",
  secure_timestamp: "NO SUPER REPLICATION YES",
  slave_ddl_exec_mode: "STRICT IDEMPOTENT",
  slave_run_triggers_for_rbr: "NO YES LOGGING ENFORCE",
  system_versioning_alter_history: "ERROR KEEP",
  thread_pool_priority: "high low auto",
  use_stat_tables: "NEVER COMPLEMENTARY PREFERABLY COMPLEMENTARY_FOR_QUERIES PREFERABLY_FOR_QUERIES",
  wsrep_certification_rules: "strict optimized",
  wsrep_debug: "NONE SERVER TRANSACTION STREAMING CLIENT",
  wsrep_forced_binlog_format: "MIXED STATEMENT ROW NONE",
  wsrep_osu_method: "TOI RSU",
  wsrep_reject_queries: "NONE ALL ALL_KILL",
  wsrep_sr_store: "none table",
  wsrep_trx_fragment_unit: "bytes rows statements",
};

function membersOf(name: string, { product, version }: SqlDialect): string[] | undefined {
  if (name === "innodb_doublewrite" && !isAtLeast(version, "8.0.30")) return undefined;
  const enumerations = product === "MariaDB" ? MARIADB_ENUMERATIONS : MYSQL_ENUMERATIONS;
  return Object.hasOwn(enumerations, name) ? enumerations[name].split(" ") : undefined;
}

/** SELECT prints a boolean as 1 or 0, and SHOW VARIABLES as ON or OFF. Both print an enumeration's name. */
export const isBoolean = (name: string, dialect: SqlDialect): boolean =>
  BOOLEANS.has(name) && !membersOf(name, dialect);

/** An option selects a member by its name in any case, by a prefix that no other one has, or by its number. */
export function findMember(name: string, text: string, dialect: SqlDialect): string | undefined {
  const members = membersOf(name, dialect) ?? [];
  // The enumerations that were once booleans, and so begin with OFF and ON, still accept FALSE and TRUE.
  const wanted = members[1] === "ON" ? text.replace(/^true$/i, "ON").replace(/^false$/i, "OFF") : text;
  const matches = members.filter((member) => member.toUpperCase().startsWith(wanted.toUpperCase()));
  if (/^\d+$/.test(wanted)) return members[Number(wanted)];
  return matches.length === 1 ? matches[0] : matches.find((member) => member.length === wanted.length);
}

function parseValue(name: string, text: string, dialect: SqlDialect): SqlScalar {
  // Any other word, even `yes`, turns a boolean off.
  if (isBoolean(name, dialect)) return Number(/^(?:1|on|true)$/i.test(text));
  if (membersOf(name, dialect)) return findMember(name, text, dialect) ?? text;
  const [, digits, unit] = /^(\d{1,15})([KMG]?)$/i.exec(text) ?? [];
  return digits ? Number(digits) * 1024 ** ["", "K", "M", "G"].indexOf(unit.toUpperCase()) : text;
}

export function toVariables(settings: ReadonlyMap<string, string>, dialect: SqlDialect): Map<string, SqlScalar> {
  const variables = new Map<string, SqlScalar>();
  for (const [option, text] of settings) {
    // `--skip-x`, `--disable-x` and `--enable-x` set x, unless the prefix belongs to the name, as in skip_networking.
    const [, prefix, rest = ""] = /^(skip|disable|enable)_(\w+)$/.exec(option) ?? [];
    if (!BOOLEANS.has(option) && (BOOLEANS.has(rest) || membersOf(rest, dialect)))
      variables.set(rest, parseValue(rest, prefix === "enable" ? "1" : "0", dialect));
    else variables.set(option, parseValue(option, text, dialect));
  }
  return variables;
}
