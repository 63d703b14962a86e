/**
 * Decides where a replica starts to read its source's binary log, and which transactions it skips. A GTID (global
 * transaction ID) consists of an origin, which identifies the server that first ran the transaction, and a sequence
 * number.
 */
import type { BinlogEntry, Gtid } from "../sql/binlog.js";
import type { SqlServer } from "../sql/server.js";
import { BINLOG_START_POSITION } from "../sql/store.js";
import type { BinlogSummary } from "./source.js";

/** The settings of CHANGE MASTER, and the replica's progress. */
export interface MysqlSource {
  readonly HOST?: string;
  readonly PORT?: string;
  readonly USER?: string;
  readonly PASSWORD?: string;
  readonly AUTO_POSITION?: string;
  readonly USE_GTID?: string;
  readonly DEMOTE_TO_SLAVE?: string;
  readonly LOG_FILE?: string;
  /**
   * The position in the source's binary log at which to resume. If absent, the replica reads the whole log and skips
   * the transactions that it already has.
   */
  readonly LOG_POS?: string;
  /** Whether the user chose the start position with LOG_POS. */
  readonly isPositioned?: boolean;
  /** Identifies the server whose log LOG_POS refers to, by the origin part of that server's GTIDs. */
  readonly origin?: string;
}

function usesGtids({ isPositioned, AUTO_POSITION, USE_GTID = "", DEMOTE_TO_SLAVE }: MysqlSource): boolean {
  if (isPositioned) return false;
  // MariaDB's USE_GTID is either `no` or a value such as `slave_pos` or `current_pos`.
  return AUTO_POSITION === "1" || DEMOTE_TO_SLAVE === "1" || /_pos$/i.test(USE_GTID);
}

export const withoutPosition = (source: MysqlSource): MysqlSource => ({
  ...source,
  LOG_FILE: undefined,
  LOG_POS: undefined,
  isPositioned: undefined,
  origin: undefined,
});

/**
 * Returns the settings with the options of CHANGE MASTER applied. Setting the host or port discards the saved log
 * position, even if the value is unchanged.
 */
export function changeSource(old: MysqlSource, changes: MysqlSource): MysqlSource {
  const kept = changes.HOST || changes.PORT ? withoutPosition(old) : old;
  const source = { ...kept, ...changes };
  if (usesGtids(changes)) return { ...source, isPositioned: false };
  return changes.LOG_POS ? { ...source, isPositioned: true } : source;
}

/**
 * Returns the saved log position, if there is one. If the replica uses GTIDs, a position is ignored if it was saved for
 * a different server than the one now connected.
 */
export function savedPosition(source: MysqlSource, summary: BinlogSummary): number | undefined {
  const isOtherServer = usesGtids(source) && source.origin !== undefined && source.origin !== summary.origin;
  return source.LOG_POS === undefined || isOtherServer
    ? undefined
    : Math.max(BINLOG_START_POSITION, Number(source.LOG_POS));
}

/**
 * Returns the GTID of the last transaction that a MariaDB replica has. With a new source, the replica continues after
 * that transaction and ignores all earlier ones. Returns undefined for MySQL.
 */
export function mariadbGtidPosition({ binlog, dialect }: SqlServer, source: MysqlSource): Gtid | undefined {
  if (dialect.product !== "MariaDB") return undefined;
  const countsOwnWrites = source.USE_GTID?.toLowerCase() === "current_pos" || source.DEMOTE_TO_SLAVE === "1";
  return binlog.lastGtid(countsOwnWrites ? "executed" : "replicated");
}

/**
 * Returns an error message if the replica cannot follow this source: either the source has purged log entries that the
 * replica needs, or it lacks transactions that the replica has. `position` is undefined if the replica has no position
 * in this log yet.
 */
export function checkHistory(
  server: SqlServer,
  source: MysqlSource,
  summary: BinlogSummary,
  position?: number,
): string | undefined {
  const { binlog, dialect } = server;
  const isMariadb = dialect.product === "MariaDB";
  const isNewSource = position === undefined;
  const isPurged = isNewSource ? !summary.purged.every((id) => binlog.hasExecuted(id)) : position < summary.start;
  if (isPurged)
    return isMariadb
      ? "Could not find GTID state requested by slave in any binlog files. Probably the slave state is too old and required binlog files have been purged."
      : "Cannot replicate because the source purged required binary logs. Replicate the missing transactions from elsewhere, or provision a new replica from backup.";
  if (!usesGtids(source)) return undefined;

  // The source must still have every transaction of its own that the replica has applied. For MariaDB, a new source
  // must also have the replica's last transaction.
  const required = binlog.executedGtids().filter(({ origin }) => origin.startsWith(summary.originPrefix));
  const last = mariadbGtidPosition(server, source);
  if (isNewSource && last) required.push(last);
  const isOnSource = (id: Gtid): boolean =>
    summary.executed.some(({ origin, sequence }) => origin === id.origin && sequence >= id.sequence);
  if (required.every(isOnSource)) return undefined;
  return isMariadb
    ? "Error: connecting slave requested to start from a GTID which is not in the master's binlog"
    : "Replica has more GTIDs than the source has, using the source's SERVER_UUID.";
}

/** Whether the replica must not apply a log entry, because it has already applied it or wrote it itself. */
export function shouldSkip(
  server: SqlServer,
  source: MysqlSource,
  summary: BinlogSummary,
  { id, end }: BinlogEntry,
): boolean {
  const { binlog, store, variables } = server;
  // If this server wrote the entry under another origin than its current one, it has reset its log since then.
  const isOwnWrite = id.origin.startsWith(binlog.originPrefix);
  if (isOwnWrite) return id.origin !== binlog.origin || binlog.hasExecuted(id);

  // Entries from earlier mockube releases have sequence 0. Those releases recorded only how far each server's log had
  // been applied, so compare the entry with that position too.
  if (id.sequence === 0) {
    if (binlog.hasExecuted(id)) return true;
    const appliedUpTo = store.catalog().get<number>(`applied:${summary.serverId}`) ?? 0;
    return end <= appliedUpTo;
  }

  // Without GTIDs, a real replica applies everything after the position that it was given.
  const repeatsTransactions = source.isPositioned && variables.get("@@gtid_mode") !== "ON";
  return !repeatsTransactions && binlog.hasExecuted(id);
}
