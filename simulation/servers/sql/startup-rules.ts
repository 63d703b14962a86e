/**
 * Configuration mistakes that stop the real database images. Sources: docker-entrypoint.sh of docker-library/mysql and
 * docker-library/postgres, and the messages of the servers.
 */

import { SystemError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { tryCall } from "../../lib/command-line/complain.js";
import { lacksRoomFor } from "../database/data-volume.js";
import { describeUnknownOption, findOptionError } from "../mysql/option-rules.js";
import { readRequiredOptions } from "../mysql/settings.js";
import { findSettingError } from "../postgres/setting-rules.js";
import { findConfigError } from "../postgres/settings.js";
import { readSeed, type SqlSeed } from "./store.js";
import { isAtLeast, isKnownToBeAtLeast, type SqlDialect, seriesOf } from "./tokens.js";

/**
 * When a rule is checked. `setup` is before the entry point initializes a data directory. `firstLogin` is when the
 * entry point first uses the root password; the directory is initialized by then, so a restart succeeds. `server` is
 * every start of the server, and `entrypoint` every run of the entry point.
 */
type StartupStage = "entrypoint" | "setup" | "firstLogin" | "server";

type ImageDialect = SqlDialect & {
  /** MariaDB's UBI variant has other default paths. */
  readonly isUbi?: boolean;
};

export interface SqlStartup {
  readonly process: Process;
  readonly dialect: ImageDialect;
  /** The server's command line. */
  readonly args: readonly string[];
  /** The data directory. */
  readonly folder: string;
}

interface StartupRule {
  readonly product: SqlDialect["product"];
  readonly stages: readonly StartupStage[];
  /** Set if mockube 1.11.0 started a server that breaks this rule. */
  readonly isSettingRule?: true;
  /** Returns the real image's error message if the configuration breaks this rule. */
  check(startup: SqlStartup): string | false | undefined;
}

/** Commonly used server options, by the MySQL release that removed them. */
const REMOVED_OPTIONS = {
  "8.0": [
    "ignore_db_dir",
    "innodb_file_format",
    "innodb_large_prefix",
    "query_cache_limit",
    "query_cache_size",
    "query_cache_type",
  ],
  "8.3": ["master_info_repository", "relay_log_info_repository", "skip_host_cache"],
  "8.4": ["default_authentication_plugin", "expire_logs_days"],
  "9.0": ["mysql_native_password"],
};

function checkRemovedOptions({ process, dialect, args }: SqlStartup): string | undefined {
  const removed = Object.entries(REMOVED_OPTIONS).flatMap(([release, names]) =>
    isKnownToBeAtLeast(dialect, release) ? names : [],
  );
  const option = readRequiredOptions(process, args).find(({ name }) => removed.includes(name));
  return option && describeUnknownOption(option.text, dialect);
}

/**
 * Whether the image's version is new enough to have a certain change to the entry point. `firstReleases` lists, oldest
 * first, the first release of each series that has the change.
 */
function hasEntrypointChange(dialect: ImageDialect, firstReleases: readonly string[]): boolean {
  const firstOfSeries = firstReleases.find((release) => seriesOf(dialect.version) === seriesOf(release));
  return isKnownToBeAtLeast(dialect, firstOfSeries ?? firstReleases[0]);
}

function isOwnedByAnotherUser({ process: { files, trace }, folder }: SqlStartup): boolean {
  // A skipped program in an init container might have changed the owner.
  if (trace?.supervisor.options.knowledge.isInForeignVolume(folder)) return false;
  return files.user.uid !== 0 && files.kind(folder) !== undefined && files.stat(folder).uid !== files.user.uid;
}

/** Source: checkDataDir in PostgreSQL's miscinit.c. Since version 11, the group may read the directory. */
function checkDataFolderMode(startup: SqlStartup): string | undefined {
  const { process, dialect, folder } = startup;
  const supervisor = process.trace?.supervisor;
  // A skipped program might have changed the mode.
  if (supervisor?.hasGap("program") || supervisor?.options.knowledge.isInForeignVolume(folder)) return undefined;
  if (isOwnedByAnotherUser(startup) || !readSeed(process, folder)?.checksMode) return undefined;
  const [forbidden, problem, allowed] = isAtLeast(dialect.version, "11")
    ? [0o027, "invalid permissions", "u=rwx (0700) or u=rwx,g=rx (0750)"]
    : [0o077, "group or world access", "u=rwx (0700)"];
  const stat = process.files.stat(folder);
  if ((stat.mode & forbidden) === 0) return undefined;
  process.trace?.onAccessDenied(folder, { ...stat, user: process.files.user.uid, path: folder });
  return `FATAL:  data directory "${folder}" has ${problem}\nDETAIL:  Permissions should be ${allowed}.`;
}

/** initdb sets the mode of an existing data directory, which only its owner may do. */
function checkInitdbOwner(startup: SqlStartup): string | undefined {
  if (!isOwnedByAnotherUser(startup)) return undefined;
  const { process, folder } = startup;
  // The call fails, and the file system records why.
  tryCall(() => process.files.setMode(folder, 0o700));
  return `initdb: error: could not change permissions of directory "${folder}": Operation not permitted`;
}

/** Lower IDs may be system accounts that the simulated image omits. */
const FIRST_CUSTOM_UID = 500;

/** initdb needs an account, so the entry point writes one to a temporary file for a user who has none. */
function checkTemporaryAccount({ process: { files, env } }: SqlStartup): string | undefined {
  const { uid } = files.user;
  if (uid < FIRST_CUSTOM_UID || env.has("NSS_WRAPPER_PASSWD") || readUsers(files).some(({ id }) => id === uid))
    return undefined;
  const path = `${env.get("TMPDIR") || "/tmp"}/tmp.XXXXXXXXXX`;
  try {
    files.write(path, "");
    files.remove(path);
    return undefined;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return error.code === "EROFS"
      ? `mktemp: failed to create file via template '${path}': ${error.message}`
      : undefined;
  }
}

const NO_SPACE = new SystemError("ENOSPC").message;

/** A rule for the first file that the real program writes in the data directory. */
const needsRoom = (
  product: StartupRule["product"],
  stages: StartupRule["stages"],
  name: string,
  describe: (path: string) => string,
): StartupRule => ({
  product,
  stages,
  check: ({ process, folder }) => lacksRoomFor(process, `${folder}/${name}`) && describe(`${folder}/${name}`),
});

const describeInnodbFailure = (name: string): string =>
  `[ERROR] [InnoDB] Error number 28 means '${NO_SPACE}'\n[ERROR] [InnoDB] Could not set the file size of './${name}'. Probably out of disk space`;

/** The entry points take a value from `NAME` or from the file in `NAME_FILE`, but not from both. */
const needsOneSource = (product: StartupRule["product"], names: RegExp, prefix: string): StartupRule => ({
  product,
  stages: ["entrypoint"],
  isSettingRule: true,
  check({ process: { env } }) {
    const name = [...env.keys()].find((key) => names.test(key) && env.get(key) && env.get(`${key}_FILE`));
    return name && `${prefix} ${name} and ${name}_FILE are set (but are exclusive)`;
  },
});
const MYSQL_VARIABLES = /^(?:MYSQL|MARIADB)_(?:DATABASE|USER|PASSWORD|ROOT_PASSWORD|ROOT_HOST)$/;

const RULES: readonly StartupRule[] = [
  needsOneSource("MySQL", MYSQL_VARIABLES, "[ERROR] [Entrypoint]: Both"),
  needsOneSource("MariaDB", MYSQL_VARIABLES, "[ERROR] [Entrypoint]: Both"),
  needsOneSource("PostgreSQL", /^POSTGRES_(?:DB|USER|PASSWORD|INITDB_ARGS)$/, "error: both"),
  { product: "MySQL", stages: ["setup", "server"], check: checkRemovedOptions },
  { product: "MySQL", stages: ["setup", "server"], isSettingRule: true, check: findOptionError },
  { product: "MariaDB", stages: ["setup", "server"], isSettingRule: true, check: findOptionError },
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
  {
    product: "PostgreSQL",
    stages: ["server"],
    check: ({ process: { files } }) =>
      (files.newFileOwner ?? files.user).uid === 0 && '"root" execution of the PostgreSQL server is not permitted.',
  },
  {
    product: "PostgreSQL",
    stages: ["setup"],
    check: checkInitdbOwner,
  },
  {
    product: "PostgreSQL",
    stages: ["server"],
    check: (startup) =>
      isOwnedByAnotherUser(startup) && `FATAL:  data directory "${startup.folder}" has wrong ownership`,
  },
  { product: "PostgreSQL", stages: ["setup"], check: checkTemporaryAccount },
  { product: "PostgreSQL", stages: ["server"], check: checkDataFolderMode },
  {
    product: "PostgreSQL",
    stages: ["server"],
    check: ({ process, args, folder }) => findConfigError(process, args, folder),
  },
  { product: "PostgreSQL", stages: ["server"], isSettingRule: true, check: findSettingError },
  needsRoom(
    "PostgreSQL",
    ["setup"],
    "PG_VERSION",
    (path) => `initdb: error: could not write file "${path}": ${NO_SPACE}`,
  ),
  needsRoom(
    "PostgreSQL",
    ["server"],
    "postmaster.pid",
    () => `FATAL:  could not write lock file "postmaster.pid": ${NO_SPACE}`,
  ),
  needsRoom("MySQL", ["setup"], "ibdata1", () => describeInnodbFailure("ibdata1")),
  needsRoom("MySQL", ["server"], "ibtmp1", () => describeInnodbFailure("ibtmp1")),
  needsRoom(
    "MariaDB",
    ["setup", "server"],
    "ddl_recovery.log",
    () => `[ERROR] mariadbd: Error writing file './ddl_recovery.log' (Errcode: 28 "${NO_SPACE}")\n[ERROR] Aborting`,
  ),
];

/**
 * Whether a data directory was initialized by a mockube release that lacked these rules. The rules only warn about such
 * a directory, so that existing pods still start.
 */
export function predatesStartupRules(files: ProcessFiles, folder: string): boolean {
  const isInitialized = (files.kind(`${folder}/mysql`) ?? files.kind(`${folder}/PG_VERSION`)) !== undefined;
  return isInitialized && !readSeed({ files }, folder)?.enforcesStartupRules;
}

/**
 * Whether mockube 1.11.0 or earlier ran this release series on a data directory, and so ignored most of its settings.
 * Another series is a change that the user has made, and gets all the rules.
 */
export const predatesSettingRules = (seed: SqlSeed | undefined, { product, version }: SqlDialect): boolean =>
  seed !== undefined && !seed.enforcesSettings && seriesOf(seed.release) === seriesOf(`${product} ${version}`);

export const formatToleratedError = (error: string): string =>
  `mockube: warning: ignored because an earlier mockube release created the data directory: ${error}\n`;

/** Checks the rules of one stage and logs their errors. Returns whether startup may continue. */
export async function passesStartupRules(stage: StartupStage, startup: SqlStartup): Promise<boolean> {
  const { process, dialect, folder } = startup;
  // For a directory from an earlier mockube release, check the rules of every stage, because its setup was never
  // checked. The errors are only logged as warnings.
  const onlyWarns = predatesStartupRules(process.files, folder);
  const isDue = ({ stages }: StartupRule): boolean =>
    stages.includes(stage) || (onlyWarns && stage === "server" && !stages.includes("entrypoint"));
  const hasOldSettings = predatesSettingRules(readSeed(process, folder), dialect);
  let passes = true;
  for (const rule of RULES) {
    const error = rule.product === dialect.product && isDue(rule) && rule.check(startup);
    if (!error) continue;
    const isTolerated = onlyWarns || (hasOldSettings && rule.isSettingRule === true);
    await process.stderr.write(isTolerated ? formatToleratedError(error) : `${error}\n`);
    passes &&= isTolerated;
  }
  return passes;
}
