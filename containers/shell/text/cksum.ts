import type { Program } from "../../program.js";
import { eachInput, readChunks } from "../streams.js";

/** The polynomial of POSIX' cksum, with the highest bit first. */
const POLYNOMIAL = 0x04c11db7;
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte << 24;
  for (let bit = 0; bit < 8; bit++) sum = sum & 0x80000000 ? (sum << 1) ^ POLYNOMIAL : sum << 1;
  return sum;
});
const next = (sum: number, byte: number): number => (sum << 8) ^ TABLE[((sum >>> 24) ^ byte) & 255];

export const cksum: Program = (process) =>
  eachInput(process, process.args.slice(1), async (input, path) => {
    let sum = 0;
    let size = 0;
    for await (const bytes of readChunks(input)) {
      for (const byte of bytes) sum = next(sum, byte);
      size += bytes.length;
    }
    // The checksum also covers the size, least significant byte first.
    for (let left = size; left > 0; left = Math.floor(left / 256)) sum = next(sum, left & 255);
    await process.stdout.write(`${~sum >>> 0} ${size}${path === "-" ? "" : ` ${path}`}\n`);
  });
