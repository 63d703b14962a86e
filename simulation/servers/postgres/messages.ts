/**
 * The fixed texts of PostgreSQL and of its image's entry point. Source: logs of postgres:13 to 18,
 * github.com/docker-library/postgres.
 */

export interface PostgresBuild {
  readonly hasDigest?: boolean;
  /** Set if the image has a digest, and no version in its tag. */
  readonly isVersionUnknown?: boolean;
  readonly version: string;
  readonly isAlpine: boolean;
}

/** The version of the data directory's format: `9.6`, `16`. */
export const dataFormatVersionOf = ({ version }: Pick<PostgresBuild, "version">): string =>
  version.replace(/\.\d+$/, "");

/** Says why a server of `version` refuses a data directory whose PG_VERSION is `stored`, if it does. */
export function findDataFormatError(stored: string, version: string): string | undefined {
  // Compare the versions by prefix, because earlier mockube releases wrote `9` to PG_VERSION for 9.6.
  if (`${version}.`.startsWith(`${stored}.`)) return undefined;
  return `The data directory was initialized by PostgreSQL version ${stored}, which is not compatible with this version ${version}.`;
}

const majorOf = ({ version }: PostgresBuild): number => Number.parseInt(version, 10);

/** The answer to `SELECT version()`. */
export const fullVersion = (build: PostgresBuild): string =>
  build.isAlpine
    ? `PostgreSQL ${build.version} on x86_64-pc-linux-musl, compiled by gcc (Alpine 15.2.0) 15.2.0, 64-bit`
    : `PostgreSQL ${build.version} (Debian ${build.version}-1.pgdg13+1) on x86_64-pc-linux-gnu, compiled by gcc (Debian 14.2.0-19) 14.2.0, 64-bit`;

export const SKIPPING_INITIALIZATION =
  "\nPostgreSQL Database directory appears to contain a database; Skipping initialization\n\n";

/** The output of `initdb`. */
export function initdbOutput(dataDir: string, build: PostgresBuild): string {
  const quote = majorOf(build) >= 17 ? '"' : "";
  return `The files belonging to this database system will be owned by user "postgres".
This user must also own the server process.

The database cluster will be initialized with locale "en_US.utf8".
The default database encoding has accordingly been set to "UTF8".
The default text search configuration will be set to "english".

Data page checksums are ${majorOf(build) >= 18 ? "enabled" : "disabled"}.

fixing permissions on existing directory ${dataDir} ... ok
creating subdirectories ... ok
selecting dynamic shared memory implementation ... posix
selecting default ${quote}max_connections${quote} ... 100
selecting default ${quote}shared_buffers${quote} ... 128MB
selecting default time zone ... ${build.isAlpine ? "UTC" : "Etc/UTC"}
creating configuration files ... ok
running bootstrap script ... ok
performing post-bootstrap initialization ... ok
syncing data to disk ... ok


Success. You can now start the database server using:

    pg_ctl -D ${dataDir} -l logfile start

`;
}

/** Formats initdb's error for a data directory that is not empty. Source: initdb.c, warn_on_mount_point. */
export function dataDirNotEmptyError(dataDir: string, names: readonly string[]): string {
  const isMountPoint = names.every((name) => name === "lost+found" || name[0] === ".");
  const entry = names.includes("lost+found") ? "lost+found directory" : "dot-prefixed/invisible file";
  const advice = isMountPoint
    ? `initdb: detail: It contains a ${entry}, perhaps due to it being a mount point.
initdb: hint: Using a mount point directly as the data directory is not recommended.
Create a subdirectory under the mount point.`
    : `initdb: hint: If you want to create a new database system, either remove or empty the directory "${dataDir}" or run initdb with an argument other than "${dataDir}".`;
  return `initdb: error: directory "${dataDir}" exists but is not empty\n${advice}\n`;
}

export const TRUST_WARNING = `initdb: warning: enabling "trust" authentication for local connections
initdb: hint: You can change this by editing pg_hba.conf or using the option -A, or --auth-local and --auth-host, the next time you run initdb.
`;

export const logLine = (ms: number, pid: number, text: string, level = "LOG"): string =>
  `${new Date(ms).toISOString().replace("T", " ").replace("Z", "")} UTC [${pid}] ${level}:  ${text}\n`;

/** Formats a FATAL log line, followed by a second line at `level`, such as DETAIL or HINT. */
export const fatalLog = (ms: number, pid: number, text: string, level: string, followUp: string): string =>
  logLine(ms, pid, text, "FATAL") + logLine(ms, pid, followUp, level);

const formatTimestamp = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19).replace("T", " ")} UTC`;

/**
 * The startup log, up to accepting connections. `pid` is the server's. The PIDs of its helper processes are made up.
 */
export function startupLog(ms: number, pid: number, build: PostgresBuild, listenAddresses: readonly string[]): string {
  const openingLines = [
    `starting ${fullVersion(build)}`,
    ...listenAddresses.map((address) => `listening on ${address}`),
  ];
  const helperPid = pid === 1 ? 62 : pid + 3;
  return [
    ...openingLines.map((text) => logLine(ms, pid, text)),
    logLine(ms, helperPid, `database system was shut down at ${formatTimestamp(ms)}`),
    logLine(ms, pid, "database system is ready to accept connections"),
  ].join("");
}

export function shutdownLog(ms: number, pid: number, isFast: boolean): string {
  const helperPid = pid === 1 ? 60 : pid + 1;
  const launcherPid = helperPid + 5;
  return [
    logLine(ms, pid, `received ${isFast ? "fast" : "smart"} shutdown request`),
    ...(isFast ? [logLine(ms, pid, "aborting any active transactions")] : []),
    logLine(ms, pid, `background worker "logical replication launcher" (PID ${launcherPid}) exited with exit code 1`),
    logLine(ms, helperPid, "shutting down"),
    logLine(ms, pid, "database system is shut down"),
  ].join("");
}

/** The log lines for a port that is already in use. Source: pqcomm.c ListenServerPort, postmaster.c. */
export function portInUseLog(ms: number, pid: number, build: PostgresBuild, port: number): string {
  const reason = build.isAlpine ? "Address in use" : "Address already in use";
  const addresses = ['IPv4 address "0.0.0.0"', 'IPv6 address "::"'];
  const hint = `Is another postmaster already running on port ${port}? If not, wait a few seconds and retry.`;
  return [
    logLine(ms, pid, `starting ${fullVersion(build)}`),
    ...addresses.flatMap((address) => [
      logLine(ms, pid, `could not bind ${address}: ${reason}`),
      logLine(ms, pid, hint, "HINT"),
    ]),
    logLine(ms, pid, 'could not create listen socket for "*"', "WARNING"),
    logLine(ms, pid, "could not create any TCP/IP sockets", "FATAL"),
    logLine(ms, pid, "database system is shut down"),
  ].join("");
}
