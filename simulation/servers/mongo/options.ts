/**
 * The flags and the configuration file of mongod. A setting either takes effect, or is listed here as harmless. Any
 * other keeps the server from answering, because it could decide who has access or whether a real server starts.
 */
import { parse } from "yaml";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { Process } from "../../kernel/program.js";
import { isAtLeast } from "../versions.js";
import { DEFAULT_PORT } from "./config.js";
import { isDocument } from "./values.js";

/** The snapshots of mockube 1.x have only the first four. */
export interface MongodOptions {
  readonly port: number;
  /** The addresses to bind. */
  readonly hosts: readonly string[];
  /** The name of the replica set, if any. */
  readonly set: string | undefined;
  /** The data directory. */
  readonly folder: string;
  /** The settings that take effect, by the names of their flags. */
  readonly applied?: ReadonlyMap<string, string>;
  /** The settings that are not simulated, as the user has spelt them. */
  readonly unsimulated?: readonly string[];
}

/** A mistake for which mongod prints its usage. */
export class MongodUsageError extends Error {}

/** The keys of the configuration file that take effect, and their flags. */
const FLAGS_BY_KEY: Readonly<Record<string, string>> = {
  "net.bindIp": "bind_ip",
  "net.bindIpAll": "bind_ip_all",
  "net.port": "port",
  "net.unixDomainSocket.enabled": "unixSocket",
  "net.unixDomainSocket.pathPrefix": "unixSocketPrefix",
  "processManagement.fork": "fork",
  "replication.replSet": "replSet",
  "replication.replSetName": "replSet",
  "security.authorization": "authorization",
  "security.keyFile": "keyFile",
  "setParameter.enableLocalhostAuthBypass": "localhostException",
  "sharding.clusterRole": "clusterRole",
  "storage.dbPath": "dbpath",
  "systemLog.destination": "logDestination",
  "systemLog.path": "logpath",
};
const SWITCH = /^(?:auth|bind_ip_all|configsvr|fork|noauth|nounixsocket|shardsvr|syslog)$/;
const APPLIED_FLAG = /^(?:bind_ip|config|dbpath|keyFile|logpath|port|replSet|unixSocketPrefix)$/;

/** These tune the log, the storage engine, the network and replication. They are matched against `name=value`. */
const HARMLESS_SETTINGS = [
  /^(?:v+|verbose|quiet|logappend|logRotate|timeStampFormat|syslogFacility|pidfilepath|timeZoneInfo|cpu|profile\w*|slow\w+)=/,
  /^(?:(?:no)?journal|journalCommitInterval|syncdelay|directoryperdb|smallfiles|noprealloc|wiredTiger\w+|oplog\w+)=/,
  /^(?:ipv6|listenBacklog|maxConns|filePermissions|networkMessageCompressors|noscripting|enable(?:MajorityReadConcern|FreeMonitoring))=/,
  /^(?:systemLog|operationProfiling|processManagement|cloud|storage\.(?:journal|wiredTiger|mmapv1)|net\.compression)\./,
  /^storage\.(?:directoryPerDB|syncPeriodSecs|oplogMinRetentionHours)=|^replication\.(?:oplogSizeMB|enableMajorityReadConcern)=/,
  /^net\.(?:ipv6|listenBacklog|maxIncomingConnections|wireObjectCheck|unixDomainSocket\.filePermissions)=/,
  /^security\.javascriptEnabled=|^(?:security\.)?clusterAuthMode=keyFile$|^storage(?:E|\.e)ngine=wiredTiger$/,
  /^(?:net\.)?(?:tls|ssl)(?:M|\.m)ode=disabled$|^setParameter\.authenticationMechanisms=.*SCRAM-SHA/,
  /^setParameter\.(?![^=]*(?:auth|tls|ssl|ldap|notablescan|requireApiVersion|failpoint))/i,
];

/** Options that mongod refuses, by the release that removed them. Source: MongoDB's compatibility notes. */
const REMOVED_OPTIONS = {
  "3.6": ["httpinterface", "nohttpinterface", "rest"],
  "4.2": ["noprealloc", "nssize", "quota", "quotaFiles", "smallfiles"],
  "6.1": ["journal", "nojournal", "storage.journal.enabled"],
};

/** A real file has a few hundred bytes, and a longer one would take long to parse. */
const MAX_CONFIG_LENGTH = 64 * 1024;
export const UNPARSED_CONFIG = "the syntax of the configuration file";

interface MongodSetting {
  readonly name: string;
  readonly value: string;
  readonly isFlag?: true;
}

function parseFlags(args: readonly string[]): MongodSetting[] {
  const settings: MongodSetting[] = [];
  for (let i = 1; i < args.length; i++) {
    const [, word, inline] = /^--?([^=]+)(?:=(.*))?$/s.exec(args[i]) ?? [];
    if (word === undefined) {
      if (args[i] !== "" && args[i] !== "run") settings.push({ name: "an operand", value: "" });
      continue;
    }
    const name = word === "f" ? "config" : word;
    const takesNext = inline === undefined && !SWITCH.test(name) && !(args[i + 1] ?? "-").startsWith("-");
    settings.push({ name, value: takesNext ? args[++i] : (inline ?? ""), isFlag: true });
  }
  return settings;
}

function flatten(value: unknown, path: readonly string[]): MongodSetting[] {
  if (isDocument(value)) return Object.entries(value).flatMap(([key, child]) => flatten(child, [...path, key]));
  // An empty section has no effect.
  return value === "" || value === null ? [] : [{ name: path.join(".") || UNPARSED_CONFIG, value: String(value) }];
}

/** Parses YAML, which includes JSON, or the older lines of `flag = value`. */
function parseConfig(text: string): MongodSetting[] {
  const unparsed = [{ name: UNPARSED_CONFIG, value: "" }];
  if (text.length > MAX_CONFIG_LENGTH) return unparsed;
  const lines = text.split("\n").flatMap((line) => line.split("#")[0].trim() || []);
  const assignments = lines.flatMap((line) => {
    const [, name, value] = /^(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
    return name === undefined ? [] : { name, value };
  });
  if (assignments.length === lines.length) return assignments;
  return (
    unlessThrows(() => flatten(parse(text, { schema: "failsafe", maxAliasCount: 0, logLevel: "error" }), [])) ??
    unparsed
  );
}

/** Gives `--setParameter name=value` the name that it has in the file. */
function expandParameter(setting: MongodSetting): MongodSetting {
  const [, name, value] = (setting.name === "setParameter" && /^([^=]*)=(.*)$/s.exec(setting.value)) || [];
  return name === undefined ? setting : { name: `setParameter.${name}`, value };
}

/** Throws MongodUsageError. */
function checkRelease(settings: readonly MongodSetting[], version: string | undefined): void {
  const removed = Object.entries(REMOVED_OPTIONS).flatMap(([release, names]) =>
    version && isAtLeast(version, release) ? names : [],
  );
  const found = settings.find(({ name, isFlag }) => removed.includes(name) || (isFlag && /\s/.test(name)));
  if (found?.isFlag) throw new MongodUsageError(`Error parsing command line: unrecognised option '--${found.name}'`);
  if (found) throw new MongodUsageError(`Unrecognized option: ${found.name}`);
}

/** A later setting overrides an earlier one. */
function classify(settings: readonly MongodSetting[]): { applied: Map<string, string>; unsimulated: string[] } {
  const applied = new Map<string, string>();
  const unsimulated: string[] = [];
  for (const { name, value, isFlag } of settings.map(expandParameter)) {
    const flag = Object.hasOwn(FLAGS_BY_KEY, name) ? FLAGS_BY_KEY[name] : name;
    const spelling = isFlag ? `--${name}` : name;
    if (SWITCH.test(flag) && /^(?:false|no|off)$/i.test(value)) continue;
    if (isFlag && flag === "bind_ip") applied.delete("bind_ip_all");
    if (flag !== name || SWITCH.test(flag) || APPLIED_FLAG.test(flag)) applied.set(flag, value);
    else if (!HARMLESS_SETTINGS.some((pattern) => pattern.test(`${name}=${value}`))) unsimulated.push(spelling);
  }
  return { applied, unsimulated };
}

/** `version` is undefined if the image's tag does not tell it. Throws SystemError or MongodUsageError. */
export function readMongodOptions({ files, args }: Process, version: string | undefined): MongodOptions {
  const flags = parseFlags(args);
  checkRelease(flags, version);
  const configPath = flags.find(({ name }) => name === "config")?.value;
  const fromFile = configPath === undefined ? [] : parseConfig(Buffer.from(files.read(configPath)).toString());
  checkRelease(fromFile, version);

  const { applied, unsimulated } = classify([...fromFile, ...flags]);
  const defaultBindIp = version === undefined || isAtLeast(version, "3.6") ? "localhost" : "*";
  const bindIp = applied.has("bind_ip_all") ? "*" : (applied.get("bind_ip") ?? defaultBindIp);
  return {
    port: Number(applied.get("port") ?? DEFAULT_PORT),
    hosts: bindIp.replace(/\s/g, "").split(","),
    set: applied.get("replSet"),
    folder: applied.get("dbpath") ?? (clusterRoleOf({ applied }) === "configsvr" ? "/data/configdb" : "/data/db"),
    applied,
    unsimulated,
  };
}

/** The server's role in a sharded cluster. */
export const clusterRoleOf = ({ applied }: Pick<MongodOptions, "applied">): string | undefined =>
  ["configsvr", "shardsvr"].find((role) => applied?.has(role)) ?? applied?.get("clusterRole");

export const requiresAuthentication = ({ applied }: MongodOptions): boolean =>
  applied !== undefined &&
  (applied.has("auth") || applied.has("keyFile") || applied.get("authorization") === "enabled");

export const isOff = ({ applied }: MongodOptions, name: string): boolean =>
  /^(?:false|0)$/i.test(applied?.get(name) ?? "");
