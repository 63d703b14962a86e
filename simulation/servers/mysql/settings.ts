/** The option files of MySQL's programs. */

import { posix } from "node:path";
import { MAIN_CONFIG } from "../../../containers/databases/mysql.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { type CommandOptions, parseOptionSpec, readOptions } from "../../lib/command-line/options.js";
import { readText } from "../../lib/io/streams.js";
import { listFiles } from "../../lib/io/write.js";
import { listIgnoredVariables } from "../sql/entrypoint.js";
import { type SqlDialect, seriesOf } from "../sql/tokens.js";
import { isAtLeast } from "../versions.js";

export type MysqlSettings = ReadonlyMap<string, string>;

export const MYSQL_PORT = 3306;

/** Whether /etc/my.cnf exists, and is not the image's. */
export function hasCustomMainConfig(process: Process): boolean {
  const { files } = process;
  const path = "/etc/my.cnf";
  return runUnobserved(files, () => {
    const kind = files.kind(path);
    if (kind === undefined) return false;
    return kind !== "file" || !files.may(path, "read") || readText(process, path) !== MAIN_CONFIG;
  });
}

/** Whether a mount hides the folder that the image's own /etc/my.cnf includes. */
export function lacksIncludedFolder(process: Process): boolean {
  const { files } = process;
  const isHidden = runUnobserved(files, () => files.kind("/etc/my.cnf") && !files.kind("/etc/mysql/conf.d"));
  return Boolean(isHidden) && !hasCustomMainConfig(process);
}

/** The folders in /etc/mysql that the variants of the images include. */
const INCLUDED_FOLDERS = ["mariadb.conf.d", "conf.d", "mysql.conf.d"];

export const isMariadbImage = ({ files }: Process): boolean =>
  runUnobserved(files, () => files.kind("/usr/bin/mariadbd") !== undefined);

const listOptionFiles = ({ files }: Process, folder: string): string[] =>
  listFiles(files, folder).filter((path) => path.endsWith(".cnf"));

/** Lists the option files that the simulation reads, although this release of the image does not include their folder. */
export function listStrayOptionFiles(process: Process, { product, version }: SqlDialect): string[] {
  const seen = new Set<string>();
  for (const path of ["/etc/my.cnf", "/etc/mysql/my.cnf"]) readOptionFile(process, path, [], seen);
  const included = new Set(seen.values().map(posix.normalize));
  const ownFolder = product === "MariaDB" ? "mariadb.conf.d" : !isAtLeast(version, "8") && "mysql.conf.d";
  return INCLUDED_FOLDERS.filter((name) => name !== ownFolder)
    .flatMap((name) => listOptionFiles(process, `/etc/mysql/${name}`))
    .filter((path) => !included.has(path));
}

/** Matches `[group]`, `name` or `name = value`. An unquoted value ends at a `#` comment. */
const OPTION_FILE_LINE = /^(?:\[(.*)\]|([\w-]+)\s*(?:=\s*("[^"]*"|'[^']*'|[^#]*))?)/;

const unquote = (value: string): string => value.replace(/^(["'])(.*)\1$/, "$2");

/**
 * Reads the options in the given `[group]` sections of a file and of the files that it includes. Returns them in the
 * form `--name=value`, and adds the files and folders that it looks for to `seen`.
 */
function readOptionFile(process: Process, path: string, groups: readonly string[], seen = new Set<string>()): string[] {
  if (seen.has(path)) return [];
  seen.add(path);
  if (process.files.kind(path) !== "file" || !process.files.may(path, "read")) return [];
  let group = "mysqld";
  return readText(process, path)
    .split("\n")
    .flatMap((line) => {
      const [directive, target] = line.trim().split(/\s+/);
      if (directive.startsWith("!include") && target) {
        if (directive === "!includedir") seen.add(target);
        const paths = directive === "!includedir" ? listOptionFiles(process, target) : [target];
        return paths.flatMap((included) => readOptionFile(process, included, groups, seen));
      }

      const [, heading, name, value] = OPTION_FILE_LINE.exec(line.trim()) ?? [];
      group = heading ?? group;
      if (!name || !groups.includes(group)) return [];
      return value === undefined ? `--${name}` : `--${name}=${unquote(value.trim())}`;
    });
}

/** Returns the options from all option files, followed by the command line, which overrides them. */
function withOptionFiles(
  process: Process,
  groups: readonly string[],
  args = process.args,
  folders = INCLUDED_FOLDERS,
  reads: string[] = [],
): string[] {
  // A flag that selects the option files must be the first argument.
  const [, flag, namedFile] = /^--(no-defaults|defaults-file|defaults-extra-file)(?:=(.*))?$/.exec(args[1] ?? "") ?? [];
  const included = folders.flatMap((name) => listOptionFiles(process, `/etc/mysql/${name}`));
  const allPaths = ["/etc/my.cnf", "/etc/mysql/my.cnf", ...included, namedFile, `${process.env.get("HOME")}/.my.cnf`];
  // `--defaults-file` reads only the named file, and `--no-defaults` reads none.
  const readsAll = !flag || flag === "defaults-extra-file";
  if (readsAll) reads.push(...folders.map((name) => `/etc/mysql/${name}`));
  const options = (readsAll ? allPaths : [namedFile]).filter(Boolean).flatMap((path) => {
    const seen = new Set<string>();
    const found = readOptionFile(process, path, groups, seen);
    reads.push(...seen);
    return found;
  });
  const commandLineOptions = args.slice(flag ? 2 : 1);
  return [args[0], ...options, ...commandLineOptions];
}

const MARIADB_GROUPS: Readonly<Record<string, string[]>> = { mysql: ["mariadb-client"], mysqladmin: ["mariadb-admin"] };

/** Parses a client's options. Unknown options in option files are ignored, because other clients share those files. */
export function readClientOptions(process: Process, group: string, optionSpec: string): CommandOptions {
  const optionName = (word: string): string => word.replace(/^--|=.*/gs, "");
  const shouldKeep = (word: string): boolean =>
    process.args.includes(word) || parseOptionSpec(optionSpec).has(optionName(word));
  const mariadbGroups = ["client-server", "client-mariadb", ...(MARIADB_GROUPS[group] ?? [])];
  const groups = ["client", group, ...(isMariadbImage(process) ? mariadbGroups : [])];
  return readOptions(withOptionFiles(process, groups).filter(shouldKeep), optionSpec);
}

/** A server also reads the groups of its own series, such as `[mysqld-8.4]`. */
function serverGroupsOf(process: Process): string[] {
  const isMariadb = isMariadbImage(process);
  const series = seriesOf(process.env.get(isMariadb ? "MARIADB_VERSION" : "MYSQL_VERSION") ?? "");
  const programs = isMariadb ? ["mysqld", "mariadb", "mariadbd"] : ["mysqld"];
  const others = isMariadb ? ["server", "galera", "client-server"] : ["server"];
  return [...programs.flatMap((name) => [name, `${name}-${series}`]), ...others];
}

/** Reads the server's settings, keyed by variable name. An option without a value gets "1". */
export function readServerSettings(
  process: Process,
  args = process.args,
  folders = INCLUDED_FOLDERS,
): Map<string, string> {
  const words = withOptionFiles(process, serverGroupsOf(process), args, folders);
  const settings = new Map([["datadir", "/var/lib/mysql"]]);
  const port = process.env.get("MYSQL_TCP_PORT");
  if (port) settings.set("port", port);
  for (const [i, word] of words.entries()) {
    // `-P 3307` and `-P3307` are short for `--port`.
    const longOption = word.replace(/^-P$/, "--port").replace(/^-P(?=\d+$)/, "--port=");
    const [, name, value] = /^--(?:loose[-_])?([\w-]+)(?:=(.*))?$/s.exec(longOption) ?? [];
    if (!name) continue;
    const separateValue = words[i + 1]?.startsWith("-") ? undefined : words[i + 1];
    settings.set(name.replaceAll("-", "_"), value ?? separateValue ?? "1");
  }
  return settings;
}

function bindHostsOf(settings: ReadonlyMap<string, string>): string[] {
  if (/^(?:1|on|true)$/i.test(settings.get("skip_networking") ?? "")) return [];
  return settings.has("skip_bind_address") ? ["*"] : (settings.get("bind_address") ?? "*").split(",");
}

/**
 * Returns the addresses that the server binds, which are none with `skip-networking`. The result is right whether or
 * not the real image reads the folders that only some of its variants include.
 */
export function readBindHosts(process: Process, args: readonly string[], isMariadb: boolean): string[] {
  const certainFolders = isMariadb ? ["mariadb.conf.d", "conf.d"] : ["conf.d"];
  const readings = [certainFolders, INCLUDED_FOLDERS].map((folders) => readServerSettings(process, args, folders));
  return [...new Set(readings.flatMap(bindHostsOf))];
}

/**
 * Lists the options that MySQL must recognize in order to start. This excludes `--loose` options, which may be unknown.
 * It also excludes options from files that only some variants of the image read.
 */
export function readRequiredOptions(process: Process, args: readonly string[]): { name: string; text: string }[] {
  return withOptionFiles(process, serverGroupsOf(process), args, ["conf.d"])
    .filter((text) => /^--(?!loose)/.test(text))
    .map((text) => ({ name: text.slice(2).split("=")[0].replaceAll("-", "_"), text }));
}

/**
 * Patterns for the `name=value` settings that need no warning, because they are simulated or match what the simulated
 * server does anyway.
 */
const SIMULATED_SETTINGS = [
  /^(?:datadir|port|ignore_db_dir|innodb_lock_wait_timeout|(?:super_)?read_only|skip_name_resolve)=/,
  /^(?:(?:skip_)?bind_address|skip_networking|socket|pid_file|tmpdir)=/,
  /^(?:server_id|(?:skip_|disable_)?log_bin|gtid_mode|enforce_gtid_consistency)=/,
  /^(?:skip_(?:slave|replica)_start|log_(?:slave|replica)_updates)=/,
  /^(?:autocommit|max_(?:user_)?connections|mysql_native_password|default_authentication_plugin)=/,
  /^authentication_policy=(?:\*|(?:\*:)?(?:mysql_native|caching_sha2)_password),*$/,
  /^(?:binlog_format=row|character_set_server=utf8mb4|user=mysql)$/i,
];
const IGNORED_VARIABLES = /^(?:MYSQL_ONETIME_PASSWORD|MARIADB_(?:MASTER_HOST|MYSQL_LOCALHOST_USER))$/;

const OPENS_PORTS =
  /^(?:(?:extra|admin|mysqlx)_port|admin_address|wsrep_(?:on|provider)|group_replication_local_address|plugin_load(?:_add)?)$/;
/** The port of the X protocol, which MySQL has opened by default since 8.0. */
const X_PORT = 33060;

/** Reports the settings and variables that the real image would act on, and the simulated one does not. */
export function createReport(
  process: Process,
  { product, version }: SqlDialect,
  args: readonly string[],
  settings: ReadonlyMap<string, string>,
): ServerReport {
  const isSimulated = (name: string): boolean =>
    SIMULATED_SETTINGS.some((pattern) => pattern.test(`${name}=${settings.get(name)}`));
  const reads: string[] = [];
  withOptionFiles(process, [], args, INCLUDED_FOLDERS, reads);
  return {
    ignored: [
      ...[...settings.keys()].filter((name) => !isSimulated(name)),
      ...listIgnoredVariables(process, IGNORED_VARIABLES),
    ],
    opensPorts: OPENS_PORTS,
    unservedPorts: product === "MySQL" && isAtLeast(version, "8") ? [X_PORT] : [],
    reads,
  };
}

export const parsePort = (text: string | undefined): number => Number(text) || MYSQL_PORT;
