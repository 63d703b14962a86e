import { escapeJsonControls } from "../../api/kinds/text.js";
import type { Logger } from "../../cluster/index.js";

/** Levels of --log-level, quietest first. */
export const LOG_LEVELS = ["silent", "error", "warn", "info", "debug"] as const;

/** Creates a pino logger on stderr. For the "silent" level, returns undefined without loading pino. */
export async function createLog(level: string): Promise<Logger | undefined> {
  if (level === "silent") return undefined;
  const { default: pino } = await import("pino");
  const stderr = pino.destination({ dest: 2, sync: false });
  const logger = pino({ level }, { write: (line: string) => void stderr.write(escapeJsonControls(line)) });
  return {
    debug: (fields, message) => logger.debug(fields, message),
    info: (fields, message) => logger.info(fields, message),
    warn: (fields, message) => logger.warn(fields, message),
    error: (fields, message) => logger.error(fields, message),
  };
}
