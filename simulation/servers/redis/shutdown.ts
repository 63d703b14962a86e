/** Ends a server after a signal or `SHUTDOWN`. Source: server.c, prepareForShutdown and finishShutdown. */
import type { CommandHost } from "./command.js";

interface ShutdownOptions {
  /** Default: whether the server has `save` rules. */
  readonly savesSnapshot?: boolean | undefined;
  /** Whether the server exits even if it cannot save. */
  readonly isForced?: boolean;
}

/** Saves the data and stops the server. Returns false if the server keeps running, because it could not save. */
export function shutDown(server: CommandHost, options: ShutdownOptions = {}): boolean {
  const { process, log, replicas, replicationStream, persistence, config } = server;
  const { savesSnapshot = config.get("save") !== "", isForced = false } = options;
  log(server.lifecycleLogLevel, "User requested shutdown...");

  const connectedReplicas = replicas.list();
  const inSync = connectedReplicas.filter(({ ackOffset }) => ackOffset === replicationStream.offset);
  if (connectedReplicas.length > 0 && server.isVersionAtLeast(7))
    log("*", `${inSync.length} of ${connectedReplicas.length} replicas are in sync when shutting down.`);

  // A real server stays after any failed snapshot. This one stays only if its volume would lack data: a snapshot can
  // also fail here because a checkpoint has just taken the room, or because the image's VOLUME is not simulated.
  const error = process.saveBeforeExit(() => persistence.saveFinally(savesSnapshot));
  if (error && savesSnapshot && !isForced) {
    log("#", "Error trying to save the DB, can't exit.");
    log("#", "Errors trying to shut down the server. Check the logs for more information.");
    return false;
  }
  log("#", "Redis is now ready to exit, bye bye...");
  server.stop(0);
  return true;
}
