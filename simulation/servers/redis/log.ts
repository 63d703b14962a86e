import type { Process } from "../../kernel/program.js";
import type { RedisConfig } from "./config.js";

/** `*` is a notice, `#` a warning. */
export type RedisLogLevel = "*" | "#";
export type RedisLog = (level: RedisLogLevel, text: string) => void;

/**
 * Creates a logger for lines such as `1:M 02 Jan 2026 03:04:05.678 * text`. The role is C for a child, M for a master
 * and S for a replica. Writes are not awaited, but stay in order.
 */
export function createLogger(process: Process, role: () => "C" | "M" | "S", config?: RedisConfig): RedisLog {
  const stdout = process.descriptors.get(1)?.sink;
  return (level, text) => {
    // A warning may be the error with which the server exits.
    if (level === "#") process.trace?.onLog(text);
    const threshold = config?.get("loglevel").toLowerCase();
    if (threshold === "nothing" || (threshold === "warning" && level !== "#")) return;
    const now = new Date(process.now());
    const date = now.toUTCString().slice(5, 16);
    const time = now.toISOString().slice(11, 23);
    stdout?.write(Buffer.from(`${process.pid}:${role()} ${date} ${time} ${level} ${text}\n`), () => {});
  };
}
