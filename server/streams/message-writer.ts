import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";

const NORMAL_CLOSURE = 1000;

/**
 * Writes to a WebSocket one frame at a time, as Go does. Node would otherwise merge pending frames into one TLS record.
 * That breaks clients that poll the TCP socket before reading each frame, such as the official Python client, because
 * they see only the first frame.
 */
export class MessageWriter {
  private lastWrite: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly socket: WebSocket,
    private readonly connection: Duplex,
  ) {}

  /** `done` is called when the message is written, or with an error if the connection has closed. */
  send(message: Uint8Array | string, done?: (error?: Error) => void): void {
    this.lastWrite = this.lastWrite
      .then(() => new Promise<Error | undefined>((resolve) => this.socket.send(message, resolve)))
      .then(done);
  }

  /**
   * Sends a close frame after the queued messages. Then ends the connection, without waiting for the client's close
   * frame. Source: x/net/websocket Conn.Close.
   */
  close(): void {
    this.lastWrite = this.lastWrite.then(() => {
      this.socket.close(NORMAL_CLOSURE);
      // Half-close the connection. A full close with unread input would send a TCP reset, which can discard the last
      // messages.
      this.connection.end();
    });
  }
}
