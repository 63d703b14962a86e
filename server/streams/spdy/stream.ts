import { Duplex } from "node:stream";
import { COPY_BUFFER_BYTES } from "../chunks.js";
import type { SpdyHeaders } from "./headers.js";

/** The functions of the connection that a stream needs. */
export interface SpdyTransport {
  send(id: number, bytes: Uint8Array, isLast: boolean, done: (error?: Error | null) => void): void;
  /** Called when the stream's buffer is full. `resumeFor` is called when it has room again. */
  pauseFor(stream: SpdyStream): void;
  resumeFor(stream: SpdyStream): void;
  /** Removes a destroyed stream from the connection. With `isReset`, it also sends RST_STREAM. */
  forget(stream: SpdyStream, isReset: boolean): void;
}

/** The amount of buffered input at which the client's connection is paused. */
const HIGH_WATER_MARK = 256 * 1024;
const EMPTY = new Uint8Array();

/** One stream of a SPDY connection. Destroying it before both sides have finished sends RST_STREAM. */
export class SpdyStream extends Duplex {
  private hasReceivedFin = false;

  constructor(
    readonly id: number,
    readonly headers: SpdyHeaders,
    private readonly transport: SpdyTransport,
  ) {
    super({ readableHighWaterMark: HIGH_WATER_MARK });
    this.on("error", () => {});
  }

  receive(bytes: Buffer, isLast: boolean): void {
    if (this.hasReceivedFin || this.destroyed) return;
    if (bytes.length > 0 && !this.push(bytes)) this.transport.pauseFor(this);
    if (!isLast) return;
    this.hasReceivedFin = true;
    this.push(null);
  }

  override _read(): void {
    this.transport.resumeFor(this);
  }

  override _write(bytes: Buffer, encoding: string, done: (error?: Error | null) => void): void {
    // Split a large write into frames, and send each frame after the previous one is written.
    const rest = bytes.subarray(COPY_BUFFER_BYTES);
    this.transport.send(this.id, bytes.subarray(0, COPY_BUFFER_BYTES), false, (error) => {
      if (error || rest.length === 0) done(error);
      else this._write(rest, encoding, done);
    });
  }

  override _final(done: (error?: Error | null) => void): void {
    this.transport.send(this.id, EMPTY, true, done);
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.transport.resumeFor(this);
    const hasEndedNormally = this.hasReceivedFin && this.writableFinished;
    this.transport.forget(this, !hasEndedNormally);
    done(error);
  }
}
