/** Adapts Node streams to the byte sources and sinks that programs use. */
import type { Readable, Writable } from "node:stream";
import type { ByteSink } from "../../../containers/contract/index.js";
import { type ByteSource, noop } from "./descriptor.js";

/** The stream events after which a pending read may be able to finish. */
const EVENTS = ["readable", "end", "close", "error"];

export function toByteSource(stream: Readable): ByteSource {
  let pushedBack: Uint8Array | undefined;
  const readChunk = (): Uint8Array | null => {
    const bytes = pushedBack ?? (stream.read() as Uint8Array | null);
    pushedBack = undefined;
    return bytes;
  };
  const hasEnded = (): boolean => stream.readableEnded || stream.destroyed;

  return {
    read(done) {
      const buffered = readChunk();
      if (buffered || hasEnded()) {
        done(buffered ?? undefined);
        return noop;
      }

      const tryRead = (): void => {
        const bytes = readChunk();
        if (!bytes && !hasEnded()) return;
        removeListeners();
        done(bytes ?? undefined);
      };
      const removeListeners = (): void => {
        for (const event of EVENTS) stream.off(event, tryRead);
      };
      for (const event of EVENTS) stream.on(event, tryRead);
      return removeListeners;
    },
    unread(bytes) {
      if (bytes.length === 0) return;
      pushedBack = pushedBack ? Buffer.concat([bytes, pushedBack]) : bytes;
    },
  };
}

export function toByteSink(stream: Writable): ByteSink {
  // The waiting writes share two listeners, because Node removes a listener in linear time.
  const waiting = new Set<{ done(isOpen: boolean): void }>();
  const remove = (write: { done(isOpen: boolean): void }): boolean => {
    const wasWaiting = waiting.delete(write);
    if (waiting.size === 0) stream.off("drain", onDrain).off("close", onClose);
    return wasWaiting;
  };
  const settle = (isOpen: boolean) => (): void => {
    for (const write of [...waiting]) if (remove(write)) write.done(isOpen);
  };
  const onDrain = settle(true);
  const onClose = settle(false);
  return {
    write(bytes, done) {
      const isOpen = !stream.destroyed && !stream.writableEnded;
      if (!isOpen || stream.write(bytes)) {
        done(isOpen);
        return noop;
      }

      const write = { done };
      if (waiting.size === 0) stream.on("drain", onDrain).on("close", onClose);
      waiting.add(write);
      return () => void remove(write);
    },
  };
}
