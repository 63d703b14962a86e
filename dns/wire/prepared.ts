import { HEADER_SIZE } from "./reader.js";
import { TYPE } from "./records.js";

/** The offsets of neighbouring records that may be reordered, and the end of the last one. */
type RecordRun = readonly number[];

/** An answer that can be sent again with another message id. */
export interface ReusableAnswer {
  readonly bytes: Buffer;
  readonly runs: readonly RecordRun[];
  /** The offsets of the TTLs, before records are reordered. */
  readonly ttls: readonly number[];
}

/** A pointer to the name in the question, the only pointer that stays valid when records are reordered. */
const TO_QUESTION = 0xc000 | HEADER_SIZE;
const POINTER = 0xc0;

interface RecordPosition {
  readonly section: number;
  readonly at: number;
  /** The offset just past the record's name, where its type, class, TTL, length and data begin. */
  readonly fields: number;
  readonly type: number;
  readonly end: number;
  /** Whether the record's name has a compression pointer into another record. */
  readonly pointsToRecord: boolean;
}

/**
 * Skips the name at `offset`. Returns its end, and whether it has a compression pointer to anywhere but the question.
 */
function skipName(bytes: Buffer, offset: number): readonly [end: number, tied: boolean] {
  for (let i = offset; ; ) {
    const length = bytes[i];
    if (length === 0) return [i + 1, false];
    if (length >= POINTER) return [i + 2, bytes.readUInt16BE(i) !== TO_QUESTION];
    i += length + 1;
  }
}

/** The positions of all records in an answer. */
function recordPositions(bytes: Buffer): readonly RecordPosition[] {
  const positions: RecordPosition[] = [];
  let offset = skipName(bytes, HEADER_SIZE)[0] + 4;
  for (let section = 0; section < 3; section++) {
    for (let i = bytes.readUInt16BE(6 + 2 * section); i > 0; i--) {
      const [fields, pointsToRecord] = skipName(bytes, offset);
      const end = fields + 10 + bytes.readUInt16BE(fields + 8);
      positions.push({ section, at: offset, fields, type: bytes.readUInt16BE(fields), end, pointsToRecord });
      offset = end;
    }
  }
  return positions;
}

/** The address records in the answer and additional sections; undefined if they must not be reordered. */
function findAddressRuns(positions: readonly RecordPosition[]): readonly RecordRun[] | undefined {
  if (positions.some(({ pointsToRecord }) => pointsToRecord)) return undefined;
  const runs: RecordRun[] = [];
  let run: number[] = [];
  let runSection: number | undefined;
  for (const { section, type, at: offset, end } of positions) {
    const isAddress = type === TYPE.A || type === TYPE.AAAA;
    if (!isAddress || section !== runSection) {
      runs.push(run);
      run = isAddress ? [offset] : [];
      runSection = isAddress ? section : undefined;
    }
    if (isAddress) run.push(end);
  }
  return [...runs, run].filter((offsets) => offsets.length > 2);
}

/**
 * Prepares an encoded answer for reuse, or returns undefined if it cannot be reused. `shuffle` allows reordering its
 * addresses, and `ages` allows changing its TTL.
 */
export function prepare(
  answer: Buffer,
  { shuffle, ages }: { readonly shuffle: boolean; readonly ages: boolean },
): ReusableAnswer | undefined {
  const truncated = (answer[2] & 0x02) !== 0;
  // A truncated answer cannot be reshuffled, because the order determines which records were dropped.
  if (shuffle && truncated) return undefined;
  const positions = shuffle || ages ? recordPositions(answer) : [];
  const runs = shuffle ? findAddressRuns(positions) : [];
  const ttls = ages ? positions.filter(({ type }) => type !== TYPE.OPT).map(({ fields }) => fields + 4) : [];
  // Copy the buffer, because reuse rewrites its TTLs while the first response may still be waiting to be sent.
  return runs && { bytes: ages ? Buffer.from(answer) : answer, runs, ttls };
}

/** Returns a cached answer with a new message ID and, for aging answers, the given TTL. */
export function reuseAnswer(
  { bytes, runs, ttls }: ReusableAnswer,
  query: Buffer,
  random: () => number,
  ttl = 0,
): Buffer {
  // Set the TTLs in the cached buffer before shuffling, while their offsets are still valid.
  for (const offset of ttls) bytes.writeUInt32BE(ttl, offset);
  const answer = Buffer.allocUnsafe(bytes.length);
  bytes.copy(answer);
  answer[0] = query[0];
  answer[1] = query[1];
  for (const run of runs) {
    const order = Array.from({ length: run.length - 1 }, (_, i) => i);
    let offset = run[0];
    for (let left = order.length; left > 0; left--) {
      const pick = left === 1 ? 0 : Math.floor(random() * left);
      const index = order[pick];
      order[pick] = order[left - 1];
      bytes.copy(answer, offset, run[index], run[index + 1]);
      offset += run[index + 1] - run[index];
    }
  }
  return answer;
}
