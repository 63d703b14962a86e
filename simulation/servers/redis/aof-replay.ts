/**
 * Replays the commands of an AOF. No key expires meanwhile, because a later command may extend its life, and the file
 * has a DEL wherever a key did expire. The files of mockube 1.7 and earlier lack those records, and can hold arguments
 * that are refused today, so they have rules of their own.
 */

import { resultOrError } from "../../../api/machinery/unless-throws.js";
import type { AofReplayer } from "./aof-loader.js";
import type { CommandHost, RedisCommand } from "./command.js";
import type { RedisKeyspace } from "./keyspace.js";
import { RedisError, type RedisResult } from "./protocol.js";
import { RedisSession } from "./session.js";
import { isUnsimulated } from "./unsimulated.js";

interface ReplayHost extends CommandHost {
  resolveCommand(words: readonly string[]): RedisCommand;
  replayWrite(session: RedisSession, command: RedisCommand, args: readonly string[]): RedisResult;
}

/** These were logged only if their key was alive. Any other command may have created its key anew. */
const PROVES_KEY_ALIVE = /^(?:PEXPIREAT|PERSIST|RENAME)$/i;

const toNumber = (text: string): number => Number(text.replace(/inf(?:inity)?$/i, "Infinity"));
const respellNumber = (text: string): string => (Number.isNaN(Number(text)) ? text : String(Number(text)));

/** Returns a valid command with the effect that an invalid one had in earlier releases. */
function repairCommand(db: RedisKeyspace, words: readonly string[]): readonly string[] {
  const [word, key, ...args] = words;
  const name = word.toUpperCase();
  const add = (old = "0", by = "1"): string =>
    String(toNumber(old) + toNumber(by) * (name.startsWith("DECR") ? -1 : 1)).replace("Infinity", "inf");
  if (name.startsWith("FLUSH")) return [name];
  if (/^(?:INCR|DECR)/.test(name)) return ["SET", key, add(db.getString(key), args[0]), "KEEPTTL"];
  if (name.startsWith("HINCR")) return ["HSET", key, args[0], add(db.getHash(key)?.get(args[0]), args[1])];
  if (/^[LRZ]POP(?:MIN|MAX)?$/.test(name)) return [name, key, respellNumber(args[0] ?? "1")];
  if (/^(?:LSET|LREM|SETRANGE|ZINCRBY)$/.test(name)) return [name, key, respellNumber(args[0]), args[1]];
  if (/^(?:LTRIM|ZREMRANGEBYSCORE)$/.test(name)) return [name, key, ...args.map(respellNumber)];
  if (name !== "ZADD") return words;
  const flags = args.splice(
    0,
    args.findIndex((arg) => !/^(?:nx|xx|gt|lt|ch|incr)$/i.test(arg)),
  );
  // Any two of these conditions let only new members through.
  const hasConflict = flags.filter((flag) => /^(?:nx|gt|lt)$/i.test(flag)).length > 1;
  return [name, key, ...(hasConflict ? ["NX"] : flags), ...args.map((arg, i) => (i % 2 ? arg : respellNumber(arg)))];
}

/** Returns the RedisError that `run` throws. */
function errorOf(run: () => void): RedisError | undefined {
  return resultOrError(RedisError, () => void run());
}

/** The returned function throws RedisError for an unknown command. A command that merely fails is logged. */
export function createReplayer(server: ReplayHost): AofReplayer {
  const session = new RedisSession(server, 0);
  session.isMaster = true;
  const run = (words: readonly string[]): void => server.discardReply(server.run(session, words));
  const runOldCommand = (words: readonly string[]): void => {
    // Earlier releases added floats as doubles. A real server never logs these commands.
    if (/^H?INCRBYFLOAT$/i.test(words[0]) || errorOf(() => run(words)))
      run(repairCommand(server.databases[session.db], words));
  };
  return (words, logsExpiry) => {
    const command = server.resolveCommand(words);
    session.seesExpiredKeys = logsExpiry || PROVES_KEY_ALIVE.test(words[0]);
    const error = errorOf(() => {
      if (!logsExpiry) runOldCommand(words);
      else if (command.kind === "writes") server.discardReply(server.replayWrite(session, command, words.slice(1)));
      else run(words);
    });
    if (!error) return;
    // After a failed SELECT, the following commands would change the wrong database.
    if (isUnsimulated(error) || /^select$/i.test(words[0])) throw error;
    server.log("#", `Skipped a ${words[0]} command of the AOF: ${error.message}`);
  };
}
