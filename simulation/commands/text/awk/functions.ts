/** awk's built-in functions that take only scalar arguments. */

import { refuse } from "../../../lib/command-line/options.js";
import { strftime, UTC, zoneAt } from "../../../lib/text/dates.js";
import { findTimeZone } from "../../../lib/text/time-zones.js";
import type { AwkMachine } from "./machine.js";
import { formatValues } from "./printf.js";
import { type AwkValue, toNumber } from "./values.js";

/** The minimum and maximum number of a function's arguments. */
export interface AwkArity {
  readonly minArgs: number;
  readonly maxArgs: number;
}

interface AwkBuiltin extends AwkArity {
  run(machine: AwkMachine, values: readonly AwkValue[]): AwkValue | Promise<AwkValue>;
}

const defineBuiltin = (minArgs: number, maxArgs: number, run: AwkBuiltin["run"]): AwkBuiltin => ({
  minArgs,
  maxArgs,
  run,
});
const mathBuiltin = (calculate: (...numbers: number[]) => number, argumentCount = 1): AwkBuiltin =>
  defineBuiltin(argumentCount, argumentCount, (_, values) => calculate(...values.map(toNumber)));

const toBigInt = (value: number): bigint => BigInt(Math.trunc(value));
const toUnsigned64 = (value: bigint): number => Number(BigInt.asUintN(64, value));
/** No double has more than 1024 bits, so a longer shift gives the same result. */
const clampShift = (bits: bigint): bigint => BigInt(Math.max(-1024, Math.min(1024, Number(bits))));
const bitwiseBuiltin = (calculate: (a: bigint, b: bigint) => bigint): AwkBuiltin =>
  mathBuiltin((a, b) => toUnsigned64(calculate(toBigInt(a), toBigInt(b))), 2);

/** Returns the next pseudo-random number in [0, 1), using Mulberry32. The sequence depends only on the seed. */
function random(machine: AwkMachine): number {
  machine.randomState = (machine.randomState + 0x6d2b79f5) | 0;
  let mixed = Math.imul(machine.randomState ^ (machine.randomState >>> 15), 1 | machine.randomState);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
}

/** Implements `substr`. mawk, gawk and BusyBox drop fractions, and count the length from position 1 at the earliest. */
function substr(machine: AwkMachine, values: readonly AwkValue[]): string {
  const from = Math.trunc(toNumber(values[1]));
  const start = Math.max(0, from - 1);
  const length = values.length > 2 ? toNumber(values[2]) : Number.POSITIVE_INFINITY;
  // mawk adds the distance of a negative start.
  const extraLength = machine.dialect.isMawk && from < 0 ? -from : 0;
  return machine.toText(values[0]).slice(start, start + Math.max(0, length + extraLength));
}

function timeFormat(machine: AwkMachine, values: readonly AwkValue[]): string {
  if (machine.toText(values[0]).length > 100) refuse("a time format of more than 100 characters");
  if (machine.dialect.isMawk) return machine.toText(values[0]) || "%c";
  return values.length > 0 ? machine.toText(values[0]) : `%a %b ${machine.dialect.isBusybox ? "%d" : "%e"} %T %Z %Y`;
}

export const BUILTINS: Readonly<Record<string, AwkBuiltin>> = {
  int: mathBuiltin(Math.trunc),
  sqrt: mathBuiltin(Math.sqrt),
  exp: mathBuiltin(Math.exp),
  log: mathBuiltin(Math.log),
  sin: mathBuiltin(Math.sin),
  cos: mathBuiltin(Math.cos),
  atan2: mathBuiltin(Math.atan2, 2),
  and: bitwiseBuiltin((a, b) => a & b),
  or: bitwiseBuiltin((a, b) => a | b),
  xor: bitwiseBuiltin((a, b) => a ^ b),
  lshift: bitwiseBuiltin((a, b) => a << clampShift(b)),
  rshift: bitwiseBuiltin((a, b) => a >> clampShift(b)),
  compl: mathBuiltin((value) => toUnsigned64(~toBigInt(value))),
  rand: defineBuiltin(0, 0, random),
  srand: defineBuiltin(0, 1, (machine, [seed]) => {
    // mawk starts with the time as its seed, and BusyBox with 1.
    const firstSeed = machine.dialect.isMawk ? Math.floor(machine.process.now() / 1000) : 1;
    const before = machine.seed ?? firstSeed;
    machine.seed = seed === undefined ? Math.floor(machine.process.now() / 1000) : toNumber(seed);
    machine.randomState = machine.seed | 0;
    return before;
  }),
  index: defineBuiltin(2, 2, (machine, [text, part]) =>
    machine.toText(part) === "" ? 0 : machine.toText(text).indexOf(machine.toText(part)) + 1,
  ),
  substr: defineBuiltin(2, 3, substr),
  tolower: defineBuiltin(1, 1, (machine, [text]) =>
    machine.toText(text).replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  ),
  toupper: defineBuiltin(1, 1, (machine, [text]) =>
    machine.toText(text).replace(/[a-z]+/g, (letters) => letters.toUpperCase()),
  ),
  sprintf: defineBuiltin(1, 1000, formatValues),
  system: defineBuiltin(1, 1, (machine, [command]) => machine.streams.run(machine.toText(command))),
  close: defineBuiltin(1, 2, (machine, [name]) => machine.streams.close(machine.toText(name))),
  fflush: defineBuiltin(0, 1, async (machine) => {
    await machine.streams.flush();
    return 0;
  }),
  systime: defineBuiltin(0, 0, (machine) => Math.floor(machine.process.now() / 1000)),
  strftime: defineBuiltin(0, 3, (machine, values) =>
    strftime(
      timeFormat(machine, values),
      values.length > 1 ? toNumber(values[1]) * 1000 : machine.process.now(),
      toNumber(values[2]) ? UTC : findTimeZone(machine.process),
    ),
  ),
  mktime: defineBuiltin(1, 1, (machine, [text]) => {
    const [year, month, day, hour = 0, minute = 0, second = 0] = machine.toText(text).trim().split(/\s+/).map(Number);
    const time = Date.UTC(year, month - 1, day, hour, minute, second);
    const zone = findTimeZone(machine.process);
    const { offsetMinutes } = zoneAt(zone, time - zoneAt(zone, time).offsetMinutes * 60_000);
    return Number.isNaN(time) ? -1 : time / 1000 - offsetMinutes * 60;
  }),
};
