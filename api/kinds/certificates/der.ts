/**
 * Reads the subset of DER that certificates and certificate requests use. Error messages match those of Go's
 * encoding/asn1.
 */

export class DerError extends Error {}
export const syntaxError = (text: string): DerError => new DerError(`asn1: syntax error: ${text}`);
const structureError = (text: string): DerError => new DerError(`asn1: structure error: ${text}`);

/** The tag classes: ASN.1's own types, and tags whose meaning depends on the enclosing structure. */
const UNIVERSAL = 0;
const CONTEXT_SPECIFIC = 2;

/** The parts of an element's first byte: the class (2 bits), the compound flag (1 bit) and the tag (5 bits). */
const CLASS_SHIFT = 6;
const COMPOUND_FLAG = 0x20;
const TAG_MASK = 0x1f;

const MAX_BASE128_BYTES = 5;
const MAX_INT32 = 0x7fffffff;

export const TAG = {
  boolean: 1,
  integer: 2,
  bitString: 3,
  octetString: 4,
  null: 5,
  oid: 6,
  utf8: 12,
  sequence: 16,
  set: 17,
  numeric: 18,
  printable: 19,
  t61: 20,
  ia5: 22,
  utcTime: 23,
  generalizedTime: 24,
  bmp: 30,
} as const;

/** A DER element. `content` excludes the header, and `encoded` includes it. */
export interface DerElement {
  readonly class: number;
  readonly tag: number;
  readonly isCompound: boolean;
  readonly content: Buffer;
  readonly encoded: Buffer;
}

interface DerHeader {
  readonly class: number;
  readonly tag: number;
  readonly compound: boolean;
  readonly length: number;
  /** The offset of the content. */
  readonly contentOffset: number;
}

const HIGH_BIT = 0x80;

/** A decoded number, and the offset that follows it. */
type DerNumber = readonly [value: number, end: number];

/** Reads a number with seven bits per byte, whose last byte lacks the high bit. Source: X.690 8.1.2.4, 8.19.2. */
function readBase128(bytes: Buffer, start: number): DerNumber {
  if (bytes[start] < HIGH_BIT) return [bytes[start], start + 1];
  if (bytes[start] === HIGH_BIT) throw syntaxError("integer is not minimally encoded");
  const window = bytes.subarray(start, start + MAX_BASE128_BYTES);
  const size = window.findIndex((byte) => byte < HIGH_BIT) + 1;
  if (size === 0 && bytes.length <= start + MAX_BASE128_BYTES) throw syntaxError("truncated base 128 integer");
  const value = window.subarray(0, size).reduce((sum, byte) => sum * 128 + (byte % 128), 0);
  if (size === 0 || value > MAX_INT32) throw structureError("base 128 integer too large");
  return [value, start + size];
}

/** Source: X.690 8.1.2. */
function readTag(bytes: Buffer, start: number): DerNumber {
  const shortTag = bytes[start] & TAG_MASK;
  if (shortTag < TAG_MASK) return [shortTag, start + 1];
  const [tag, end] = readBase128(bytes, start + 1);
  if (tag < TAG_MASK) throw syntaxError("non-minimal tag");
  return [tag, end];
}

/** Source: X.690 8.1.3, 10.1. */
function readLength(bytes: Buffer, start: number): DerNumber {
  if (start >= bytes.length) throw syntaxError("truncated tag or length");
  const digitCount = bytes[start] - HIGH_BIT;
  if (digitCount < 0) return [bytes[start], start + 1];
  if (digitCount === 0) throw syntaxError("indefinite length found (not DER)");

  const end = start + 1 + digitCount;
  const digits = bytes.subarray(start + 1, end);
  const length = digits.reduce((sum, digit) => sum * 256 + digit, 0);
  if (digits[0] === 0) throw structureError("superfluous leading zeros in length");
  if (length > MAX_INT32) throw structureError("length too large");
  if (end > bytes.length) throw syntaxError("truncated tag or length");
  if (length < HIGH_BIT) throw structureError("non-minimal length");
  return [length, end];
}

function parseHeader(bytes: Buffer, offset: number): DerHeader {
  const [tag, tagEnd] = readTag(bytes, offset);
  const [length, contentOffset] = readLength(bytes, tagEnd);
  const identifier = bytes[offset];
  return { class: identifier >> CLASS_SHIFT, tag, compound: (identifier & COMPOUND_FLAG) !== 0, length, contentOffset };
}

/** Reads consecutive DER elements from a buffer. Source: parseField. */
export class DerReader {
  #offset = 0;
  constructor(private readonly bytes: Buffer) {}

  get atEnd(): boolean {
    return this.#offset === this.bytes.length;
  }

  /** Reads the next element, whatever its tag. */
  readAny(): DerElement {
    if (this.atEnd) throw syntaxError("sequence truncated");
    return this.#take(parseHeader(this.bytes, this.#offset));
  }

  /** Reads an element with the expected tag. `name` is the Go type shown in errors. */
  expect(tag: number, compound: boolean, name: string): DerElement {
    if (this.atEnd) throw syntaxError("sequence truncated");
    const header = parseHeader(this.bytes, this.#offset);
    if (header.class !== UNIVERSAL || header.tag !== tag || header.compound !== compound) {
      const printed = `{class:${header.class} tag:${header.tag} length:${header.length} isCompound:${header.compound}}`;
      throw structureError(`tags don't match (${tag} vs ${printed}) ${NO_PARAMETERS} ${name} @${header.contentOffset}`);
    }
    return this.#take(header);
  }

  /** Reads all remaining elements. With `tag`, each must be a compound element of that universal type. */
  readRemaining(tag?: number): DerElement[] {
    const elements: DerElement[] = [];
    while (!this.atEnd) {
      const header = parseHeader(this.bytes, this.#offset);
      const isExpected = tag === undefined || (header.tag === tag && header.compound && header.class === UNIVERSAL);
      if (!isExpected) throw structureError("sequence tag mismatch");
      elements.push(this.#take(header, "truncated sequence"));
    }
    return elements;
  }

  /** Reads an element with a context-specific tag. */
  contextSpecific(tag: number): DerReader {
    if (this.atEnd) throw syntaxError("sequence truncated");
    const header = parseHeader(this.bytes, this.#offset);
    // Go's message also includes a memory address, which is omitted here.
    if (header.class !== CONTEXT_SPECIFIC || header.tag !== tag || !header.compound)
      throw structureError("tags don't match");
    return new DerReader(this.#take(header).content);
  }

  sequence(name: string): { readonly reader: DerReader; readonly encoded: Buffer } {
    const { content, encoded } = this.expect(TAG.sequence, true, name);
    return { reader: new DerReader(content), encoded };
  }

  /** Reads an object identifier, in dotted notation. */
  oid(): string {
    return parseOid(this.expect(TAG.oid, false, "ObjectIdentifier").content);
  }

  bits(): Buffer {
    return parseBitString(this.expect(TAG.bitString, false, "BitString").content);
  }

  integer(name: string): Buffer {
    return parseInteger(this.expect(TAG.integer, false, name).content);
  }

  /** Reads an integer that fits in 64 bits. */
  int64(name: string): Buffer {
    return parseInt64(this.expect(TAG.integer, false, name).content);
  }

  octets(): Buffer {
    return this.expect(TAG.octetString, false, "").content;
  }

  /** Reads a boolean if one comes next. Otherwise reads nothing and returns false. */
  optionalBoolean(): boolean {
    if (this.atEnd) return false;
    const header = parseHeader(this.bytes, this.#offset);
    if (header.class !== UNIVERSAL || header.tag !== TAG.boolean || header.compound) return false;
    return parseBoolean(this.#take(header).content);
  }

  #take(header: DerHeader, truncationMessage = "data truncated"): DerElement {
    const end = header.contentOffset + header.length;
    if (end > this.bytes.length) throw syntaxError(truncationMessage);
    const encoded = this.bytes.subarray(this.#offset, end);
    this.#offset = end;
    return {
      class: header.class,
      tag: header.tag,
      isCompound: header.compound,
      content: this.bytes.subarray(header.contentOffset, end),
      encoded,
    };
  }
}

/** How Go prints empty ASN.1 field parameters. */
const NO_PARAMETERS =
  "{optional:false explicit:false application:false private:false defaultValue:<nil> tag:<nil> stringType:0 timeType:0 set:false omitEmpty:false}";

export function parseBoolean(content: Buffer): boolean {
  const hex = content.toString("hex", 0, 2);
  if (hex !== "00" && hex !== "ff") throw syntaxError("invalid boolean");
  return hex === "ff";
}

/** Checks an integer's encoding, whose first nine bits may not all be equal. Source: X.690 8.3.2. */
function parseInteger(content: Buffer): Buffer {
  if (content.length === 0) throw structureError("empty integer");
  const hasRedundantByte = content.length > 1 && content.readInt16BE(0) === content.readInt8(1);
  if (hasRedundantByte) throw structureError("integer not minimally-encoded");
  return content;
}

export function parseInt64(content: Buffer): Buffer {
  if (parseInteger(content).length > 8) throw structureError("integer too large");
  return content;
}

/** Returns the bits, aligned to the right. The first byte counts the unused bits at the end. Source: X.690 8.6.2. */
export function parseBitString(content: Buffer): Buffer {
  if (content.length === 0) throw syntaxError("zero length BIT STRING");
  const unused = content[0];
  const data = content.subarray(1);
  if (unused === 0) return data;
  const isZeroPadded = unused < 8 && data.length > 0 && data[data.length - 1] % 2 ** unused === 0;
  if (!isZeroPadded) throw syntaxError("invalid padding bits in BIT STRING");
  return Buffer.from(data.map((byte, i) => (i === 0 ? byte : data.readUInt16BE(i - 1)) >> unused));
}

/** Returns an object identifier in dotted notation. Its first number holds two arcs. Source: X.690 8.19.4. */
export function parseOid(content: Buffer): string {
  if (content.length === 0) throw syntaxError("zero length OBJECT IDENTIFIER");
  const arcs: number[] = [];
  for (let offset = 0; offset < content.length;) {
    const [arc, end] = readBase128(content, offset);
    arcs.push(arc);
    offset = end;
  }
  const root = Math.min(Math.floor(arcs[0] / 40), 2);
  arcs[0] -= root * 40;
  return `${root}.${arcs.join(".")}`;
}

export function withErrorMessage<T>(message: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof DerError ? new DerError(message) : error;
  }
}
