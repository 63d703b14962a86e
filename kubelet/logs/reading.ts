/**
 * Streams a log from its numbered files ("segments"), optionally following new output. Never loads the entire log into
 * memory.
 */
import { type FileHandle, open } from "node:fs/promises";
import { createLogLineFilter, type LogLineOptions } from "./lines.js";
import { listSegments, segmentPath } from "./segments.js";

const CHUNK_BYTES = 65_536;
const NEWLINE = 10;

interface LogReadOptions extends LogLineOptions {
  /** The number of trailing lines to read. Defaults to all lines. */
  readonly tail?: number;
  readonly limitBytes?: number;
  /**
   * Waits for more output, and resolves to false if the log has ended. Pass it to follow the log, as `kubectl logs -f`
   * does. Without it, only existing output is read.
   */
  waitForMore?(): Promise<boolean>;
  /** Called when the reading of a segment begins. */
  onSegment?(segment: number): void;
}

interface LogPosition {
  readonly segment: number;
  readonly position: number;
}

async function withSegment<T>(
  folder: string,
  segment: number,
  use: (file: FileHandle) => Promise<T>,
): Promise<T | undefined> {
  let file: FileHandle | undefined;
  try {
    file = await open(segmentPath(folder, segment), "r");
  } catch {
    // Log rotation has deleted the file.
    return undefined;
  }
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Returns the offset of the last newline before `offset`, or -1 if there is none. */
const previousNewline = (bytes: Buffer, offset: number): number =>
  offset > 0 ? bytes.lastIndexOf(NEWLINE, offset - 1) : -1;

/** Finds where the last `count` lines begin, by scanning backwards. Source: pkg/kubelet/kuberuntime/logs/tail.go. */
async function findTailStart(folder: string, segments: readonly number[], count: number): Promise<LogPosition> {
  // Count one extra newline: the one just before the first requested line.
  let newlinesLeft = count + 1;
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const searchSegment = async (file: FileHandle): Promise<number | undefined> => {
    let end = (await file.stat()).size;
    if (count === 0) return end;
    while (end > 0) {
      const from = Math.max(0, end - CHUNK_BYTES);
      const { bytesRead } = await file.read(chunk, 0, end - from, from);
      let newline = chunk.lastIndexOf(NEWLINE, bytesRead - 1);
      while (newline >= 0) {
        newlinesLeft--;
        if (newlinesLeft === 0) return from + newline + 1;
        newline = previousNewline(chunk, newline);
      }
      end = from;
    }
    return undefined;
  };

  for (const segment of segments.toReversed()) {
    const found = await withSegment(folder, segment, searchSegment);
    if (found !== undefined) return { segment, position: found };
  }
  return { segment: segments[0] ?? 0, position: 0 };
}

/** Finds the offset after the first `lines` lines, or after the last line if there are fewer. */
function findEndOfLines(bytes: Buffer, lines: number): { readonly end: number; readonly count: number } {
  let end = 0;
  let count = 0;
  while (count < lines && end < bytes.length) {
    end = bytes.indexOf(NEWLINE, end) + 1;
    count++;
  }
  return { end, count };
}

/**
 * Finds the current end of the log. A read without `waitForMore` stops at this position. Otherwise it might never
 * finish while the container keeps writing.
 */
async function findLogEnd(folder: string): Promise<LogPosition> {
  const segment = listSegments(folder).at(-1) ?? 0;
  return { segment, position: (await withSegment(folder, segment, async (file) => (await file.stat()).size)) ?? 0 };
}

/** Whether the whole read is finished, or continues by opening a segment. */
type SegmentOutcome = "finished" | "continue";

/** One read of a log. Tracks the current position, and how much of the line and byte limits is left. */
class LogReader {
  private readonly chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  private readonly filter: ReturnType<typeof createLogLineFilter>;
  private segment: number;
  private position: number;
  private remainingBytes: number;
  private remainingLines: number;
  /** Where a read without `waitForMore` ends. It is set once the first segment is open. */
  private stopAt: LogPosition | undefined;

  constructor(
    private readonly folder: string,
    private readonly options: LogReadOptions,
    start: LogPosition,
  ) {
    const { tail, limitBytes = Number.POSITIVE_INFINITY, waitForMore } = options;
    this.filter = createLogLineFilter(options);
    this.segment = start.segment;
    this.position = start.position;
    this.remainingBytes = limitBytes;
    // Without `waitForMore`, stop after `tail` lines even if the container writes more.
    // Source: logs.go ReadLogs limitedMode
    this.remainingLines = waitForMore || tail === undefined ? Number.POSITIVE_INFINITY : tail;
  }

  async *read(): AsyncGenerator<Buffer> {
    if (this.remainingLines === 0) return;
    while (!this.stopAt || this.segment <= this.stopAt.segment) {
      this.options.onSegment?.(this.segment);
      const outcome = yield* this.readSegment();
      if (outcome === "finished") return;
      // If there is no newer segment, the current one did not exist yet and is tried again.
      const next = this.findNextSegment();
      if (next !== undefined) {
        this.segment = next;
        this.position = 0;
      }
    }
  }

  /** Opens, reads and closes the current segment. */
  private async *readSegment(): AsyncGenerator<Buffer, SegmentOutcome> {
    const { waitForMore } = this.options;
    let file: FileHandle | undefined;
    try {
      file = await open(segmentPath(this.folder, this.segment), "r");
      if (!waitForMore) this.stopAt ??= await findLogEnd(this.folder);
      return yield* this.readChunks(file);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      // The segment was rotated away, or has not been created yet.
      if (this.findNextSegment() !== undefined) return "continue";
      const hasMore = await waitForMore?.();
      return hasMore ? "continue" : "finished";
    } finally {
      await file?.close();
    }
  }

  private async *readChunks(file: FileHandle): AsyncGenerator<Buffer, SegmentOutcome> {
    while (!this.isAtStopPosition) {
      const { bytesRead } = await file.read(this.chunk, 0, CHUNK_BYTES, this.position);
      // Consume only complete lines. The rest is read again with the next chunk.
      const end = this.chunk.subarray(0, bytesRead).lastIndexOf(NEWLINE) + 1;
      if (end > 0) {
        const text = this.consumeLines(this.chunk.subarray(0, end));
        if (text.length > 0) yield text;
        if (this.remainingBytes <= 0 || this.remainingLines === 0) return "finished";
        continue;
      }

      // This segment is exhausted: move on to a newer one, or wait for more output.
      if (this.findNextSegment() !== undefined) return "continue";
      const hasMore = await this.options.waitForMore?.();
      if (!hasMore) return "finished";
    }
    return "finished";
  }

  private get isAtStopPosition(): boolean {
    return this.segment === this.stopAt?.segment && this.position >= this.stopAt.position;
  }

  /** Advances past as many lines as the line limit allows. Returns their filtered text, cut to the byte limit. */
  private consumeLines(lines: Buffer): Buffer {
    let consumed = lines;
    if (Number.isFinite(this.remainingLines)) {
      const { end, count } = findEndOfLines(lines, this.remainingLines);
      consumed = lines.subarray(0, end);
      this.remainingLines -= count;
    }
    this.position += consumed.length;
    const text = this.filter(consumed).subarray(0, this.remainingBytes);
    this.remainingBytes -= text.length;
    return text;
  }

  private findNextSegment(): number | undefined {
    return listSegments(this.folder).find((segment) => segment > this.segment);
  }
}

/** Reads a log in chunks. The buffer is reused, so each chunk is valid only until the next is read. */
export async function* readLog(folder: string, options: LogReadOptions): AsyncGenerator<Buffer> {
  const { tail } = options;
  const segments = listSegments(folder);
  const start =
    tail === undefined ? { segment: segments[0] ?? 0, position: 0 } : await findTailStart(folder, segments, tail);
  yield* new LogReader(folder, options, start).read();
}
