/**
 * Formats log lines as containerd does: time, stream, `F` for a full line or `P` for a part of one, text. Source:
 * containerd, internal/cri/io/logger.go.
 */

export type OutputName = "stdout" | "stderr";

/** The time at the start of a line, with nanoseconds. Source: RFC3339NanoFixed in apimachinery. */
export const formatLogTime = (ms: number): string => `${new Date(ms).toISOString().slice(0, -1)}000000Z`;
const STAMP_LENGTH = 30;
/** The offset of the message in a log line, after the timestamp, stream name and partial/full tag. */
const TEXT_OFFSET = STAMP_LENGTH + " stdout F ".length;
const TAG_OFFSET = TEXT_OFFSET - 2;

const NEWLINE = 10;
const CARRIAGE_RETURN = 13;
/** containerd's max_container_log_line_size. */
const MAX_LINE_BYTES = 16_384;
const LINE_END = Buffer.from("\n");

/** Prepends `prefix` to each line without allocating per line. Returns undefined if a line is too long. */
function prefixLines(bytes: Uint8Array, prefix: string): Uint8Array | undefined {
  let count = 0;
  for (let from = 0; from < bytes.length; count++) {
    const end = bytes.indexOf(NEWLINE, from);
    if (end - from > MAX_LINE_BYTES) return undefined;
    from = end + 1;
  }

  const prefixBytes = Buffer.from(prefix);
  const output = Buffer.allocUnsafe(bytes.length + count * prefixBytes.length);
  // Copy the input to the end of the buffer and move each line towards the start, so that no unread line is
  // overwritten.
  let from = count * prefixBytes.length;
  output.set(bytes, from);
  let writeOffset = 0;
  while (from < output.length) {
    const end = output.indexOf(NEWLINE, from);
    const textEnd = end > from && output[end - 1] === CARRIAGE_RETURN ? end - 1 : end;
    output.copyWithin(writeOffset + prefixBytes.length, from, textEnd);
    output.set(prefixBytes, writeOffset);
    writeOffset += prefixBytes.length + textEnd - from;
    output[writeOffset++] = NEWLINE;
    from = end + 1;
  }
  return output.subarray(0, writeOffset);
}

/** Splits the output of one stream into log lines, buffering an unfinished line until its newline arrives. */
export class LogLineSplitter {
  private partial: Uint8Array[] = [];
  private partialBytes = 0;

  constructor(private readonly stream: OutputName) {}

  /** Formats output as log lines. The result is a copy, so the program may reuse its buffer. */
  split(bytes: Uint8Array, now: number): Uint8Array[] {
    // `from` and `to` enclose the lines that both start and end in this write. Those take the fast path.
    const from = this.partialBytes > 0 ? bytes.indexOf(NEWLINE) + 1 : 0;
    const onlyContinuesLine = this.partialBytes > 0 && from === 0;
    const to = onlyContinuesLine ? 0 : bytes.lastIndexOf(NEWLINE) + 1;
    const completeLines =
      to > from ? prefixLines(bytes.subarray(from, to), `${formatLogTime(now)} ${this.stream} F `) : undefined;
    const parts = completeLines
      ? [
          Buffer.concat(this.splitEachLine(bytes.subarray(0, from), now)),
          completeLines,
          Buffer.concat(this.splitEachLine(bytes.subarray(to), now)),
        ]
      : [Buffer.concat(this.splitEachLine(bytes, now))];
    return parts.filter(({ length }) => length > 0);
  }

  /** The slow path, which also handles partial and overlong lines. */
  private splitEachLine(bytes: Uint8Array, now: number): Uint8Array[] {
    if (bytes.length === 0) return [];
    const lines: Uint8Array[] = [];
    const stamp = formatLogTime(now);
    const fullLinePrefix = Buffer.from(`${stamp} ${this.stream} F `);
    let from = 0;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, from)) {
      const hasCarriageReturn = end > from && bytes[end - 1] === CARRIAGE_RETURN;
      if (end === from) this.dropCarriageReturn();
      this.appendPartial(bytes.subarray(from, hasCarriageReturn ? end - 1 : end), stamp, lines);
      lines.push(fullLinePrefix, ...this.partial, LINE_END);
      this.partial = [];
      this.partialBytes = 0;
      from = end + 1;
    }
    // Copy the bytes, because the program may reuse its buffer.
    if (from < bytes.length) this.appendPartial(bytes.slice(from), stamp, lines);
    return lines;
  }

  /** Emits the buffered unfinished line, if any, with the `P` tag. */
  flushPartial(now: number): Uint8Array[] {
    return this.partialBytes > 0 ? [this.partialPrefix(formatLogTime(now)), ...this.partial.splice(0), LINE_END] : [];
  }

  /** Removes the carriage return of a CRLF that was split across two writes. */
  private dropCarriageReturn(): void {
    const last = this.partial.at(-1);
    if (last?.at(-1) !== CARRIAGE_RETURN) return;
    this.partial[this.partial.length - 1] = last.subarray(0, -1);
    this.partialBytes--;
  }

  private partialPrefix(stamp: string): Uint8Array {
    return Buffer.from(`${stamp} ${this.stream} P `);
  }

  /**
   * Buffers `text` as part of the current line. Each time the line exceeds the size limit, adds a `P` line to `lines`.
   */
  private appendPartial(text: Uint8Array, stamp: string, lines: Uint8Array[]): void {
    let rest = text;
    while (this.partialBytes + rest.length > MAX_LINE_BYTES) {
      const remainingBytes = MAX_LINE_BYTES - this.partialBytes;
      lines.push(this.partialPrefix(stamp), ...this.partial, rest.subarray(0, remainingBytes), LINE_END);
      this.partial = [];
      this.partialBytes = 0;
      rest = rest.subarray(remainingBytes);
    }
    if (rest.length > 0) this.partial.push(rest);
    this.partialBytes += rest.length;
  }
}

export interface LogLineOptions {
  /** Omits lines older than this timestamp. */
  readonly since?: string;
  /** Omits the lines of the other stream. */
  readonly stream?: OutputName;
  /** Whether each line starts with its time. */
  readonly timestamps: boolean;
  /** Returns lines in their on-disk format. */
  readonly isRaw?: boolean;
}

const PARTIAL_TAG = "P".charCodeAt(0);
/** The position of the letter in which `stderr` and `stdout` differ. */
const STREAM_LETTER_OFFSET = STAMP_LENGTH + " std".length;
const STDERR_LETTER = "e".charCodeAt(0);

/** Whether the line that starts at `from` passes the `since` and `stream` options. */
function isSelected(bytes: Buffer, from: number, { since, stream }: LogLineOptions): boolean {
  if (since !== undefined && bytes.toString("latin1", from, from + STAMP_LENGTH) < since) return false;
  const lineStream = bytes[from + STREAM_LETTER_OFFSET] === STDERR_LETTER ? "stderr" : "stdout";
  return !stream || lineStream === stream;
}

/**
 * Creates a filter that converts complete log lines to their displayed form, in place. Source:
 * pkg/kubelet/kuberuntime/logs/logs.go.
 */
export function createLogLineFilter(options: LogLineOptions): (bytes: Buffer) => Buffer {
  const { timestamps, isRaw } = options;
  if (isRaw) return (bytes) => bytes;
  let isContinuation = false;
  return (bytes) => {
    let size = 0;
    const emit = (from: number, to: number): void => {
      bytes.copyWithin(size, from, to);
      size += to - from;
    };
    for (let from = 0, end = bytes.indexOf(NEWLINE); end >= 0; from = end + 1, end = bytes.indexOf(NEWLINE, from)) {
      const hasPrefix = end - from >= TEXT_OFFSET;
      if (!hasPrefix || !isSelected(bytes, from, options)) continue;
      const isPartial = bytes[from + TAG_OFFSET] === PARTIAL_TAG;
      // A line that was split into parts shows only the timestamp of its first part.
      if (timestamps && !isContinuation) emit(from, from + STAMP_LENGTH + 1);
      isContinuation = isPartial;
      emit(from + TEXT_OFFSET, isPartial ? end : end + 1);
    }
    return bytes.subarray(0, size);
  };
}
