import { createCipheriv, createHash, randomBytes } from "node:crypto";

/** Small values are cut from blocks of this size, because each call of the cipher is slow. */
const BLOCK_BYTES = 256;
const NO_BYTES = Buffer.alloc(0);

/**
 * Random values that depend only on a seed. They are the key stream of AES, so streams with different seeds never
 * overlap, however much is read. A stream costs almost nothing until its first use.
 */
export class RandomStream {
  private cipher: ReturnType<typeof createCipheriv> | undefined;
  private unread: Buffer = NO_BYTES;

  /** Without a seed, this stream and those derived from it are unpredictable. */
  constructor(private readonly seed?: string) {}

  /** Returns an independent stream, which is the same for the same name. This draws nothing. */
  derive(name: string): RandomStream {
    return new RandomStream(this.seed === undefined ? undefined : `${this.seed}/${name}`);
  }

  bytes(length: number): Buffer {
    if (length > this.unread.length) {
      this.cipher ??= createCipheriv("aes-256-ctr", this.createKey(), Buffer.alloc(16));
      if (length > BLOCK_BYTES) return this.cipher.update(Buffer.alloc(length));
      this.unread = this.cipher.update(Buffer.alloc(BLOCK_BYTES));
    }
    const bytes = this.unread.subarray(0, length);
    this.unread = this.unread.subarray(length);
    return bytes;
  }

  /** Returns a number in [0, 1). */
  fraction(): number {
    return this.bytes(6).readUIntBE(0, 6) / 2 ** 48;
  }

  /** Returns an integer in [0, limit). */
  below(limit: number): number {
    return Math.floor(this.fraction() * limit);
  }

  hex(byteCount: number): string {
    return this.bytes(byteCount).toString("hex");
  }

  /** Returns a version 4 UUID. */
  uuid(): string {
    const bytes = this.bytes(16);
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  }

  private createKey(): Buffer {
    return this.seed === undefined ? randomBytes(32) : createHash("sha256").update(this.seed).digest();
  }
}
