/**
 * The settings of a Redis server. A config file overrides the defaults, and command-line arguments override the file.
 * Source: config.c.
 */

import { posix } from "node:path";
import type { ProcessFiles } from "../../files/files.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { compileWildcard } from "../../lib/glob/wildcard.js";
import { isDirective } from "./directives.js";
import { splitCommandLine } from "./protocol.js";

const DEFAULTS: Readonly<Record<string, string>> = {
  aclfile: "",
  "aof-load-truncated": "yes",
  appenddirname: "appendonlydir",
  appendfilename: "appendonly.aof",
  appendfsync: "everysec",
  appendonly: "no",
  "auto-aof-rewrite-percentage": "100",
  bind: "* -::*",
  "cluster-announce-bus-port": "0",
  "cluster-announce-hostname": "",
  "cluster-announce-ip": "",
  "cluster-announce-port": "0",
  "cluster-config-file": "nodes.conf",
  "cluster-enabled": "no",
  "cluster-node-timeout": "15000",
  "repl-timeout": "60",
  "cluster-port": "0",
  "cluster-replica-no-failover": "no",
  "cluster-require-full-coverage": "yes",
  daemonize: "no",
  databases: "16",
  dbfilename: "dump.rdb",
  dir: "/data",
  hz: "10",
  loglevel: "notice",
  masterauth: "",
  masteruser: "",
  maxclients: "10000",
  maxmemory: "0",
  "maxmemory-policy": "noeviction",
  "min-replicas-max-lag": "10",
  "min-replicas-to-write": "0",
  pidfile: "",
  port: "6379",
  "protected-mode": "no",
  "repl-backlog-size": "1048576",
  "replica-announce-ip": "",
  "replica-priority": "100",
  "replica-read-only": "yes",
  "replica-serve-stale-data": "yes",
  replicaof: "",
  requirepass: "",
  save: "3600 1 300 100 60 10000",
  "stop-writes-on-bgsave-error": "yes",
  "tcp-keepalive": "300",
  timeout: "0",
  unixsocket: "",
  unixsocketperm: "0",
};
/** These directives can be repeated, and `CONFIG GET` does not show them. */
const LIST_DIRECTIVES = new Set(["loadmodule", "rename-command", "user"]);
/** These take effect too, but their defaults depend on the version. */
const APPLIED_SETTINGS = new Set(["acl-pubsub-default", "enable-protected-configs", "rename-command", "user"]);

export const hasDefault = (name: string): boolean => Object.hasOwn(DEFAULTS, name);
const isIgnoredSetting = (name: string): boolean => !hasDefault(name) && !APPLIED_SETTINGS.has(name);

export const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  "": 1,
  b: 1,
  k: 1000,
  kb: 1024,
  m: 1e6,
  mb: 1024 ** 2,
  g: 1e9,
  gb: 1024 ** 3,
};
const SIZE_SETTINGS = new Set(["maxmemory", "repl-backlog-size"]);
/** Settings that accumulate when repeated. */
const CUMULATIVE_SETTINGS = new Set(["save"]);
const MULTI_VALUE_SETTINGS = new Set(["bind", "replicaof", "save"]);
const SENTINEL_PORT = 26379;
const STANDARD_INPUT = "standard input";
const MAX_INCLUDE_DEPTH = 16;

/** Normalizes a setting's name, including the older "slave" for "replica". */
export const normalizeName = (word: string): string => word.toLowerCase().replace("slave", "replica");

/** Normalizes a value: a size such as `2mb` becomes bytes. */
function normalizeValue(name: string, text: string): string {
  if (!SIZE_SETTINGS.has(name)) return text;
  const [, number, unit = ""] = /^(\d+)([a-z]*)$/i.exec(text) ?? [];
  const bytes = Number(number) * BYTES_PER_UNIT[unit.toLowerCase()];
  return Number.isNaN(bytes) ? text : String(bytes);
}

/** A line of configuration that stops the server. The message is that of config.c, without its heading. */
export class RedisConfigError extends Error {}

export class UnknownDirectiveError extends RedisConfigError {
  constructor(readonly line: string) {
    super(`>>> '${line}'\nBad directive or wrong number of arguments`);
  }
}

/** Splits a line of configuration. A comment has no words, and must have a line of its own. */
function splitWords(line: string): string[] {
  const words = line.trimStart().startsWith("#") ? [] : splitCommandLine(line);
  if (!words) throw new RedisConfigError(`>>> '${line.trim()}'\nUnbalanced quotes in configuration line`);
  return words;
}

/**
 * Joins arguments into lines of configuration. An option is split into words, so `--port 6380` may be one argument. A
 * value is taken literally, even if it starts with `--`. Source: server.c main.
 */
function toConfigLines(args: readonly string[]): string[][] {
  const lines: string[][] = [];
  for (const arg of args) {
    const last = lines.at(-1);
    const needsValue = last?.length === 1 && last[0] !== "save" && last[0] !== "sentinel";
    if (needsValue || !arg.startsWith("--")) last?.push(arg);
    else for (const line of arg.slice(2).trim().split("\n")) lines.push(splitWords(line));
  }
  return lines.filter((words) => words.length > 0);
}

/** What a server has read from its command line and its files. */
export interface LoadedRedisConfig {
  readonly values: ReadonlyMap<string, string>;
  readonly explicitNames: readonly string[];
  readonly paths: readonly string[];
  /** Absent in the snapshots of mockube 1.x. */
  readonly lists?: readonly (readonly string[])[];
  readonly readsStandardInput: boolean;
}

export class RedisConfig {
  readonly values = new Map(Object.entries(DEFAULTS));
  /** The names of the settings that a config file or the command line has set. */
  readonly explicitNames = new Set<string>();
  private readonly paths: string[] = [];
  private loadedValues: ReadonlyMap<string, string> = new Map();
  /** The lines of the LIST_DIRECTIVES, each with its name first. */
  readonly lists: (readonly string[])[] = [];

  constructor(
    readonly readsStandardInput = false,
    private readonly majorVersion = Number.POSITIVE_INFINITY,
  ) {}

  static from({ values, explicitNames, paths, lists = [], readsStandardInput }: LoadedRedisConfig): RedisConfig {
    const config = new RedisConfig(readsStandardInput);
    for (const [name, value] of values) config.values.set(name, value);
    for (const name of explicitNames) config.explicitNames.add(name);
    config.paths.push(...paths);
    config.loadedValues = values;
    for (const line of lists) config.lists.push(line);
    return config;
  }

  /** The configuration as plain data. */
  describe(): LoadedRedisConfig {
    const { values, explicitNames, paths, lists, readsStandardInput } = this;
    return {
      values: new Map(values),
      explicitNames: [...explicitNames],
      paths: [...paths],
      lists: [...lists],
      readsStandardInput,
    };
  }

  /** Whether `CONFIG SET` has changed a setting. */
  hasChanged(name: string): boolean {
    return this.loadedValues.has(name) && this.loadedValues.get(name) !== this.get(name);
  }

  /** The arguments of each line of a directive that can be repeated. */
  list(name: string): string[][] {
    return this.lists.filter(([first]) => first === name).map((line) => line.slice(1));
  }

  get(name: string): string {
    return this.values.get(normalizeName(name)) ?? "";
  }

  set(word: string, text: string): void {
    const name = normalizeName(word);
    this.values.set(name, normalizeValue(name, text));
  }

  has(word: string): boolean {
    return this.values.has(normalizeName(word));
  }

  /** The addresses of `bind`, without the `-` that marks one as optional. */
  get bindHosts(): readonly string[] {
    return this.get("bind")
      .replace(/(^|\s)-/g, "$1")
      .trim()
      .split(/\s+/);
  }

  /** Reports the settings that the user set but that are not simulated, and the files that the server needs. */
  report(): ServerReport {
    const namedFiles = ["aclfile", "tls-cert-file", "tls-key-file", "tls-ca-cert-file"].flatMap(
      (name) => this.get(name) || [],
    );
    return {
      ignored: [
        ...(this.readsStandardInput ? [STANDARD_INPUT] : []),
        ...[...this.explicitNames].filter(isIgnoredSetting),
      ],
      opensPorts: new RegExp(`^${STANDARD_INPUT}$`),
      reads: [...this.paths, ...namedFiles, ...this.list("loadmodule").flatMap((words) => words.slice(0, 1))],
    };
  }

  /**
   * Returns the settings whose names match a glob pattern, as pairs of a name and a value. A name that contains
   * "replica" is also matched under its old spelling with "slave".
   */
  matching(pattern: string): string[][] {
    const isSelected = compileWildcard(pattern.toLowerCase());
    return [...this.values].flatMap(([name, value]) => {
      const names = new Set([name, name.replace("replica", "slave")]);
      return [...names].filter(isSelected).map((alias) => [alias, value]);
    });
  }

  /** Applies one setting from a config file or the command line. */
  private applySetting(word: string, words: readonly string[], line = [word, ...words].join(" ")): void {
    const name = normalizeName(word);
    if (!isDirective(name, this.majorVersion)) throw new UnknownDirectiveError(line);
    if (LIST_DIRECTIVES.has(name)) {
      const hasArguments = name === "rename-command" ? words.length === 2 : words.length > 0;
      if (!hasArguments) throw new RedisConfigError(`>>> '${line}'\nBad directive or wrong number of arguments`);
      this.explicitNames.add(name);
      this.lists.push([name, ...words]);
      return;
    }
    if (hasDefault(name) && !MULTI_VALUE_SETTINGS.has(name) && words.length !== 1)
      throw new RedisConfigError(`>>> '${line}'\nwrong number of arguments`);
    // These settings split a single value again, as in `--save "60 1"`.
    const text = (MULTI_VALUE_SETTINGS.has(name) ? words.flatMap(splitWords) : words).join(" ");
    if (name === "port" && !(/^\d+$/.test(text) && Number(text) <= 65_535)) {
      const problem = /^-?\d+$/.test(text)
        ? "must be between 0 and 65535 inclusive"
        : "couldn't be parsed into an integer";
      throw new RedisConfigError(`>>> 'port "${text}"'\nargument ${problem}`);
    }
    if (name === "sentinel" && !this.explicitNames.has("port")) this.set("port", String(SENTINEL_PORT));
    const addsToEarlierValue = CUMULATIVE_SETTINGS.has(name) && this.explicitNames.has(name) && text !== "";
    this.explicitNames.add(name);
    this.set(name, addsToEarlierValue ? `${this.get(name)} ${text}`.trim() : text);
  }

  /** Applies the files that a path or, from Redis 7 on, a pattern names. Throws SystemError if a file cannot be read. */
  readFiles(files: ProcessFiles, name: string, depth = 0): void {
    // The server enters its folder as soon as it reads `dir`.
    const path = this.explicitNames.has("dir") ? posix.resolve(files.folder, this.get("dir"), name) : name;
    const { dir, base } = posix.parse(path);
    if (this.majorVersion < 7 || !/[*?[]/.test(base)) {
      this.readFile(files, path, depth);
      return;
    }
    const isSelected = compileWildcard(base);
    const entries = files.kind(dir || ".") === "directory" ? files.names(dir || ".") : [];
    const visible = entries.filter((entry) => base.startsWith(".") || !entry.startsWith("."));
    for (const entry of visible.filter(isSelected).sort()) this.readFile(files, posix.join(dir, entry), depth);
  }

  private readFile(files: ProcessFiles, path: string, depth: number): void {
    this.paths.push(posix.resolve(files.folder, path));
    for (const line of Buffer.from(files.read(path)).toString().split("\n")) {
      const [name = "", ...words] = splitWords(line);
      if (name === "") continue;
      if (name.toLowerCase() === "include" && depth < MAX_INCLUDE_DEPTH)
        this.readFiles(files, words[0] ?? "", depth + 1);
      else this.applySetting(name, words, line.trim());
    }
  }

  /** Applies command-line options such as `--maxmemory 2mb --save 60 1`. */
  readOptions(files: ProcessFiles, args: readonly string[]): void {
    for (const [name, ...words] of toConfigLines(args)) {
      if (name === "include") for (const path of words) this.readFiles(files, path);
      else this.applySetting(name, words);
    }
  }
}

/**
 * Loads the configuration from arguments such as `/etc/redis.conf --maxmemory 2mb`. Throws SystemError if the file
 * cannot be read, or RedisConfigError.
 */
export function readConfig(files: ProcessFiles, words: readonly string[], majorVersion?: number): RedisConfig {
  // A `-` as the first or last argument stands for standard input.
  const args = words.filter((word, i) => word !== "-" || (i > 0 && i < words.length - 1));
  const config = new RedisConfig(args.length < words.length, majorVersion);
  const hasConfigFile = args.length > 0 && !args[0].startsWith("--");
  if (hasConfigFile) config.readFiles(files, args[0]);
  config.readOptions(files, hasConfigFile ? args.slice(1) : args);
  return config;
}
