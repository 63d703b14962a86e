/** Loads a server's configuration, and finds the mistakes in it that stop a real server. */
import { posix } from "node:path";
import { tryCall } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown } from "../../kernel/server-report.js";
import { isForeignAddress } from "../../lib/net/listener.js";
import { type RedisConfig, RedisConfigError, readConfig } from "./config.js";
import { RedisError } from "./protocol.js";
import { planAliases } from "./restrictions.js";
import { isKnownCommand } from "./server.js";
import { PARSERS } from "./settings.js";

/** The message is the line with which the real server's log explains its exit. */
export class RedisStartError extends Error {}

/** Where the real images keep their modules, which the simulated ones omit. */
const BUNDLED_MODULE = /^\/(?:usr\/local\/lib\/redis\/modules|opt\/bitnami\/redis\/lib)\//;

/** Throws RedisConfigError or RedisStartError. */
type StartCheck = (process: Process, config: RedisConfig, major: number) => void;

const pathIn = ({ files }: Process, config: RedisConfig, path: string): string =>
  posix.resolve(files.folder, config.get("dir"), path);

/** Older versions accept more, such as any text for a number. */
const parseValues: StartCheck = (_, config, major) => {
  for (const name of config.explicitNames) {
    const text = config.get(name);
    // Redis 8.8 has these policies, which 7.4 lacks.
    if (!Object.hasOwn(PARSERS, name) || (major >= 8 && text.endsWith("-lrm"))) continue;
    try {
      config.set(name, PARSERS[name](text));
    } catch (error) {
      if (!(error instanceof RedisError)) throw error;
      if (major >= 6) throw new RedisConfigError(`>>> '${name} "${text}"'\n${error.message}`);
    }
  }
};

const checkLogFile: StartCheck = (process, config) => {
  const path = config.get("logfile");
  if (path === "" || /^\/(?:dev|proc)\//.test(path)) return;
  const file = pathIn(process, config, path);
  const touch = () => process.files.open(file, { write: true, append: true, create: true, mode: 0o644 }).close();
  tryCall(touch, ({ code, message }) => {
    // The real image's VOLUME is writable even if the root file system is not.
    if (code !== "EROFS" || !file.startsWith("/data/"))
      throw new RedisConfigError(`Can't open the log file: ${message}`);
  });
};

const checkModules: StartCheck = (process, config) => {
  for (const [path] of config.list("loadmodule"))
    if (!BUNDLED_MODULE.test(path) && !process.files.kind(pathIn(process, config, path)))
      throw new RedisStartError(`Can't load module from ${path}: server aborting`);
};

const checkTlsFiles: StartCheck = (process, config) => {
  const exists = (name: string): boolean =>
    config.get(name) !== "" && process.files.may(pathIn(process, config, config.get(name)), "read");
  const hasCa = config.get("tls-auth-clients") === "no" || exists("tls-ca-cert-file") || exists("tls-ca-cert-dir");
  if (Number(config.get("tls-port")) && !(hasCa && exists("tls-cert-file") && exists("tls-key-file")))
    throw new RedisStartError("Failed to configure TLS. Check logs for more info.");
};

/** An address with a leading `-` is optional. Older versions may skip any address that their host lacks. */
const checkAddresses: StartCheck = (process, config, major) => {
  const address = config
    .get("bind")
    .split(" ")
    .find((host) => isForeignAddress(process, host));
  if (address && major >= 7)
    throw new RedisStartError(
      `Warning: Could not create server TCP listening socket ${address}:${config.get("port")}: bind: Cannot assign requested address`,
    );
};

/** Adds the users of the ACL file to the configuration. They replace `requirepass`, even if `default` is not among them. */
const readAclFile: StartCheck = (process, config, major) => {
  const path = config.get("aclfile");
  if (path === "") return;
  if (config.list("user").length > 0)
    throw new RedisStartError(
      "Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid.",
    );
  const fail = (problem: string): Error =>
    new RedisStartError(`Aborting Redis startup because of ACL errors: ${problem}`);
  const read = () => Buffer.from(process.files.read(pathIn(process, config, path))).toString();
  const text = tryCall(read, ({ message }) => {
    throw fail(`Error loading ACLs, opening file '${path}': ${message}`);
  });
  // Redis 8.8 allows comments, which 7.4 refuses.
  const lines = (major >= 8 ? text.replace(/^#.*/gm, "") : text).split("\n").map((line) => line.trim().split(/ +/));
  const invalid = lines.findIndex(([keyword, name]) => keyword !== "" && (keyword !== "user" || name === undefined));
  if (invalid >= 0) throw fail(`${path}:${invalid + 1} should start with user keyword followed by the username.`);
  config.lists.push(["user", "default", "on", "nopass", "~*", "&*", "+@all"]);
  for (const line of lines) if (line[0] === "user") config.lists.push(line);
};

/** Throws SystemError if the configuration file cannot be read, RedisConfigError or RedisStartError. */
export function loadConfig(process: Process, version: string): RedisConfig {
  const major = Number.parseInt(version, 10);
  const config = readConfig(process.files, process.args.slice(1), major);
  planAliases(config, isKnownCommand);
  for (const check of [parseValues, checkLogFile, checkModules, readAclFile, checkTlsFiles, checkAddresses]) {
    try {
      check(process, config, major);
    } catch (error) {
      const isMistake = error instanceof RedisConfigError || error instanceof RedisStartError;
      // A skipped step might have provided the file or the value.
      if (!isMistake || isConfigurationKnown(process, config.report())) throw error;
    }
  }
  return config;
}
