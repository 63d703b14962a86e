/** The settings and files that stop PostgreSQL. The names and messages were recorded from versions 12 to 18. */
import { posix } from "node:path";
import { mayServerAccess } from "../database/data-owner.js";
import type { SqlStartup } from "../sql/startup-rules.js";
import { readSeed } from "../sql/store.js";
import { isKnownToBeAtLeast } from "../sql/tokens.js";
import { isAtLeast } from "../versions.js";
import { parseHba } from "./hba.js";
import { hbaFileOf, readConfiguration, readOptionalFile } from "./settings.js";

type PostgresSettings = ReadonlyMap<string, string>;

/** By the version from which they are unknown. */
const REMOVED_SETTINGS = {
  "11": "checkpoint_segments min_parallel_relation_size replacement_sort_tuples sql_inheritance",
  "12": "standby_mode",
  "13": "wal_keep_segments",
  "14": "operator_precedence_warning vacuum_cleanup_index_scale_factor",
  "15": "stats_temp_directory",
  "16": "force_parallel_mode promote_trigger_file vacuum_defer_cleanup_age",
  "17": "db_user_namespace old_snapshot_threshold trace_recovery_messages",
};
const NO_FILE = "No such file or directory";

/** Whether a file may be different on a real node, because of a skipped step or because the real image has more files. */
function mayDiffer({ process, folder }: SqlStartup, path: string): boolean {
  const supervisor = process.trace?.supervisor;
  if (/^\/(?:usr|etc\/ssl)\//.test(path) || readSeed(process, folder)?.skippedScripts?.length) return true;
  if (!supervisor) return false;
  const { knowledge } = supervisor.options;
  return supervisor.hasGap("program") || knowledge.servers.lacksInput || knowledge.isInForeignVolume(path);
}

function isUnreadable(startup: SqlStartup, path: string): boolean {
  const { process, folder } = startup;
  if (!readSeed(process, folder)?.checksAccess || mayDiffer(startup, path) || !process.files.kind(path)) return false;
  return !mayServerAccess(process.files, path, "read");
}

function findHbaError(startup: SqlStartup, settings: PostgresSettings): string | undefined {
  const { process, folder } = startup;
  const path = hbaFileOf(settings, folder);
  // The server writes the default file along with a missing seed.
  if (mayDiffer(startup, path) || !readSeed(process, folder)) return undefined;
  const fatal = `FATAL:  could not load ${path}`;
  if (!process.files.kind(path)) return `LOG:  could not open file "${path}": ${NO_FILE}\n${fatal}`;
  if (isUnreadable(startup, path)) return `LOG:  could not open file "${path}": Permission denied\n${fatal}`;
  const rules = parseHba(readOptionalFile(process, path) ?? "");
  if (rules.length === 0) return `LOG:  configuration file "${path}" contains no entries\n${fatal}`;
  const invalid = rules.find(({ error }) => error);
  return invalid && `LOG:  ${invalid.error}\nCONTEXT:  line ${invalid.line} of configuration file "${path}"\n${fatal}`;
}

/** The contents of the files are not checked. */
function findTlsError(startup: SqlStartup, settings: PostgresSettings): string | undefined {
  const { files } = startup.process;
  const [certificate, key] = [
    settings.get("ssl_cert_file") ?? "server.crt",
    settings.get("ssl_key_file") ?? "server.key",
  ];
  const [certificatePath, keyPath] = [certificate, key].map((name) =>
    posix.resolve(files.folder, startup.folder, name),
  );
  if (settings.get("ssl") !== "on" || [certificatePath, keyPath].some((path) => mayDiffer(startup, path)))
    return undefined;
  if (!files.kind(certificatePath))
    return `FATAL:  could not load server certificate file "${certificate}": ${NO_FILE}`;
  if (isUnreadable(startup, certificatePath))
    return `FATAL:  could not load server certificate file "${certificate}": Permission denied`;
  if (!files.kind(keyPath)) return `FATAL:  could not access private key file "${key}": ${NO_FILE}`;
  // Root may let the group read its key.
  const { uid, mode } = files.stat(keyPath);
  if ((mode & (uid === 0 ? 0o037 : 0o077)) !== 0) return `FATAL:  private key file "${key}" has group or world access`;
  if (!isUnreadable(startup, keyPath)) return undefined;
  if (uid !== 0) return `FATAL:  private key file "${key}" must be owned by the database user or root`;
  return `FATAL:  could not load private key file "${key}": Permission denied`;
}

export function findSettingError(startup: SqlStartup): string | undefined {
  const { process, dialect, args, folder } = startup;
  const { settings, missingFiles, mainFile } = readConfiguration(process, args, folder);
  const missing = missingFiles.find((path) => !mayDiffer(startup, path));
  // The server writes the default file along with a missing seed.
  if (missing === mainFile && (settings.has("config_file") || readSeed(process, folder)))
    return `postgres: could not access the server configuration file "${missing}": ${NO_FILE}`;
  if (missing && missing !== mainFile)
    return `LOG:  could not open configuration file "${missing}": ${NO_FILE}\nFATAL:  configuration file "${mainFile}" contains errors`;
  if (isUnreadable(startup, mainFile))
    return `LOG:  could not open configuration file "${mainFile}": Permission denied\nFATAL:  configuration file "${mainFile}" contains errors`;

  const removed = Object.entries(REMOVED_SETTINGS)
    .flatMap(([version, names]) => (isKnownToBeAtLeast(dialect, version) ? names.split(" ") : []))
    .find((name) => settings.has(name));
  if (removed) return `FATAL:  unrecognized configuration parameter "${removed}"`;
  if (isAtLeast(dialect.version, "12") && process.files.kind(`${folder}/recovery.conf`))
    return 'FATAL:  using recovery command file "recovery.conf" is not supported';
  return findTlsError(startup, settings) ?? findHbaError(startup, settings);
}
