import type { Readable } from "node:stream";
import type { Descriptor } from "../kernel/descriptor.js";
import { pipe } from "../kernel/pipe.js";

/** The open standard input of a container, for clients that attach. */
export class ContainerInput {
  readonly reader: Descriptor;
  private readonly writer: Descriptor;
  private isOpen = true;

  /** With `isOnce`, stdin closes when the first attached client disconnects (`stdinOnce`). */
  constructor(private readonly isOnce: boolean) {
    ({ reader: this.reader, writer: this.writer } = pipe());
    this.writer.hold();
  }

  /** Forwards a client's stream, and calls `onEnd` at EOF. Returns a function that detaches the client. */
  attach(stream: Readable, onEnd: () => void): () => void {
    const take = (bytes: Uint8Array): void => {
      stream.pause();
      this.writer.sink?.put(bytes, (isRead) => {
        if (isRead) stream.resume();
      });
    };
    const end = (): void => {
      leave();
      onEnd();
    };
    const leave = (): void => {
      stream.off("data", take);
      stream.off("end", end);
      stream.off("close", end);
      if (this.isOnce) this.close();
    };
    stream.on("data", take);
    stream.on("end", end);
    stream.on("close", end);
    return leave;
  }

  close(): void {
    if (this.isOpen) this.writer.release();
    this.isOpen = false;
  }
}
