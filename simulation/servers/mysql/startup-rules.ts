import { MARIADB } from "../../../containers/databases/mariadb.js";
import { MYSQL } from "../../../containers/databases/mysql.js";
import { NO_SPACE, needsOneSource, needsRoom, type SqlStartup, type StartupRule } from "../sql/startup-rules.js";
import { isKnownToBeAtLeast, type SqlDialect, seriesOf } from "../sql/tokens.js";
import { findVariableConflict, readImageEnv } from "./image-variables.js";
import { describeUnknownOption, findOptionError } from "./option-rules.js";
import { readRequiredOptions } from "./settings.js";

/** Commonly used server options, by the MySQL release that removed them. */
const REMOVED_OPTIONS = {
  "8.0": "ignore_db_dir innodb_file_format innodb_large_prefix query_cache_limit query_cache_size query_cache_type",
  "8.3": "master_info_repository relay_log_info_repository skip_host_cache",
  "8.4": "default_authentication_plugin expire_logs_days",
  "9.0": "mysql_native_password",
};

function checkRemovedOptions({ process, dialect, args }: SqlStartup): string | undefined {
  const removed = Object.entries(REMOVED_OPTIONS).flatMap(([release, names]) =>
    isKnownToBeAtLeast(dialect, release) ? names.split(" ") : [],
  );
  const option = readRequiredOptions(process, args).find(({ name }) => removed.includes(name));
  return option && describeUnknownOption(option.text, dialect);
}

/**
 * Whether the image's version is new enough to have a certain change to the entry point. `firstReleases` lists, oldest
 * first, the first release of each series that has the change.
 */
export function hasEntrypointChange(dialect: SqlDialect, firstReleases: readonly string[]): boolean {
  const firstOfSeries = firstReleases.find((release) => seriesOf(dialect.version) === seriesOf(release));
  return isKnownToBeAtLeast(dialect, firstOfSeries ?? firstReleases[0]);
}

const describeInnodbFailure = (name: string): string =>
  `[ERROR] [InnoDB] Error number 28 means '${NO_SPACE}'\n[ERROR] [InnoDB] Could not set the file size of './${name}'. Probably out of disk space`;

export const MYSQL_STARTUP_RULES: readonly StartupRule[] = [
  { product: "MySQL", ...needsOneSource(MYSQL.fileVariables, "[ERROR] [Entrypoint]: Both") },
  { product: "MariaDB", ...needsOneSource(MARIADB.fileVariables, "[ERROR] [Entrypoint]: Both") },
  {
    product: "MariaDB",
    stages: ["setup"],
    check(startup) {
      const conflict = findVariableConflict(startup);
      return conflict && `[ERROR] [Entrypoint]: ${conflict}`;
    },
  },
  {
    product: "MariaDB",
    stages: ["firstLogin"],
    check({ process, dialect }) {
      const setting = (name: string) => readImageEnv(process, dialect, name);
      const isSecondRoot =
        setting("USER") === "root" && (setting("ROOT_HOST") ?? "%") === (setting("USER_HOST") ?? "%");
      return (
        isSecondRoot &&
        Boolean(setting("PASSWORD")) &&
        "ERROR 1396 (HY000): Operation CREATE USER failed for 'root'@'%'"
      );
    },
  },
  { product: "MySQL", stages: ["setup", "server"], check: checkRemovedOptions },
  { stages: ["setup", "server"], isSettingRule: true, check: findOptionError },
  {
    product: "MySQL",
    stages: ["setup"],
    check: ({ process, dialect }) =>
      hasEntrypointChange(dialect, ["5.6.51", "5.7.33", "8.0.23"]) &&
      process.env.get("MYSQL_USER") === "root" &&
      '[ERROR] [Entrypoint]: MYSQL_USER="root", MYSQL_USER and MYSQL_PASSWORD are for configuring a regular user and cannot be used for the root user',
  },
  {
    // The real entry point writes the password, in quotes, to an option file. If the password ends in a newline, the
    // closing quote lands on its own line and is read as an option.
    product: "MySQL",
    stages: ["firstLogin"],
    check: ({ process: { env }, dialect }) =>
      hasEntrypointChange(dialect, ["5.6.46", "5.7.28", "8.0.18"]) &&
      !env.get("MYSQL_RANDOM_ROOT_PASSWORD") &&
      env.get("MYSQL_ROOT_PASSWORD")?.endsWith("\n") &&
      `mysql: [ERROR] unknown option '--"'.`,
  },
  {
    // This rule has no stage, so it never stops a server. It only gives a warning for data directories from earlier
    // mockube releases, for which mockube still provides these programs.
    product: "MariaDB",
    stages: [],
    check: ({ dialect }) => isKnownToBeAtLeast(dialect, "11") && "the real image has no mysql, mysqladmin or mysqld",
  },
  { product: "MySQL", ...needsRoom(["setup"], "ibdata1", () => describeInnodbFailure("ibdata1")) },
  { product: "MySQL", ...needsRoom(["server"], "ibtmp1", () => describeInnodbFailure("ibtmp1")) },
  {
    product: "MariaDB",
    ...needsRoom(
      ["setup", "server"],
      "ddl_recovery.log",
      () => `[ERROR] mariadbd: Error writing file './ddl_recovery.log' (Errcode: 28 "${NO_SPACE}")\n[ERROR] Aborting`,
    ),
  },
];
