export const HEADER_SIZE = 12;
const MAX_NAME = 255;
const MAX_POINTERS = 126;

/**
 * Thrown when a part of the message is missing (`short`) or invalid. It does not extend Error, because capturing a
 * stack trace takes longer than parsing the message.
 */
export class MalformedMessage {
  constructor(readonly short = false) {}
}

/**
 * Reads the parts of a message one after the other, starting after its header. Each method may throw MalformedMessage.
 */
export class DnsReader {
  offset = HEADER_SIZE;

  constructor(private readonly bytes: Buffer) {}

  get ended(): boolean {
    return this.offset === this.bytes.length;
  }

  #need(end: number): void {
    if (end > this.bytes.length) throw new MalformedMessage(true);
  }

  word(): number {
    this.#need(this.offset + 2);
    this.offset += 2;
    return this.bytes.readUInt16BE(this.offset - 2);
  }

  octet(): number {
    this.#need(this.offset + 1);
    return this.bytes[this.offset++];
  }

  long(): number {
    return this.word() * 0x10000 + this.word();
  }

  /** Returns a copy, so that the whole message need not stay in memory. */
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
    this.#need(this.offset + length);
    this.offset += length;
  }

  /** The labels of a name. */
  name(): string[] {
    const labels: string[] = [];
    let offset = this.offset;
    let after: number | undefined;
    let size = 1;
    let pointers = 0;
    for (;;) {
      this.#need(offset + 1);
      const length = this.bytes[offset++];
      if (length === 0) break;
      if (length >= 0xc0) {
        this.#need(offset + 1);
        after ??= offset + 1;
        if (++pointers > MAX_POINTERS) throw new MalformedMessage();
        offset = ((length & 0x3f) << 8) | this.bytes[offset];
        continue;
      }
      size += length + 1;
      if (length > 63 || size > MAX_NAME) throw new MalformedMessage();
      this.#need(offset + length);
      labels.push(this.bytes.toString("latin1", offset, offset + length));
      offset += length;
    }
    this.offset = after ?? offset;
    return labels;
  }
}
