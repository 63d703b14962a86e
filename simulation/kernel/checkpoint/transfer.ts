/** The input and output of a command in progress. If it starts again, it gets the same input, and its output goes on. */
import type { ByteSource, Descriptor } from "../streams/descriptor.js";
import type { SavedTransfer } from "./saved-process.js";

/** docs/pods.md states it. */
const MAX_REPEATED_INPUT_BYTES = 64 * 1024;

export class CommandTransfer {
  readonly input: { readonly source: ByteSource; bytes: Uint8Array }[] = [];
  inputBytes = 0;
  /** By descriptor. */
  private readonly written = [0, 0, 0];
  /** How much of that the origin has already delivered. */
  private readonly delivered: readonly number[];
  /** Set once the output depends on a peer, so that what the command prints in a copy may be new. */
  private dependsOnPeer = false;

  constructor(saved?: SavedTransfer) {
    this.delivered = [0, saved?.stdoutBytes ?? 0, saved?.stderrBytes ?? 0];
  }

  get isRepeatable(): boolean {
    return this.inputBytes <= MAX_REPEATED_INPUT_BYTES;
  }

  onRead(source: ByteSource, bytes: Uint8Array): void {
    this.inputBytes += bytes.length;
    if (this.isRepeatable) this.input.push({ source, bytes });
    else this.input.length = 0;
  }

  onUnread(source: ByteSource | undefined, length: number): void {
    for (let left = length; left > 0;) {
      const last = this.input.at(-1);
      if (!last || last.source !== source) return;
      const count = Math.min(left, last.bytes.length);
      if (count === last.bytes.length) this.input.pop();
      else last.bytes = last.bytes.subarray(0, -count);
      this.inputBytes -= count;
      left -= count;
    }
  }

  /** Returns the part of the bytes that is new. */
  onWrite(fd: number, bytes: Uint8Array): Uint8Array {
    const repeated = this.delivered[fd] - this.written[fd];
    this.written[fd] += bytes.length;
    return repeated > 0 ? bytes.subarray(repeated) : bytes;
  }

  onPeer(): void {
    this.dependsOnPeer = true;
  }

  /** Returns undefined if the command has read too much to get it again. */
  save(descriptors: ReadonlyMap<number, Descriptor>): SavedTransfer | undefined {
    if (!this.isRepeatable) return undefined;
    const input = this.input.flatMap(({ source, bytes }) => {
      const [fd] = [...descriptors].find(([, descriptor]) => descriptor.source === source) ?? [];
      return fd === undefined || bytes.length === 0 ? [] : { fd, bytes };
    });
    if (this.dependsOnPeer) return { input, stdoutBytes: 0, stderrBytes: 0 };
    const [, stdoutBytes, stderrBytes] = this.written.map((bytes, fd) => Math.max(bytes, this.delivered[fd]));
    return { input, stdoutBytes, stderrBytes };
  }
}
