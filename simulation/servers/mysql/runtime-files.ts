/** The socket, PID file and temporary files of mysqld. The errors were recorded from MySQL and MariaDB. */

import { posix } from "node:path";
import type { Errno } from "../../../containers/contract/index.js";
import { MYSQL_SOCKET } from "../../../containers/databases/mysql.js";
import type { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown } from "../../kernel/server-report.js";
import type { RuntimeFile, RuntimeFilePlan } from "../database/runtime-files.js";
import { predatesStartupRules, type SqlStartup } from "../sql/startup-rules.js";
import { isAtLeast } from "../versions.js";
import { createReport, hasCustomMainConfig, type MysqlSettings } from "./settings.js";

export const ERROR_NUMBERS: Partial<Record<Errno, number>> = {
  ENOENT: 2,
  EACCES: 13,
  ENOTDIR: 20,
  ENOSPC: 28,
  EROFS: 30,
  ECONNREFUSED: 111,
};
const PID_FILE = "/var/run/mysqld/mysqld.pid";
/** The option files in which some variant of the images sets its default paths. */
const IMAGE_OPTION_FILE = /^\/etc\/(?:my\.cnf|mysql(?:\/\w+\.cnf|\/\w+\.conf\.d.*)?)$/;

const resolveInDataDir = (settings: MysqlSettings, path: string): string =>
  path && posix.resolve("/", settings.get("datadir") ?? "", path);

/** Returns "" for an abstract socket, which has no file. */
export const socketPathOf = (settings: MysqlSettings): string =>
  resolveInDataDir(settings, (settings.get("socket") ?? MYSQL_SOCKET).replace(/^@.*/, ""));

export const pidFileOf = (settings: MysqlSettings): string =>
  resolveInDataDir(settings, settings.get("pid_file") ?? PID_FILE);

/** Without the image's own option files, the default paths depend on how the server was built. */
const replacesImageOptions = (process: Process, args: readonly string[]): boolean =>
  /^--(?:no-defaults|defaults-file)/.test(args[1] ?? "") ||
  hasCustomMainConfig(process) ||
  process.files.mounts().some(({ path }) => IMAGE_OPTION_FILE.test(path));

function arePathsCertain({ process, dialect, args, folder }: SqlStartup, settings: MysqlSettings): boolean {
  if (dialect.isUbi || socketPathOf(settings) === "" || process.env.has("MYSQL_UNIX_PORT")) return false;
  if (replacesImageOptions(process, args) || predatesStartupRules(process.files, folder)) return false;
  return isConfigurationKnown(process, createReport(process, dialect, args, settings));
}

export function planRuntimeFiles(
  startup: SqlStartup,
  settings: MysqlSettings,
  abort: (...lines: string[]) => Promise<number>,
): RuntimeFilePlan {
  const { process, dialect } = startup;
  const isMariadb = dialect.product === "MariaDB";
  const socket = socketPathOf(settings);
  const pidFile = pidFileOf(settings);
  const [temporaryFolder] = (settings.get("tmpdir") || process.env.get("TMPDIR") || "/tmp").split(":");
  const temporaryFile = resolveInDataDir(settings, `${temporaryFolder}/ibXXXXXX`);
  const content = `${process.pid}\n`;
  const cannotCreate = (path: string, { code, message }: SystemError): string =>
    isMariadb
      ? `mariadbd: Can't create/write to file '${path}' (Errcode: ${ERROR_NUMBERS[code] ?? code} "${message}")`
      : `mysqld: Can't create/write to file '${path}' (OS errno ${ERROR_NUMBERS[code] ?? code} - ${message})`;

  const hasSocketLock = socket !== "" && !isMariadb && isAtLeast(dialect.version, "5.7");
  const socketLock: RuntimeFile = {
    kind: "file",
    path: `${socket}.lock`,
    mode: 0o600,
    content,
    abort: () =>
      abort(`Could not create unix socket lock file ${socket}.lock.`, "Unable to setup unix socket lock file."),
  };
  const entries: RuntimeFile[] = [
    {
      kind: "temporary",
      path: temporaryFile,
      mode: 0o600,
      abort: (error) => abort(cannotCreate(temporaryFile, error)),
    },
    ...(hasSocketLock ? [socketLock] : []),
    {
      kind: "socket",
      path: socket,
      mode: 0o777,
      abort: ({ message }) =>
        abort(
          `Can't start server : Bind on unix socket: ${message}`,
          `Do you already have another server running on socket: ${socket} ?`,
        ),
    },
    {
      kind: "file",
      path: pidFile,
      mode: 0o640,
      content,
      abort: (error) =>
        abort(cannotCreate(pidFile, error), `Can't start server: can't create PID file: ${error.message}`),
    },
  ];
  return { entries, isCertain: arePathsCertain(startup, settings) };
}
