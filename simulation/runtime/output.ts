import type { Writable } from "node:stream";
import { countWork } from "../../api/machinery/work.js";
import type { ByteSink } from "../../containers/contract/index.js";
import type { KernelClock } from "../kernel/options.js";
import { STEP_COSTS } from "../kernel/scheduling/work-budget.js";
import { toByteSink } from "../kernel/streams/node-streams.js";

/** An attached client that does not read its output for this long is disconnected. */
const SLOW_READER_TIMEOUT_MS = 10_000;

/** How many bytes are kept for the first client that attaches. */
const MAX_REPLAY_BYTES = 64 * 1024;
const NEWLINE = 10;

/** The output of a container: it goes to the log, and to all attached clients. */
export class ContainerOutput implements ByteSink {
  private readonly readers = new Set<Writable>();
  /** The early output that the first client receives when it attaches. Undefined if no output is being kept. */
  private replay: Buffer | undefined;

  /** With `expectsClient`, early output is kept for a client that is expected to attach. */
  constructor(
    private readonly log: ByteSink,
    private readonly time: KernelClock,
    expectsClient: boolean,
  ) {
    if (expectsClient) this.replay = Buffer.alloc(0);
  }

  /**
   * Sends all further output to a client. The first client also gets the earlier output. Returns a function that
   * detaches the client.
   */
  attach(reader: Writable): () => void {
    this.readers.add(reader);
    if (this.replay?.length) reader.write(this.replay);
    this.replay = undefined;
    return () => this.readers.delete(reader);
  }

  /** Drops the complete lines from the replay buffer, because a client has read them in the log. */
  markLogRead(): void {
    if (this.replay) this.replay = this.replay.subarray(this.replay.lastIndexOf(NEWLINE) + 1);
  }

  write(bytes: Uint8Array, done: (isRead: boolean) => void): () => void {
    for (let i = bytes.indexOf(NEWLINE); i >= 0; i = bytes.indexOf(NEWLINE, i + 1)) countWork(STEP_COSTS.logLine);
    this.keepForReplay(bytes);
    const readers = [...this.readers];
    // The write is done when the log and every client have taken the bytes.
    let pendingWrites = 1 + readers.length;
    const onWritten = (): void => {
      pendingWrites--;
      if (pendingWrites === 0) done(true);
    };
    const cancels = [
      this.log.write(bytes, onWritten),
      ...readers.map((reader) => this.writeTo(reader, bytes, onWritten)),
    ];
    return () => {
      for (const stop of cancels) stop();
    };
  }

  private keepForReplay(bytes: Uint8Array): void {
    if (!this.replay) return;
    // Discard the replay buffer once it would exceed the limit. A client that attaches later then gets only new output.
    const exceedsLimit = this.replay.length + bytes.length > MAX_REPLAY_BYTES;
    this.replay = exceedsLimit ? undefined : Buffer.concat([this.replay, bytes]);
  }

  private writeTo(reader: Writable, bytes: Uint8Array, done: () => void): () => void {
    let timer: unknown;
    let isWritten = false;
    const stop = toByteSink(reader).write(bytes, (isRead) => {
      isWritten = true;
      this.time.clearTimeout(timer);
      if (!isRead) this.readers.delete(reader);
      done();
    });
    // Disconnect a slow client. Destroying its stream also completes the pending write.
    if (!isWritten) timer = this.time.setTimeout(() => reader.destroy(), SLOW_READER_TIMEOUT_MS, "periodic");
    return () => {
      this.time.clearTimeout(timer);
      stop();
    };
  }
}
