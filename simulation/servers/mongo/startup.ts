/** The mistakes in its settings and files that stop a real mongod. */
import { posix } from "node:path";
import { tryCall } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { isForeignAddress } from "../../lib/net/listener.js";
import { isOnVolume } from "../database/data-volume.js";
import { isAtLeast } from "../versions.js";
import { type MongodOptions, MongodUsageError, requiresAuthentication } from "./options.js";
import { digestOf } from "./values.js";

/** The fields of the log entry with which mongod exits. */
export class MongodStartError extends Error {
  constructor(
    readonly exitCode: number,
    readonly id: number,
    readonly title: string,
    error: string,
  ) {
    super(error);
  }
}

const initializationError = (error: string): Error =>
  new MongodStartError(1, 20574, "Error during global initialization", error);
export const storageError = (error: string): Error =>
  new MongodStartError(100, 20557, "DBException in initAndListen, terminating", error);

/** In the real image, these exist and are writable even below a mount or on a read-only root file system. */
const IMAGE_VOLUME = /^\/data\/(?:config)?db(?:\/|$)/;

const MIN_KEY_LENGTH = 6;
const MAX_KEY_LENGTH = 1024;
/** The user `mongodb`, to which the entry point switches. A simulated server stays root. */
const SERVER_UID = 999;

/** Returns the key's digest, or undefined if the file is a YAML list of keys. Throws MongodStartError. */
export function readKeyFile({ files }: Process, path: string, hasLeftRoot: boolean): string | undefined {
  const fail = (error: string): Error => new MongodStartError(1, 20254, "Read security file failed", error);
  if (!files.kind(path)) throw fail(`Error reading file ${path}: No such file or directory`);
  const { mode, uid } = files.stat(path);
  if ((mode & 0o077) !== 0) throw fail(`permissions on ${path} are too open`);
  const isReadable = hasLeftRoot ? uid === SERVER_UID : files.may(path, "read");
  if (!isReadable || files.kind(path) !== "file") throw fail(`error opening file: ${path}: bad file`);
  const text = Buffer.from(files.read(path)).toString().trim();
  if (/^[-["'#]/.test(text)) return undefined;
  const key = text.replace(/\s/g, "");
  if (/[^A-Za-z\d+/=]/.test(key)) throw fail(`invalid char in key file ${path}`);
  if (key.length < MIN_KEY_LENGTH || key.length > MAX_KEY_LENGTH)
    throw new MongodStartError(1, 20255, "Security key size is out range", `${path} has ${key.length} characters`);
  return digestOf(key);
}

function checkLogFile(process: Process, path: string): void {
  if (/^\/(?:dev|proc)\//.test(path)) return;
  const log = tryCall(() => process.files.open(path, { write: true, append: true, create: true, mode: 0o600 }));
  if (log) log.close();
  else if (!IMAGE_VOLUME.test(path) || isOnVolume(process, posix.dirname(path)))
    throw initializationError(`Can't initialize rotatable log file :: caused by :: Failed to open ${path}`);
}

/** Throws MongodUsageError or MongodStartError. */
export function checkStart(process: Process, options: MongodOptions, version: string): void {
  const { applied = new Map<string, string>(), set, hosts, folder } = options;
  const hasLog = applied.has("logpath") || applied.has("syslog") || applied.has("logDestination");
  if (applied.has("fork") && !hasLog)
    throw new MongodUsageError("BadValue: --fork has to be used with --logpath or --syslog");
  if (set !== undefined && requiresAuthentication(options) && !applied.has("keyFile") && isAtLeast(version, "5.0"))
    throw new MongodUsageError(
      "BadValue: security.keyFile is required when authorization is enabled with replica sets",
    );
  if (!/^(?:en|dis)abled$/.test(applied.get("authorization") ?? "disabled"))
    throw initializationError("security.authorization expects either 'enabled' or 'disabled'");
  if (applied.has("noauth") && (applied.has("auth") || applied.has("keyFile")))
    throw initializationError(
      `${applied.has("auth") ? "auth" : "security.keyFile"} is not allowed when noauth is specified`,
    );
  const logPath = applied.get("logpath");
  if (logPath !== undefined) checkLogFile(process, logPath);
  if (hosts.some((host) => isForeignAddress(process, host)))
    throw new MongodStartError(
      48,
      20568,
      "Error setting up listener",
      "setup bind :: caused by :: Cannot assign requested address",
    );
  if (!process.files.kind(folder) && !IMAGE_VOLUME.test(folder))
    throw storageError(`NonExistentPath: Data directory ${folder} not found.`);
}
