/** Reads a script from standard input, which can arrive in any pieces and need not end. */
import { countWork } from "../../../api/machinery/work.js";
import { OutOfMemory, SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { MAX_VALUE_LENGTH } from "../../lib/io/bytes.js";
import { ChunkBuffer } from "../../lib/io/chunk-buffer.js";
import { NEWLINE, readChunkWithin, TIMED_OUT } from "../../lib/io/streams.js";
import { Allocation } from "../../lib/process/memory.js";
import { decode, encode } from "../../lib/text/encoding.js";

/**
 * An unfinished command is parsed again whenever a line arrives, until that has taken this many characters. From then
 * on, it is parsed when its text has doubled, or the input pauses for `PAUSE_MS`.
 */
const MAX_EAGER_CHARACTERS = 1024 * 1024;
const PAUSE_MS = 50;

export class ScriptInput {
  /** The whole lines that have been read, but not parsed yet. The last line of the input needs no newline. */
  text = "";
  isAtEof = false;
  /** What has been read after `text`. */
  private readonly pending: ChunkBuffer;
  private readonly memory: Allocation;
  /** How much has been parsed in vain, because the command was unfinished. */
  private reparsedCharacters = 0;

  /** Unless the shell `readsAhead`, the input after a command is left for that command. */
  constructor(
    private readonly process: Process,
    private readonly readsAhead: boolean,
  ) {
    this.pending = new ChunkBuffer(process);
    this.memory = new Allocation(process);
  }

  /** Adds at least one line to `text`, unless the input ends. It waits for no further line. */
  async readMore(): Promise<void> {
    const { pending, text } = this;
    this.reparsedCharacters += text.length;
    const wantedBytes = this.reparsedCharacters > MAX_EAGER_CHARACTERS ? text.length : 0;
    let hasLine = false;
    while (!hasLine || pending.length < wantedBytes) {
      const bytes = await this.readChunk(hasLine);
      if (bytes === TIMED_OUT) break;
      this.isAtEof = bytes === undefined;
      if (!bytes) break;
      const taken = this.readsAhead ? bytes : this.leaveLaterLines(bytes);
      hasLine ||= taken.includes(NEWLINE);
      pending.add(taken);
      if (text.length + pending.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
    }

    const bytes = pending.take();
    const end = this.isAtEof ? bytes.length : bytes.lastIndexOf(NEWLINE) + 1;
    if (end < bytes.length) pending.add(bytes.subarray(end));
    this.setText(text + decode(bytes.subarray(0, end)));
    countWork(this.text.length);
  }

  /** Drops the text of a command that has been parsed, and which `rest` follows. */
  consume(rest: string): void {
    this.reparsedCharacters = 0;
    this.setText(this.readsAhead ? rest : "");
    if (this.readsAhead) return;
    this.isAtEof = false;
    if (rest !== "" || this.pending.length > 0)
      this.process.stdin.unread(Buffer.concat([encode(rest), this.pending.take()]));
  }

  private readChunk(mayPause: boolean): Promise<Uint8Array | undefined | typeof TIMED_OUT> {
    if (!mayPause) return this.process.stdin.read();
    const source = this.process.descriptors.get(0)?.source;
    if (!source) throw new SystemError("EBADF");
    return readChunkWithin(this.process, source, PAUSE_MS);
  }

  /** Takes one line for a new command, and about as much as it has so far for an unfinished one. */
  private leaveLaterLines(bytes: Uint8Array): Uint8Array {
    const end = bytes.indexOf(NEWLINE, this.text.length) + 1 || bytes.length;
    this.process.stdin.unread(bytes.subarray(end));
    return bytes.subarray(0, end);
  }

  private setText(text: string): void {
    this.text = text;
    this.memory.resize(text.length);
  }
}
