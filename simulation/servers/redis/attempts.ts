/** Describes a command and its reply for the record of failed operations, without any key or value. */
import type { Operation } from "../../../containers/contract/index.js";
import { RedisError, type RedisReply } from "./protocol.js";
import { isUnsimulated } from "./unsimulated.js";

/** These errors never quote the request. */
const FIXED_ERROR = /^(?:BUSYKEY|CLUSTERDOWN|CROSSSLOT|EXECABORT|MISCONF|OOM|READONLY|TRYAGAIN|WRONGTYPE) /;
/** Of any other, only the beginning is safe to keep. */
const ERROR_START =
  /^(?:ERR (?:unknown command|syntax error|wrong number of arguments|no such key|value is not an integer)|[A-Z]*)/;
const MAX_NAME_LENGTH = 32;

/** Returns undefined for logins and for what is not simulated, which have records of their own. */
export function describeCommand(name: string, reply: RedisReply): Operation | undefined {
  const target = name.slice(0, MAX_NAME_LENGTH).toUpperCase();
  if (!(reply instanceof RedisError)) return { kind: "command", target, verb: target };
  const { message } = reply;
  if (isUnsimulated(reply) || /^(?:NOAUTH|WRONGPASS)/.test(message)) return undefined;

  const error = FIXED_ERROR.test(message) ? message : `${ERROR_START.exec(message)?.[0]} …`;
  // A word that is no command may be a misplaced password.
  return { kind: "command", target, verb: message.startsWith("ERR unknown command") ? "…" : target, error };
}
