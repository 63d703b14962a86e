import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import { type CommandGroup, parseInteger, type RedisCall } from "../command.js";
import { OK, RedisError, type RedisReply, StatusReply } from "../protocol.js";
import type { RedisSession } from "../session.js";
import { unknownError } from "../unsimulated.js";

/** `AUTH [username] password`. The only user is `default`. */
function auth({ server, session }: RedisCall, ...args: string[]): RedisReply {
  const password = server.config.get("requirepass");
  if (args.length > 2) throw new RedisError("ERR syntax error");
  if (password === "" && args.length === 1)
    throw new RedisError(
      "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
    );
  const isDefaultUser = args.length === 1 || args[0] === "default";
  const isPasswordAccepted = password === "" || args.at(-1) === password;
  if (!isDefaultUser || !isPasswordAccepted)
    throw new RedisError("WRONGPASS invalid username-password pair or user is disabled.");
  session.isAuthenticated = true;
  return OK;
}

/** Formats a client as a line of `CLIENT LIST`. The server's log uses the same format. */
export const describeClient = (
  { id, address, name, connectedAt, db, lastCommand, channels, patterns, queuedCommands }: RedisSession,
  { server }: Pick<RedisCall, "server">,
): string => {
  const age = Math.floor((server.process.now() - connectedAt) / 1000);
  const localAddress = `${server.process.machine.network.address}:${server.config.get("port")}`;
  const counts = `sub=${channels.size} psub=${patterns.size} ssub=0 multi=${queuedCommands?.length ?? -1}`;
  return `id=${id} addr=${address} laddr=${localAddress} fd=${id + 7} name=${name} age=${age} idle=0 flags=N db=${db} ${counts} cmd=${lastCommand} user=default resp=2`;
};

function client(call: RedisCall, subcommand: string, ...args: string[]): RedisReply {
  const { server, session } = call;
  switch (subcommand.toUpperCase()) {
    case "ID":
      return session.id;
    case "GETNAME":
      return session.name === "" ? null : session.name;
    case "SETNAME":
      session.name = args[0] ?? "";
      return OK;
    case "INFO":
      return `${describeClient(session, call)}\n`;
    case "LIST":
      return [...server.sessions].map((connected) => `${describeClient(connected, call)}\n`).join("");
    case "SETINFO":
    case "NO-EVICT":
    case "NO-TOUCH":
      return OK;
    default:
      throw unknownError(`CLIENT ${subcommand}`);
  }
}

/** Only RESP2 is supported. A request for RESP3 gets a NOPROTO error, after which clients fall back to RESP2. */
function hello(call: RedisCall, version = "2", ...args: string[]): RedisReply {
  if (version !== "2")
    throw new RedisError(
      `NOPROTO unsupported protocol version${version === "3" ? `: ${notSimulatedMessage("RESP3")}` : ""}`,
    );
  const { server, session } = call;
  if (args[0]?.toUpperCase() === "AUTH") auth(call, args[1], args[2]);
  const role = server.masterLink.master ? "replica" : "master";
  // The reply alternates between field names and values.
  return [
    "server",
    "redis",
    "version",
    server.version,
    "proto",
    2,
    "id",
    session.id,
    "mode",
    server.cluster ? "cluster" : "standalone",
    "role",
    role,
    "modules",
    [],
  ];
}

export const CONNECTION: CommandGroup = {
  open: {
    "AUTH password ...": auth,
    "HELLO ...": hello,
    "QUIT ...": ({ session }) => {
      session.isQuitting = true;
      return OK;
    },
  },
  reads: {
    "CLIENT subcommand ...": client,
    "ECHO message": (_, message) => message,
    "PING ...": (_, message) => message ?? new StatusReply("PONG"),
    "SELECT index": ({ server, session }, index) => {
      const db = parseInteger(index, "ERR invalid DB index");
      if (server.cluster && db !== 0) throw new RedisError("ERR SELECT is not allowed in cluster mode");
      if (!server.databases[db]) throw new RedisError("ERR DB index is out of range");
      session.db = db;
      return OK;
    },
  },
};
