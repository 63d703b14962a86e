import { SystemError, WriteError } from "../../errors.js";
import type { Stat } from "../../files/node.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { forEachOperand, reportWriteError } from "../../lib/command-line/complain.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { ChunkBuffer } from "../../lib/io/chunk-buffer.js";
import { openInput, openOutputFile } from "../../lib/io/streams.js";
import { Allocation } from "../../lib/process/memory.js";
import { formatHumanSize, parseSize } from "../../lib/text/sizes.js";

const OPERAND_NAMES = ["if", "of", "bs", "ibs", "obs", "count", "skip", "seek", "conv", "iflag", "oflag", "status"];
/** Apart from `notrunc`, these do not change what is written. */
const HARMLESS_FLAGS = /^(?:notrunc|noerror|sparse|f(?:data)?sync|d?sync|direct|fullblock|nocache|noatime|nonblock)$/;
/** The maximum block size. It is limited because a whole block is held in memory. */
const MAX_BLOCK_SIZE = 64 * 1024 * 1024;

interface DdOutput {
  write(bytes: Uint8Array): void | Promise<void>;
  /** Absent for streams. */
  stat?(): Stat;
  close(): void;
}

/** What has been copied. */
interface DdTotals {
  fullBlocks: number;
  partialBlocks: number;
  bytes: number;
  /** The block that was read, but did not fit. */
  failed?: { readonly error: WriteError; readonly isFull: boolean };
}

function parseOperands(args: readonly string[]): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const word of args.slice(1)) {
    const [key, value] = word.split(/=(.*)/s);
    if (!OPERAND_NAMES.includes(key) || value === undefined) throw new UsageError(`invalid argument '${word}'`);
    const flags = /^(?:conv|[io]flag)$/.test(key) ? value.split(",") : [];
    const unknown = flags.find((flag) => !HARMLESS_FLAGS.test(flag) || (flag === "sync" && key === "conv"));
    if (unknown) throw new UsageError(unsimulatedOrUnknown(`${key}=${unknown}`));
    if (/^(?:\s|\d+x)/.test(value) && key !== "if" && key !== "of") refuse(`this form of a number in ${word}`);
    found.set(key, value);
  }
  return found;
}

/** Reads an input in blocks of `size` bytes. The last block may be shorter. */
async function* readBlocks(process: Process, path: string, size: number): AsyncGenerator<Uint8Array, void> {
  const input = openInput(process, path);
  const buffered = new ChunkBuffer(process);
  const memory = new Allocation(process);
  try {
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      buffered.add(bytes);
      if (buffered.length < size) continue;
      const data = buffered.take();
      memory.resize(data.length);
      let index = 0;
      for (; index + size <= data.length; index += size) yield data.subarray(index, index + size);
      memory.free();
      buffered.add(data.subarray(index));
    }
    if (buffered.length > 0) yield buffered.take();
  } finally {
    input.close();
  }
}

/** Opens the output at the seek offset. The file is truncated there, unless `conv=notrunc` is given. */
function openOutput(process: Process, path: string | undefined, offset: number, keepsRest: boolean): DdOutput {
  if (path === undefined || path.startsWith("/dev/")) return openOutputFile(process, path ?? "-");
  const handle = process.files.open(path, { write: true, create: true });
  if (!keepsRest) handle.truncate(offset, { isSparse: true });
  handle.seek(offset);
  return handle;
}

async function copyBlocks(
  process: Process,
  source: string,
  output: DdOutput,
  { blockSize, skip, maxBlocks, offset }: Readonly<Record<"blockSize" | "skip" | "maxBlocks" | "offset", number>>,
): Promise<DdTotals> {
  const totals: DdTotals = { fullBlocks: 0, partialBlocks: 0, bytes: 0 };
  if (maxBlocks <= 0) return totals;

  let blocksRead = 0;
  for await (const block of readBlocks(process, source, blockSize)) {
    if (blocksRead++ < skip) continue;
    try {
      await output.write(block);
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      // The file now ends with the part of the block that has fitted.
      const bytes = Math.max(totals.bytes, (output.stat?.().size ?? 0) - offset);
      return { ...totals, bytes, failed: { error, isFull: block.length === blockSize } };
    }
    totals.bytes += block.length;
    if (block.length === blockSize) totals.fullBlocks++;
    else totals.partialBlocks++;
    if (totals.fullBlocks + totals.partialBlocks >= maxBlocks) break;
  }
  return totals;
}

/** Formats the statistics that dd prints at its end, as far as the operand `status` allows. */
function formatTotals(totals: DdTotals, status: string | undefined, elapsedMs: number, outputSize?: number): string {
  if (status === "none") return "";
  const { fullBlocks, partialBlocks, bytes, failed } = totals;
  const blocksIn = `${fullBlocks + Number(failed?.isFull === true)}+${partialBlocks + Number(failed?.isFull === false)}`;
  const blocksOut = outputSize
    ? `${Math.floor(bytes / outputSize)}+${Math.sign(bytes % outputSize)}`
    : `${fullBlocks}+${partialBlocks}`;
  const records = `${blocksIn} records in\n${blocksOut} records out\n`;
  if (status === "noxfer") return records;
  const seconds = Math.max(elapsedMs / 1000, 0.000001);
  return `${records}${bytes} bytes (${formatHumanSize(bytes)}B) copied, ${seconds.toFixed(6)} seconds, ${formatHumanSize(bytes / seconds)}B/s\n`;
}

export const dd: Program = async (process) => {
  const operands = parseOperands(process.args);
  const numberOperand = (key: string, defaultValue: number): number =>
    operands.has(key) ? parseCount(operands.get(key) ?? "") : defaultValue;
  const blockSize = numberOperand("bs", numberOperand("ibs", 512));
  if (blockSize < 1) throw new UsageError(`invalid number '${operands.get("bs") ?? operands.get("ibs")}'`);
  if (blockSize > MAX_BLOCK_SIZE) refuse(`a block of more than ${MAX_BLOCK_SIZE / 1024 ** 2} MiB`);
  const maxBlocks = numberOperand("count", Number.POSITIVE_INFINITY);
  const skip = numberOperand("skip", 0);
  const offset = numberOperand("seek", 0) * blockSize;

  if (offset > 0 && (operands.get("of") ?? "/dev/").startsWith("/dev/")) refuse("seek in a stream");
  const outputBlockSize = numberOperand("bs", numberOperand("obs", 512));
  if (outputBlockSize !== blockSize && offset > 0) refuse("seek with two block sizes");
  if (/sparse|fdatasync/.test(operands.get("conv") ?? "")) refuseInApplet(process, `conv=${operands.get("conv")}`);

  const startTime = process.now();
  const source = operands.get("if") ?? "-";
  const path = operands.get("of");
  if (source !== "-" && !source.startsWith("/dev/") && !process.files.kind(source))
    throw new UsageError(`can't open '${source}': ${new SystemError("ENOENT").message}`);
  const output = openOutput(process, path, offset, /notrunc/.test(operands.get("conv") ?? ""));
  const totals = await copyBlocks(process, source, output, { blockSize, skip, maxBlocks, offset });
  output.close();

  // Without `bs`, the input is collected into blocks of the output's size.
  const collectedSize = operands.has("bs") || totals.failed ? undefined : outputBlockSize;
  const statistics = formatTotals(totals, operands.get("status"), process.now() - startTime, collectedSize);
  if (totals.failed) return reportWriteError(process, totals.failed.error, statistics);
  if (statistics) await process.stderr.write(statistics);
  return 0;
};

/** Extends a file with zeros to the given length. */
export const fallocate: Program = async (process) => {
  const options = readOptions(process.args, "l,length: o,offset:");
  const [path] = options.operands;
  if (!options.has("l")) throw new UsageError("you must specify '-l'");
  const end = parseCount(options.value("o") ?? "0") + parseCount(options.value("l") ?? "");
  if (path === undefined) throw new UsageError("missing file operand");
  const handle = process.files.open(path, { write: true, create: true });
  if (handle.stat().size < end) handle.truncate(end);
  handle.close();
  return 0;
};

export const truncate: Program = async (process) => {
  const options = readOptions(process.args, "c,no-create s,size:");
  const text = options.value("s");
  const [, sign, digits = ""] = /^([-+]?)(.*)$/.exec(text ?? "") ?? [];
  if (/^[<>/%]/.test(digits)) refuse(`the size ${text}`);
  const size = parseSize(digits);
  if (size === undefined)
    throw new UsageError(text === undefined ? "you must specify '-s'" : `invalid number '${text}'`);
  if (!/^\d+(?:[bcwkKMG]|[kMG]B)?$/.test(text ?? "")) refuseInApplet(process, `the size ${text}`);
  return forEachOperand(process, options.operands, (path) => {
    if (options.has("c") && !process.files.kind(path)) return;
    const handle = process.files.open(path, { write: true, create: true });
    const oldSize = handle.stat().size;
    if (sign === "+") handle.truncate(oldSize + size, { isSparse: true });
    else if (sign === "-") handle.truncate(Math.max(0, oldSize - size));
    else handle.truncate(size, { isSparse: true });
    handle.close();
  });
};
