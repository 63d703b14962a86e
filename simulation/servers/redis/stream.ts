/** The replication stream. Its backlog lets a replica resume after a short disconnect. */
import type { RandomStream } from "../../../api/machinery/random-stream.js";
import { encode } from "./protocol.js";

const NO_ID = "0".repeat(40);
/** The most bytes that are kept for replicas that reconnect, whatever `repl-backlog-size` says. */
const MAX_BACKLOG_SIZE = 16 * 1024 * 1024;

export const newId = (random: RandomStream): string => random.hex(20);

export class ReplicationStream {
  id: string;
  /** The previous replication ID. */
  formerId = NO_ID;
  /** The offset at which the previous ID was replaced, or -1 if there was none. */
  formerEndOffset = -1;
  /** The total number of bytes written to the stream. */
  offset = 0;
  /** Whether a backlog is being kept. It starts when the first replica connects. */
  hasBacklog = false;
  private chunks: string[] = [];
  /** The length of the backlog. */
  backlogLength = 0;
  /** The database of the last SELECT in the stream. */
  db: number | undefined;

  constructor(
    private readonly random: RandomStream,
    readonly backlogSize: () => number,
  ) {
    this.id = newId(random);
  }

  rotateId(): void {
    this.formerId = this.id;
    this.formerEndOffset = this.offset + 1;
    this.id = newId(this.random);
  }

  /** Adopts another stream's ID, offset and selected database, with an empty backlog. */
  adopt(id: string, offset: number, db: number): void {
    this.id = id;
    this.offset = offset;
    this.chunks = [];
    this.backlogLength = 0;
    this.hasBacklog = true;
    this.db = db;
  }

  /** Forces a SELECT before the next command, for new replicas. */
  forceSelect(): void {
    this.db = undefined;
  }

  /** Encodes a command for replicas, preceded by SELECT if the database has changed. */
  encodeCommand(db: number, words: readonly string[]): string {
    const select = db === this.db ? "" : encode(["SELECT", String(db)]);
    this.db = db;
    return select + encode(words);
  }

  append(text: string): void {
    this.offset += text.length;
    this.chunks.push(text);
    this.backlogLength += text.length;

    // Let the backlog grow to twice its size before trimming it.
    const size = Math.min(this.backlogSize() || 1, MAX_BACKLOG_SIZE);
    if (this.backlogLength < 2 * size) return;
    const tail = this.chunks.join("").slice(-size);
    this.chunks = [tail];
    this.backlogLength = tail.length;
  }

  /**
   * Returns the backlog from `position` on, where the stream's first byte has position 1. Returns undefined if the ID
   * belongs to another stream, or the position is no longer in the backlog.
   */
  backlogSince(id: string, position: number): string | undefined {
    const isOurs = id === this.id || (id === this.formerId && position <= this.formerEndOffset);
    const missedLength = this.offset + 1 - position;
    if (!this.hasBacklog || !isOurs || missedLength < 0 || missedLength > this.backlogLength) return undefined;
    return missedLength === 0 ? "" : this.chunks.join("").slice(-missedLength);
  }
}
