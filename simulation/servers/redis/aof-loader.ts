/** Loads an AOF in slices, so that a long history neither fills the heap nor blocks the cluster. */
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { countWork, type Pausable } from "../../../api/machinery/work.js";
import type { Handle } from "../../files/files.js";
import type { Process } from "../../kernel/program.js";
import { encode, RedisReader, type RedisReply } from "./protocol.js";
import { parseRdb, TruncatedRdbError } from "./rdb.js";

/** The field of a base snapshot which says that the commands after it include a DEL for each expired key. */
export const LOGS_EXPIRY_FIELD = "mockube-logs-expiry";

/** A probe in the same container gets about one system call for each slice. */
const SLICE_BYTES = 8 * 1024;
const STEPS_PER_BYTE = 16;
/** From this length on, a substring keeps its whole slice of the file in V8's heap. */
const MIN_SHARED_LENGTH = 13;

function copyWord(reply: RedisReply): string {
  const word = String(reply);
  return word.length < MIN_SHARED_LENGTH ? word : Buffer.from(word, "latin1").toString("latin1");
}

function readStart(file: Handle, length: number): string {
  file.seek(0);
  return Buffer.from(file.read(length)).toString("latin1");
}

/** Before Redis 7, commands follow the snapshot in the same file, and only parsing shows where it ends. */
function measurePreamble(file: Handle): number {
  const { size } = file.stat();
  for (let length = SLICE_BYTES; length < size; length *= 4) {
    const rdb = resultOrError(TruncatedRdbError, () => parseRdb(readStart(file, length), () => {}));
    if (!(rdb instanceof TruncatedRdbError)) return rdb.endOffset;
  }
  return size;
}

/** Runs a command of an AOF. */
export type AofReplayer = (words: readonly string[], logsExpiry: boolean) => void;

export class AofLoader {
  logsExpiry = false;
  /** The commands since a `MULTI` that has no `EXEC` yet, including that `MULTI`. */
  openTransaction: string[][] | undefined;
  private readonly reader = new RedisReader();

  constructor(
    private readonly process: Process,
    private readonly loadSnapshot: (snapshot: string) => ReturnType<typeof parseRdb>,
    private readonly replay: AofReplayer,
  ) {}

  /** The number of bytes at the end that were not applied. */
  get incompleteLength(): number {
    return (this.openTransaction ?? []).reduce(
      (sum, words) => sum + encode(words).length,
      this.reader.incompleteLength,
    );
  }

  /** A short history is loaded without a pause. Throws RdbError, RedisError or SystemError. */
  *loadFile(path: string): Pausable<void> {
    const file = this.process.files.open(path, { read: true });
    try {
      file.seek(this.loadBase(file, path));
      for (let slice = file.read(SLICE_BYTES); slice.length > 0; slice = file.read(SLICE_BYTES)) {
        for (const words of this.reader.push(slice))
          if (Array.isArray(words) && words.length > 0) this.apply(words.map(copyWord));
        countWork(slice.length * STEPS_PER_BYTE);
        if (slice.length === SLICE_BYTES) yield;
      }
    } finally {
      file.close();
    }
  }

  /** Loads the snapshot with which the file may start, and returns its length. */
  private loadBase(file: Handle, path: string): number {
    if (readStart(file, 5) !== "REDIS") return 0;
    const length = path.endsWith(".base.rdb") ? file.stat().size : measurePreamble(file);
    const { auxFields, endOffset } = this.loadSnapshot(readStart(file, length));
    this.logsExpiry = auxFields.has(LOGS_EXPIRY_FIELD);
    return endOffset;
  }

  private apply(words: string[]): void {
    const name = words[0].toUpperCase();
    if (name === "MULTI" || name === "EXEC") {
      for (const queued of this.openTransaction?.slice(1) ?? []) this.replay(queued, this.logsExpiry);
      this.openTransaction = name === "MULTI" ? [words] : undefined;
    } else if (this.openTransaction) this.openTransaction.push(words);
    else this.replay(words, this.logsExpiry);
  }
}
