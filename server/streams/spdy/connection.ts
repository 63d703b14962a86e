/**
 * The server side of SPDY/3.1. Like moby/spdystream, it has no window-based flow control, and pauses the socket for
 * backpressure.
 */
import type { Duplex } from "node:stream";
import type { StreamClock } from "../../transport/stream-clock.js";
import { Backpressure } from "../backpressure.js";
import {
  dataFrame,
  FrameReader,
  goAwayFrame,
  pingFrame,
  RST_STREAM_STATUS,
  replyFrame,
  resetFrame,
  type SpdyFrame,
} from "./frames.js";
import { HeaderWriter, SpdyError, type SpdyHeaders } from "./headers.js";
import { SpdyStream, type SpdyTransport } from "./stream.js";

export interface SpdyHandler {
  /** Whether a stream with these headers is valid; an invalid one is reset. */
  accepts(headers: SpdyHeaders): boolean;
  /** Called for each stream that the client has opened and `accepts` has allowed. */
  onStream(stream: SpdyStream): void;
  /** Called when the client has disconnected or violated the protocol. */
  onClose(): void;
}

/** The ID of the server's pings, which must be even. */
const SERVER_PING_ID = 2;
const GOAWAY_OK = 0;
const GOAWAY_PROTOCOL_ERROR = 1;
const MAX_STREAMS = 10_000;
/** If more than this many bytes are waiting to be sent to the client, the next control frame closes the connection. */
const MAX_UNREAD_BYTES = 16 * 1024 * 1024;
/** How long to wait for the client to close a finished connection before destroying it. */
const LINGER_MS = 10_000;

export class SpdyConnection implements SpdyTransport {
  private readonly streams = new Map<number, SpdyStream>();
  private readonly headerWriter = new HeaderWriter();
  private readonly backpressure: Backpressure;
  private lastStreamId = 0;
  private isClosed = false;

  constructor(
    private readonly wire: Duplex,
    private readonly handler: SpdyHandler,
    private readonly clock: StreamClock,
  ) {
    this.backpressure = new Backpressure(
      {
        pause: () => wire.pause(),
        resume: () => wire.resume(),
        ping: () => this.sendControl(pingFrame(SERVER_PING_ID)),
      },
      clock,
    );
    const reader = new FrameReader({
      onControlFrame: (frame) => this.handleControlFrame(frame),
      onData: (id, bytes, isLast) => this.streams.get(id)?.receive(bytes, isLast),
    });
    wire.on("error", () => this.onDisconnect());
    wire.on("end", () => this.onDisconnect());
    wire.on("close", () => this.onDisconnect());
    wire.on("data", (bytes: Buffer) => {
      if (this.isClosed) return;
      try {
        reader.feed(bytes);
      } catch (error) {
        if (!(error instanceof SpdyError)) throw error;
        this.close(GOAWAY_PROTOCOL_ERROR);
        this.handler.onClose();
      }
    });
  }

  /** Sends a GOAWAY frame with `status`, and closes the connection after all data is sent. */
  close(status = GOAWAY_OK): void {
    if (this.isClosed) return;
    this.sendControl(goAwayFrame(this.lastStreamId, status));
    this.teardown();
    this.wire.end();
    const timer = this.clock.setTimeout(() => this.wire.destroy(), LINGER_MS);
    this.wire.on("close", () => this.clock.clearTimeout(timer));
    this.wire.resume();
  }

  send(id: number, bytes: Uint8Array, isLast: boolean, done: (error?: Error | null) => void): void {
    this.wire.write(dataFrame(id, bytes, isLast), done);
  }

  pauseFor(stream: SpdyStream): void {
    this.backpressure.pauseFor(stream);
  }

  resumeFor(stream: SpdyStream): void {
    this.backpressure.resumeFor(stream);
  }

  /** Removes a stream from the connection. With `shouldReset`, also tells the client that the stream is cancelled. */
  forget({ id }: SpdyStream, shouldReset: boolean): void {
    const wasOpen = this.streams.delete(id);
    if (wasOpen && shouldReset && !this.isClosed) this.sendControl(resetFrame(id, RST_STREAM_STATUS.cancel));
  }

  private onDisconnect(): void {
    const wasClosed = this.isClosed;
    this.teardown();
    this.wire.destroy();
    if (!wasClosed) this.handler.onClose();
  }

  private teardown(): void {
    this.isClosed = true;
    this.backpressure.stop();
    for (const stream of this.streams.values()) stream.destroy();
  }

  private sendControl(frame: Buffer): void {
    if (this.wire.writableLength > MAX_UNREAD_BYTES) this.wire.destroy();
    else this.wire.write(frame);
  }

  private handleControlFrame(frame: SpdyFrame): void {
    switch (frame.type) {
      case "stream":
        this.handleNewStream(frame.id, frame.headers, frame.isLast);
        break;
      case "reset": {
        const stream = this.streams.get(frame.id);
        this.streams.delete(frame.id);
        stream?.destroy();
        break;
      }
      case "ping":
        // Echo only the client's pings, which have odd IDs. Even IDs are replies to the server's pings.
        if (frame.id % 2 === 1) this.sendControl(pingFrame(frame.id));
        break;
      case "goaway":
        this.onDisconnect();
        break;
    }
  }

  /**
   * Checks a new stream and records its ID as the latest. Returns the RST_STREAM status to reject it with, or undefined
   * to accept it.
   */
  private admitStream(id: number, headers: SpdyHeaders): number | undefined {
    // A client's stream IDs must be odd and increasing.
    if (id % 2 === 0 || id <= this.lastStreamId) return RST_STREAM_STATUS.protocolError;
    this.lastStreamId = id;
    if (this.streams.size >= MAX_STREAMS) return RST_STREAM_STATUS.refused;
    return this.handler.accepts(headers) ? undefined : RST_STREAM_STATUS.cancel;
  }

  private handleNewStream(id: number, headers: SpdyHeaders, isLast: boolean): void {
    const resetStatus = this.admitStream(id, headers);
    if (resetStatus !== undefined) {
      this.sendControl(resetFrame(id, resetStatus));
      return;
    }
    const stream = new SpdyStream(id, headers, this);
    this.streams.set(id, stream);
    this.sendControl(replyFrame(id, this.headerWriter));
    if (isLast) stream.receive(Buffer.alloc(0), true);
    this.handler.onStream(stream);
  }
}
