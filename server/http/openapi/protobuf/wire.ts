const MAX_VARINT_BYTES = 10;
const WIRE_TYPE = { varint: 0, fixed64: 1, lengthDelimited: 2 };

/** Returns a field's tag: the field number, followed by the wire type in the low three bits. */
const tag = (field: number, wireType: number): number => field * 8 + wireType;

/** Returns the size in bytes of a 32-bit number as a varint, which holds 7 bits per byte. */
const varintSize = (value: number): number => Math.max(1, Math.ceil((32 - Math.clz32(value)) / 7));

/** Writes a protobuf message, field by field. */
export class OpenApiWriter {
  private buffer = Buffer.allocUnsafe(256);
  private length = 0;

  /** The written bytes. */
  finish(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  string(field: number, value: string): void {
    const size = Buffer.byteLength(value, "utf8");
    this.varint(tag(field, WIRE_TYPE.lengthDelimited));
    this.varint(size);
    this.reserve(size);
    this.length += this.buffer.write(value, this.length, "utf8");
  }

  bool(field: number, value: boolean): void {
    this.varint(tag(field, WIRE_TYPE.varint));
    this.varint(value ? 1 : 0);
  }

  /** Writes a non-negative integer. OpenAPI documents contain no negative integers. */
  int(field: number, value: number): void {
    this.varint(tag(field, WIRE_TYPE.varint));
    this.varint(value);
  }

  double(field: number, value: number): void {
    this.varint(tag(field, WIRE_TYPE.fixed64));
    this.reserve(8);
    this.length = this.buffer.writeDoubleLE(value, this.length);
  }

  message(field: number, value: OpenApiWriter): void {
    const bytes = value.finish();
    this.varint(tag(field, WIRE_TYPE.lengthDelimited));
    this.varint(bytes.length);
    this.reserve(bytes.length);
    this.length += bytes.copy(this.buffer, this.length);
  }

  /**
   * Writes a nested message by calling `write`. Its length is known only afterwards, so the written bytes are then
   * moved to make room for the length prefix.
   */
  nested(field: number, write: () => void): void {
    this.varint(tag(field, WIRE_TYPE.lengthDelimited));
    const start = this.length;
    write();
    const size = this.length - start;
    this.reserve(MAX_VARINT_BYTES);
    this.buffer.copyWithin(start + varintSize(size), start, this.length);
    this.length = start;
    this.varint(size);
    this.length += size;
  }

  /** Writes 7 bits per byte, lowest first. A byte's top bit (128) is set if more bytes follow. */
  private varint(value: number): void {
    this.reserve(MAX_VARINT_BYTES);
    let rest = value;
    while (rest > 127) {
      this.buffer[this.length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.buffer[this.length++] = rest;
  }

  private reserve(size: number): void {
    if (this.length + size <= this.buffer.length) return;
    const grown = Buffer.allocUnsafe(Math.max(this.buffer.length * 2, this.length + size));
    this.buffer.copy(grown, 0, 0, this.length);
    this.buffer = grown;
  }
}
