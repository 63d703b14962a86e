/** Finds the server from options and environment variables, and logs in, as libpq does. */

import { readUsers } from "../../files/users.js";
import { isLoopback } from "../../kernel/loopback.js";
import { isRelayed } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import type { CommandOptions } from "../../lib/command-line/options.js";
import { dialSql, dialSqlSocket, SqlChannel, type SqlDialFailure } from "../sql/channel.js";
import { type PingResult, pingRealPostgres, reportMissingSocket } from "../sql/real-ping.js";
import { isClientError } from "./access.js";
import { POSTGRES_PORT, POSTGRES_SOCKET_DIR, socketFileIn } from "./server.js";

export interface PostgresConnection {
  readonly channel: SqlChannel;
  readonly isSuperuser: boolean;
}

export interface PostgresTarget {
  /** A host name, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string | undefined;
  readonly database: string;
  readonly sslMode: string | undefined;
  /** The connection timeout in seconds. */
  readonly connectTimeoutSeconds: number | undefined;
}

/** Matches `key=value` or `key='a value'` in a connection string. */
const CONNECTION_PARAMETER = /(\w+)\s*=\s*(?:'([^']*)'|(\S*))/g;

const SSL_MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];
/** `URL` would drop newlines, and end a password at `#`. Source: fe-connect.c conninfo_uri_parse_options. */
const URI =
  /^postgres(?:ql)?:\/\/(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?(?<host>\[[^\]]*\]|[^:/?]*)(?::(?<port>[^/?]*))?(?:\/(?<dbname>[^?]*))?(?:\?(?<query>.*))?$/s;
/** The keywords of libpq 18. Those for TLS, GSSAPI, OAuth and keepalives are matched by their prefix. */
const KEYWORD =
  /^(?:host|hostaddr|port|dbname|user|password|passfile|service|options|replication|connect_timeout|client_encoding|channel_binding|(?:fallback_)?application_name|tcp_user_timeout|target_session_attrs|load_balance_hosts|krbsrvname|m(?:in|ax)_protocol_version|(?:ssl|gss|oauth_|scram_|keepalives|require)\w*)$/;

function parseUri({ query = "", ...parts }: Record<string, string>): Record<string, string> | string {
  const parameters: Record<string, string> = {};
  const queryPairs = query.split("&").flatMap((pair) => (pair ? [pair.split("=")] : []));
  for (const [key, value = ""] of [...Object.entries(parts), ...queryPairs]) {
    if (!KEYWORD.test(key)) return `invalid URI query parameter: "${key}"\n`;
    if (/%(?![\da-f]{2})/i.test(value)) return `invalid percent-encoded token: "${value}"\n`;
    parameters[key] = value.replace(/(?:%..)+/g, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString());
  }
  return parameters;
}

/** Parses a database name, which can also be a URI or a connection string such as `host=db user=app`. */
function parseConnection(name: string): Record<string, string | undefined> | string {
  const uri = URI.exec(name)?.groups;
  if (uri) return parseUri(uri);
  const pairs = [...name.matchAll(CONNECTION_PARAMETER)].map(([, key, quoted, plain]) => [key, quoted ?? plain]);
  return pairs.length > 0 ? Object.fromEntries(pairs) : { dbname: name };
}

/**
 * Determines the server, user and database to connect to. A connection string overrides options, which override
 * environment variables. Returns an error message if libpq would not try to connect.
 */
export function resolveTarget({ env, files }: Process, options: CommandOptions): PostgresTarget | string {
  // The operands are the database and then the user. With `-d`, the first operand is the user.
  const operands = [...options.operands];
  const parameters = parseConnection(options.value("d") ?? operands.shift() ?? env.get("PGDATABASE") ?? "");
  if (typeof parameters === "string") return parameters;
  const { port = "", sslmode = env.get("PGSSLMODE") } = parameters;
  if (port.includes(",")) return `${notSimulatedMessage("a list of hosts")}\n`;
  if (Number.isNaN(Number(port))) return `invalid integer value "${port}" for connection option "port"\n`;
  if (sslmode && !SSL_MODES.includes(sslmode)) return `invalid sslmode value: "${sslmode}"\n`;
  // The simulated entry point stays root, and only owns its files as the account that the real one switches to.
  const { uid } = files.newFileOwner ?? files.user;
  const osUserName = readUsers(files).find(({ id }) => id === uid)?.name;
  const user = parameters.user || options.value("U") || operands[0] || env.get("PGUSER") || osUserName || "postgres";
  return {
    host: parameters.host || options.value("h") || env.get("PGHOST") || POSTGRES_SOCKET_DIR,
    port: Number(port || options.value("p") || env.get("PGPORT") || POSTGRES_PORT),
    user,
    // `-l` lists the databases, and connects to `postgres` by default.
    database: parameters.dbname || (options.has("l") ? "postgres" : user),
    password: parameters.password || env.get("PGPASSWORD"),
    sslMode: sslmode || undefined,
    connectTimeoutSeconds: Number(parameters.connect_timeout ?? env.get("PGCONNECT_TIMEOUT")) || undefined,
  };
}

const isSocketDirectory = (host: string): boolean => host.startsWith("/");

const dial = (
  process: Process,
  { host, port, connectTimeoutSeconds }: PostgresTarget,
): Promise<SqlChannel | SqlDialFailure> =>
  isSocketDirectory(host)
    ? dialSqlSocket(process, socketFileIn(host, port), port)
    : dialSql(process, host, port, connectTimeoutSeconds);

function formatConnectionError({ host, port }: PostgresTarget, address: string, reason: string): string {
  const resolved = address === host ? "" : ` (${address})`;
  const location = isSocketDirectory(host)
    ? `on socket "${socketFileIn(host, port)}"`
    : `at "${host}"${resolved}, port ${port}`;
  return `connection to server ${location} failed: ${reason}\n`;
}

function formatDialFailure(target: PostgresTarget, failure: SqlDialFailure): string {
  const { lookupError, address = "", isTimeout, socketError } = failure;
  if (lookupError) return `could not translate host name "${target.host}" to address: ${lookupError.reason}\n`;
  const tcpError = isTimeout ? "Connection timed out" : "Connection refused";
  const reason = socketError
    ? `${socketError.message}\n\tIs the server running locally and accepting connections on that socket?`
    : `${tcpError}\n\tIs the server running on that host and accepting TCP/IP connections?`;
  return formatConnectionError(target, address, reason);
}

/** Asks whether a server accepts connections. It may refuse the login and log that, which is no failure of the client. */
export async function ping(process: Process, target: PostgresTarget): Promise<PingResult> {
  const { host, user, password, database } = target;
  const channel = await dial(process, target);
  if (!(channel instanceof SqlChannel)) {
    if (channel.socketError) reportMissingSocket(process, socketFileIn(host, target.port));
    return "no response";
  }
  if (isRelayed(channel.connection.stream))
    return pingRealPostgres(process, channel, target, target.connectTimeoutSeconds);
  // `why` shows a probe's refused login, which fills the server's log. In a script's wait loop, it would become a warning.
  const isRecorded =
    process.trace?.supervisor.options.main !== undefined && (isSocketDirectory(host) || isLoopback(host));
  if (channel.simulatedServer)
    await channel.login({ user, password, database, isSocket: isSocketDirectory(host) }, isRecorded);
  process.causes.current = undefined;
  channel.close();
  return "accepting connections";
}

/** Connects and logs in. Returns an error message on failure. */
export async function connect(process: Process, target: PostgresTarget): Promise<PostgresConnection | string> {
  const { host, user, password, database, sslMode } = target;
  const channel = await dial(process, target);
  if (!(channel instanceof SqlChannel)) return formatDialFailure(target, channel);

  const { error, server } = await channel.login({
    user,
    password,
    database,
    sslMode,
    isSocket: isSocketDirectory(host),
  });
  if (!error) return { channel, isSuperuser: server?.isSuperuser === true };

  channel.close();
  const passwordFile = process.env.get("PGPASSFILE") ?? `${process.env.get("HOME")}/.pgpass`;
  if (!password && process.files.kind(passwordFile))
    await process.stderr.write("psql: the password file is not simulated by mockube; set PGPASSWORD instead\n");
  const reason = isClientError(error.message) ? error.message : `FATAL:  ${error.message}`;
  return formatConnectionError(target, channel.connection.address, reason);
}
