import { type ByteSink, type ByteSource, type Descriptor, reading, writing } from "./descriptor.js";

/** How many bytes a pipe holds before its writer waits, as on Linux. */
const ROOM = 65_536;

export class Pipe implements ByteSource, ByteSink {
  private readonly chunks: Uint8Array[] = [];
  private size = 0;
  private readonly takers = new Set<(bytes: Uint8Array | undefined) => void>();
  private readonly putters = new Set<(isRead: boolean) => void>();
  private isRead = true;
  private isWritten = true;

  take(done: (bytes: Uint8Array | undefined) => void): () => void {
    const next = this.chunks.shift();
    if (next) {
      this.size -= next.length;
      if (this.size < ROOM) this.release(true);
      done(next);
    } else if (this.isWritten) this.takers.add(done);
    else done(undefined);
    return () => this.takers.delete(done);
  }

  untake(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.chunks.unshift(bytes);
    this.size += bytes.length;
  }

  put(bytes: Uint8Array, done: (isRead: boolean) => void): () => void {
    const [taker] = this.takers;
    if (!this.isRead) done(false);
    else if (bytes.length === 0) done(true);
    else if (taker) {
      this.takers.delete(taker);
      taker(bytes);
      done(true);
    } else {
      this.chunks.push(bytes);
      this.size += bytes.length;
      if (this.size < ROOM) done(true);
      else this.putters.add(done);
    }
    return () => this.putters.delete(done);
  }

  private release(isRead: boolean): void {
    const waiting = [...this.putters];
    this.putters.clear();
    for (const done of waiting) done(isRead);
  }

  /** Reopens both ends, for a named pipe that is opened again. */
  reopen(): void {
    this.isRead = true;
    this.isWritten = true;
  }

  get isEmpty(): boolean {
    return this.chunks.length === 0;
  }

  closeWriting = (): void => {
    this.isWritten = false;
    const waiting = [...this.takers];
    this.takers.clear();
    for (const done of waiting) done(undefined);
  };

  closeReading = (): void => {
    this.isRead = false;
    this.chunks.length = 0;
    this.release(false);
  };
}

/** Creates an anonymous pipe. */
export function pipe(): { readonly reader: Descriptor; readonly writer: Descriptor } {
  const both = new Pipe();
  return { reader: reading(both, both.closeReading), writer: writing(both, both.closeWriting) };
}
