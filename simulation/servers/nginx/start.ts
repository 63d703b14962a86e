/** nginx's startup: creates its folders, binds its ports and writes its PID file. */

import { SystemError, tryCall, WriteError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import type { ProcessUser } from "../../files/node.js";
import { findMemberGroups, lookUpId, readGroups, readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown } from "../../kernel/server-report.js";
import { appendToLogFile } from "../../lib/io/write.js";
import { flattenDirectives, NginxConfigError, type NginxDirective, resolvePath } from "./config.js";
import { logFileOf } from "./logs.js";
import { formatErrno, logTime } from "./messages.js";

export const logNotice = (process: Process, text: string, level = "notice"): Promise<void> =>
  process.stderr.write(`${logTime(process.now())} [${level}] ${process.pid}#${process.pid}: ${text}\n`);

/**
 * Logs a startup error twice, because during startup nginx writes errors both to its log and to stderr. Source:
 * ngx_log.c ngx_log_error_core.
 */
export async function logStartupError(process: Process, text: string, level = "emerg"): Promise<void> {
  await logNotice(process, text, level);
  await process.stderr.write(`nginx: [${level}] ${text}\n`);
}

/** The folders for temporary files, in the order in which nginx makes them. */
const TEMP_FOLDERS_BY_DIRECTIVE = {
  client_body_temp_path: "client_temp",
  proxy_temp_path: "proxy_temp",
  fastcgi_temp_path: "fastcgi_temp",
  uwsgi_temp_path: "uwsgi_temp",
  scgi_temp_path: "scgi_temp",
};
const CACHE_FOLDER = "/var/cache/nginx";

/** Runs `work`, and converts a SystemError to a NginxConfigError that names the system call and the path. */
function withSyscallError(call: string, path: string, work: () => void): void {
  tryCall(work, (error) => {
    if (error instanceof WriteError)
      throw new NginxConfigError(`pwrite() "${path}" failed ${formatErrno(error)}`, "crit");
    throw new NginxConfigError(`${call}() "${path}" failed ${formatErrno(error)}`);
  });
}

/** Creates nginx's temporary folders. Throws NginxConfigError on failure. Source: ngx_file.c ngx_create_paths. */
export function makeTemporaryFolders({ files }: Process, config: readonly NginxDirective[]): void {
  const http = config.flatMap(({ name, block = [] }) => (name === "http" ? block : []));
  for (const [directive, folder] of Object.entries(TEMP_FOLDERS_BY_DIRECTIVE)) {
    const path = http.find(({ name }) => name === directive)?.args[0] ?? `${CACHE_FOLDER}/${folder}`;
    if (files.kind(path) === undefined) withSyscallError("mkdir", path, () => files.makeFolder(path, 0o700));
  }
}

/** Creates the cache folders and log files, as nginx does before it serves. Throws NginxConfigError. */
export async function createCachesAndLogs(process: Process, config: readonly NginxDirective[]): Promise<void> {
  const { files } = process;
  const directives = flattenDirectives(config);
  const caches = directives.flatMap(({ name, args }) => (name.endsWith("_cache_path") ? resolvePath(args[0]) : []));
  for (const path of caches)
    if (!files.kind(path) && isConfigurationKnown(process, { reads: [path] }))
      withSyscallError("mkdir", path, () => files.makeFolder(path, 0o700));
  const logs = directives.filter(({ name }) => name === "access_log" || name === "error_log");
  for (const path of new Set(logs.flatMap((log) => logFileOf(log) ?? []))) {
    try {
      await appendToLogFile(process, path, "");
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (!/^\/(?:dev|proc)\//.test(path) && isConfigurationKnown(process, { reads: [path] }))
        throw new NginxConfigError(`open() "${path}" failed ${formatErrno(error)}`);
    }
  }
}

/** Users and groups of Debian or Alpine that the simulated systems leave out. */
const OMITTED_ACCOUNTS =
  `_apt abuild adm at audio backup cdrom cron cyrus dialout dip disk fax floppy ftp games gnats halt \
input irc kmem kvm list lp mail man netdev news ntp operator ping plugdev postgres postmaster proxy sasl shadow shutdown \
squid src sshd sudo sync tape utmp uucp video voice xfs`.split(" ");

/** Checks that the user and group of a `user` directive exist. nginx takes no numeric IDs. Throws NginxConfigError. */
export function checkAccounts(
  files: ProcessFiles,
  { args: [user, group = user], sourceLocation }: NginxDirective,
): void {
  const mayExist = (accounts: readonly { name: string }[], wanted: string): boolean =>
    OMITTED_ACCOUNTS.includes(wanted) || accounts.some(({ name }) => name === wanted);
  if (!mayExist(readUsers(files), user)) throw new NginxConfigError(`getpwnam("${user}") failed in ${sourceLocation}`);
  if (!mayExist(readGroups(files), group))
    throw new NginxConfigError(`getgrnam("${group}") failed in ${sourceLocation}`);
}

/**
 * The user that serves requests. A master that runs as root gives its workers the account of the `user` directive, with
 * that account's groups instead of the pod's. Source: ngx_process_cycle.c ngx_worker_process_init.
 */
export function workerUser({ files }: Process, config: readonly NginxDirective[]): ProcessUser {
  const [user = "nginx", group = user] = config.find(({ name }) => name === "user")?.args ?? [];
  const uid = files.user.uid === 0 ? lookUpId(readUsers(files), user) : undefined;
  if (uid === undefined) return files.user;
  return { uid, gid: lookUpId(readGroups(files), group) ?? uid, groups: findMemberGroups(files, user) };
}

export const pidFile = (config: readonly NginxDirective[]): string =>
  resolvePath(config.find(({ name }) => name === "pid")?.args[0] ?? "/run/nginx.pid");

/** Writes the PID file. Throws NginxConfigError on failure. */
export function writePid({ files, pid }: Process, config: readonly NginxDirective[]): void {
  withSyscallError("open", pidFile(config), () => files.write(pidFile(config), `${pid}\n`));
}

/** Thrown if another program is already listening on these addresses. */
export class AddressesInUseError extends Error {
  constructor(readonly addresses: readonly string[]) {
    super("in use");
  }
}

const BIND_ATTEMPTS = 5;
const BIND_RETRY_MS = 500;

/**
 * Calls `open` to bind the ports, and retries for a while if they are in use. Returns the result of `open`: a function
 * that closes the ports. Throws NginxConfigError. Source: ngx_connection.c ngx_open_listening_sockets.
 */
export async function openPorts(process: Process, open: () => () => void, isAlpine: boolean): Promise<() => void> {
  for (let attempt = 0; attempt < BIND_ATTEMPTS; attempt++) {
    try {
      return open();
    } catch (error) {
      if (!(error instanceof AddressesInUseError)) throw error;
      const reason = isAlpine ? "Address in use" : "Address already in use";
      for (const address of error.addresses)
        await logStartupError(process, `bind() to ${address} failed (98: ${reason})`);
      await logNotice(process, "try again to bind() after 500ms");
      await process.sleep(BIND_RETRY_MS);
    }
  }
  throw new NginxConfigError("still could not bind()");
}
