/**
 * The fixed log texts of MySQL, MariaDB and the entry points of their images. Source: logs of mysql:5.7 to 9 and
 * mariadb:10 to 12.
 */
import { joinLines } from "../../../api/machinery/lines.js";
import type { SqlDialect } from "../sql/tokens.js";
import { isAtLeast } from "../versions.js";

/** The values that appear in a server's startup and shutdown logs. */
export interface MysqlLogValues {
  readonly version: string;
  /** The time of the log lines, in milliseconds since the epoch. */
  readonly ms: number;
  readonly pid: number;
  /** The server's port, or 0 for a server without TCP, such as the entry point's temporary server. */
  readonly port: number;
  /** The path of the Unix socket, unless it is the default. */
  readonly socket?: string | undefined;
  /** The IP addresses of the server's TCP sockets. */
  readonly addresses?: readonly string[];
}

interface MysqlLogFormat {
  /** The package name in the entry point's log. */
  packageOf(version: string): string;
  initializationLog(run: MysqlLogValues): string;
  startupLog(run: MysqlLogValues): string;
  shutdownLog(run: MysqlLogValues): string;
  /** The log lines for a port that is already in use. */
  portInUseLog(run: MysqlLogValues): string;
  /** Formats arbitrary log messages. */
  formatMessages(ms: number, texts: readonly string[], level?: string): string;
}

const SOCKET = "/run/mysqld/mysqld.sock";
const EMPTY_PASSWORD =
  "root@localhost is created with an empty password ! Please consider switching off the --initialize-insecure option.";
const formatTimestamp = (ms: number): string => new Date(ms).toISOString().replace("Z", "000Z");

/** Returns the three messages that mysqld logs if its port is in use. Source: sql/conn_handler/socket_connection.cc. */
const portInUseMessages = (port: number): readonly [string, string, string] => [
  "Can't start server: Bind on TCP/IP port: Address already in use",
  `Do you already have another mysqld server running on port: ${port} ?`,
  "Aborting",
];

/** The log format of MySQL 5.7 and earlier. */
const MYSQL_5_LOG: MysqlLogFormat = {
  packageOf: (version) => `${version}-1.el7`,
  initializationLog: ({ ms }) => `${formatTimestamp(ms)} 1 [Warning] ${EMPTY_PASSWORD}\n`,
  startupLog({ version, ms, pid, port, socket = `/var${SOCKET}` }) {
    const texts = [
      `mysqld (mysqld ${version}) starting as process ${pid} ...`,
      "InnoDB: Completed initialization of buffer pool",
      `mysqld: ready for connections.\nVersion: '${version}'  socket: '${socket}'  port: ${port}  MySQL Community Server (GPL)`,
    ];
    return MYSQL_5_LOG.formatMessages(ms, texts, "Note");
  },
  shutdownLog: ({ ms }) => joinLines([`${formatTimestamp(ms)} 0 [Note] mysqld: Shutdown complete`]),
  portInUseLog: ({ ms, port }) => MYSQL_5_LOG.formatMessages(ms, portInUseMessages(port)),
  formatMessages: (ms, texts, level = "ERROR") =>
    joinLines(texts.map((text) => `${formatTimestamp(ms)} 0 [${level}] ${text}`)),
};

const formatStampedLines = (ms: number, entries: readonly string[]): string =>
  joinLines(entries.map((entry) => `${formatTimestamp(ms)} ${entry}`));
/** Includes a log line only for MySQL 8.4 and later. */
const since84 = (version: string, entry: string): string[] => (isAtLeast(version, "8.4") ? [entry] : []);
const INNODB = [
  "1 [System] [MY-013576] [InnoDB] InnoDB initialization has started.",
  "1 [System] [MY-013577] [InnoDB] InnoDB initialization has ended.",
];

const MYSQL_8_LOG: MysqlLogFormat = {
  packageOf: (version) => `${version}-1.el9`,
  initializationLog: ({ version, ms, pid }) =>
    formatStampedLines(ms, [
      ...since84(version, "0 [System] [MY-015017] [Server] MySQL Server Initialization - start."),
      `0 [System] [MY-013169] [Server] /usr/sbin/mysqld (mysqld ${version}) initializing of server in progress as process ${pid}`,
      ...INNODB,
      `6 [Warning] [MY-010453] [Server] ${EMPTY_PASSWORD}`,
      ...since84(version, "0 [System] [MY-015018] [Server] MySQL Server Initialization - end."),
    ]),
  startupLog: ({ version, ms, pid, port, socket = `/var${SOCKET}` }) =>
    formatStampedLines(ms, [
      ...since84(version, "0 [System] [MY-015015] [Server] MySQL Server - start."),
      `0 [System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld ${version}) starting as process ${pid}`,
      ...INNODB,
      "0 [Warning] [MY-010068] [Server] CA certificate ca.pem is self signed.",
      "0 [System] [MY-013602] [Server] Channel mysql_main configured to support TLS. Encrypted connections are now supported for this channel.",
      "0 [Warning] [MY-011810] [Server] Insecure configuration for --pid-file: Location '/var/run/mysqld' in the path is accessible to all OS users. Consider choosing a different directory.",
      `0 [System] [MY-011323] [Server] X Plugin ready for connections. ${port === 0 ? "Socket:" : "Bind-address: '::' port: 33060, socket:"} /var/run/mysqld/mysqlx.sock`,
      `0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections. Version: '${version}'  socket: '${socket}'  port: ${port}  MySQL Community Server - GPL.`,
    ]),
  shutdownLog({ version, ms, port }) {
    const [thread, user] = port === 0 ? [10, "root"] : [0, "<via user signal>"];
    return formatStampedLines(ms, [
      `${thread} [System] [MY-013172] [Server] Received SHUTDOWN from user ${user}. Shutting down mysqld (Version: ${version}).`,
      `0 [System] [MY-010910] [Server] /usr/sbin/mysqld: Shutdown complete (mysqld ${version})  MySQL Community Server - GPL.`,
      ...since84(version, "0 [System] [MY-015016] [Server] MySQL Server - end."),
    ]);
  },
  portInUseLog({ ms, port }) {
    const codes = ["010262", "010257", "010119"];
    return MYSQL_5_LOG.formatMessages(
      ms,
      portInUseMessages(port).map((text, i) => `[MY-${codes[i]}] [Server] ${text}`),
    );
  },
  formatMessages: MYSQL_5_LOG.formatMessages,
};

const MARIADB_BUILD = "MariaDB-ubu2404";

/** Formats MariaDB log lines, whose hours have no leading zero. */
function mariadbLines(ms: number, texts: readonly string[], level = "Note"): string {
  const date = new Date(ms);
  const time = `${date.toISOString().slice(0, 10)} ${String(date.getUTCHours()).padStart(2)}:${date.toISOString().slice(14, 19)}`;
  return joinLines(texts.map((text) => `${time} 0 [${level}] ${text}`));
}

const MARIADB_LOG: MysqlLogFormat = {
  formatMessages: (ms, texts, level = "ERROR") => mariadbLines(ms, texts, level),
  packageOf: (version) => `1:${version}+maria~ubu2404`,
  initializationLog: () => "",
  startupLog: ({ version, ms, pid, port, addresses = [], socket = SOCKET }) =>
    mariadbLines(ms, [
      `Starting MariaDB ${version}-${MARIADB_BUILD} source revision as process ${pid}`,
      "InnoDB: Compressed tables use zlib 1.3",
      "InnoDB: Number of transaction pools: 1",
      "InnoDB: Initializing buffer pool, total size = 128.000MiB, chunk size = 2.000MiB",
      "InnoDB: Completed initialization of buffer pool",
      "Plugin 'FEEDBACK' is disabled.",
      ...addresses.map((address) => `Server socket created on IP: '${address}'.`),
      `mariadbd: ready for connections.\nVersion: '${version}-${MARIADB_BUILD}'  socket: '${socket}'  port: ${port}  mariadb.org binary distribution`,
    ]),
  shutdownLog: ({ ms }) =>
    mariadbLines(ms, [
      "mariadbd (initiated by: unknown): Normal shutdown",
      "InnoDB: FTS optimize thread exiting.",
      "InnoDB: Starting shutdown...",
      "mariadbd: Shutdown complete",
    ]),
  portInUseLog({ ms, port }) {
    const first = "Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use";
    return mariadbLines(
      ms,
      [first, `Do you already have another server running on port: ${port} ?`, "Aborting"],
      "ERROR",
    );
  },
};

export function logFormatOf({ product, version }: SqlDialect): MysqlLogFormat {
  if (product === "MariaDB") return MARIADB_LOG;
  return isAtLeast(version, "8") ? MYSQL_8_LOG : MYSQL_5_LOG;
}

export const fullVersion = ({ product, version }: SqlDialect): string =>
  product === "MariaDB" ? `${version}-MariaDB` : version;

export const versionLine = (program: string, dialect: SqlDialect): string =>
  `${program}  Ver ${fullVersion(dialect)} for Linux on x86_64\n`;
