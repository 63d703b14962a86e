import type { CommandGroup, RedisCall } from "../command.js";
import { MAX_INT32, parseInteger, parseIntegerBetween } from "../numbers.js";
import {
  arityError,
  mapReply,
  OK,
  RedisError,
  type RedisReply,
  StatusReply,
  syntaxError,
  verbatimReply,
} from "../protocol.js";
import type { RedisSession } from "../session.js";
import { unknownError } from "../unsimulated.js";
import { acceptsLogin } from "../users.js";

/** `AUTH [username] password`. */
function auth({ server, session }: RedisCall, ...args: string[]): RedisReply {
  if (args.length > 2) throw new RedisError("ERR syntax error");
  const [name, password] = args.length === 1 ? ["default", args[0]] : args;
  const user = server.users.find(name);
  if (user?.hasNoPassword && args.length === 1)
    throw new RedisError(
      "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
    );
  if (!user || !acceptsLogin(user, password)) {
    if (user?.isEnabled) session.reportRefusedLogin("password", password, name);
    else session.reportRefusedLogin("user", name);
    throw new RedisError("WRONGPASS invalid username-password pair or user is disabled.");
  }
  session.isAuthenticated = true;
  session.userName = name;
  return OK;
}

/** Formats a client as a line of `CLIENT LIST`. The server's log uses the same format. */
export const describeClient = (
  {
    id,
    address,
    name,
    connectedAt,
    db,
    lastCommand,
    channels,
    patterns,
    queuedCommands,
    protocol,
    userName,
  }: RedisSession,
  { server }: Pick<RedisCall, "server">,
): string => {
  const age = Math.floor((server.process.now() - connectedAt) / 1000);
  const localAddress = `${server.process.machine.network.address}:${server.config.get("port")}`;
  const counts = `sub=${channels.size} psub=${patterns.size} ssub=0 multi=${queuedCommands?.length ?? -1}`;
  return `id=${id} addr=${address} laddr=${localAddress} fd=${id + 7} name=${name} age=${age} idle=0 flags=N db=${db} ${counts} cmd=${lastCommand} user=${userName} resp=${protocol}`;
};

function parseLabel(text: string, what = "Client names"): string {
  if (/[^!-~]/.test(text)) throw new RedisError(`ERR ${what} cannot contain spaces, newlines or special characters.`);
  return text;
}

function client(call: RedisCall, subcommand: string, ...args: string[]): RedisReply {
  const { server, session } = call;
  switch (subcommand.toUpperCase()) {
    case "ID":
      return session.id;
    case "GETNAME":
      return session.name === "" ? null : session.name;
    case "SETNAME":
      session.name = parseLabel(args[0]);
      return OK;
    case "INFO":
      return verbatimReply(`${describeClient(session, call)}\n`);
    case "LIST":
      return verbatimReply([...server.sessions].map((connected) => `${describeClient(connected, call)}\n`).join(""));
    case "SETINFO":
      if (!/^lib-(?:name|ver)$/i.test(args[0])) throw new RedisError(`ERR Unrecognized option '${args[0]}'`);
      parseLabel(args[1], args[0]);
      return OK;
    case "NO-EVICT":
    case "NO-TOUCH":
      if (!/^(?:on|off)$/i.test(args[0])) throw syntaxError();
      if (/touch/i.test(subcommand)) session.touchesKeys = /off/i.test(args[0]);
      return OK;
    default:
      throw unknownError(`CLIENT ${subcommand}`);
  }
}

function parseHelloOptions(args: readonly string[]): { credentials?: string[]; name?: string } {
  const options: { credentials?: string[]; name?: string } = {};
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (/^auth$/i.test(word) && rest.length >= 2) options.credentials = rest.splice(0, 2);
    else if (/^setname$/i.test(word) && rest.length >= 1) options.name = parseLabel(rest.shift() ?? "");
    else throw new RedisError(`ERR Syntax error in HELLO option '${word}'`);
  }
  return options;
}

/** `HELLO [version [AUTH username password] [SETNAME name]]`. A refused command leaves the protocol unchanged. */
function hello(call: RedisCall, version = String(call.session.protocol), ...args: string[]): RedisReply {
  const { server, session } = call;
  const protocol = parseInteger(version, "ERR Protocol version is not an integer or out of range");
  if (protocol !== 2 && protocol !== 3) throw new RedisError("NOPROTO unsupported protocol version");
  const { credentials, name = session.name } = parseHelloOptions(args);
  if (credentials) auth(call, ...credentials);
  if (!session.isAuthenticated && server.users.requiresLogin)
    throw new RedisError(
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
    );

  session.name = name;
  session.protocol = protocol;
  return mapReply({
    server: "redis",
    version: server.version,
    proto: protocol,
    id: session.id,
    mode: server.cluster ? "cluster" : "standalone",
    role: server.master ? "replica" : "master",
    modules: [],
  });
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
    "PING ...": ({ session }, message, ...rest) => {
      if (rest.length > 0) throw arityError("ping");
      return session.isInSubscriberMode ? ["pong", message ?? ""] : (message ?? new StatusReply("PONG"));
    },
    "SELECT index": ({ server, session }, index) => {
      const db = parseIntegerBetween(index, -MAX_INT32 - 1n, MAX_INT32);
      if (server.cluster && db !== 0) throw new RedisError("ERR SELECT is not allowed in cluster mode");
      if (!server.databases[db]) throw new RedisError("ERR DB index is out of range");
      session.db = db;
      return OK;
    },
  },
};
