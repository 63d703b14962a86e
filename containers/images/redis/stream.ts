/** The replication stream. Its backlog lets a replica resume after a short disconnect. */
import { randomBytes } from "node:crypto";
import { encode } from "./protocol.js";

const NO_ID = "0".repeat(40);
/** The amount of the stream, in bytes, that is kept for replicas that reconnect. Source: repl-backlog-size. */
export const BACKLOG_SIZE = 1024 * 1024;

export const newId = (): string => randomBytes(20).toString("hex");

export class ReplicationStream {
  id = newId();
  /** The previous replication ID, and the offset at which it ended. */
  formerId = NO_ID;
  formerEnd = -1;
  /** How many characters were written in total. */
  offset = 0;
  /** The backlog is active, because a replica has connected. */
  hasBacklog = false;
  private chunks: string[] = [];
  /** The length of the backlog. */
  length = 0;
  private db: number | undefined;

  rotateId(): void {
    this.formerId = this.id;
    this.formerEnd = this.offset + 1;
    this.id = newId();
  }

  /** Adopts another stream's ID and offset, with an empty backlog. */
  adopt(id: string, offset: number): void {
    this.id = id;
    this.offset = offset;
    this.chunks = [];
    this.length = 0;
    this.hasBacklog = true;
    this.reselect();
  }

  /** Forces a SELECT before the next command, for new replicas. */
  reselect(): void {
    this.db = undefined;
  }

  /** Encodes a command for replicas, preceded by SELECT if the database has changed. */
  encodeCommand(db: number, words: readonly string[]): string {
    const select = db === this.db ? "" : encode(["SELECT", String(db)]);
    this.db = db;
    return select + encode(words);
  }

  add(text: string): void {
    this.offset += text.length;
    this.chunks.push(text);
    this.length += text.length;
    if (this.length < 2 * BACKLOG_SIZE) return;
    const tail = this.chunks.join("").slice(-BACKLOG_SIZE);
    this.chunks = [tail];
    this.length = tail.length;
  }

  /**
   * The backlog from an offset. Undefined if the ID belongs to another stream, or the offset is no longer in the
   * backlog.
   */
  backlogSince(id: string, position: number): string | undefined {
    const isOurs = id === this.id || (id === this.formerId && position <= this.formerEnd);
    const missedLength = this.offset + 1 - position;
    if (!this.hasBacklog || !isOurs || missedLength < 0 || missedLength > this.length) return undefined;
    return missedLength === 0 ? "" : this.chunks.join("").slice(-missedLength);
  }
}
