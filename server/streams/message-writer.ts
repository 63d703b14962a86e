import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";

const NORMAL_CLOSURE = 1000;

/**
 * Writes to a WebSocket as Go does: one frame at a time. Node would merge pending frames into one TLS record, and a
 * client that polls the TCP socket before each frame, like the official Python client, would see only the first.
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
   * Sends a close frame after the queued messages, and hangs up without waiting for the client's. Source:
   * x/net/websocket Conn.Close.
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
