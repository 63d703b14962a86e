/**
 * Streams a log from its numbered files ("segments"), optionally following new output. Never loads the entire log into
 * memory.
 */
import { type FileHandle, open } from "node:fs/promises";
import { createFilter, type LogLineOptions } from "./lines.js";
import { listSegments, segmentPath } from "./segments.js";

const CHUNK_BYTES = 65_536;
const NEWLINE = 10;

interface LogReadOptions extends LogLineOptions {
  /** The number of trailing lines to read. Defaults to all lines. */
  readonly tail?: number;
  readonly limitBytes?: number;
  /**
   * Waits for more output, and resolves to false if the log has ended. If this callback is omitted, only existing
   * output is read.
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
    // a rotation has deleted the file
    return undefined;
  }
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Finds where the last `count` lines begin, by scanning backwards. Source: pkg/kubelet/kuberuntime/logs/tail.go. */
async function findTailStart(folder: string, segments: readonly number[], count: number): Promise<LogPosition> {
  // Count one extra newline: the one just before the first requested line.
  let newlinesLeft = count + 1;
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (const segment of segments.toReversed()) {
    const found = await withSegment(folder, segment, async (file) => {
      let end = (await file.stat()).size;
      if (count === 0) return end;
      while (end > 0) {
        const from = Math.max(0, end - CHUNK_BYTES);
        const { bytesRead } = await file.read(chunk, 0, end - from, from);
        for (
          let newline = chunk.lastIndexOf(NEWLINE, bytesRead - 1);
          newline >= 0;
          newline = newline > 0 ? chunk.lastIndexOf(NEWLINE, newline - 1) : -1
        )
          if (--newlinesLeft === 0) return from + newline + 1;
        end = from;
      }
      return undefined;
    });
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
 * Finds the current end of the log. A read without `follow` stops at this position. Otherwise it might never finish
 * while the container keeps writing.
 */
async function findLogEnd(folder: string): Promise<LogPosition> {
  const segment = listSegments(folder).at(-1) ?? 0;
  return { segment, position: (await withSegment(folder, segment, async (file) => (await file.stat()).size)) ?? 0 };
}

/** Reads a log in chunks. The buffer is reused, so each chunk is valid only until the next is read. */
export async function* readLog(folder: string, options: LogReadOptions): AsyncGenerator<Buffer> {
  const { tail, limitBytes = Number.POSITIVE_INFINITY, waitForMore, onSegment } = options;
  const filter = createFilter(options);
  const initialSegments = listSegments(folder);
  let { segment, position } =
    tail === undefined
      ? { segment: initialSegments[0] ?? 0, position: 0 }
      : await findTailStart(folder, initialSegments, tail);
  let remainingBytes = limitBytes;
  // Without `follow`, stop after `tail` lines even if the container writes more. Source: logs.go ReadLogs limitedMode
  let remainingLines = waitForMore || tail === undefined ? Number.POSITIVE_INFINITY : tail;
  if (remainingLines === 0) return;
  const findNextSegment = (): number | undefined => listSegments(folder).find((other) => other > segment);
  let stopAt: LogPosition | undefined;
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (;;) {
    if (stopAt && segment > stopAt.segment) return;
    let file: FileHandle | undefined;
    onSegment?.(segment);
    try {
      file = await open(segmentPath(folder, segment), "r");
      if (!waitForMore) stopAt ??= await findLogEnd(folder);
      for (;;) {
        if (segment === stopAt?.segment && position >= stopAt.position) return;
        const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES, position);
        // Consume only complete lines. The rest is read again with the next chunk.
        let end = chunk.lastIndexOf(NEWLINE, bytesRead - 1) + 1;
        if (bytesRead > 0 && end > 0) {
          if (Number.isFinite(remainingLines)) {
            const taken = findEndOfLines(chunk.subarray(0, end), remainingLines);
            end = taken.end;
            remainingLines -= taken.count;
          }
          position += end;
          const text = filter(chunk.subarray(0, end)).subarray(0, remainingBytes);
          if (text.length > 0) yield text;
          remainingBytes -= text.length;
          if (remainingBytes <= 0 || remainingLines === 0) return;
          continue;
        }
        // This segment is exhausted: move on to a newer one, or wait for more output.
        if (findNextSegment() !== undefined) break;
        if (!waitForMore || !(await waitForMore())) return;
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      // The segment was rotated away, or has not been created yet.
      if (findNextSegment() === undefined && !(await waitForMore?.())) return;
    } finally {
      await file?.close();
    }
    const next = findNextSegment();
    if (next !== undefined) {
      segment = next;
      position = 0;
    }
  }
}
