/** The settings of a PostgreSQL server, from its configuration file and its command line. */
import { posix } from "node:path";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { readText } from "../../lib/io/streams.js";
import { listFiles } from "../../lib/io/write.js";
import { listIgnoredVariables } from "../sql/entrypoint.js";
import { findSyntaxError } from "./config-syntax.js";
import { findOptionValue } from "./option.js";
import { normalizeValue } from "./setting-types.js";

/** Matches `name=value` for settings that take effect, or that describe what the simulated server does anyway. */
const SIMULATED_SETTING =
  /^(?:(?:port|listen_addresses|unix_socket_(?:directories|permissions)|hba_file|password_encryption|(?:max|superuser_reserved)_connections)=.*|ssl=off|timezone=(?:Etc\/)?UTC)$/;
const IGNORED_VARIABLES =
  /^(?:POSTGRES_INITDB_\w+|POSTGRES(?:QL)?_(?:REPLICATION_MODE|MASTER_HOST)|PGDATESTYLE|PGOPTIONS|PGTZ|LANG|LC_ALL|LC_COLLATE)$/;

export const readOptionalFile = (process: Process, path: string): string | undefined =>
  process.files.kind(path) === "file" && process.files.may(path, "read") ? readText(process, path) : undefined;

function parseConfigFile(text: string): [name: string, value: string][] {
  // Matches `name = value` or `name value`, with an optionally quoted value.
  const assignments = text.matchAll(/^[ \t]*([\w.]+)[ \t=]+(?:'([^'\n]*)'|([^\s#]+))/gm);
  return [...assignments].map(([, name, quoted, plain]) => [name.toLowerCase(), quoted ?? plain]);
}

function parseArguments(args: readonly string[]): Map<string, string> {
  const fromArgs = new Map<string, string>();
  for (const arg of args) {
    // Matches `name=value`, optionally preceded by `-c` or `--`.
    const [, name, value] = /^(?:-c ?|--)?([\w.-]+)=(.*)$/s.exec(arg) ?? [];
    if (name) fromArgs.set(name.toLowerCase().replaceAll("-", "_"), value);
  }
  const port = findOptionValue(args, "p", "port");
  if (port) fromArgs.set("port", port);
  const hosts = args.includes("-i") ? "*" : findOptionValue(args, "h", "host");
  if (hosts !== undefined) fromArgs.set("listen_addresses", hosts);
  const socketFolders = findOptionValue(args, "k", "unix-socket-directories");
  if (socketFolders !== undefined) fromArgs.set("unix_socket_directories", socketFolders);
  const maxConnections = findOptionValue(args, "N", "max-connections");
  if (maxConnections) fromArgs.set("max_connections", maxConnections);
  if (args.includes("-l")) fromArgs.set("ssl", "on");
  return fromArgs;
}

const configFileOf = (args: readonly string[], folder: string): string =>
  parseArguments(args).get("config_file") ?? `${folder}/postgresql.conf`;

export function findConfigError(process: Process, args: readonly string[], folder: string): string | undefined {
  const path = configFileOf(args, folder);
  // A skipped program in another container might have completed the file.
  if (process.trace?.supervisor.options.knowledge.isInForeignVolume(path)) return undefined;
  return findSyntaxError(path, readOptionalFile(process, path) ?? "");
}

/** An included folder counts as a file that includes its `.conf` files, in the order of their names. */
function readEntries(process: Process, path: string, directive: string): [name: string, value: string][] {
  if (directive !== "include_dir") return parseConfigFile(readOptionalFile(process, path) ?? "");
  const included = listFiles(process.files, path).filter((file) => file.endsWith(".conf"));
  return included.sort().map((file) => ["include", file]);
}

interface Configuration {
  readonly settings: Map<string, string>;
  readonly mainFile: string;
  /** The files and folders that were read or looked for. */
  readonly paths: readonly string[];
  /** Those that the server needs, but that do not exist. */
  readonly missingFiles: readonly string[];
}

export function readConfiguration(process: Process, args: readonly string[], folder: string): Configuration {
  const { files } = process;
  const mainFile = configFileOf(args, folder);
  const fromFiles = new Map([["listen_addresses", "localhost"]]);
  const paths = new Set<string>();
  const missingFiles: string[] = [];
  const seen = new Set<string>();
  const read = (path: string, directive: string): void => {
    paths.add(path);
    const realPath = runUnobserved(files, () => files.kind(path) && files.real(path));
    if (!realPath && directive !== "include_if_exists") missingFiles.push(path);
    // Each file is read once, so that files which include each other come to an end.
    if (!realPath || seen.has(realPath)) return;
    seen.add(realPath);
    for (const [name, value] of readEntries(process, path, directive)) {
      if (/^include(?:_dir|_if_exists)?$/.test(name)) read(posix.resolve(files.folder, path, "..", value), name);
      else fromFiles.set(name, value);
    }
  };
  read(mainFile, "include");
  // A file that is missing or empty here may set any address on a real node.
  if (missingFiles.length > 0 || !readOptionalFile(process, mainFile)) fromFiles.set("listen_addresses", "*");
  read(`${folder}/postgresql.auto.conf`, "include_if_exists");
  const all = [...fromFiles, ...parseArguments(args)];
  const settings = new Map(all.map(([name, value]) => [name, normalizeValue(name, value)]));
  return { settings, mainFile, paths: [...paths], missingFiles };
}

export const hbaFileOf = (settings: ReadonlyMap<string, string>, folder: string): string =>
  settings.get("hba_file") ?? `${folder}/pg_hba.conf`;

/** Returns the hosts of `listen_addresses`. An empty list turns TCP off. */
export const listenHostsOf = (settings: ReadonlyMap<string, string>): string[] =>
  settings.get("listen_addresses")?.match(/[^\s,]+/g) ?? [];

/** Reports the settings, flags, variables and files that affect a real server, but that the simulated server ignores. */
export function createReport(process: Process, settings: ReadonlyMap<string, string>, folder: string): ServerReport {
  const { files, args } = process;
  const isSimulated = (name: string, value: string): boolean => {
    if (name === "config_file") return files.may(value, "read");
    return name === "data_directory" ? value === folder : SIMULATED_SETTING.test(`${name}=${value}`);
  };
  const { paths, missingFiles, mainFile } = readConfiguration(process, args, folder);
  const ignored = [
    ...[...settings].flatMap(([name, value]) => (isSimulated(name, value) ? [] : name)),
    // Short flags other than -c, -D, -h, -i, -k, -l, -N and -p.
    ...args.filter((arg) => /^-[^-cDhiklNp]/.test(arg)),
    ...listIgnoredVariables(process, IGNORED_VARIABLES),
    ...["standby.signal", "recovery.signal", "recovery.conf"].filter((name) => files.kind(`${folder}/${name}`)),
    ...(missingFiles.some((path) => path !== mainFile) ? ["include"] : []),
  ];
  return { ignored, opensPorts: /^(?:include|config_file)$/, reads: paths };
}
