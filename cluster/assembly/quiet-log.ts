import type { Logger } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";

/** Returns a logger that writes a warning as a debug message if `isExpected` says so. */
export const demoteWarnings = (log: Logger, isExpected: (fields: object) => boolean): Logger => ({
  debug: (fields, message) => log.debug(fields, message),
  info: (fields, message) => log.info(fields, message),
  warn: (fields, message) => log[isExpected(fields) ? "debug" : "warn"](fields, message),
  error: (fields, message) => log.error(fields, message),
});

/**
 * Returns the logger for components that are started after this call. Once they have stopped, their warnings are debug
 * messages: the work that they had begun fails only because the store is closing. Errors are bugs, and stay errors.
 */
export function quietAfterStop(log: Logger, shutdown: ShutdownStack): Logger {
  let hasStopped = false;
  shutdown.add(() => {
    hasStopped = true;
  });
  return demoteWarnings(log, () => hasStopped);
}
