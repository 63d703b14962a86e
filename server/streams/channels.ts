/**
 * Multiplexes streams over one WebSocket. Each message's first byte is its channel number. Source: streaming
 * pkg/httpstream/wsstream Conn.
 */
import { Readable, Writable } from "node:stream";
import type { StreamClock } from "../transport/stream-clock.js";
import { Backpressure } from "./backpressure.js";
import { COPY_BUFFER_BYTES, splitChunks } from "./chunks.js";
import type { MessageWriter } from "./message-writer.js";
import type { NegotiatedWebSocket } from "./websocket.js";

// The channel numbers of an exec or attach session.
export const STDIN = 0;
export const STDOUT = 1;
export const STDERR = 2;
export const ERROR = 3;
export const RESIZE = 4;
export const CHANNEL_COUNT = 5;
/** In protocol v5, the client closes a channel by sending this byte followed by the channel's number. */
export const CLOSE = 255;
/** In the base64 protocols, the channel number is an ASCII digit. */
const ASCII_ZERO = 48;
/** The amount of buffered input at which the client's connection is paused. */
const HIGH_WATER_MARK = 256 * 1024;
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

export class Channels {
  private readonly readers = new Map<number, { onData(bytes: Buffer): void; end(): void }>();
  private readonly streams: Readable[] = [];
  private readonly messages: MessageWriter;
  private readonly backpressure: Backpressure;
  private readonly isBase64: boolean;
  private readonly canCloseChannels: boolean;

  /** Creates `count` channels. */
  constructor(
    { socket, messages, protocol }: NegotiatedWebSocket,
    private readonly count: number,
    clock: StreamClock,
  ) {
    this.messages = messages;
    this.backpressure = new Backpressure(socket, clock);
    this.isBase64 = protocol.includes("base64.");
    this.canCloseChannels = protocol.startsWith("v5.");
    socket.on("message", (message: Buffer) => this.handleMessage(message));
    socket.on("close", () => {
      this.backpressure.stop();
      // End the streams rather than destroying them, so that buffered data can still be read. Some clients disconnect
      // right after sending their last byte.
      for (const stream of this.streams) stream.push(null);
    });
  }

  /** Returns a stream of a channel's incoming data, which ends when the client disconnects. */
  reader(channel: number): Readable {
    const resume = (): void => this.backpressure.resumeFor(stream);
    const stream: Readable = new Readable({ highWaterMark: HIGH_WATER_MARK, read: resume });
    stream.on("error", () => {});
    stream.on("close", resume);
    this.streams.push(stream);

    const onData = (bytes: Buffer): void => {
      if (bytes.length === 0 || stream.destroyed) return;
      const hasRoom = stream.push(bytes);
      if (!hasRoom) this.backpressure.pauseFor(stream);
    };
    this.listen(channel, onData, () => stream.push(null));
    return stream;
  }

  /** Calls `onData` for every message on a channel. */
  listen(channel: number, onData: (bytes: Buffer) => void, end: () => void = () => {}): void {
    this.readers.set(channel, { onData, end });
  }

  writer(channel: number): Writable {
    return new Writable({
      write: (bytes: Buffer, _encoding, done) => {
        const chunks = splitChunks(bytes, COPY_BUFFER_BYTES);
        for (const chunk of chunks) this.send(channel, chunk, chunk === chunks.at(-1) ? done : undefined);
      },
    }).on("error", () => {});
  }

  send(channel: number, bytes: Buffer, done?: (error?: Error | null) => void): void {
    if (this.isBase64) this.messages.send(String.fromCharCode(ASCII_ZERO + channel) + bytes.toString("base64"), done);
    else this.messages.send(Buffer.concat([Buffer.of(channel), bytes]), done);
  }

  private handleMessage(message: Buffer): void {
    const [firstByte] = message;
    if (firstByte === undefined) return;
    if (this.canCloseChannels && firstByte === CLOSE) {
      this.closeChannel(message);
      return;
    }

    const hasPayload = message.length > 1;
    if (!hasPayload) return;
    const channel = this.isBase64 ? firstByte - ASCII_ZERO : firstByte;
    this.readers.get(channel)?.onData(this.isBase64 ? decodeBase64(message) : message.subarray(1));
  }

  /** Handles a client's message that closes a channel. An invalid message closes the whole connection. */
  private closeChannel(message: Buffer): void {
    // Treat a message of the wrong length as if it named a channel that does not exist.
    const channel = message.length === 2 ? message[1] : this.count;
    if (channel >= this.count) this.messages.close();
    this.readers.get(channel)?.end();
    this.readers.delete(channel);
  }
}

/** Decodes a base64 message's payload, or returns an empty buffer if it is invalid. */
function decodeBase64(message: Buffer): Buffer {
  const text = message.toString("latin1", 1);
  return Buffer.from(BASE64.test(text) ? text : "", "base64");
}
