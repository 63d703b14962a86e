/** The variables that show which transactions a server has, in the notation of MySQL or of MariaDB. */

import type { Gtid } from "../sql/binlog.js";
import type { SqlServer } from "../sql/server.js";
import type { SqlSessionHost } from "../sql/session.js";
import { isAtLeast } from "../versions.js";

/** Formats `uuid:1-last` for each server at which transactions began. */
function formatSet({ variables }: SqlServer, gtids: readonly Gtid[]): string {
  if (!String(variables.get("@@gtid_mode")).startsWith("ON")) return "";
  const lastByUuid = new Map<string, number>();
  for (const { origin, sequence } of gtids) {
    const [uuid] = origin.split("/");
    if (sequence > (lastByUuid.get(uuid) ?? 0)) lastByUuid.set(uuid, sequence);
  }
  return [...lastByUuid]
    .map(([uuid, last]) => (last === 1 ? `${uuid}:1` : `${uuid}:1-${last}`))
    .sort()
    .join(",\n");
}

/** Formats `domain-server-number`. MariaDB's numbers continue from one server to the next. */
function formatPosition({ binlog, variables }: SqlServer): string {
  const [, serverId] = binlog.lastGtid("executed")?.origin.split("/") ?? [];
  const count = binlog.executedGtids().reduce((sum, { sequence }) => sum + sequence, 0);
  return serverId ? `${variables.get("@@gtid_domain_id") ?? 0}-${serverId}-${count}` : "";
}

export function addGtidVariables(server: SqlServer): void {
  const { computedVariables, binlog, dialect } = server;
  if (dialect.product === "MariaDB") computedVariables.set("@@gtid_current_pos", () => formatPosition(server));
  else if (isAtLeast(dialect.version, "5.6"))
    computedVariables.set("@@gtid_executed", () => formatSet(server, binlog.executedGtids()));
}

/** The field that MySQL adds to the status of a replica and of a binary log. */
export function gtidSetField(server: SqlSessionHost): { Executed_Gtid_Set?: string } {
  const set = server.lookUp("@@gtid_executed");
  return set === undefined ? {} : { Executed_Gtid_Set: String(set) };
}
