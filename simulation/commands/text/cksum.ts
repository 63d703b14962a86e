import type { Program } from "../../kernel/program.js";
import { eachInput, readChunks } from "../../lib/io/streams.js";

/** The CRC-32 polynomial that POSIX specifies for cksum, written with the most significant bit first. */
const POLYNOMIAL = 0x04c11db7;
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 24;
  for (let bit = 0; bit < 8; bit++) crc = crc & 0x80000000 ? (crc << 1) ^ POLYNOMIAL : crc << 1;
  return crc;
});
const updateCrc = (crc: number, byte: number): number => (crc << 8) ^ TABLE[((crc >>> 24) ^ byte) & 255];

export const cksum: Program = (process) =>
  eachInput(process, process.args.slice(1), async (input, path) => {
    let crc = 0;
    let size = 0;
    for await (const bytes of readChunks(input)) {
      for (const byte of bytes) crc = updateCrc(crc, byte);
      size += bytes.length;
    }
    // The checksum also covers the size, least significant byte first.
    for (let left = size; left > 0; left = Math.floor(left / 256)) crc = updateCrc(crc, left & 255);
    const checksum = ~crc >>> 0;
    const nameSuffix = path === "-" ? "" : ` ${path}`;
    await process.stdout.write(`${checksum} ${size}${nameSuffix}\n`);
  });
