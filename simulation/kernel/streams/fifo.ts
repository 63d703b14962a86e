import type { Opening } from "../../files/files.js";
import { type Descriptor, readableDescriptor, writableDescriptor } from "./descriptor.js";
import { Pipe } from "./pipe.js";

/**
 * A named pipe. Unlike on Linux, opening it never blocks. Reads block until there is data, and writes block only when
 * the pipe is full.
 */
class Fifo {
  readonly pipe = new Pipe();
  private readers = 0;
  private writers = 0;

  get isIdle(): boolean {
    return this.writers === 0 && this.pipe.isEmpty;
  }

  open({ read, write }: Opening): Descriptor {
    if (read && write) {
      const ends = [this.open({ write }), this.open({ read })];
      const onBoth = (action: "retain" | "release") => (): void => ends.forEach((end) => void end[action]());
      return { sink: ends[0].sink, source: ends[1].source, retain: onBoth("retain"), release: onBoth("release") };
    }
    if (write) {
      this.pipe.reopen();
      this.writers++;
      return writableDescriptor(this.pipe, () => {
        this.writers--;
        if (this.writers === 0) this.pipe.closeWriting();
      });
    }

    // Reopening clears the pipe's EOF. If an earlier writer left data behind, keep the EOF, so that the reader gets
    // that data and then stops.
    if (this.isIdle) this.pipe.reopen();
    this.readers++;
    return readableDescriptor(this.pipe, () => {
      this.readers--;
      if (this.readers === 0 && this.writers > 0) this.pipe.closeReading();
    });
  }
}

/** The open named pipes, held weakly so that each is freed with its file. */
const fifos = new WeakMap<object, Fifo>();

/** Whether a reader would have to wait for a writer to open the pipe. */
export const isFifoIdle = (pipe: object): boolean => fifos.get(pipe)?.isIdle ?? true;

export function openFifo(pipe: object, path: string, flags: Opening): Descriptor {
  const fifo = fifos.getOrInsertComputed(pipe, () => new Fifo());
  const position = (): number | undefined => (fifo.pipe.isEmpty ? 0 : undefined);
  return { ...fifo.open(flags), origin: { kind: "path", path, flags, position } };
}
