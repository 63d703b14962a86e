import { SystemError } from "../errors.js";
import type { Handle, Opening, Stat } from "./files.js";
import type { OpenNode } from "./node.js";

/** An open file of one process, with its position. */
export class OpenFile implements Handle {
  private position = 0;
  private isClosed = false;

  /** `leave`: called when the process closes the file. */
  constructor(
    private readonly node: OpenNode,
    private readonly how: Opening,
    private readonly leave: (file: OpenFile) => void,
  ) {}

  stat(): Stat {
    return this.node.stat();
  }

  read(length: number): Uint8Array {
    this.check(this.how.read);
    const bytes = this.node.read(this.position, length);
    this.position += bytes.length;
    return bytes;
  }

  write(bytes: Uint8Array): void {
    this.check(this.how.write);
    this.position = this.node.write(this.how.append ? "end" : this.position, bytes);
  }

  seek(position: number): void {
    if (!Number.isSafeInteger(position) || position < 0) throw new SystemError("EINVAL");
    this.position = position;
  }

  truncate(size: number): void {
    this.check(this.how.write);
    if (!Number.isSafeInteger(size) || size < 0) throw new SystemError("EINVAL");
    this.node.truncate(size);
  }

  keep(): void {
    this.leave(this);
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.leave(this);
    this.node.close();
  }

  private check(isAllowed = false): void {
    if (this.isClosed || !isAllowed) throw new SystemError("EBADF");
  }
}
