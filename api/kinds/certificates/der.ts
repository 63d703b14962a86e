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

interface ParsedDerNumber {
  readonly value: number;
  /** The offset of the first byte after the number. */
  readonly next: number;
}

/**
 * Parses an integer with seven bits per byte. The high bit is set on every byte but the last. Source: parseBase128Int.
 */
function parseBase128(bytes: Buffer, offset: number): ParsedDerNumber {
  let value = 0;
  for (let at = offset; at < bytes.length; at++) {
    const byte = bytes[at];
    if (at - offset === MAX_BASE128_BYTES) throw structureError("base 128 integer too large");
    if (at === offset && byte === 0x80) throw syntaxError("integer is not minimally encoded");
    value = value * 128 + (byte & 0x7f);
    if (byte > 0x7f) continue;
    if (value > MAX_INT32) throw structureError("base 128 integer too large");
    return { value, next: at + 1 };
  }
  throw syntaxError("truncated base 128 integer");
}

function parseTag(bytes: Buffer, offset: number): ParsedDerNumber {
  const shortTag = bytes[offset] & TAG_MASK;
  if (shortTag !== TAG_MASK) return { value: shortTag, next: offset + 1 };

  // A tag of all ones means that the real tag follows in base 128.
  const longTag = parseBase128(bytes, offset + 1);
  if (longTag.value < TAG_MASK) throw syntaxError("non-minimal tag");
  return longTag;
}

function parseLength(bytes: Buffer, offset: number): ParsedDerNumber {
  const first = bytes[offset];
  if (first === undefined) throw syntaxError("truncated tag or length");
  if (first < 0x80) return { value: first, next: offset + 1 };
  if (first === 0x80) throw syntaxError("indefinite length found (not DER)");

  // The long form: the low seven bits give the number of length bytes that follow.
  const end = offset + 1 + (first & 0x7f);
  let length = 0;
  for (let at = offset + 1; at < end; at++) {
    const byte = bytes[at];
    if (byte === undefined) throw syntaxError("truncated tag or length");
    if (length >= 1 << 23) throw structureError("length too large");
    length = length * 256 + byte;
    if (length === 0) throw structureError("superfluous leading zeros in length");
  }
  if (length < 0x80) throw structureError("non-minimal length");
  return { value: length, next: end };
}

/** Parses an element's tag and length. Source: parseTagAndLength. */
function parseHeader(bytes: Buffer, offset: number): DerHeader {
  const identifierByte = bytes[offset];
  const tag = parseTag(bytes, offset);
  const length = parseLength(bytes, tag.next);
  return {
    class: identifierByte >> CLASS_SHIFT,
    tag: tag.value,
    compound: (identifierByte & COMPOUND_FLAG) !== 0,
    length: length.value,
    contentOffset: length.next,
  };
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

  /**
   * Reads all remaining elements, which must have `tag` if it is given. All headers are checked first. Source:
   * parseSequenceOf.
   */
  readRemaining(tag?: number): DerElement[] {
    for (let offset = this.#offset; offset < this.bytes.length; ) {
      const header = parseHeader(this.bytes, offset);
      if (tag !== undefined && (header.class !== UNIVERSAL || !header.compound || header.tag !== tag))
        throw structureError("sequence tag mismatch");
      offset = header.contentOffset + header.length;
      if (offset > this.bytes.length) throw syntaxError("truncated sequence");
    }
    const result: DerElement[] = [];
    while (!this.atEnd) result.push(this.readAny());
    return result;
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

  #take(header: DerHeader): DerElement {
    const end = header.contentOffset + header.length;
    if (end > this.bytes.length) throw syntaxError("data truncated");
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

/** Decodes a DER boolean, which is the single byte 0x00 or 0xff. Source: parseBool. */
export function parseBoolean(content: Buffer): boolean {
  if (content.length !== 1 || (content[0] !== 0 && content[0] !== 0xff)) throw syntaxError("invalid boolean");
  return content[0] === 0xff;
}

/** Checks that an integer is minimally encoded, and returns its bytes. Source: checkInteger. */
function parseInteger(content: Buffer): Buffer {
  if (content.length === 0) throw structureError("empty integer");
  const first = content[0];
  const second = content[1];
  // A leading 0x00 or 0xff is redundant if the next byte has the same sign bit.
  if (second !== undefined && ((first === 0 && second < 0x80) || (first === 0xff && second >= 0x80)))
    throw structureError("integer not minimally-encoded");
  return content;
}

/** Checks that an integer is minimally encoded and fits in 64 bits, and returns its bytes. Source: parseInt64. */
export function parseInt64(content: Buffer): Buffer {
  if (parseInteger(content).length > 8) throw structureError("integer too large");
  return content;
}

/** Decodes a bit string and right-aligns it. Source: parseBitString, RightAlign. */
export function parseBitString(content: Buffer): Buffer {
  // The first byte is the number of unused bits at the end, which must all be zero.
  const padding = content[0];
  if (padding === undefined) throw syntaxError("zero length BIT STRING");
  const last = content[content.length - 1];
  const paddingMask = (1 << padding) - 1;
  if (padding > 7 || (content.length === 1 && padding > 0) || (last & paddingMask) !== 0)
    throw syntaxError("invalid padding bits in BIT STRING");

  const bits = content.subarray(1);
  if (padding === 0) return bits;
  // Shift each byte to the right, and fill it from the low bits of the byte before it.
  return Buffer.from(bits.map((byte, i) => (byte >> padding) | ((bits[i - 1] ?? 0) << (8 - padding))));
}

/** Decodes an object identifier to dotted notation. Source: parseObjectIdentifier. */
export function parseOid(content: Buffer): string {
  if (content.length === 0) throw syntaxError("zero length OBJECT IDENTIFIER");
  const parts: number[] = [];
  for (let offset = 0; offset < content.length; ) {
    const { value, next } = parseBase128(content, offset);
    parts.push(value);
    offset = next;
  }
  const [first = 0, ...rest] = parts;
  // The first number encodes two components as 40 * root + second, where the root is 0, 1 or 2.
  const root = first < 80 ? Math.trunc(first / 40) : 2;
  return [root, first - root * 40, ...rest].join(".");
}
