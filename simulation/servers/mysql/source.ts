/** The source's side of replication. A replica first asks for a summary of the binary log, then for its entries. */
import { isGranted } from "../sql/accounts.js";
import type { BinlogEntry, Gtid } from "../sql/binlog.js";
import type { SqlChannel } from "../sql/channel.js";
import type { SqlSession } from "../sql/session.js";

const BATCH_BYTES = 256 * 1024;

/**
 * A replica's request. With `position`, it asks for the log entries from there on. With `after`, it asks for the
 * position that follows that transaction. With neither, it asks for the log's summary.
 */
interface BinlogRequest {
  readonly position?: number;
  readonly after?: Gtid;
}

export interface BinlogSummary {
  readonly serverId: string;
  /** The origin (the server's part of a GTID) of the source's next transaction. It changes when the log is reset. */
  readonly origin: string;
  /** The prefix that all origins of the source share. */
  readonly originPrefix: string;
  readonly file: string;
  /** The position of the oldest entry. */
  readonly start: number;
  /** The last executed transaction of each origin. */
  readonly executed: readonly Gtid[];
  /** The transactions that are no longer in the log. */
  readonly purged: readonly Gtid[];
  /** Why the replica cannot read the log. */
  readonly error?: string;
}

export interface BinlogBatch {
  readonly entries: readonly BinlogEntry[];
  readonly error?: string;
}

/** Returns an error message if the session cannot read the binary log. */
function checkAccess({ server, user }: SqlSession): string | undefined {
  if (!isGranted(user, "REPLICATION SLAVE"))
    return "Access denied; you need (at least one of) the REPLICATION SLAVE privilege(s) for this operation";
  if (server.variables.get("@@log_bin") !== 1) return "Binary log is not open";
  return server.unsimulated.find({ role: "source" })?.describe(false).message;
}

function summarize(session: SqlSession): BinlogSummary {
  const { binlog, variables } = session.server;
  return {
    serverId: String(variables.get("@@server_id")),
    origin: binlog.origin,
    originPrefix: binlog.originPrefix,
    file: String(variables.get("binlog file")),
    start: binlog.startPosition(),
    executed: binlog.executedGtids(),
    purged: binlog.purgedGtids(),
    error: checkAccess(session),
  };
}

function readBatch(session: SqlSession, position: number): BinlogBatch {
  const { binlog } = session.server;
  const entries: BinlogEntry[] = [];
  const error = checkAccess(session);
  if (error) return { entries, error };
  for (let entry = binlog.entryAt(position); entry; entry = binlog.entryAt(entry.end)) {
    entries.push(entry);
    if (entry.end - position >= BATCH_BYTES) break;
  }
  if (entries.length > 0 || position === binlog.endPosition()) return { entries };
  return { entries, error: "Client requested source to start replication from impossible position" };
}

/** Responds to a replica. After an empty batch, the connection stays open until the log grows. */
export async function sendBinlog(
  session: SqlSession,
  channel: SqlChannel,
  { position, after }: BinlogRequest,
): Promise<void> {
  const { store, binlog } = session.server;
  await store.open();
  if (after) return channel.send({ position: binlog.positionAfter(after) });
  if (position === undefined) return channel.send(summarize(session));
  const batch = readBatch(session, position);
  await channel.send(batch);
  if (batch.entries.length > 0 || batch.error) return;

  const { stream } = channel.connection;
  const subscribeToClose = (done: () => void) => {
    stream.once("close", done);
    return () => void stream.off("close", done);
  };
  while (binlog.endPosition() === position && !stream.destroyed)
    await store.waitForChange(session.process, subscribeToClose);
  stream.end();
}
