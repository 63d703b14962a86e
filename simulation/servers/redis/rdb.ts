/** Reads and writes RDB snapshots, which real servers can load. Source: rdb.h, rdb.c. */
import { notSimulatedMessage, REAL_DATA_ADVICE } from "../../kernel/unsimulated.js";
import { Hash, type RedisData, type RedisEntry, RedisSortedSet } from "./keyspace.js";

/** Every Redis since version 5 reads this format. */
const MAGIC = "REDIS0009";
const CHECKSUM_BYTES = 8;
const REAL_FILE_MESSAGE = `Cannot load the data, because ${notSimulatedMessage("the encoding of a real server")}: ${REAL_DATA_ADVICE}`;

// Each record starts with a byte that is either a value type or one of these opcodes.
const AUX = 0xfa;
const RESIZE = 0xfb;
const EXPIRES = 0xfc;
const SELECT = 0xfe;
const END = 0xff;
/** The value types. `scores` is a sorted set. */
const TYPES = { string: 0, list: 1, set: 2, hash: 4, scores: 5 } as const;

/** The auxiliary fields of an RDB file. */
type RdbHeader = ReadonlyMap<string, string>;

const toBinaryString = (size: number, write: (buffer: Buffer) => void): string => {
  const buffer = Buffer.alloc(size);
  write(buffer);
  return buffer.toString("latin1");
};

/**
 * Encodes a length. The top two bits of the first byte select its size: 00 for 6 bits, 01 for 14 bits, 10 for 32 bits.
 */
function encodeLength(count: number): string {
  if (count < 64) return String.fromCharCode(count);
  if (count < 16_384) return String.fromCharCode(0x40 | (count >> 8), count & 0xff);
  return `\x80${toBinaryString(4, (buffer) => buffer.writeUInt32BE(count))}`;
}

const encodeString = (value: string): string => encodeLength(value.length) + value;
const encodeByte = (byte: number): string => String.fromCharCode(byte);
const encodeDouble = (value: number): string => toBinaryString(8, (buffer) => buffer.writeDoubleLE(value));
const encodeTimestamp = (value: number): string => toBinaryString(8, (buffer) => buffer.writeBigInt64LE(BigInt(value)));

/** Encodes a value as its RDB type and payload. */
function encodeValue(data: RedisData): [type: number, content: string] {
  if (typeof data === "string") return [TYPES.string, encodeString(data)];
  if (Array.isArray(data)) return [TYPES.list, encodeLength(data.length) + data.map(encodeString).join("")];
  if (data instanceof Set) return [TYPES.set, encodeLength(data.size) + [...data].map(encodeString).join("")];
  if (data instanceof Hash)
    return [
      TYPES.hash,
      encodeLength(data.size) + [...data].map(([field, value]) => encodeString(field) + encodeString(value)).join(""),
    ];
  return [
    TYPES.scores,
    encodeLength(data.size) + [...data].map(([member, score]) => encodeString(member) + encodeDouble(score)).join(""),
  ];
}

export function serializeRdb(databases: readonly ReadonlyMap<string, RedisEntry>[], auxFields: RdbHeader): string {
  const parts = [
    MAGIC,
    ...[...auxFields].map(([name, value]) => encodeByte(AUX) + encodeString(name) + encodeString(value)),
  ];
  for (const [dbIndex, items] of databases.entries()) {
    if (items.size === 0) continue;
    const expiring = [...items.values()].filter(({ until }) => until !== undefined).length;
    parts.push(
      encodeByte(SELECT),
      encodeLength(dbIndex),
      encodeByte(RESIZE),
      encodeLength(items.size),
      encodeLength(expiring),
    );
    for (const [key, { data, until }] of items) {
      if (until !== undefined) parts.push(encodeByte(EXPIRES), encodeTimestamp(until));
      const [type, content] = encodeValue(data);
      parts.push(encodeByte(type), encodeString(key), content);
    }
  }
  // A checksum of zero disables verification.
  return `${parts.join("")}${encodeByte(END)}${"\0".repeat(CHECKSUM_BYTES)}`;
}

/** Thrown if an RDB file is truncated or has an unsupported format. */
export class RdbError extends Error {}
export class TruncatedRdbError extends RdbError {}

export interface RdbRecord {
  readonly db: number;
  readonly key: string;
  readonly data: RedisData;
  /** The key's expiry time, in milliseconds since the epoch. */
  readonly until?: number;
}

class RdbReader {
  offset = MAGIC.length;

  constructor(private readonly contents: string) {}

  readRaw(count: number): string {
    if (this.offset + count > this.contents.length)
      throw new TruncatedRdbError("Short read or OOM loading DB. Unrecoverable error, aborting now.");
    this.offset += count;
    return this.contents.slice(this.offset - count, this.offset);
  }

  readByte = (): number => this.readRaw(1).charCodeAt(0);
  private readBytes = (count: number): Buffer => Buffer.from(this.readRaw(count), "latin1");
  readTimestamp = (): number => Number(this.readBytes(8).readBigInt64LE());
  readDouble = (): number => this.readBytes(8).readDoubleLE();

  /** Reads a length in the format that `encodeLength` describes. */
  readLength(): number {
    const first = this.readByte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.readByte();
    if (first === 0x80) return this.readBytes(4).readUInt32BE();
    // These are valid: integers and compressed strings. A real server uses them in the header of every file.
    if (first >= 0xc0 && first <= 0xc3) throw new RdbError(REAL_FILE_MESSAGE);
    throw new RdbError(`Unknown RDB string encoding type ${first & 0x3f}`);
  }

  readString = (): string => this.readRaw(this.readLength());

  /** Reads a count, and then calls `readItem` that many times. */
  private forEachItem(readItem: () => void): void {
    for (let left = this.readLength(); left > 0; left--) readItem();
  }

  private readStrings(): string[] {
    const strings: string[] = [];
    this.forEachItem(() => strings.push(this.readString()));
    return strings;
  }

  readValue(type: number): RedisData {
    switch (type) {
      case TYPES.string:
        return this.readString();
      case TYPES.list:
        return this.readStrings();
      case TYPES.set:
        return new Set(this.readStrings());
      case TYPES.hash: {
        const hash = new Hash();
        this.forEachItem(() => hash.set(this.readString(), this.readString()));
        return hash;
      }
      case TYPES.scores: {
        const scores = new RedisSortedSet();
        this.forEachItem(() => scores.set(this.readString(), this.readDouble()));
        return scores;
      }
      default:
        throw new RdbError(`Unknown RDB encoding type ${type}`);
    }
  }
}

/** Holds the format in which the real server would have written the file. Files of 1.8 and earlier lack it. */
export const FORMAT_FIELD = "mockube-rdb-version";

/** Returns the error of a server that reads formats only up to `maxFormat`. */
export function findFormatError(contents: string, maxFormat: number | undefined): string | undefined {
  if (maxFormat === undefined || !contents.startsWith(MAGIC + encodeByte(AUX))) return undefined;
  const reader = new RdbReader(contents);
  while (reader.readByte() === AUX) {
    const [name, value] = [reader.readString(), reader.readString()];
    if (name === FORMAT_FIELD && Number(value) > maxFormat) return `Can't handle RDB format version ${value}`;
  }
  return undefined;
}

/**
 * Passes each record to `put`. Returns the auxiliary fields and the end offset, after which AOF commands can follow.
 * Throws RdbError.
 */
export function parseRdb(
  contents: string,
  put: (found: RdbRecord) => void,
): { readonly auxFields: RdbHeader; readonly endOffset: number } {
  if (!contents.startsWith("REDIS")) throw new RdbError("Wrong signature trying to load DB from file");
  const reader = new RdbReader(contents);
  const auxFields = new Map<string, string>();
  let db = 0;
  let until: number | undefined;
  for (let type = reader.readByte(); type !== END; type = reader.readByte()) {
    if (type === AUX) auxFields.set(reader.readString(), reader.readString());
    else if (type === SELECT) db = reader.readLength();
    else if (type === RESIZE) {
      // Skip the counts of keys and of expiring keys.
      reader.readLength();
      reader.readLength();
    } else if (type === EXPIRES) until = reader.readTimestamp();
    else {
      const key = reader.readString();
      put({ db, key, data: reader.readValue(type), ...(until === undefined ? {} : { until }) });
      until = undefined;
    }
  }
  // Skip the checksum.
  reader.readRaw(CHECKSUM_BYTES);
  return { auxFields, endOffset: reader.offset };
}
