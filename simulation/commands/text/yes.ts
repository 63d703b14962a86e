import type { Program } from "../../kernel/program.js";

export const yes: Program = async (process) => {
  const line = Buffer.from(`${process.args.slice(1).join(" ") || "y"}\n`);
  // Repeat the line, so that each write is about 4 KiB.
  const lines = Buffer.concat(Array.from({ length: Math.max(1, Math.floor(4096 / line.length)) }, () => line));
  for (;;) await process.stdout.write(lines);
};
