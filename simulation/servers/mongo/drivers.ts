/** Answers a real driver's first message with an error. Source: the MongoDB manual's Wire Protocol, and bsonspec.org. */
import type { Duplex } from "node:stream";
import { markRefusedDriver } from "../../kernel/network/drivers.js";
import { DRIVER_REFUSAL } from "../../kernel/unsimulated.js";

const HEADER_BYTES = 16;
const OP_REPLY = 1;
const OP_QUERY = 2004;
const OP_MSG = 2013;
const COMMAND_NOT_SUPPORTED = 115;

const int32 = (...values: readonly number[]): Buffer =>
  Buffer.concat(values.map((value) => Buffer.of(value, value >> 8, value >> 16, value >> 24)));

/** Documents and messages begin with a length that includes itself. */
function withLength(...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([int32(body.length + 4), body]);
}

function encodeError(): Buffer {
  const text = Buffer.from(`${DRIVER_REFUSAL}\0`);
  const ok = [Buffer.from("\x10ok\0"), int32(0)];
  const code = [Buffer.from("\x10code\0"), int32(COMMAND_NOT_SUPPORTED)];
  return withLength(...ok, ...code, Buffer.from("\x02errmsg\0"), int32(text.length), text, Buffer.of(0));
}

/** Returns false unless `bytes` begin a message of the real protocol. */
export function refuseDriver(connection: Duplex, bytes: Buffer): boolean {
  const opCode = bytes.length >= HEADER_BYTES ? bytes.readInt32LE(12) : undefined;
  if (opCode !== OP_QUERY && opCode !== OP_MSG) return false;
  // OP_REPLY has flags, a cursor's 64-bit ID, its position and the number of documents. OP_MSG has flags and a kind.
  const start = opCode === OP_QUERY ? [int32(OP_REPLY, 0, 0, 0, 0, 1)] : [int32(OP_MSG, 0), Buffer.of(0)];
  markRefusedDriver(connection);
  connection.end(withLength(int32(0, bytes.readInt32LE(4)), ...start, encodeError()));
  return true;
}
