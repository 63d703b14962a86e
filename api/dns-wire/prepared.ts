/**
 * Reuses encoded DNS responses. `toReusableAnswer` records where the TTLs and address records are, so that
 * `reuseAnswer` can patch and shuffle them without encoding again.
 */
import { HEADER_SIZE } from "./reader.js";
import { FLAG, TYPE } from "./records.js";

/** The boundaries of consecutive records that may be shuffled: the start offset of each, then the end of the last. */
type RecordRun = readonly number[];

/** An answer that can be sent again with another message id. */
export interface ReusableAnswer {
  readonly bytes: Buffer;
  readonly runs: readonly RecordRun[];
  /** The offsets of the TTLs, before records are reordered. */
  readonly ttlOffsets: readonly number[];
}

/**
 * A compression pointer to the name in the question section. It is the only pointer that stays valid when records are
 * reordered.
 */
const POINTER_TO_QUESTION = 0xc000 | HEADER_SIZE;
/** A length byte with these two bits set starts a compression pointer. */
const POINTER = 0xc0;
const FLAGS_OFFSET = 2;
/** The header offset of the 16-bit record counts of the answer, authority and additional sections. */
const RECORD_COUNTS_OFFSET = 6;
const RECORD_SECTION_COUNT = 3;
const TYPE_AND_CLASS_BYTES = 4;
/** Byte offsets in a record, from the end of its name. */
const FIELD_OFFSET = { ttl: 4, dataLength: 8, data: 10 } as const;

interface RecordPosition {
  /** 0 for the answer section, 1 for the authority section and 2 for the additional section. */
  readonly section: number;
  readonly start: number;
  /** The offset just past the record's name, where its type, class, TTL, length and data begin. */
  readonly fieldsStart: number;
  readonly type: number;
  readonly end: number;
  /** Whether the record's name has a compression pointer into another record. */
  readonly pointsToRecord: boolean;
}

/**
 * Skips the name at `offset`. Returns its end, and whether it has a compression pointer to anywhere but the question.
 */
function skipName(bytes: Buffer, offset: number): readonly [end: number, pointsToRecord: boolean] {
  for (let i = offset; ;) {
    const length = bytes[i];
    if (length === 0) return [i + 1, false];
    if (length >= POINTER) return [i + 2, bytes.readUInt16BE(i) !== POINTER_TO_QUESTION];
    i += length + 1;
  }
}

/** The positions of all records in an answer. */
function recordPositions(bytes: Buffer): readonly RecordPosition[] {
  const positions: RecordPosition[] = [];
  const [questionNameEnd] = skipName(bytes, HEADER_SIZE);
  let offset = questionNameEnd + TYPE_AND_CLASS_BYTES;
  for (let section = 0; section < RECORD_SECTION_COUNT; section++) {
    const recordCount = bytes.readUInt16BE(RECORD_COUNTS_OFFSET + 2 * section);
    for (let i = 0; i < recordCount; i++) {
      const [fieldsStart, pointsToRecord] = skipName(bytes, offset);
      const end = fieldsStart + FIELD_OFFSET.data + bytes.readUInt16BE(fieldsStart + FIELD_OFFSET.dataLength);
      positions.push({
        section,
        start: offset,
        fieldsStart,
        type: bytes.readUInt16BE(fieldsStart),
        end,
        pointsToRecord,
      });
      offset = end;
    }
  }
  return positions;
}

/**
 * Finds runs of two or more address records within a section. Returns undefined if moving records would break a
 * compression pointer.
 */
function findAddressRuns(positions: readonly RecordPosition[]): readonly RecordRun[] | undefined {
  if (positions.some(({ pointsToRecord }) => pointsToRecord)) return undefined;

  const runs: RecordRun[] = [];
  let run: number[] = [];
  let runSection: number | undefined;
  for (const { section, type, start: offset, end } of positions) {
    if (type !== TYPE.A && type !== TYPE.AAAA) {
      runSection = undefined;
    } else if (section === runSection) {
      run.push(end);
    } else {
      run = [offset, end];
      runSection = section;
      runs.push(run);
    }
  }
  // A run with only two boundaries is a single record.
  return runs.filter((boundaries) => boundaries.length > 2);
}

/**
 * Prepares an encoded answer for reuse, or returns undefined if it cannot be reused. `shuffle` allows reordering its
 * addresses, and `hasAgingTtl` allows changing its TTL.
 */
export function toReusableAnswer(
  answer: Buffer,
  { shuffle, hasAgingTtl }: { readonly shuffle: boolean; readonly hasAgingTtl: boolean },
): ReusableAnswer | undefined {
  const isTruncated = (answer.readUInt16BE(FLAGS_OFFSET) & FLAG.tc) !== 0;
  // A truncated answer cannot be reshuffled, because the order determines which records were dropped.
  if (shuffle && isTruncated) return undefined;

  const positions = shuffle || hasAgingTtl ? recordPositions(answer) : [];
  const runs = shuffle ? findAddressRuns(positions) : [];
  if (!runs) return undefined;

  const ttlOffsets = hasAgingTtl
    ? positions.filter(({ type }) => type !== TYPE.OPT).map(({ fieldsStart }) => fieldsStart + FIELD_OFFSET.ttl)
    : [];
  // Copy the buffer, because reuse rewrites its TTLs while the first response may still be waiting to be sent.
  return { bytes: hasAgingTtl ? Buffer.from(answer) : answer, runs, ttlOffsets };
}

/** Copies the records of a run from `bytes` to the same area of `answer`, in random order (Fisher-Yates). */
function copyShuffled(run: RecordRun, bytes: Buffer, answer: Buffer, random: () => number): void {
  const unpicked = Array.from({ length: run.length - 1 }, (_, i) => i);
  let offset = run[0];
  for (let remaining = unpicked.length; remaining > 0; remaining--) {
    const pick = remaining === 1 ? 0 : Math.floor(random() * remaining);
    const index = unpicked[pick];
    unpicked[pick] = unpicked[remaining - 1];
    bytes.copy(answer, offset, run[index], run[index + 1]);
    offset += run[index + 1] - run[index];
  }
}

/**
 * Copies a cached response, gives it the ID of `query`, and shuffles its addresses if allowed. If its TTLs count down,
 * they are set to `ttl`.
 */
export function reuseAnswer(
  { bytes, runs, ttlOffsets }: ReusableAnswer,
  query: Buffer,
  random: () => number,
  ttl = 0,
): Buffer {
  // Set the TTLs in the cached buffer before shuffling, while their offsets are still valid.
  for (const offset of ttlOffsets) bytes.writeUInt32BE(ttl, offset);
  const answer = Buffer.allocUnsafe(bytes.length);
  bytes.copy(answer);
  // Copy the query's two-byte ID.
  answer[0] = query[0];
  answer[1] = query[1];
  for (const run of runs) copyShuffled(run, bytes, answer, random);
  return answer;
}
