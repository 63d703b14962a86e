import type { Process } from "../../kernel/program.js";

/** Writes a line in klog's format. `from` is the source location to show, by default that of Go's standard logger. */
export function writeKlog(
  process: Process,
  text: string,
  level: "I" | "W" | "E" | "F" = "I",
  from = "log.go:245",
): Promise<void> {
  const timestamp = new Date(process.now()).toISOString();
  const month = timestamp.slice(5, 7);
  const day = timestamp.slice(8, 10);
  const time = timestamp.slice(11, 23);
  // For example: `I0102 03:04:05.678000       1 log.go:245] text`. The `1` is the process ID.
  return process.stderr.write(`${level}${month}${day} ${time}000       1 ${from}] ${text.replace(/\n$/, "")}\n`);
}
