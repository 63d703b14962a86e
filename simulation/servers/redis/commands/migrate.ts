/** `MIGRATE` moves keys to another server. Source: migrateCommand and restoreCommand in cluster.c. */

import { resultOrError } from "../../../../api/machinery/unless-throws.js";
import type { Process } from "../../../kernel/program.js";
import { RedisClient, RedisConnectionError } from "../client.js";
import { parseCommandOptions, type RedisCall, toExpiryTime } from "../command.js";
import { parseInteger } from "../numbers.js";
import { OK, RedisError, type RedisReply, StatusReply } from "../protocol.js";
import { parseRdb, RdbError, type RdbRecord, serializeRdb } from "../rdb.js";

const NO_AUX_FIELDS: ReadonlyMap<string, string> = new Map();

interface MigrationTarget {
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly user?: string;
  readonly password?: string;
  readonly isReplacing: boolean;
}

/**
 * Copies the keys to the target server with RESTORE. Stops at the first error reply and returns it. Throws
 * RedisConnectionError.
 */
async function sendKeys(
  process: Process,
  { db, server }: RedisCall,
  keys: readonly string[],
  target: MigrationTarget,
): Promise<RedisError | undefined> {
  const client = new RedisClient(process, target);
  try {
    await client.ensureConnected();
    for (const key of keys) {
      const entry = db.find(key);
      if (!entry) continue;
      if (server.cluster) await client.request(["ASKING"]);
      // The TTL argument is 0, because the payload already has the expiry time.
      const payload = serializeRdb([new Map([[key, entry]])], NO_AUX_FIELDS);
      const reply = await client.request(["RESTORE", key, "0", payload, ...(target.isReplacing ? ["REPLACE"] : [])]);
      if (reply instanceof RedisError)
        return new RedisError(`ERR Target instance replied with error: ${reply.message}`);
    }
    return undefined;
  } finally {
    client.close();
  }
}

/**
 * Sends the keys from a child process, so that the transfer counts as work in progress. The server's own process is
 * considered idle.
 */
async function sendInChild(
  call: RedisCall,
  keys: readonly string[],
  target: MigrationTarget,
): Promise<RedisError | undefined> {
  // This error remains the result if the connection fails.
  let error: RedisError | undefined = new RedisError("IOERR error or timeout connecting to the client");
  const child = call.server.process.run({
    args: ["redis-migrate"],
    async program(process) {
      try {
        error = await sendKeys(process, call, keys, target);
      } catch (problem) {
        if (!(problem instanceof RedisConnectionError)) throw problem;
      }
      return 0;
    },
  });
  await child.exited;
  return error;
}

/** Separates MIGRATE's options from its keys, which are either the `key` argument or all words after KEYS. */
function splitOptionsAndKeys(
  key: string,
  words: readonly string[],
): { optionWords: readonly string[]; requestedKeys: readonly string[] } {
  const keysIndex = words.findIndex((word) => /^keys$/i.test(word));
  if (keysIndex < 0) return { optionWords: words, requestedKeys: [key] };
  if (key !== "")
    throw new RedisError("ERR When using MIGRATE KEYS option, the key argument must be set to the empty string");
  return { optionWords: words.slice(0, keysIndex), requestedKeys: words.slice(keysIndex + 1) };
}

export function migrate(call: RedisCall, ...args: string[]): RedisReply | Promise<RedisReply> {
  const [host, port, key, db, _timeout, ...words] = args;
  const { optionWords, requestedKeys } = splitOptionsAndKeys(key, words);
  const options = parseCommandOptions(optionWords, { COPY: 0, REPLACE: 0, AUTH: 1, AUTH2: 2 });
  const keys = requestedKeys.filter((name) => call.db.find(name));
  if (keys.length === 0) return new StatusReply("NOKEY");

  const [user, password] = options.get("AUTH2") ?? [undefined, options.get("AUTH")?.[0]];
  const credentials = { ...(user === undefined ? {} : { user }), ...(password === undefined ? {} : { password }) };
  const target = {
    host,
    port: parseInteger(port),
    db: parseInteger(db),
    isReplacing: options.has("REPLACE"),
    ...credentials,
  };
  return sendInChild(call, keys, target).then((error) => {
    if (error) return error;
    if (options.has("COPY")) return OK;
    for (const name of keys) call.db.drop(name);
    call.server.propagate(call.session.db, ["DEL", ...keys]);
    return OK;
  });
}

/** Parses the payload of RESTORE, which is an RDB file with exactly one key. */
function parsePayload(payload: string): RdbRecord {
  const records: RdbRecord[] = [];
  resultOrError(RdbError, () => parseRdb(payload, (record) => records.push(record)));
  if (records.length !== 1) throw new RedisError("ERR DUMP payload version or checksum are wrong");
  return records[0];
}

export function restore(call: RedisCall, key: string, ttl: string, payload: string, ...words: string[]): RedisReply {
  const { db } = call;
  const options = parseCommandOptions(words, { REPLACE: 0, ABSTTL: 0 });
  if (db.find(key) && !options.has("REPLACE")) throw new RedisError("BUSYKEY Target key name already exists.");

  const { data, until: expiryInPayload } = parsePayload(payload);
  const time = parseInteger(ttl);
  if (time === 0) db.put(key, data, expiryInPayload);
  else {
    const until = toExpiryTime(BigInt(time), 1, options.has("ABSTTL") ? 0 : db.now(), "restore");
    db.put(key, data, until);
    call.propagateAs = ["RESTORE", key, String(until), payload, "REPLACE", "ABSTTL"];
  }
  return OK;
}
