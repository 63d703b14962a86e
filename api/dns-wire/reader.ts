export const HEADER_SIZE = 12;
const MAX_NAME_BYTES = 255;
const MAX_LABEL_BYTES = 63;
const MAX_POINTERS = 126;
/** A length byte with both top bits set starts a compression pointer. */
const POINTER_TAG = 0xc0;

/**
 * Thrown when a part of the message is missing (`endsEarly`) or invalid. It does not extend Error, because capturing a
 * stack trace takes longer than parsing the message.
 */
export class MalformedMessage {
  constructor(readonly endsEarly = false) {}
}

/**
 * Reads the parts of a message one after the other, starting after its header. Each method may throw MalformedMessage.
 */
export class DnsReader {
  offset = HEADER_SIZE;

  constructor(private readonly bytes: Buffer) {}

  get isAtEnd(): boolean {
    return this.offset === this.bytes.length;
  }

  #requireBytesUpTo(end: number): void {
    if (end > this.bytes.length) throw new MalformedMessage(true);
  }

  /** Reads a 16-bit unsigned integer. */
  word(): number {
    this.#requireBytesUpTo(this.offset + 2);
    this.offset += 2;
    return this.bytes.readUInt16BE(this.offset - 2);
  }

  octet(): number {
    this.#requireBytesUpTo(this.offset + 1);
    return this.bytes[this.offset++];
  }

  /** Reads a 32-bit unsigned integer. */
  long(): number {
    return this.word() * 0x10000 + this.word();
  }

  /** Reads `length` bytes. They are copied, so that the result does not keep the whole message in memory. */
  octets(length: number): Buffer {
    const from = this.offset;
    this.skip(length);
    return Buffer.from(this.bytes.subarray(from, this.offset));
  }

  /** Reads a length-prefixed string. */
  text(): string {
    return this.octets(this.octet()).toString("latin1");
  }

  skip(length: number): void {
    this.#requireBytesUpTo(this.offset + length);
    this.offset += length;
  }

  /** Reads the labels of a name, following compression pointers. */
  name(): string[] {
    const labels: string[] = [];
    let offset = this.offset;
    let offsetAfterFirstPointer: number | undefined;
    // The count starts at 1, for the zero byte that ends the name.
    let nameBytes = 1;
    let pointers = 0;
    for (;;) {
      this.#requireBytesUpTo(offset + 1);
      const length = this.bytes[offset++];
      if (length === 0) break;
      if (length >= POINTER_TAG) {
        this.#requireBytesUpTo(offset + 1);
        offsetAfterFirstPointer ??= offset + 1;
        pointers++;
        if (pointers > MAX_POINTERS) throw new MalformedMessage();
        // The other 14 bits of the two bytes are the offset at which the name continues.
        offset = ((length & 0x3f) << 8) | this.bytes[offset];
        continue;
      }
      nameBytes += length + 1;
      if (length > MAX_LABEL_BYTES || nameBytes > MAX_NAME_BYTES) throw new MalformedMessage();
      this.#requireBytesUpTo(offset + length);
      labels.push(this.bytes.toString("latin1", offset, offset + length));
      offset += length;
    }
    this.offset = offsetAfterFirstPointer ?? offset;
    return labels;
  }
}
