import type { ByteSink } from "../../../containers/contract/index.js";
import { type ByteSource, type Descriptor, refCounted } from "./descriptor.js";

/** How many bytes a pipe holds before its writer waits, as on Linux. */
const PIPE_CAPACITY = 65_536;
/** In a pipe with this many chunks, small writes share a page as on Linux. A chunk takes far more heap than one byte. */
const MAX_SEPARATE_CHUNKS = 64;
const PAGE_BYTES = 4096;

function callAll<T>(pending: Set<(result: T) => void>, result: T): void {
  const waiting = [...pending];
  pending.clear();
  for (const done of waiting) done(result);
}

export class Pipe implements ByteSource, ByteSink {
  private readonly chunks: Uint8Array[] = [];
  private size = 0;
  private readonly pendingReads = new Set<(bytes: Uint8Array | undefined) => void>();
  private readonly pendingWrites = new Set<(isOpen: boolean) => void>();
  private hasReader = true;
  private hasWriter = true;

  /** Calls `done` with the next bytes, or with undefined at EOF. Returns a function that cancels the read. */
  read(done: (bytes: Uint8Array | undefined) => void): () => void {
    const next = this.chunks.shift();
    if (next) {
      this.size -= next.length;
      if (this.size < PIPE_CAPACITY) callAll(this.pendingWrites, true);
      done(next);
    } else if (this.hasWriter) this.pendingReads.add(done);
    else done(undefined);
    return () => this.pendingReads.delete(done);
  }

  unread(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.chunks.unshift(bytes);
    this.size += bytes.length;
  }

  /**
   * Calls `done` once the pipe has room for more, or the reader has closed. Returns a function that cancels the wait.
   */
  write(bytes: Uint8Array, done: (isOpen: boolean) => void): () => void {
    const [pendingRead] = this.pendingReads;
    if (!this.hasReader) done(false);
    else if (bytes.length === 0) done(true);
    else if (pendingRead) {
      this.pendingReads.delete(pendingRead);
      pendingRead(bytes);
      done(true);
    } else {
      this.append(bytes);
      if (this.size < PIPE_CAPACITY) done(true);
      else this.pendingWrites.add(done);
    }
    return () => this.pendingWrites.delete(done);
  }

  private append(bytes: Uint8Array): void {
    const { chunks } = this;
    const last = chunks.length - 1;
    if (chunks.length >= MAX_SEPARATE_CHUNKS && chunks[last].length + bytes.length <= PAGE_BYTES)
      chunks[last] = Buffer.concat([chunks[last], bytes]);
    else chunks.push(bytes);
    this.size += bytes.length;
  }

  /** Reopens both ends, for a named pipe that is opened again. */
  reopen(): void {
    this.hasReader = true;
    this.hasWriter = true;
  }

  listUnread(): Uint8Array[] {
    return [...this.chunks];
  }

  get isEmpty(): boolean {
    return this.chunks.length === 0;
  }

  closeWriting = (): void => {
    this.hasWriter = false;
    callAll(this.pendingReads, undefined);
  };

  closeReading = (): void => {
    this.hasReader = false;
    this.chunks.length = 0;
    this.size = 0;
    callAll(this.pendingWrites, false);
  };
}

/** Creates an anonymous pipe, which holds the `unread` chunks. */
export function pipe(unread: readonly Uint8Array[] = []): { readonly reader: Descriptor; readonly writer: Descriptor } {
  const buffer = new Pipe();
  for (const bytes of unread.toReversed()) buffer.unread(bytes);
  const origin = { kind: "pipe", pipe: buffer } as const;
  return {
    reader: { source: buffer, origin, ...refCounted(buffer.closeReading) },
    writer: { sink: buffer, origin, ...refCounted(buffer.closeWriting) },
  };
}
