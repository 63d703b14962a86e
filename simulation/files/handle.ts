import { CapacityError, SystemError, tryCall, type WriteError } from "../errors.js";
import type { Handle, Opening } from "./files.js";
import type { OpenNode, Stat } from "./node.js";

const isOutOfSpace = (error: unknown): boolean => error instanceof SystemError && error.code === "ENOSPC";

/** An open file of one process, with its position. */
export class OpenFile implements Handle {
  position = 0;
  private isClosed = false;

  /**
   * `onRelease` is called when the process stops owning the file, by `close` or by `keep`. `onFull` is called when the
   * file cannot grow, and returns the error to throw.
   */
  constructor(
    private readonly node: OpenNode,
    private readonly flags: Opening,
    private readonly onRelease: (file: OpenFile) => void,
    private readonly onFull: (isAtCapacity: boolean) => WriteError,
  ) {}

  stat(): Stat {
    return this.node.stat();
  }

  read(length: number): Uint8Array {
    this.assertAllowed(this.flags.read);
    const bytes = this.node.read(this.position, length);
    this.position += bytes.length;
    return bytes;
  }

  write(bytes: Uint8Array): void {
    this.assertAllowed(this.flags.write);
    try {
      this.store(bytes);
    } catch (error) {
      // Linux stores what fits, and refuses the program's next call with the rest. Source: write(2).
      if (error instanceof CapacityError && error.excess < bytes.length)
        tryCall(() => this.store(bytes.subarray(0, bytes.length - error.excess)));
      throw this.toWriteError(error);
    }
  }

  private store(bytes: Uint8Array): void {
    this.position = this.node.write(this.flags.append ? "end" : this.position, bytes);
  }

  private toWriteError(error: unknown): unknown {
    return isOutOfSpace(error) ? this.onFull(error instanceof CapacityError) : error;
  }

  seek(position: number): void {
    if (!Number.isSafeInteger(position) || position < 0) throw new SystemError("EINVAL");
    this.position = position;
  }

  truncate(size: number, { isSparse = false } = {}): void {
    this.assertAllowed(this.flags.write);
    if (!Number.isSafeInteger(size) || size < 0) throw new SystemError("EINVAL");
    try {
      this.node.truncate(size);
    } catch (error) {
      // This would succeed on a real node, so it is no evidence of a full volume.
      if (isSparse && isOutOfSpace(error)) throw new SystemError("ENOSPC", "a sparse file is not simulated by mockube");
      throw this.toWriteError(error);
    }
  }

  /** Detaches the file from its process without closing it. */
  keep(): void {
    this.onRelease(this);
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.onRelease(this);
    this.node.close();
  }

  private assertAllowed(isAllowed = false): void {
    if (this.isClosed || !isAllowed) throw new SystemError("EBADF");
  }
}
