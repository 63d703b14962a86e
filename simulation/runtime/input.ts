import type { Readable } from "node:stream";
import type { Descriptor } from "../kernel/streams/descriptor.js";
import { pipe } from "../kernel/streams/pipe.js";

/** The open standard input of a container, for clients that attach. */
export class ContainerInput {
  readonly reader: Descriptor;
  private readonly writer: Descriptor;
  private isOpen = true;
  /** The clients whose sessions are open, even if their input has ended. */
  private readonly clients = new Set<Readable>();

  /** With `isOnce`, stdin closes when the first attached client disconnects (`stdinOnce`). */
  constructor(private readonly isOnce: boolean) {
    const { reader, writer } = pipe();
    this.reader = reader;
    this.writer = writer;
    this.writer.retain();
  }

  get hasClients(): boolean {
    return this.clients.size > 0;
  }

  /** Forwards a client's stream, and calls `onEnd` at EOF. Returns a function that detaches the client. */
  attach(stream: Readable, onEnd: () => void): () => void {
    const onData = (bytes: Uint8Array): void => {
      stream.pause();
      this.writer.sink?.write(bytes, (isRead) => {
        if (isRead) stream.resume();
      });
    };
    const onStreamEnd = (): void => {
      detach();
      onEnd();
    };
    const detach = (): void => {
      stream.off("data", onData);
      stream.off("end", onStreamEnd);
      stream.off("close", onStreamEnd);
      if (this.isOnce) this.close();
    };
    stream.on("data", onData);
    stream.on("end", onStreamEnd);
    stream.on("close", onStreamEnd);
    this.clients.add(stream);
    return () => {
      this.clients.delete(stream);
      detach();
    };
  }

  close(): void {
    if (this.isOpen) this.writer.release();
    this.isOpen = false;
  }
}
