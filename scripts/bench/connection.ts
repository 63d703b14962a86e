import type { Socket } from "node:net";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { createTransport, type RestTransport } from "../../client/remote/transport.js";

const JSON_TYPE = "application/json";

export interface BenchReply {
  readonly code: number;
  readonly body: Buffer;
}

interface PendingReply {
  resolve(reply: BenchReply): void;
  reject(error: Error): void;
  /**
   * Called with each part of the body, for watches. The reply then comes at the end of the stream, with an empty body.
   */
  readonly onData?: (chunk: Buffer) => void;
}

const HEAD_END = Buffer.from("\r\n\r\n");

/**
 * One kept-alive HTTP/1.1 connection with one request at a time. Node's own client needs several times the processor
 * time, which on a small machine would slow down the measured server. It reads what API servers send: uncompressed
 * bodies, with a length or in chunks.
 */
export class BenchConnection {
  readonly #socket: Socket;
  readonly #head: string;
  #pending: PendingReply | undefined;
  #buffered: Buffer = Buffer.alloc(0);
  /** The missing bytes of the body or chunk; undefined: the headers or the length of a chunk come next. */
  #remaining: number | undefined;
  #code = 0;
  #chunked = false;
  #inBody = false;
  #parts: Buffer[] = [];

  private constructor(socket: Socket, { host }: URL, headers: Awaited<ReturnType<RestTransport["headers"]>>) {
    this.#socket = socket;
    const lines = Object.entries({ Host: host, ...headers }).flatMap(([name, value]) =>
      [value].flat().map((item) => `${name}: ${item}\r\n`),
    );
    this.#head = lines.join("");
    socket.on("data", (chunk: Buffer) => this.#onData(chunk));
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("the server closed the connection")));
  }

  /** Rejects if no server listens or TLS fails. */
  static async open(access: ServerAccess): Promise<BenchConnection> {
    const server = createTransport(access);
    const headers = await server.headers();
    const socket = await server.connect();
    socket.setNoDelay(true);
    return new BenchConnection(socket, new URL(access.url), headers);
  }

  /** Rejects when the connection breaks. An HTTP error is an ordinary reply. */
  request(
    method: string,
    path: string,
    body?: Buffer,
    type = JSON_TYPE,
    onData?: (chunk: Buffer) => void,
  ): Promise<BenchReply> {
    return new Promise((resolve, reject) => {
      if (this.#socket.destroyed) return reject(new Error("the connection is closed"));
      if (this.#pending) return reject(new Error("a request is in flight already"));
      this.#pending = { resolve, reject, onData };
      // without a body, `type` is sent as the Accept header
      const typed = body
        ? `Accept: ${JSON_TYPE}\r\nContent-Type: ${type}\r\nContent-Length: ${body.length}\r\n`
        : `Accept: ${type}\r\n`;
      const head = `${method} ${path} HTTP/1.1\r\n${this.#head}${typed}\r\n`;
      this.#socket.write(body ? Buffer.concat([Buffer.from(head), body]) : head);
    });
  }

  close(): void {
    this.#socket.destroy();
  }
  /** Servers close idle connections. */
  get isClosed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded;
  }

  #onData(chunk: Buffer): void {
    this.#buffered = this.#buffered.length ? Buffer.concat([this.#buffered, chunk]) : chunk;
    while (this.#pending && this.#step());
  }

  /** Reads the next part if enough bytes are there. */
  #step(): boolean {
    if (!this.#inBody) return this.#readHead();
    if (this.#remaining === undefined) return this.#readChunkLength();
    // a line end follows each chunk
    if (this.#remaining === 0) return this.#chunked ? this.#skipLineEnd() : this.#finish();
    if (this.#buffered.length === 0) return false;
    const piece = this.#buffered.subarray(0, this.#remaining);
    this.#buffered = this.#buffered.subarray(piece.length);
    this.#remaining -= piece.length;
    if (this.#pending?.onData) this.#pending.onData(piece);
    else this.#parts.push(piece);
    return true;
  }

  #readHead(): boolean {
    const end = this.#buffered.indexOf(HEAD_END);
    if (end < 0) return false;
    const head = this.#buffered.toString("latin1", 0, end);
    this.#buffered = this.#buffered.subarray(end + 4);
    this.#code = Number(head.slice(9, 12));
    this.#chunked = /\r\ntransfer-encoding: *chunked/i.test(head);
    this.#remaining = this.#chunked ? undefined : Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1] ?? 0);
    this.#inBody = true;
    return true;
  }

  #readChunkLength(): boolean {
    const end = this.#buffered.indexOf("\r\n");
    if (end < 0) return false;
    const length = Number.parseInt(this.#buffered.toString("latin1", 0, end), 16);
    // the last chunk is empty, and its line end comes with it; servers send no trailers
    if (length === 0) {
      if (this.#buffered.length < end + 4) return false;
      this.#buffered = this.#buffered.subarray(end + 4);
      return this.#finish();
    }
    this.#buffered = this.#buffered.subarray(end + 2);
    this.#remaining = length;
    return true;
  }

  #skipLineEnd(): boolean {
    if (this.#buffered.length < 2) return false;
    this.#buffered = this.#buffered.subarray(2);
    this.#remaining = undefined;
    return true;
  }

  #finish(): boolean {
    const waiting = this.#pending;
    const reply = { code: this.#code, body: this.#parts.length === 1 ? this.#parts[0] : Buffer.concat(this.#parts) };
    this.#parts = [];
    this.#inBody = false;
    this.#remaining = undefined;
    this.#pending = undefined;
    waiting?.resolve(reply);
    return false;
  }

  #fail(error: Error): void {
    this.#socket.destroy();
    this.#pending?.reject(error);
    this.#pending = undefined;
  }
}
