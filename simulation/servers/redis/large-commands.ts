/** Keeps commands with many arguments or much data from ending the server, or blocking the cluster. */
import { countWork } from "../../../api/machinery/work.js";
import type { RedisCall, RedisCommand } from "./command.js";
import { RedisError, type RedisResult } from "./protocol.js";

/** Handlers get their arguments on the stack, which has room for about 100,000. */
const BATCH_SIZE = 10_000;
/** The commands that can run in batches of values. They reply with the new length, or with the number of changes. */
const PUSHES = /^[LR]PUSHX?$/;
const MEMBER_CHANGES = /^(?:SADD|SREM|HDEL|ZREM)$/;
/** The commands that may visit a whole collection. */
const SCANS =
  /RANGE|RANK|SCAN|KEYS|SAVE|FLUSHALL|REWRITE|^Z(?:POP|COUNT)|^S(?:MEMBERS|UNION|INTER|DIFF|POP|RAND)|^H(?:GETALL|VALS)|^L(?:REM|INSERT|POS)/;
const STEPS_PER_SCAN = 500_000;

function runInBatches({ name, run }: RedisCommand, call: RedisCall, args: readonly string[]): number {
  let reply = 0;
  for (let start = 1; start < args.length; start += BATCH_SIZE) {
    const count = run(call, args[0], ...args.slice(start, start + BATCH_SIZE)) as number;
    reply = PUSHES.test(name) ? count : reply + count;
  }
  return reply;
}

/** A command is refused only before it changes anything, and never if it comes from the master or the AOF. */
export function callHandler(command: RedisCommand, call: RedisCall, args: readonly string[]): RedisResult {
  const { name, run } = command;
  const { isMaster } = call.session;
  // A transaction cannot pause, so its scans share one work limit.
  if (!isMaster && SCANS.test(name)) countWork(STEPS_PER_SCAN);
  if (args.length <= BATCH_SIZE) return run(call, ...args);
  if (PUSHES.test(name) || MEMBER_CHANGES.test(name)) return runInBatches(command, call, args);
  try {
    return run(call, ...args);
  } catch (error) {
    if (!(error instanceof RangeError) || isMaster) throw error;
    throw new RedisError(`ERR ${name} with ${args.length} arguments is not simulated by mockube`);
  }
}
